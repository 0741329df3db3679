package io.tamada.features.databases.report;

import io.tamada.features.databases.catalog.DisabledOwner;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.postgres.sql.SqlFailure;
import java.util.List;

/// A managed database that is not separated from another database, because the owner of one has the
/// privileges of the other's owner. Adopted databases are often in this state.
public record SharedOwner(String database, String owner, String other) {

    /// `REASSIGN OWNED` is no remedy, because it moves all databases of a role.
    public static final String REMEDY =
            "copy one of the two into a new database of tamada db create, with pg_dump --no-owner --no-privileges, and drop the original";

    private static String query(List<String> names) {
        return """
        SELECT d.datname, pg_get_userbyid(d.datdba), min(other.datname::text COLLATE "C")
        FROM pg_database AS d, pg_database AS other JOIN pg_roles AS r ON r.oid = other.datdba
        WHERE d.datname IN %s AND other.oid <> d.oid AND NOT r.rolsuper AND r.rolname <> '%s'
            AND (pg_has_role(d.datdba, r.oid, 'MEMBER') OR pg_has_role(r.oid, d.datdba, 'MEMBER'))
        GROUP BY 1, 2 ORDER BY 1
        """
                .formatted(ChangeSession.list(names), DisabledOwner.NAME);
    }

    public static List<SharedOwner> findAmong(SqlRunner sql, List<ManagedDatabase> databases)
            throws SqlFailure {
        List<String> names = databases.stream().map(ManagedDatabase::name).toList();
        return names.isEmpty()
                ? List.of()
                : sql.rows(query(names)).stream()
                        .map(row -> new SharedOwner(row.text(1), row.text(2), row.text(3)))
                        .toList();
    }

    public String problem() {
        return "The databases %s and %s are not separated, because they share the privileges of the role %s. The logins of one can read, change and drop the other"
                .formatted(database, other, owner);
    }
}
