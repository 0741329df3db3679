package io.tamada.features.databases.change;

import io.tamada.features.databases.catalog.DisabledOwner;
import io.tamada.features.databases.model.ManagedDatabase;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.util.List;
import java.util.Set;

/// The checks that precede the creation or adoption of a database. They change nothing.
final class CreationChecks {

    /// Finds a role whose privileges would let an application out of its database.
    private static final String PRIVILEGED_ROLE =
            """
            SELECT r.rolname, CASE WHEN r.rolsuper THEN 'a superuser'
                                   WHEN r.rolreplication THEN 'a replication role'
                                   WHEN r.rolcreaterole THEN 'a role with CREATEROLE'
                                   ELSE 'a role with access beyond one database' END
              FROM pg_roles o JOIN pg_roles r ON pg_has_role(o.oid, r.oid, 'MEMBER')
             WHERE o.rolname = ?
               AND (r.rolsuper OR r.rolreplication OR r.rolcreaterole OR r.rolname::text IN (SELECT json_array_elements_text(?::json))
                    OR r.rolname ~ '^pg_(.*_all_data|.*_server_files|execute_server_program|signal_backend)$')
             ORDER BY r.oid <> o.oid, r.rolname
            """;

    private static final String RELATED_ROLES =
            """
            SELECT r.rolname FROM pg_roles o, pg_roles r
             WHERE o.rolname = ? AND NOT r.rolsuper
               AND (pg_has_role(o.oid, r.oid, 'MEMBER') OR pg_has_role(r.oid, o.oid, 'MEMBER'))
            """;

    private static final String MISSING_EXTENSIONS =
            """
            WITH RECURSIVE available AS (
                SELECT name::text COLLATE "C", v.requires FROM pg_available_extensions e
                  JOIN pg_available_extension_versions v USING (name) WHERE v.version = e.default_version
            ), wanted(name) AS (
                SELECT unnest(string_to_array(?, ',')) COLLATE "C"
                 UNION SELECT unnest(a.requires)::text COLLATE "C" FROM wanted JOIN available a USING (name)
            )
            SELECT name FROM wanted EXCEPT SELECT name FROM available ORDER BY 1
            """;

    private CreationChecks() {}

    static void requireExtensions(ChangeSession session, List<String> extensions)
            throws SqlFailure {
        if (extensions.isEmpty()) {
            return;
        }
        List<String> missing =
                session.sql().column(MISSING_EXTENSIONS, String.join(",", extensions));
        if (!missing.isEmpty()) {
            throw new ProblemException(
                    422,
                    "extension_not_available",
                    "extension: found %s, expected a name in pg_available_extensions on the primary. Nothing was changed. Install the missing package on every node."
                            .formatted(String.join(", ", missing)));
        }
    }

    /// @param isAdoption whether the role owns the database already.
    static void requireHarmlessOwner(ChangeSession session, String owner, boolean isAdoption)
            throws SqlFailure {
        Set<String> agentRoles = session.site().agentRoles();
        List<SqlRow> privileged =
                session.sql().rows(PRIVILEGED_ROLE, owner, ApiJson.text(agentRoles));
        if (!privileged.isEmpty()) {
            SqlRow role = privileged.getFirst();
            throw refusal(
                    owner,
                    role.text(1).equals(owner)
                            ? "is " + role.text(2)
                            : "is a member of %s, %s".formatted(role.text(1), role.text(2)),
                    isAdoption);
        } else if (owner.startsWith("pg_")
                || agentRoles.contains(owner)
                || Set.of("public", "none", DisabledOwner.NAME).contains(owner)) {
            throw refusal(owner, "is reserved", isAdoption);
        }
        Set<String> related = Set.copyOf(session.sql().column(RELATED_ROLES, owner));
        for (ManagedDatabase other :
                related.isEmpty() ? List.<ManagedDatabase>of() : session.catalog().all()) {
            // Existing databases often share an owner, and an adoption must not change it.
            boolean sharesOwner = related.contains(other.owner()) && !isAdoption;
            if (sharesOwner
                    || related.contains(other.reader())
                    || other.loginRoles().contains(owner)) {
                throw refusal(
                        owner,
                        "shares its privileges with the database " + other.name(),
                        isAdoption);
            }
        }
    }

    private static ProblemException refusal(String owner, String reason, boolean isAdoption) {
        return new ProblemException(
                422,
                "owner_not_allowed",
                "owner: found the role %s, which %s, expected an ordinary role, because the application's logins get all privileges of the owner. %s"
                        .formatted(
                                owner,
                                reason,
                                isAdoption
                                        ? "Give the database and its objects to an ordinary role first."
                                        : "Omit the owner to get a new role."));
    }
}
