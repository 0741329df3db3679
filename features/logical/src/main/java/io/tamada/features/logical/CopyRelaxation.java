package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Switches off in the target what would reject rows that the source has, and restores it before
/// the applications arrive. Both directions are derived from the source, so nothing has to be
/// recorded.
///
/// A replication worker writes as the owner of the table, and with an empty search path.

public final class CopyRelaxation {

    /// Selects the signature and the OID of each function that the server calls while it stores a
    /// row or refreshes a view, and that takes the caller's search path. A function that is
    /// not immutable can be in an index only while it is inlined, which a search path would
    /// prevent.
    private static final String PATH_DEPENDENT =
            """
            WITH RECURSIVE views AS (
                SELECT r.oid FROM pg_rewrite AS r JOIN pg_class AS c ON c.oid = ev_class WHERE relkind = 'm'
                UNION SELECT r.oid FROM views JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = views.oid
                    JOIN pg_rewrite AS r ON refclassid = 'pg_class'::regclass AND ev_class = refobjid)
            SELECT p.oid::regprocedure::text AS signature, p.oid, proowner, pronamespace,
                bool_or(classid = 'pg_rewrite'::regclass OR objid IN (SELECT indexrelid FROM pg_index)) AS is_maintained
            FROM pg_proc AS p JOIN pg_depend ON refclassid = 'pg_proc'::regclass AND refobjid = p.oid
            WHERE prolang NOT IN (SELECT oid FROM pg_language WHERE lanname IN ('c', 'internal')) AND to_jsonb(p) ->> 'prosqlbody' IS NULL
                AND NOT EXISTS (SELECT FROM unnest(proconfig) AS c WHERE c ~ '^search_path=') AND pronamespace::regnamespace::text !~ '^pg_temp_'
                AND CASE classid::regclass::text
                    WHEN 'pg_class' THEN true
                    WHEN 'pg_statistic_ext' THEN true
                    WHEN 'pg_rewrite' THEN objid IN (TABLE views)
                    WHEN 'pg_constraint' THEN objid IN (SELECT oid FROM pg_constraint WHERE contypid <> 0)
                    WHEN 'pg_attrdef' THEN objid IN (SELECT d.oid FROM pg_attrdef AS d JOIN pg_attribute AS a ON (attrelid, attnum) = (adrelid, adnum) WHERE to_jsonb(a) ->> 'attgenerated' <> '')
                    END
            GROUP BY p.oid, proowner, pronamespace, prolang, provolatile
            HAVING provolatile = 'i' OR prolang <> (SELECT oid FROM pg_language WHERE lanname = 'sql')
                OR NOT bool_or(classid IN ('pg_class'::regclass, 'pg_attrdef'::regclass))
            """;

    /// These constraints may reject existing rows, because they are not validated or call
    /// functions. The server loads no check constraints of a table whose count of them is zero.
    /// Unlike dropping them, this needs no lock, and no validation afterward.
    private static final String DISABLE_CHECKS =
            """
            UPDATE pg_class SET relchecks = 0 WHERE oid IN (SELECT oid FROM (%s) AS t) AND oid IN (
                SELECT conrelid FROM pg_constraint WHERE contype = 'c' AND (NOT convalidated OR conbin::text ~ 'FUNCEXPR|SQLVALUEFUNCTION'));
            %s AND NOT convalidated\
            """
                    .formatted(CopiedTables.ALL, RestoreGuard.DISABLE_DOMAIN_CHECKS);

    private static final String ENABLE_CHECKS =
            """
            UPDATE pg_class AS c SET relchecks = checks
            FROM (SELECT conrelid, count(*) AS checks FROM pg_constraint WHERE contype = 'c' GROUP BY 1) AS t
            WHERE c.oid = conrelid AND relchecks = 0;
            """
                    + RestoreGuard.ENABLE_DOMAIN_CHECKS;

    private static final List<String> PRIVILEGES =
            List.of("SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE");

    private static final int FIRST_WITH_SAFE_MAINTENANCE = 17;

    private final DatabasePair pair;

    public CopyRelaxation(DatabasePair pair) {
        this.pair = pair;
    }

    /// Returns the statements that give the functions the search path of their owners, by the OIDs
    /// of the functions in the source. A restore needs each one as soon as the function exists.
    Map<String, String> searchPaths() throws IOException, SqlFailure {
        Map<String, String> statements = new HashMap<>();
        for (SqlRow function :
                pair.source()
                        .rows(
                                "SELECT signature, oid, pg_get_userbyid(proowner), pronamespace::regnamespace::text FROM (%s) AS f"
                                        .formatted(PATH_DEPENDENT))) {
            String path =
                    OwnerSettings.searchPath(pair.source(), function.text(3), function.text(4));
            // The path is the user's text, so it is in effect only for this one statement.
            statements.put(
                    function.text(2),
                    "BEGIN; SELECT pg_catalog.set_config('search_path', %s, true); ALTER FUNCTION %s SET search_path FROM CURRENT; COMMIT;"
                            .formatted(SqlSession.literal(path), function.text(1)));
        }
        return statements;
    }

    /// Returns the functions that lose the caller's search path during `ANALYZE`, `REINDEX` and
    /// `REFRESH MATERIALIZED VIEW` in the version of the target.
    public List<String> losingSearchPath() throws IOException, SqlFailure {
        return CopiedTables.major(pair.source()) < FIRST_WITH_SAFE_MAINTENANCE
                        && CopiedTables.major(pair.target()) >= FIRST_WITH_SAFE_MAINTENANCE
                ? pair.source()
                        .column(
                                "SELECT signature FROM (%s) AS f WHERE is_maintained ORDER BY 1"
                                        .formatted(PATH_DEPENDENT))
                : List.of();
    }

    /// Relaxes the target, apart from the search paths.
    public void apply() throws IOException, SqlFailure {
        pair.target().execute("BEGIN;%s;COMMIT".formatted(statements(/* restore= */ false)));
    }

    /// Returns the statements that restore the target. They can be repeated. An import needs none,
    /// because its roles bypass row-level security and have all privileges.
    public String restoration() throws IOException, SqlFailure {
        return pair.scope().isForeign() ? "" : statements(/* restore= */ true);
    }

    private String statements(boolean restore) throws IOException, SqlFailure {
        List<String> statements = new ArrayList<>();
        statements.add(restore ? ENABLE_CHECKS : DISABLE_CHECKS);
        for (String privilege : PRIVILEGES) {
            statements.add(ownersPrivilege(privilege, restore));
        }
        if (restore) {
            statements.add(SubscriberRole.RETURN_SEQUENCES);
            for (String signature :
                    pair.source()
                            .column("SELECT signature FROM (%s) AS f".formatted(PATH_DEPENDENT))) {
                if (exists(signature)) {
                    statements.add("ALTER FUNCTION %s RESET search_path".formatted(signature));
                }
            }
        }
        statements.add(forcedRowSecurity(restore));
        statements.removeIf(String::isEmpty);
        return String.join(";", statements);
    }

    /// Returns the statement for the tables whose owners have given up a privilege.
    private String ownersPrivilege(String privilege, boolean restore)
            throws IOException, SqlFailure {
        String tables =
                CopiedTables.targetOids(
                        pair,
                        "relacl IS NOT NULL AND NOT %s(relowner, oid, '%s')"
                                .formatted(
                                        privilege.matches("DELETE|TRUNCATE")
                                                ? "has_table_privilege"
                                                : "has_any_column_privilege",
                                        privilege));
        return tables.isEmpty()
                ? ""
                : """
                DO $$ DECLARE t record; BEGIN
                    FOR t IN SELECT oid, relowner FROM unnest('{%s}'::oid[]) AS oid JOIN pg_class USING (oid) LOOP
                        EXECUTE format('%s %s ON %%s %s %%s', t.oid::regclass, t.relowner::regrole);
                    END LOOP;
                END $$\
                """
                        .formatted(
                                tables,
                                restore ? "REVOKE" : "GRANT",
                                privilege,
                                restore ? "FROM" : "TO");
    }

    private boolean exists(String function) throws IOException {
        try {
            return pair.target().row("SELECT to_regprocedure(?) IS NOT NULL", function).isTrue(1);
        } catch (SqlFailure failure) {
            // The signature of a function names a type or a schema that is missing.
            if (failure.state().matches("42704|3F000")) {
                return false;
            }
            throw new IOException(failure.getMessage(), failure);
        }
    }

    /// Returns the statement for the tables whose policies apply to their owners too.
    String forcedRowSecurity(boolean isForced) throws IOException, SqlFailure {
        String tables =
                pair.scope().isForeign()
                        ? ""
                        : CopiedTables.targetOids(pair, "relforcerowsecurity");
        return tables.isEmpty()
                ? ""
                : "UPDATE pg_class SET relforcerowsecurity = %b WHERE oid IN (SELECT unnest('{%s}'::oid[]))"
                        .formatted(isForced, tables);
    }
}
