package io.tamada.features.imports.server;

import io.tamada.postgres.sql.SqlSession;

/// The conditions that say how row-level security treats a role. `c` is a row of `pg_class`, and a
/// role is an expression for its OID.
public final class RowSecurity {

    private RowSecurity() {}

    public static String oidOf(String role) {
        return "(SELECT oid FROM pg_roles WHERE rolname = %s)".formatted(SqlSession.literal(role));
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
