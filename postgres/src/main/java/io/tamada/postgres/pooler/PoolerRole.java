package io.tamada.postgres.pooler;

import io.tamada.postgres.operation.RoleProvision;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The role with which poolers look up the passwords of clients. It can also read the rules of
/// `pg_hba.conf`. It learns no password of a superuser or a replication role.
public final class PoolerRole {

    public static final String NAME = "tamada_pooler";

    /// This role exists while a changeover keeps applications out of a cluster.
    public static final String LOCK = "tamada_locked_out";

    public static final String LOOK_UP = "SELECT * FROM pg_catalog.tamada_pooler_login($1)";

    /// No owner of a database can put another function in its place in `pg_catalog`, and no dump
    /// has it. A GRANT would be dumped, so the function checks its caller itself.
    public static final String FUNCTION =
            """
            CREATE OR REPLACE FUNCTION pg_catalog.tamada_pooler_login(text) RETURNS TABLE (usename text, passwd text)
            LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
                SELECT rolname::text, rolpassword FROM pg_catalog.pg_authid
                WHERE session_user = 'tamada_pooler' AND rolname = $1 AND rolcanlogin AND rolpassword IS NOT NULL
                  AND NOT rolsuper AND NOT rolreplication AND coalesce(rolvaliduntil > now(), true)
            $$;
            DO $$ BEGIN
                IF NOT has_database_privilege('tamada_pooler', current_database(), 'CONNECT') THEN
                    EXECUTE format('GRANT CONNECT ON DATABASE %I TO tamada_pooler', current_database());
                END IF;
            END $$\
            """;

    private final PooledServer server;

    /// The oids of the databases that have the function. A recreated database gets it again.
    private final Set<String> made = new HashSet<>();

    /// The same for the function of the [DumpGuard].
    private final Set<String> guarded = new HashSet<>();

    private InstanceSettings.@Nullable DatabaseRole known;

    /// The start time of the server to which `made` and `known` refer.
    private @Nullable String serverStart;

    public PoolerRole(PooledServer server) {
        this.server = server;
    }

    /// Creates the role and its functions on a primary, if they are missing.
    ///
    /// @param everywhere whether the pooler queries the database of each client, as old PgBouncer
    ///     versions do.
    /// @param guardsDumps whether every database needs the [DumpGuard].
    public void provide(InstanceSettings.DatabaseRole role, boolean everywhere, boolean guardsDumps)
            throws IOException {
        try (Connection session = server.session(null)) {
            String started = Sessions.one(session, "SELECT pg_postmaster_start_time()");
            if (!Objects.equals(started, serverStart)) {
                // A restore may have brought back an earlier password, or removed the functions.
                serverStart = started;
                known = null;
                made.clear();
                guarded.clear();
            }
            if (!role.equals(known)
                    || Sessions.one(session, "SELECT to_regrole('tamada_pooler')") == null) {
                RoleProvision.provide(session, role, "NOINHERIT");
                known = role;
            }
            SQLException firstFailure = null;
            // The agent's own database comes last. Poolers resume when they find the function
            // there.
            for (List<String> database :
                    PooledServer.rows(
                            session,
                            "SELECT oid, datname, has_database_privilege('tamada_pooler', oid, 'CONNECT') FROM pg_database WHERE datallowconn AND datconnlimit > -2 ORDER BY datname = current_database()")) {
                String name = database.get(1);
                boolean isOwn = name.equals(session.getCatalog());
                boolean needsLogin =
                        (everywhere || isOwn)
                                && (!made.contains(database.get(0)) || database.get(2).equals("f"));
                boolean needsGuard = guardsDumps && !guarded.contains(database.get(0));
                if (needsLogin || needsGuard) {
                    try (Connection there = server.session(name);
                            Statement statement = there.createStatement()) {
                        statement.execute("SET synchronous_commit TO local");
                        if (needsLogin) {
                            statement.execute(FUNCTION + (isOwn ? ";" + HbaReader.FUNCTION : ""));
                            made.add(database.get(0));
                        }
                        if (needsGuard) {
                            statement.execute(DumpGuard.FUNCTION);
                            guarded.add(database.get(0));
                        }
                    } catch (SQLException failure) {
                        // One locked or dropped database must not keep the others closed.
                        firstFailure = firstFailure == null ? failure : firstFailure;
                    }
                }
            }
            if (firstFailure != null) {
                throw firstFailure;
            }
        } catch (SQLException failure) {
            throw new IOException(
                    "cannot set up the role " + NAME + ": " + failure.getMessage(), failure);
        }
    }
}
