package io.tamada.features.databases.change;

import static io.tamada.postgres.sql.SqlSession.identifier;

import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.postgres.sql.SqlFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The objects that other applications, including former ones, have left in `template1`, to which
/// every login can connect by default. `template0` is no alternative, because the administrator may
/// have prepared `template1`.
record TemplateLeftovers(ChangeSession session) {

    private static final String OWNERS =
            """
            SELECT rolname FROM pg_roles WHERE oid IN (
                SELECT refobjid FROM pg_shdepend
                WHERE deptype = 'o' AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database()))
            """;

    /// `DROP OWNED` also revokes the privileges on objects that belong to no database.
    private static String sharedGrants(SqlRunner inside) throws SqlFailure {
        String parameters =
                inside.finds("SELECT WHERE to_regclass('pg_parameter_acl') IS NOT NULL")
                        ? "UNION ALL SELECT 'PARAMETER', parname, paracl FROM pg_parameter_acl"
                        : "";
        return """
        SELECT format('GRANT %%s ON %%s %%I TO %%I %%s', privilege_type, kind, name, rolname,
            CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
        FROM (SELECT 'DATABASE', datname::text, datacl FROM pg_database
              UNION ALL SELECT 'TABLESPACE', spcname, spcacl FROM pg_tablespace %s) AS objects (kind, name, acl),
            aclexplode(acl) JOIN pg_roles ON pg_roles.oid = grantee
        WHERE rolname = ?
        """
                .formatted(parameters);
    }

    /// Returns the statements that remove these objects from a new database.
    List<String> removal(SqlRunner inside, ManagedDatabase database) throws SqlFailure {
        Set<String> foreign =
                new TreeSet<>(
                        inside.column(
                                "SELECT rolname FROM pg_roles WHERE shobj_description(oid, 'pg_authid') = ? AND rolname <> ? AND NOT rolsuper",
                                RoleChanges.LEFT_BEHIND,
                                database.owner()));
        for (ManagedDatabase other : session.catalog().all()) {
            if (!other.name().equals(database.name())) {
                Collections.addAll(foreign, other.owner(), other.reader());
                foreign.addAll(other.loginRoles());
            }
        }
        foreign.retainAll(Set.copyOf(inside.column(OWNERS)));
        List<String> statements = new ArrayList<>();
        for (String role : foreign) {
            statements.add("DROP OWNED BY %s CASCADE".formatted(identifier(role)));
            statements.addAll(inside.column(sharedGrants(inside), role));
        }
        return statements;
    }
}
