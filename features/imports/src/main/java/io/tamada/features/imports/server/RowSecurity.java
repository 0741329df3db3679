package io.tamada.features.imports.server;

import io.tamada.postgres.sql.SqlSession;

/// The conditions that say how row-level security treats a role. `c` is a row of `pg_class`, and a
/// role is an expression for its OID.
public final class RowSecurity {

    /// The role to which `ALTER ROLE ... SET role` switches the login `l`, or else that login.
    private static final String ACTING =
            """
            coalesce((SELECT s.oid FROM pg_db_role_setting, pg_options_to_table(setconfig), pg_roles AS s
              WHERE setrole = l.oid AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                AND option_name = 'role' AND s.rolname = option_value ORDER BY setdatabase DESC LIMIT 1), l.oid)\
            """;

    /// The logins, each with the OID and the attributes of the role as which it acts.
    public static final String LOGINS =
            "(SELECT a.oid, l.oid AS login, l.rolname, a.rolsuper, a.rolbypassrls FROM pg_roles AS l JOIN pg_roles AS a ON a.oid = %s WHERE l.rolcanlogin)"
                    .formatted(ACTING);

    private RowSecurity() {}

    /// Returns the role as which a session of this login acts.
    public static String oidOf(String role) {
        return "(SELECT %s FROM pg_roles AS l WHERE l.rolname = %s)"
                .formatted(ACTING, SqlSession.literal(role));
    }

    public static String canWrite(String role) {
        return "(has_any_column_privilege(%1$s, c.oid, 'INSERT, UPDATE') OR has_table_privilege(%1$s, c.oid, 'DELETE'))"
                .formatted(role);
    }

    public static String canUse(String role) {
        return "(has_any_column_privilege(%s, c.oid, 'SELECT') OR %s)"
                .formatted(role, canWrite(role));
    }

    /// Ignores `BYPASSRLS`, which the new owner has during the import.
    static String isSubject(String role) {
        return "c.relrowsecurity AND (c.relforcerowsecurity OR NOT pg_has_role(%s, c.relowner, 'USAGE'))"
                .formatted(role);
    }

    public static String isRestricted(String role) {
        return "%s AND NOT (SELECT b.rolsuper OR b.rolbypassrls FROM pg_roles AS b WHERE b.oid = %s)"
                .formatted(isSubject(role), role);
    }

    /// A condition on `pg_policy`.
    static String appliesTo(String role) {
        return "EXISTS (SELECT FROM unnest(polroles) AS named WHERE CASE named WHEN 0 THEN true ELSE pg_has_role(%s, named, 'USAGE') END)"
                .formatted(role);
    }
}
