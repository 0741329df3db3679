package io.tamada.features.imports.check;

import io.tamada.features.imports.dump.ScriptContents;
import io.tamada.features.imports.model.ImportRequest;
import io.tamada.features.imports.model.ImportRoles;
import io.tamada.features.imports.model.ProviderObjects;
import io.tamada.features.imports.server.RowSecurity;
import io.tamada.features.logical.CopyScope;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Determines for which roles of the source the new logins stand, and names the privileges that
/// they will have more or less.
record RoleSurvey(CheckFindings findings, ImportRequest request) {

    private static final String NAMED =
            "SELECT DISTINCT rolname FROM pg_policy JOIN pg_class AS c ON c.oid = polrelid JOIN pg_roles AS r ON r.oid = ANY (polroles) WHERE %s AND %s ORDER BY 1";

    /// PostgREST, which Supabase uses, switches to these roles after its login.
    private static final Set<String> SWITCHED =
            Set.of("anon", "web_anon", "authenticated", "service_role");

    ImportRoles ofServer(SqlSession source, CopyScope scope) throws SqlFailure {
        List<SqlRow> logins = source.rows(loginsQuery(scope));
        List<String> readers =
                logins.stream()
                        .filter(it -> !it.isTrue(2) && it.isTrue(3))
                        .map(it -> it.text(1))
                        .toList();
        String application =
                Objects.requireNonNullElse(
                        existing(source, "--app-role", request.appRole()),
                        logins.getFirst().text(1));
        String reader = existing(source, "--reader-role", request.readerRole());
        if (reader == null && readers.size() == 1 && !readers.contains(application)) {
            reader = readers.getFirst();
        }
        var roles =
                new ImportRoles(
                        application,
                        reader,
                        source.column(NAMED.formatted(scope.relations(), "true")),
                        namedFor(source, scope, application),
                        reader == null ? List.of() : namedFor(source, scope, reader),
                        false);
        report(roles);
        privileges(source, scope, roles, application);
        findings.warnFor(
                logins.stream()
                        .map(it -> it.text(1))
                        .filter(it -> !it.equals(application) && !it.equals(roles.reader()))
                        .filter(it -> !it.equals(loginOf(request)))
                        .toList(),
                "roles",
                "these logins can use tables in the source, and are not copied with their settings and privileges",
                "give each application its own logins with tamada db attach; those that write can change every table, and the others can read "
                        + (reader == null
                                ? "every table, unless you name a role in --reader-role"
                                : "what " + reader + " can"));
        return roles;
    }

    /// Selects the logins, the most likely one for the application first, and whether each can
    /// write and is named by a policy. A role that can write without owning the tables is usually
    /// there for the application.
    private static String loginsQuery(CopyScope scope) {
        return """
        WITH tables AS (SELECT c.oid, relowner, relrowsecurity FROM pg_class AS c WHERE relkind IN ('r', 'p') AND %s),
        logins AS (
          SELECT rolname, rolsuper, count(*) FILTER (WHERE %s) AS writable, count(*) FILTER (WHERE relowner = r.oid) AS owned,
            count(*) FILTER (WHERE %2$s AND NOT pg_has_role(r.oid, relowner, 'USAGE')) AS granted,
            bool_or(%2$s AND relrowsecurity AND NOT pg_has_role(r.oid, relowner, 'USAGE') AND NOT rolbypassrls) AS is_restricted,
            bool_or(%3$s) AS has_access,
            EXISTS (SELECT FROM pg_policy, unnest(polroles) AS named WHERE CASE named WHEN 0 THEN false ELSE pg_has_role(r.oid, named, 'USAGE') END) AS is_named,
            EXISTS (SELECT FROM pg_stat_activity WHERE usesysid = r.login AND datname = current_database() AND application_name !~ '^(tamada|psql$|pg_dump|pgAdmin|DBeaver)') AS is_connected
          FROM %5$s AS r LEFT JOIN tables AS c ON true WHERE rolname !~ '%4$s' OR rolname = session_user GROUP BY r.oid, r.login, rolname, rolsuper)
        SELECT rolname, writable > 0, is_named FROM logins WHERE rolname = session_user OR has_access AND (NOT rolsuper OR owned > 0)
        ORDER BY writable > 0 DESC, is_connected AND (is_restricted OR 2 * writable >= (SELECT count(*) FROM tables)) DESC, is_restricted DESC,
          2 * granted > (SELECT count(*) FROM tables) DESC, owned DESC, writable DESC, rolname = session_user DESC, rolname LIMIT 200
        """
                .formatted(
                        scope.relations(),
                        RowSecurity.canWrite("r.oid"),
                        RowSecurity.canUse("r.oid"),
                        ProviderObjects.ROLES,
                        RowSecurity.LOGINS);
    }

    private static String loginOf(ImportRequest request) {
        return Objects.requireNonNull(request.source()).address().user();
    }

    private static List<String> namedFor(SqlSession source, CopyScope scope, String role)
            throws SqlFailure {
        return source.column(
                NAMED.formatted(
                        scope.relations(),
                        "pg_has_role(%s, r.oid, 'USAGE')".formatted(RowSecurity.oidOf(role))));
    }

    private @Nullable String existing(SqlSession source, String option, @Nullable String role)
            throws SqlFailure {
        if (role != null
                && source.rows("SELECT FROM pg_roles WHERE rolname::text = ?", role).isEmpty()) {
            findings.diagnosis()
                    .fail(option, "the source has no role " + role, "check its spelling");
            return null;
        }
        return role;
    }

    /// A dump does not show who logs in, and only that of `pg_dumpall` has the memberships.
    ImportRoles ofFile(ScriptContents contents) {
        List<String> named = contents.policyRoles();
        List<String> own =
                named.stream()
                        .filter(it ->
                                !SWITCHED.contains(it)
                                        && !it.startsWith("pg_")
                                        && !it.matches(ProviderObjects.ROLES))
                        .toList();
        String reader =
                request.readerRole() == null ? readerOfExport(own, contents) : request.readerRole();
        List<String> candidates = own.stream().filter(it -> !it.equals(reader)).toList();
        String application = request.appRole();
        if (application == null && candidates.size() == 1) {
            application = candidates.getFirst();
            findings.diagnosis()
                    .warn(
                            "roles",
                            "the policies name %s, which is therefore taken for the role of the application"
                                    .formatted(application),
                            "if that is another role, name it in --app-role");
        } else if (application == null
                && candidates.size() > 1
                && !findings.accepts("roles of the policies")) {
            findings.diagnosis()
                    .fail(
                            "roles",
                            "the file does not show which of the roles that its policies name is that of the application: "
                                    + CheckFindings.names(candidates),
                            "name it in --app-role, or use %s if no login stands for any of them"
                                    .formatted(findings.option("roles of the policies")));
        }
        List<String> owners =
                contents.tableOwners().stream()
                        .filter(it -> !it.matches(ProviderObjects.ROLES))
                        .toList();
        if (application == null && owners.size() == 1) {
            application = owners.getFirst();
        }
        var roles =
                new ImportRoles(
                        application,
                        reader,
                        named,
                        contents.policyRolesOf(application),
                        contents.policyRolesOf(reader),
                        application != null && contents.tableOwners().contains(application));
        if (!findings.hasFailure()) {
            report(roles);
        }
        List<String> unknown =
                contents.restrictedRoles().stream()
                        .filter(candidates::contains)
                        .filter(it -> !roles.ofApplication().contains(it))
                        .toList();
        if (application != null
                && !unknown.isEmpty()
                && !contents.hasRoles()
                && !findings.accepts("roles of the policies")) {
            findings.diagnosis()
                    .fail(
                            "roles",
                            "the file does not show whether %s is a member of these roles, which policies restrict: %s"
                                    .formatted(application, CheckFindings.names(unknown)),
                            "import from the server or from the output of pg_dumpall, or use %s if it is not"
                                    .formatted(findings.option("roles of the policies")));
        }
        if (roles.reader() != null) {
            findings.diagnosis()
                    .warn(
                            "privileges",
                            "those in a file are not copied, so the read-only logins get the policies of %s, but can read every table"
                                    .formatted(roles.reader()),
                            "import from the server, or run REVOKE after the import");
        }
        return roles;
    }

    /// The policies in an export of Tamada name both roles of its database, or only one. Unlike
    /// most other dumps, an export names no owners.
    private @Nullable String readerOfExport(List<String> named, ScriptContents contents) {
        boolean isAlone = named.size() == 1 && contents.tableOwners().isEmpty();
        return named.stream()
                .filter(it -> it.endsWith("_reader") && !it.equals(request.appRole()))
                .filter(it -> isAlone || named.contains(it.replaceFirst("_reader$", "_owner")))
                .findFirst()
                .orElse(null);
    }

    private void report(ImportRoles roles) {
        findings.diagnosis()
                .ok(
                        "roles",
                        "all objects get the owner of the new database"
                                + (roles.application() == null
                                        ? ""
                                        : "; the logins that write stand for %s (--app-role)"
                                                .formatted(roles.application()))
                                + (roles.reader() == null
                                        ? ""
                                        : "; the read-only logins stand for %s (--reader-role)"
                                                .formatted(roles.reader())));
        findings.warnFor(
                roles.named().stream()
                        .filter(it -> !it.equals(roles.application()) && !it.equals(roles.reader()))
                        .toList(),
                "roles",
                "the policies keep naming these roles, which have no members and no privileges here",
                "if an application switches to one of them with SET ROLE, grant those after the import");
    }

    private void privileges(
            SqlSession source, CopyScope scope, ImportRoles roles, String application)
            throws SqlFailure {
        String role = RowSecurity.oidOf(application);
        findings.warnFor(
                source.column(
                        """
                        SELECT format('%%s (%%s)', c.oid::regclass, string_agg(privilege, ', ')) FROM pg_class AS c, unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) AS privilege
                        WHERE relkind IN ('r', 'p') AND NOT relispartition AND %s AND NOT has_table_privilege(%s, c.oid, privilege) GROUP BY c.oid ORDER BY 1\
                        """
                                        .formatted(scope.relations(), role)
                                + CheckFindings.LIMIT),
                "privileges",
                "the logins that write own all tables here, but %s lacks these privileges in the source"
                        .formatted(application),
                "");
        findings.warnFor(
                source.column(
                        """
                        SELECT unnest(array_remove(ARRAY[CASE WHEN rolsuper THEN 'SUPERUSER' END, CASE WHEN rolcreatedb THEN 'CREATEDB' END, CASE WHEN rolcreaterole THEN 'CREATEROLE' END,
                          CASE WHEN rolreplication THEN 'REPLICATION' END], NULL)) FROM pg_roles WHERE oid = %1$s
                        UNION ALL SELECT 'membership in ' || roleid::regrole FROM pg_auth_members WHERE member = %1$s AND NOT EXISTS (SELECT FROM pg_class WHERE relowner = roleid)
                          AND pg_get_userbyid(roleid) <> ALL (%2$s)
                        UNION ALL SELECT 'writing to ' || c.oid::regclass FROM pg_class AS c JOIN pg_depend ON (classid, objid, deptype) = (c.tableoid, c.oid, 'e')
                        WHERE relkind = 'r' AND c.oid NOT IN (SELECT unnest(extconfig) FROM pg_extension) AND %3$s AND NOT (SELECT rolsuper FROM pg_roles WHERE oid = %1$s)\
                        """
                                        .formatted(
                                                role,
                                                CopyScope.array(roles.named()),
                                                RowSecurity.canWrite(role))
                                + CheckFindings.LIMIT),
                "privileges",
                "%s has these in the source, and the logins here do not".formatted(application),
                "");
    }
}
