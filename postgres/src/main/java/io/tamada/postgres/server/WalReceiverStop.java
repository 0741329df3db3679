package io.tamada.postgres.server;

import io.tamada.core.wal.Lsn;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes a standby read a configuration without an upstream, and confirms that it can no longer
/// receive WAL.
///
/// The absence of a WAL receiver proves nothing, because a startup process that has not read the
/// file yet can start another one. The startup process is therefore signaled directly. If it sleeps
/// between two attempts after it has received the signal, it has stopped its receiver and replayed
/// all its WAL, and it reads the file before its next attempt.
final class WalReceiverStop {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(3);

    private static final String STARTUP_PROCESS =
            "SELECT pid FROM pg_catalog.pg_stat_activity WHERE backend_type = 'startup'";

    /// This session reads the same files, so it also shows a setting that overrides the agent's,
    /// and a syntax error for which the server ignores the files.
    private static final String FINAL_POSITION =
            """
            SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'
              FROM pg_catalog.pg_stat_activity
             WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval'
               AND current_setting('primary_conninfo') = ''
               AND NOT EXISTS (SELECT FROM pg_catalog.pg_stat_wal_receiver)
            """;

    private WalReceiverStop() {}

    /// Returns the end of the standby's WAL, or null if the stop was not confirmed in time.
    static @Nullable Lsn run(InstanceParts instance, Postmaster postmaster)
            throws SQLException, IOException, InterruptedException {
        postmaster.signal(PosixKill.SIGHUP);
        try (Connection connection =
                instance.sessions()
                        .local(
                                instance.settings().roles().superuser(),
                                Sessions.SessionKind.ORDINARY,
                                TIMEOUT)) {
            String found = Sessions.one(connection, STARTUP_PROCESS);
            long startup = found == null ? 0 : Long.parseLong(found);
            if (startup == 0 || !instance.processes().belongs(startup)) {
                return null;
            }
            var _ = PosixKill.signal(startup, PosixKill.SIGHUP);
            Deadline deadline = Deadline.after(TIMEOUT);
            while (!deadline.hasPassed()) {
                String position =
                        sleepsWithoutSignals(startup)
                                ? Sessions.one(connection, FINAL_POSITION)
                                : null;
                if (position != null) {
                    return new Lsn(Long.parseUnsignedLong(position));
                }
                Thread.sleep(POLL_INTERVAL);
            }
            return null;
        }
    }

    private static boolean sleepsWithoutSignals(long pid) throws IOException {
        List<String> lines =
                Files.readAllLines(
                        Path.of("/proc/" + pid + "/status"), StandardCharsets.ISO_8859_1);
        // SIGHUP is the lowest bit of the mask of pending signals.
        return lines.stream().anyMatch(line -> line.startsWith("State:\tS"))
                && lines.stream()
                        .anyMatch(line ->
                                line.startsWith("ShdPnd:")
                                        && Character.digit(line.charAt(line.length() - 1), 16) % 2
                                                == 0);
    }
}
