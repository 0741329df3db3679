package io.tamada.features.upgrade;

import io.tamada.core.port.TimeSource;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The WAL archive of the running primary, whether Tamada or the user has configured it.
///
/// @param archives whether the server has an `archive_command` or an `archive_library` that stores
///     WAL.
/// @param isUsers whether the server writes to, or standbys read from, an archive that Tamada does
///     not manage.
record PrimaryArchive(UpgradeSite site, boolean archives, boolean isUsers) {

    /// A file that takes longer would also exceed the time for which pooled clients wait.
    static final Duration FILE_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /// The archiver makes this many attempts, and then pauses for a minute.
    private static final int ATTEMPTS = 3;

    private static final String SETTINGS =
            """
            SELECT pg_catalog.current_setting('archive_mode') <> 'off', pg_catalog.current_setting('archive_command'),
                   coalesce(pg_catalog.current_setting('archive_library', true), '') <> '',
                   pg_catalog.current_setting('restore_command') <> ''
            """;

    /// Returns the oldest file that waits, the failures, the present segment, and the successes.
    private static final String PROGRESS =
            """
            SELECT (SELECT min(pg_catalog.left(name, -6) COLLATE "C")
                    FROM pg_catalog.pg_ls_dir('pg_wal/archive_status') AS name WHERE name LIKE '%.ready'),
                   failed_count, pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_insert_lsn()), archived_count
            FROM pg_catalog.pg_stat_archiver
            """;

    static PrimaryArchive read(UpgradeSite site) throws SqlFailure {
        try (SqlSession session = site.connect()) {
            SqlRow row = session.row(SETTINGS);
            String managed =
                    ManagedArchiveCommand.resolve(
                            ManagedArchiveCommand.ARCHIVE, site.settings().stateDirectory());
            boolean archives =
                    row.isTrue(1) && (row.isTrue(3) || !ManagedArchiveCommand.isNone(row.text(2)));
            boolean isManaged = archives && !row.isTrue(3) && row.text(2).equals(managed);
            return new PrimaryArchive(site, archives, !isManaged && (archives || row.isTrue(4)));
        }
    }

    /// Completes the present WAL segment, and waits until it is archived.
    ///
    /// @return why it was not archived, or null.
    @Nullable String test() throws SqlFailure, InterruptedException {
        return awaitArchiver(/* switches= */ true);
    }

    /// Waits until the segments that are complete now have been archived.
    ///
    /// @return why one of them was not archived, or null.
    @Nullable String awaitBacklog() throws SqlFailure, InterruptedException {
        return awaitArchiver(/* switches= */ false);
    }

    private @Nullable String awaitArchiver(boolean switches)
            throws SqlFailure, InterruptedException {
        if (!archives) {
            return null;
        }
        TimeSource clock = site.context().clock();
        try (SqlSession session = site.connect()) {
            SqlRow first = session.row(PROGRESS);
            if (switches) {
                // A segment without a record is not switched.
                session.execute(
                        "SET synchronous_commit = local; SET default_transaction_read_only = off");
                session.execute("SELECT pg_catalog.txid_current()");
                session.execute("SELECT pg_catalog.pg_switch_wal()");
            }
            SqlRow sinceProgress = first;
            Deadline deadline = Deadline.after(FILE_TIMEOUT, clock);
            while (true) {
                SqlRow now = session.row(PROGRESS);
                String file = now.textOrNull(1);
                if (file == null || file.compareTo(first.text(3)) > 0) {
                    return null;
                } else if (now.number(4) != sinceProgress.number(4)) {
                    sinceProgress = now;
                    deadline = Deadline.after(FILE_TIMEOUT, clock);
                } else if (now.number(2) - sinceProgress.number(2) >= ATTEMPTS) {
                    return "archiving fails for " + file;
                } else if (deadline.hasPassed()) {
                    return "%s has not been archived within %d s"
                            .formatted(file, FILE_TIMEOUT.toSeconds());
                }
                // PostgreSQL has no notification for this.
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }
}
