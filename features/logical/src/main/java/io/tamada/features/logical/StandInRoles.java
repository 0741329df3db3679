package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;

/// The roles that the policies of an imported database name, and that this cluster did not have.
/// They cannot log in, have no members and no access to a table, and exist as long as a policy
/// names them.
public final class StandInRoles {

    private static final String COMMENT =
            "Tamada has created this role, because a policy of an imported database names it.";

    /// A condition on `pg_roles` with the alias `r`. An operator can have taken a role into use.
    public static final String IS_STAND_IN =
            """
            (shobj_description(r.oid, 'pg_authid') IS NOT DISTINCT FROM '%s' AND NOT r.rolcanlogin
              AND NOT EXISTS (SELECT FROM pg_auth_members WHERE r.oid IN (roleid, member)))\
            """
                    .formatted(COMMENT);

    /// Drops those to which nothing refers in any database.
    public static final String REMOVAL =
            """
            DO $$ DECLARE unused name; BEGIN
              FOR unused IN SELECT rolname FROM pg_roles AS r WHERE %s
                  AND NOT EXISTS (SELECT FROM pg_shdepend WHERE (refclassid, refobjid) = ('pg_authid'::regclass, r.oid)) LOOP
                EXECUTE format('DROP ROLE IF EXISTS %%I', unused);
              END LOOP;
            END $$\
            """
                    .formatted(IS_STAND_IN);

    private StandInRoles() {}

    /// Creates the roles that are missing.
    ///
    /// @param schema that of the import. A privilege on it keeps the roles until the policies
    ///     exist.
    public static void create(SqlSession superuser, List<String> roles, String schema)
            throws SqlFailure {
        for (String role : roles) {
            String name = SqlSession.identifier(role);
            if (!role.startsWith("pg_")) {
                superuser.execute(
                        (superuser
                                                .rows(
                                                        "SELECT FROM pg_roles WHERE rolname = ?::name",
                                                        role)
                                                .isEmpty()
                                        ? "CREATE ROLE %1$s NOLOGIN; COMMENT ON ROLE %1$s IS '%2$s';"
                                                .formatted(name, COMMENT)
                                        : "")
                                + "GRANT USAGE ON SCHEMA %s TO %s".formatted(schema, name));
            }
        }
    }
}
