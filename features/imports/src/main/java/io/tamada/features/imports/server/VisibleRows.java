package io.tamada.features.imports.server;

import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ProviderObjects;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopyDifference;
import io.tamada.features.logical.CopyScope;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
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

    private static final String ALL_ROWS = "all rows";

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
            for (SqlRow login : source.rows(otherLoginsQuery())) {
                boolean writes = login.isTrue(2);
                compare(
                                source,
                                login.text(1),
                                writes ? ofOwner : ofReader,
                                writes ? "the logins that write" : "the read-only logins")
                        .forEach((table, text) ->
                                found.putIfAbsent(
                                        "role " + login.text(1),
                                        "has no successor here; of %s, %s; if it is still needed, name it in %s"
                                                .formatted(
                                                        table,
                                                        text,
                                                        writes ? "--app-role" : "--reader-role")));
            }
        }
        byName(found);
        if (source == null) {
            codeOfFile(forced, found);
            unknownRoles(found);
        } else {
            codeOfServer(source, found);
        }
        return found.entrySet().stream()
                .map(it -> new CopyDifference(plan().differenceOf(it.getKey()), it.getValue()))
                .filter(it -> !accepted.has(it.name()))
                .toList();
    }

    private static String nameOf(String table) {
        return "visible rows of table " + table;
    }

    /// The views and the functions have another owner here, whom other policies can restrict.
    private void codeOfServer(SqlSession source, Map<String, String> found) throws SqlFailure {
        Map<String, String> here = ofSuccessor(mapping.owner());
        for (String owner : here.isEmpty() ? List.<String>of() : OwnersCode.owners(source)) {
            String role = owner + "::oid";
            for (Map.Entry<String, String> seen :
                    visibility(source, RowSecurity.isRestricted(role), role, "true").entrySet()) {
                String table = seen.getKey();
                String before = seen.getValue();
                String after = here.getOrDefault(table, before);
                if (before.equals(ALL_ROWS) && after.equals(ALL_ROWS)) {
                    continue;
                }
                for (OwnersCode code : OwnersCode.reading(source, table, plan().scope())) {
                    if (code.owner().equals(owner) && !before.equals(after)) {
                        found.putIfAbsent(
                                nameOf(table),
                                "%s sees %s in the source; with its new owner, it sees %s%s"
                                        .formatted(
                                                code.name(),
                                                before,
                                                after,
                                                code.isMaterialized()
                                                        ? ", so the next REFRESH can empty it"
                                                        : ""));
                    } else if (code.owner().equals(owner) && code.isMaterialized()) {
                        found.putIfAbsent(nameOf(table), refreshOf(code));
                    }
                }
            }
        }
    }

    private static String refreshOf(OwnersCode view) {
        return "the policies restrict %s, but the import fills it from all rows, so it has to be refreshed before an application reads it"
                .formatted(view.name());
    }

    private void codeOfFile(List<String> forced, Map<String, String> found) throws SqlFailure {
        boolean hasOtherOwner = plan().roles().application() != null && !plan().roles().isOwner();
        for (SqlRow table :
                mapping.target()
                        .rows(
                                "SELECT c.oid::regclass::text, EXISTS (SELECT FROM pg_policy WHERE polrelid = c.oid AND polroles <> '{0}') FROM pg_class AS c WHERE relrowsecurity AND relforcerowsecurity")) {
            String name = table.text(1);
            for (OwnersCode code : OwnersCode.reading(mapping.target(), name, plan().scope())) {
                if (forced.contains(name) || (hasOtherOwner && table.isTrue(2))) {
                    found.putIfAbsent(
                            nameOf(name),
                            "the policies of %s restrict the owner here, and therefore also %s"
                                    .formatted(plan().roles().application(), code.name()));
                } else if (code.isMaterialized()) {
                    found.putIfAbsent(nameOf(name), refreshOf(code));
                }
            }
        }
    }

    /// A script can create a policy in a `DO` block, where the check has not seen its roles.
    private void unknownRoles(Map<String, String> found) throws SqlFailure {
        List<String> known = new ArrayList<>(plan().roles().named());
        Stream.of(
                        plan().roles().application(),
                        plan().roles().reader(),
                        mapping.owner(),
                        mapping.reader())
                .filter(Objects::nonNull)
                .forEach(known::add);
        for (SqlRow row :
                mapping.target()
                        .rows(
                                "SELECT polrelid::regclass::text, rolname FROM pg_policy JOIN pg_roles AS r ON r.oid = ANY (polroles) WHERE rolname <> ALL (%s)"
                                        .formatted(CopyScope.array(known)))) {
            found.putIfAbsent(
                    nameOf(row.text(1)),
                    "a policy names %s, for which no login stands here; if that is the role of the application, name it in --app-role"
                            .formatted(row.text(2)));
        }
    }

    private void byName(Map<String, String> found) throws SqlFailure {
        String restricted =
                RowSecurity.isSubject(RowSecurity.oidOf(mapping.owner()))
                        + (plan().roles().reader() == null ? "" : " OR relrowsecurity");
        for (SqlRow row : mapping.target().rows(byNameQuery(restricted))) {
            found.putIfAbsent(
                    row.isTrue(2) ? "visible rows of view " + row.text(1) : nameOf(row.text(1)),
                    "they depend on the name or the memberships of the current role, which is %s here"
                            .formatted(mapping.owner()));
        }
    }

    /// Selects the tables and the views whose rows depend on the name of the role.
    private String byNameQuery(String restricted) {
        return """
        WITH asking AS (SELECT oid, proname FROM pg_proc WHERE oid >= 16384 AND prokind = 'f'
            AND CASE prosrc WHEN '' THEN pg_get_functiondef(oid) ELSE prosrc END ~* '\\m(current_user|session_user|current_role|pg_has_role)\\M(?![.'']|\\s*[(]\\s*[)])'),
        callers AS (SELECT oid FROM asking UNION SELECT p.oid FROM pg_proc AS p, asking WHERE p.oid >= 16384 AND strpos(prosrc, asking.proname || '(') > 0),
        definitions AS (
          SELECT polrelid AS relation, tableoid, oid, concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid)) AS text FROM pg_policy
          UNION ALL SELECT ev_class, tableoid, oid, pg_get_ruledef(oid) FROM pg_rewrite WHERE oid >= 16384 AND ev_type = '1')
        SELECT DISTINCT c.oid::regclass::text, relkind IN ('v', 'm') FROM definitions AS d JOIN pg_class AS c ON c.oid = relation
        WHERE %s AND (relkind = 'v' OR %s) AND (text ~ '\\m(CURRENT_USER|SESSION_USER|CURRENT_ROLE|USER|pg_has_role)\\M|"(current|session)_user"[(]'
          OR EXISTS (SELECT FROM pg_depend WHERE (classid, objid, refclassid) = (d.tableoid, d.oid, 'pg_proc'::regclass) AND refobjid IN (TABLE callers)))
        """
                .formatted(plan().scope().relations(), restricted);
    }

    /// Selects the logins that policies restrict and that administer no table, and whether they
    /// write.
    private String otherLoginsQuery() {
        return """
        SELECT rolname, bool_or(%s) FROM %s AS r, pg_class AS c
        WHERE rolname !~ '%s' AND rolname <> ALL (%s) AND %s AND %s AND %s AND NOT pg_has_role(r.oid, relowner, 'USAGE')
        GROUP BY 1 ORDER BY 1 LIMIT 100
        """
                .formatted(
                        RowSecurity.canWrite("r.oid"),
                        RowSecurity.LOGINS,
                        ProviderObjects.ROLES,
                        CopyScope.array(
                                Stream.of(plan().roles().application(), plan().roles().reader())
                                        .filter(Objects::nonNull)
                                        .toList()),
                        RowSecurity.isRestricted("r.oid"),
                        plan().scope().relations(),
                        RowSecurity.canUse("r.oid"));
    }

    private Map<String, String> ofSuccessor(String name) throws SqlFailure {
        String role = RowSecurity.oidOf(name);
        return visibility(mapping.target(), RowSecurity.isSubject(role), role, "true");
    }

    private Map<String, String> visibility(
            SqlSession session, String isRestricted, String role, String condition)
            throws SqlFailure {
        Map<String, String> byTable = new TreeMap<>();
        session.rows(visibilityQuery(isRestricted, role, condition))
                .forEach(row -> byTable.put(row.text(1), row.text(2)));
        return byTable;
    }

    /// Selects each table with row-level security, and what the role sees of it.
    private String visibilityQuery(String isRestricted, String role, String condition) {
        return """
        SELECT c.oid::regclass::text, CASE WHEN %s THEN coalesce('the rows that the policies ' || (
          SELECT string_agg(quote_ident(polname), ', ' ORDER BY polname) FROM pg_policy WHERE polrelid = c.oid AND %s) || ' allow', 'no rows') ELSE 'all rows' END
        FROM pg_class AS c WHERE relrowsecurity AND %s AND %s
        """
                .formatted(
                        isRestricted,
                        RowSecurity.appliesTo(role),
                        plan().scope().relations(),
                        condition);
    }

    /// A table that lacks its row-level security in the copy is a difference of the definitions.
    private Map<String, String> compare(
            SqlSession source, String name, Map<String, String> here, String successor)
            throws SqlFailure {
        String role = RowSecurity.oidOf(name);
        Map<String, String> differences = new TreeMap<>();
        visibility(source, RowSecurity.isRestricted(role), role, RowSecurity.canUse(role))
                .forEach((table, seen) -> {
                    if (!seen.equals(here.getOrDefault(table, seen))) {
                        differences.put(
                                table,
                                "%s sees %s in the source, but %s see %s here"
                                        .formatted(name, seen, successor, here.get(table)));
                    }
                });
        return differences;
    }
}
