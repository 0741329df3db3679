package io.tamada.features.imports.server;

import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ProviderObjects;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyScope;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Compares which rows the source's roles and their successors can see and change.
///
/// The import cannot log in as another role, and a policy can depend on what a session has set. So
/// this compares which policies apply. With equal rows, expressions and settings, which are
/// compared elsewhere, the same policies then give the same rows for every tenant.
public record VisibleRows(RoleMapping mapping, AcceptedDifferences accepted) {

    /// Selects each table with row-level security, and what the role sees of it.
    private static final String VIEWS =
            """
            SELECT c.oid::regclass::text, CASE WHEN %s THEN coalesce('the rows that the policies ' || (
              SELECT string_agg(quote_ident(polname), ', ' ORDER BY polname) FROM pg_policy WHERE polrelid = c.oid AND %s) || ' allow', 'no rows') ELSE 'all rows' END
            FROM pg_class AS c WHERE relrowsecurity AND %s AND %s
            """;

    /// Selects the logins that policies restrict and that administer no table, and whether they
    /// write.
    private static final String OTHER_LOGINS =
            """
            SELECT rolname, bool_or(%s) FROM pg_roles AS r, pg_class AS c
            WHERE rolcanlogin AND rolname !~ '%s' AND rolname <> ALL (%s) AND %s AND %s AND %s AND NOT pg_has_role(r.oid, relowner, 'USAGE')
            GROUP BY 1 ORDER BY 1 LIMIT 100
            """;

    /// Selects the tables and the views whose rows depend on the name of the role.
    private static final String BY_NAME =
            """
            WITH asking AS (SELECT oid, proname FROM pg_proc WHERE oid >= 16384 AND prokind = 'f'
                AND CASE prosrc WHEN '' THEN pg_get_functiondef(oid) ELSE prosrc END ~* '\\m(current_user|session_user|current_role|pg_has_role)\\M(?![.'']|\\s*[(]\\s*[)])'),
            callers AS (SELECT oid FROM asking UNION SELECT p.oid FROM pg_proc AS p, asking WHERE p.oid >= 16384 AND strpos(prosrc, asking.proname || '(') > 0),
            definitions AS (
              SELECT polrelid AS relation, tableoid, oid, concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid)) AS text FROM pg_policy
              UNION ALL SELECT ev_class, tableoid, oid, pg_get_ruledef(oid) FROM pg_rewrite WHERE oid >= 16384 AND ev_type = '1')
            SELECT DISTINCT c.oid::regclass::text, relkind IN ('v', 'm') FROM definitions AS d JOIN pg_class AS c ON c.oid = relation
            WHERE %s AND (relkind = 'v' OR %s) AND (text ~ '\\m(CURRENT_USER|SESSION_USER|CURRENT_ROLE|USER|pg_has_role)\\M|"(current|session)_user"[(]'
              OR EXISTS (SELECT FROM pg_depend WHERE (classid, objid, refclassid) = (d.tableoid, d.oid, 'pg_proc'::regclass) AND refobjid IN (TABLE callers)))
            """;

    /// Selects the views and the functions that read a table with the rights of its owner.
    private static final String OWNERS_CODE =
            """
            SELECT 'the view ' || ev_class::regclass FROM pg_depend JOIN pg_rewrite AS r ON (classid, objid) = (r.tableoid, r.oid) JOIN pg_class AS v ON v.oid = ev_class
            WHERE (refclassid, refobjid) = (v.tableoid, to_regclass(?)) AND relkind IN ('v', 'm') AND coalesce(reloptions::text, '') !~* 'security_invoker=(t|on|y|1)'
            UNION SELECT 'the function ' || p.oid::regprocedure FROM pg_proc AS p, pg_class AS c WHERE c.oid = to_regclass(?) AND prosecdef AND p.oid >= 16384
              AND strpos(lower(CASE prosrc WHEN '' THEN pg_get_functiondef(p.oid) ELSE prosrc END), lower(relname)) > 0
            ORDER BY 1 LIMIT 1
            """;

    private ImportPlan plan() {
        return mapping.plan();
    }

    /// Must follow [RoleMapping#apply].
    ///
    /// @param forced the result of [RoleMapping#tablesToForce].
    public List<CopyDifference> differences(List<String> forced) throws SqlFailure {
        Map<String, String> found = new TreeMap<>();
        SqlSession source = mapping.source();
        String application = plan().roles().application();
        String reader = plan().roles().reader();
        if (source != null && application != null) {
            Map<String, String> ofOwner = ofSuccessor(mapping.owner());
            Map<String, String> ofReader = ofSuccessor(mapping.reader());
            compare(source, application, ofOwner, "the logins that write")
                    .forEach((table, text) -> found.put(nameOf(table), text));
            if (reader != null) {
                compare(source, reader, ofReader, "the read-only logins")
                        .forEach((table, text) -> found.putIfAbsent(nameOf(table), text));
            }
            for (SqlRow login : otherLogins(source)) {
                boolean writes = login.isTrue(2);
                compare(
                                source,
                                login.text(1),
                                writes ? ofOwner : ofReader,
                                writes ? "the logins that write" : "the read-only logins")
                        .forEach(
                                (table, text) ->
                                        found.putIfAbsent(
                                                "role " + login.text(1),
                                                "has no successor here; of %s, %s; if it is still needed, name it in %s"
                                                        .formatted(
                                                                table,
                                                                text,
                                                                writes
                                                                        ? "--app-role"
                                                                        : "--reader-role")));
            }
        }
        byName(found);
        for (String table : forced) {
            for (String code : mapping.target().column(OWNERS_CODE, table, table)) {
                found.putIfAbsent(
                        nameOf(table),
                        "the policies restrict the owner here, and therefore also %s, which has seen all rows"
                                .formatted(code));
            }
        }
        return found.entrySet().stream()
                .map(it -> new CopyDifference(plan().differenceOf(it.getKey()), it.getValue()))
                .filter(it -> !accepted.has(it.name()))
                .toList();
    }

    private static String nameOf(String table) {
        return "visible rows of table " + table;
    }

    private void byName(Map<String, String> found) throws SqlFailure {
        String restricted =
                RowSecurity.isSubject(RowSecurity.oidOf(mapping.owner()))
                        + (plan().roles().reader() == null ? "" : " OR relrowsecurity");
        for (SqlRow row :
                mapping.target().rows(BY_NAME.formatted(plan().scope().relations(), restricted))) {
            found.putIfAbsent(
                    row.isTrue(2) ? "visible rows of view " + row.text(1) : nameOf(row.text(1)),
                    "they depend on the name or the memberships of the current role, which is %s here"
                            .formatted(mapping.owner()));
        }
    }

    private List<SqlRow> otherLogins(SqlSession source) throws SqlFailure {
        return source.rows(
                OTHER_LOGINS.formatted(
                        RowSecurity.canWrite("r.oid"),
                        ProviderObjects.ROLES,
                        CopyScope.array(
                                Stream.of(plan().roles().application(), plan().roles().reader())
                                        .filter(Objects::nonNull)
                                        .toList()),
                        RowSecurity.isRestricted("r.oid"),
                        plan().scope().relations(),
                        RowSecurity.canUse("r.oid")));
    }

    private Map<String, String> ofSuccessor(String name) throws SqlFailure {
        String role = RowSecurity.oidOf(name);
        return views(mapping.target(), RowSecurity.isSubject(role), role, "true");
    }

    private Map<String, String> views(
            SqlSession session, String isRestricted, String role, String condition)
            throws SqlFailure {
        Map<String, String> views = new TreeMap<>();
        session.rows(
                        VIEWS.formatted(
                                isRestricted,
                                RowSecurity.appliesTo(role),
                                plan().scope().relations(),
                                condition))
                .forEach(row -> views.put(row.text(1), row.text(2)));
        return views;
    }

    /// A table that lacks its row-level security in the copy is a difference of the definitions.
    private Map<String, String> compare(
            SqlSession source, String name, Map<String, String> here, String successor)
            throws SqlFailure {
        String role = RowSecurity.oidOf(name);
        Map<String, String> differences = new TreeMap<>();
        views(source, RowSecurity.isRestricted(role), role, RowSecurity.canUse(role))
                .forEach(
                        (table, view) -> {
                            if (!view.equals(here.getOrDefault(table, view))) {
                                differences.put(
                                        table,
                                        "%s sees %s in the source, but %s see %s here"
                                                .formatted(name, view, successor, here.get(table)));
                            }
                        });
        return differences;
    }
}
