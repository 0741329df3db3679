package io.tamada.features.imports.server;

import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportRoles;
import io.tamada.features.logical.CopyScope;
import io.tamada.features.logical.StandInRoles;
import io.tamada.postgres.sql.SqlCursor;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Lets the owner and the reader of the new database stand for the roles of the source.
///
/// @param target a session of the new owner.
/// @param source a session in the source; null for a dump file.
public record RoleMapping(
        ImportPlan plan,
        String owner,
        String reader,
        SqlSession target,
        @Nullable SqlSession source) {

    /// Returns the tables whose policies restrict the application in the source, but not their
    /// owner. Must precede [#apply] for a dump file.
    public List<String> tablesToForce() throws SqlFailure {
        String application = plan.roles().application();
        if (application == null || plan.roles().isOwner()) {
            return List.of();
        }
        String query =
                "SELECT c.oid::regclass::text FROM pg_class AS c WHERE relrowsecurity AND NOT relforcerowsecurity AND %s AND %s ORDER BY 1";
        String role = RowSecurity.oidOf(application);
        return source == null
                ? target.column(query.formatted(plan.scope().relations(), "true"))
                : source.column(
                        query.formatted(
                                plan.scope().relations(),
                                RowSecurity.isRestricted(role)
                                        + " AND "
                                        + RowSecurity.canUse(role)));
    }

    public void apply() throws SqlFailure {
        ImportRoles roles = plan.roles();
        for (String table : tablesToForce()) {
            if (isOwned(table)) {
                target.execute("ALTER TABLE %s FORCE ROW LEVEL SECURITY".formatted(table));
            }
        }
        for (String statement : target.column(policies(roles))) {
            target.execute(statement);
        }
        if (source != null && roles.reader() != null) {
            limitReader(source, RowSecurity.oidOf(roles.reader()));
        }
    }

    /// The policies keep the other roles, so that an operator can still use those. The owner is
    /// only named where that has an effect.
    private String policies(ImportRoles roles) {
        return """
        SELECT format('ALTER POLICY %%I ON %%s TO %%s', polname, polrelid::regclass, string_agg(DISTINCT quote_ident(successor), ', '))
        FROM pg_policy JOIN pg_class AS c ON c.oid = polrelid JOIN pg_roles AS r ON r.oid = ANY (polroles), unnest(ARRAY[
          CASE WHEN rolname = %1$s OR rolname = ANY (%2$s) AND relforcerowsecurity THEN %3$s END,
          CASE WHEN rolname = ANY (%4$s) THEN %5$s END,
          CASE WHEN rolname NOT IN (%1$s, %6$s) OR NOT %7$s THEN rolname::text END]) AS successor
        WHERE pg_get_userbyid(relowner) = current_user AND successor IS NOT NULL GROUP BY polname, polrelid
        HAVING bool_or(successor IN (%3$s, %5$s))
        """
                .formatted(
                        SqlSession.literal(Objects.requireNonNullElse(roles.application(), "")),
                        CopyScope.array(roles.ofApplication()),
                        SqlSession.literal(owner),
                        CopyScope.array(roles.ofReader()),
                        SqlSession.literal(reader),
                        SqlSession.literal(Objects.requireNonNullElse(roles.reader(), "")),
                        StandInRoles.IS_STAND_IN);
    }

    /// The operator can have accepted the loss of a relation, and an extension's has another owner.
    private boolean isOwned(String relation) throws SqlFailure {
        return !target.rows(
                        "SELECT FROM pg_class WHERE oid = to_regclass(?) AND pg_get_userbyid(relowner) = current_user",
                        relation)
                .isEmpty();
    }

    private void limitReader(SqlSession original, String role) throws SqlFailure {
        String name = SqlSession.identifier(reader);
        try (var cursor = new SqlCursor(original, hiddenRelations(role))) {
            for (var rows = cursor.fetch(); !rows.isEmpty(); rows = cursor.fetch()) {
                for (SqlRow row : rows) {
                    String columns = row.textOrNull(2);
                    if (isOwned(row.text(1))) {
                        target.execute(
                                "REVOKE SELECT ON %s FROM %s;".formatted(row.text(1), name)
                                        + (columns == null
                                                ? ""
                                                : "GRANT SELECT (%s) ON %s TO %s"
                                                        .formatted(columns, row.text(1), name)));
                    }
                }
            }
        }
        for (String function :
                target.column(
                        "SELECT oid::regprocedure::text FROM pg_proc WHERE prosecdef AND pg_get_userbyid(proowner) = current_user AND oid::regprocedure::text = ANY (%s)"
                                .formatted(
                                        CopyScope.array(original.column(hiddenFunctions(role)))))) {
            target.execute("REVOKE EXECUTE ON ROUTINE %s FROM PUBLIC".formatted(function));
        }
    }

    /// Such a function shows the reader what its owner sees.
    private static String hiddenFunctions(String role) {
        return "SELECT oid::regprocedure::text FROM pg_proc WHERE prosecdef AND oid >= 16384 AND NOT (has_schema_privilege(%1$s, pronamespace, 'USAGE') AND has_function_privilege(%1$s, oid, 'EXECUTE'))"
                .formatted(role);
    }

    /// Selects what the reader cannot read in the source, with the columns that it can.
    private String hiddenRelations(String role) {
        return """
        SELECT c.oid::regclass::text, (SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
          AND relkind <> 'S' AND has_schema_privilege(%1$s, relnamespace, 'USAGE') AND has_column_privilege(%1$s, c.oid, attnum, 'SELECT'))
        FROM pg_class AS c WHERE relkind IN ('r', 'p', 'v', 'm', 'S') AND %2$s
          AND NOT (has_schema_privilege(%1$s, relnamespace, 'USAGE') AND has_table_privilege(%1$s, c.oid, 'SELECT'))
        """
                .formatted(role, plan.scope().relations());
    }
}
