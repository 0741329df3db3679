package io.tamada.features.clusters.changeover;

import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.pooler.PoolerRole;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps applications out of a cluster. Every role except those of the agents loses the attribute
/// `LOGIN`, and becomes a member of [PoolerRole#LOCK], which records whom to let in again. The lock
/// is part of the data, so it survives a restart, and reaches the standbys.
record LoginLock(ChangeoverCluster cluster) {

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /// A condition on `pg_authid` or `pg_roles` with the alias `r`.
    private static final String IS_LOCKED_OUT =
            "r.oid IN (SELECT member FROM pg_catalog.pg_auth_members WHERE roleid = pg_catalog.to_regrole('%s'))"
                    .formatted(PoolerRole.LOCK);

    /// Returns the ID of the present lock, or null if the cluster is open.
    static @Nullable String find(SqlSession session) throws SqlFailure {
        return session.value("SELECT to_regrole('%s')::oid".formatted(PoolerRole.LOCK));
    }

    /// Returns the statement that takes the logins away.
    String closing() {
        return block(
                """
                CREATE ROLE %1$s;
                FOR login IN SELECT rolname FROM pg_catalog.pg_roles WHERE rolcanlogin AND rolname NOT IN %2$s LOOP
                  EXECUTE pg_catalog.format('GRANT %1$s TO %%I; ALTER ROLE %%1$I NOLOGIN', login);
                END LOOP;
                """
                        .formatted(PoolerRole.LOCK, cluster.ownRoles()));
    }

    /// @param which a condition on `pg_roles` for the roles that may log in again.
    private static String opening(String which) {
        return block(
                """
                IF to_regrole('%1$s') IS NOT NULL THEN
                  FOR login IN SELECT rolname FROM pg_roles AS r WHERE %2$s AND %3$s LOOP
                    EXECUTE format('ALTER ROLE %%I LOGIN', login);
                  END LOOP;
                  DROP ROLE %1$s;
                  ALTER ROLE SESSION_USER RESET default_transaction_read_only;
                END IF;
                """
                        .formatted(PoolerRole.LOCK, IS_LOCKED_OUT, which));
    }

    private static String block(String statements) {
        return "DO $$ DECLARE login name; BEGIN\n" + statements + "END $$";
    }

    /// Replaces any earlier lock by a new one, and returns its ID. The agents' superuser must still
    /// be able to log in, so its sessions only become read-only by default.
    String close(SqlSession primary) throws SqlFailure {
        primary.execute(
                String.join(
                        ";",
                        "BEGIN",
                        opening("true"),
                        closing(),
                        "ALTER ROLE SESSION_USER SET default_transaction_read_only = on"));
        String id = Objects.requireNonNull(find(primary));
        primary.execute("COMMIT");
        return id;
    }

    static void open(SqlSession primary) throws SqlFailure {
        primary.execute(opening("true"));
    }

    /// Removes the lock, but leaves the roles without `LOGIN` unless they are superusers.
    static void openForSuperusers(SqlSession primary) throws SqlFailure {
        primary.execute(opening("rolsuper"));
    }

    /// Ends the sessions of all clients of a locked server, and waits until they have exited. The
    /// poolers pause when their sessions end.
    void endSessions(SqlSession server) throws IOException, SqlFailure, InterruptedException {
        // A process that has just passed the check of its login is not in pg_stat_activity yet.
        List<String> ending =
                server.column(
                        """
                        SELECT pid FROM pg_stat_activity WHERE backend_type = 'client backend'
                          AND NOT (usename = session_user AND application_name ~ '^(tamada$|pgBackRest)')
                        UNION SELECT pid FROM pg_locks WHERE locktype = 'virtualxid' AND pid NOT IN (
                          SELECT pid FROM pg_stat_activity WHERE usesysid IS NOT NULL OR backend_type <> 'client backend')
                        """);
        server.execute(
                "SELECT pg_terminate_backend(pid) FROM unnest(ARRAY[%s]::int[]) AS pid"
                        .formatted(String.join(",", ending)));
        String remaining =
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = ANY (ARRAY[%s]::int[]) OR usename NOT IN %s"
                        .formatted(String.join(",", ending), cluster.ownRoles());
        Deadline deadline = Deadline.after(EXIT_TIMEOUT);
        while (!server.rows(remaining).isEmpty()) {
            if (deadline.hasPassed()) {
                throw new IOException("A session of %s does not end.".formatted(cluster.name()));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /// Waits until the streaming standbys have the lock, so that a failover cannot remove it.
    void awaitStandbys(SqlSession primary) throws IOException, SqlFailure, InterruptedException {
        String position = primary.row("SELECT pg_current_wal_flush_lsn()").text(1);
        Deadline deadline = Deadline.after(EXIT_TIMEOUT);
        while (!primary.rows(
                        "SELECT FROM pg_stat_replication JOIN pg_stat_activity USING (pid) WHERE datid IS NULL AND pg_stat_replication.state = 'streaming' AND flush_lsn < ?::pg_lsn",
                        position)
                .isEmpty()) {
            if (deadline.hasPassed()) {
                throw new IOException(
                        "A standby of %s does not confirm the WAL.".formatted(cluster.name()));
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /// Ends the sessions on the standbys that respond, which would otherwise read outdated data.
    void endSessionsOnStandbys() throws IOException, InterruptedException {
        for (ClusterMember member : cluster.node().members()) {
            if (!member.role().equals("leader")) {
                try (SqlSession standby =
                        cluster.connect(member, ChangeoverCluster.MAIN_DATABASE, EXIT_TIMEOUT)) {
                    endSessions(standby);
                } catch (SqlFailure _) {
                    // A server that is down has no sessions.
                }
            }
        }
    }
}
