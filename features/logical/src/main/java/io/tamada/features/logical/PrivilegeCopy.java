package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// Copies the privileges that a dump omits. It has none for `information_schema`. For a member of
/// an extension, it has only the changes since the installation, although default privileges may
/// have applied to that installation.

final class PrivilegeCopy {

    /// Returns the privileges of each object in the order in which they were granted, and one row
    /// for an object that has none.
    private static String query(boolean hasMaintain) {
        return """
        WITH members AS (SELECT classid, objid FROM pg_depend WHERE deptype = 'e' AND objid >= 16384),
        objects (name, owner, acl) AS (
            SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE ' ELSE 'TABLE ' END || oid::regclass, relowner,
                coalesce(relacl, acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner))
            FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
                AND ((tableoid, oid) IN (TABLE members) OR relnamespace = to_regnamespace('information_schema'))
            UNION ALL SELECT 'ROUTINE ' || oid::regprocedure, proowner, coalesce(proacl, acldefault('f', proowner))
            FROM pg_proc WHERE (tableoid, oid) IN (TABLE members)
            UNION ALL SELECT 'TYPE ' || oid::regtype, typowner, coalesce(typacl, acldefault('T', typowner))
            FROM pg_type WHERE (tableoid, oid) IN (TABLE members)
            UNION ALL SELECT 'SCHEMA ' || oid::regnamespace, nspowner, coalesce(nspacl, acldefault('n', nspowner))
            FROM pg_namespace WHERE (tableoid, oid) IN (TABLE members) OR nspname = 'information_schema')
        SELECT name, privilege_type, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'), coalesce(nullif(grantor, owner)::regrole::text, 'NONE'), is_grantable
        FROM objects LEFT JOIN aclexplode(CASE WHEN cardinality(acl) > 0 THEN acl END) WITH ORDINALITY ON %b OR privilege_type <> 'MAINTAIN'
        ORDER BY name, ordinality
        """
                .formatted(hasMaintain);
    }

    /// @param role the grantor, or `NONE` for the owner, in whose name a superuser acts.
    private record GrantedPrivilege(String type, String grantee, String role, boolean isGrantable) {

        String grant(String object) {
            return "SET ROLE %s; GRANT %s ON %s TO %s%s; RESET ROLE;\n"
                    .formatted(
                            role, type, object, grantee, isGrantable ? " WITH GRANT OPTION" : "");
        }

        String revocation(String object) {
            return "SET ROLE %s; REVOKE %s ON %s FROM %s CASCADE; RESET ROLE;\n"
                    .formatted(role, type, object, grantee);
        }
    }

    private PrivilegeCopy() {}

    /// Returns the statements that give the target's objects the privileges that they have in the
    /// source.
    static String statements(DatabasePair pair) throws IOException, SqlFailure {
        String query = query(CopiedTables.major(pair.source()) >= CatalogQuery.FIRST_WITH_MAINTAIN);
        Map<String, Set<GrantedPrivilege>> present = read(pair.target(), query);
        var statements = new StringBuilder();
        read(pair.source(), query)
                .forEach((object, expected) -> {
                    Set<GrantedPrivilege> found = present.getOrDefault(object, expected);
                    if (!found.equals(expected)) {
                        found.removeAll(expected);
                        found.forEach(it -> statements.append(it.revocation(object)));
                        expected.forEach(it -> statements.append(it.grant(object)));
                    }
                });
        return statements.toString();
    }

    private static Map<String, Set<GrantedPrivilege>> read(SqlSession session, String query)
            throws SqlFailure {
        Map<String, Set<GrantedPrivilege>> objects = new LinkedHashMap<>();
        for (SqlRow row : session.rows(query)) {
            Set<GrantedPrivilege> privileges =
                    objects.computeIfAbsent(row.text(1), _ -> new LinkedHashSet<>());
            if (row.textOrNull(2) != null) {
                privileges.add(
                        new GrantedPrivilege(row.text(2), row.text(3), row.text(4), row.isTrue(5)));
            }
        }
        return objects;
    }
}
