package io.tamada.features.databases.change;

import io.tamada.features.databases.catalog.DatabaseCatalog;
import io.tamada.features.databases.catalog.SqlRunner;
import io.tamada.postgres.sql.SqlFailure;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the sessions and the prepared transactions of ordinary roles that keep a change waiting. An
/// application could otherwise prevent a rotation or a drop with an uncommitted `ALTER ROLE` or
/// `ALTER DATABASE`, and the creation of any database with a session in `template1`.
///
/// The watched session changes only definitions and privileges, so a transaction that merely reads
/// and writes an application's tables does not block it.
final class BlockingSessions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BlockingSessions.class);

    /// This is shorter than the five seconds for which `CREATE DATABASE` waits.
    static final Duration INTERVAL = Duration.ofSeconds(1);

    /// Inside an application's database, a short migration gets the time to finish.
    static final Duration INTERVAL_INSIDE = Duration.ofSeconds(5);

    /// `CREATE DATABASE` locks its template, which keeps new sessions out.
    private static String termination(long watchedPid) {
        return """
        SELECT usename, pg_terminate_backend(a.pid)
        FROM pg_stat_activity AS a JOIN pg_roles AS r ON r.oid = usesysid
        WHERE NOT rolsuper AND (a.pid = ANY (pg_blocking_pids(%1$d)) OR datname = 'template1' AND EXISTS (
            SELECT FROM pg_locks
            WHERE pid = %1$d AND classid = 'pg_database'::regclass AND objid = datid AND mode = 'ShareLock'))
        """
                .formatted(watchedPid);
    }

    /// The locks of a prepared transaction have no process, and share a virtual transaction ID. A
    /// transaction that has just been prepared is probably about to be committed.
    private static String blockingPrepared(long watchedPid) {
        return """
        prepared < now() - interval '1 s'
            AND 0 = ANY (pg_blocking_pids(%1$d)) AND transaction IN (
                WITH locks AS (SELECT *, ROW(locktype, database, relation, page, tuple, transactionid, classid, objid)::text AS object FROM pg_locks)
                SELECT own.transactionid FROM locks AS wanted JOIN locks AS held USING (object)
                    JOIN locks AS own ON own.virtualtransaction = held.virtualtransaction
                WHERE wanted.pid = %1$d AND NOT wanted.granted AND held.pid IS NULL AND own.pid IS NULL)
        """
                .formatted(watchedPid);
    }

    private final CountDownLatch closed = new CountDownLatch(1);

    BlockingSessions(PrimarySite site, SqlRunner watched, Duration interval) throws SqlFailure {
        long pid = watched.rows("SELECT pg_backend_pid()").getFirst().number(1);
        Thread.ofPlatform()
                .daemon()
                .name("blocking-sessions")
                .start(() -> watch(site, pid, interval));
    }

    private void watch(PrimarySite site, long pid, Duration interval) {
        try {
            while (!closed.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
                endBlockers(site, pid);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void endBlockers(PrimarySite site, long pid) {
        try (SqlRunner session = site.connect(DatabaseCatalog.DATABASE)) {
            for (String role : session.column(termination(pid))) {
                LOG.warn(
                        "A session of the role {} was terminated, because it blocked the change of a database",
                        role);
            }
            new DatabaseAccess(site, session).rollBackPrepared(blockingPrepared(pid));
        } catch (SqlFailure failure) {
            LOG.debug("Blocking sessions cannot be terminated", failure);
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
