package io.tamada.features.backup.recovery;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.repository.ArchivedWal;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.wal.WalRecord;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.postgres.tuning.MachineMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores a backup, replays the archive up to a target, and verifies the result: the server has
/// stopped because of the target, on the planned timeline, and all databases accept connections.
///
/// The server is isolated by its [RecoveryParameters]. It only reads the repository.
public final class RecoveryEngine implements AutoCloseable {

    /// Every start but the last one gives up a setting, raises a limit or corrects the stop.
    private static final int MAX_STARTS = 100;

    private final RecoverySite site;
    private final RestorePlan plan;
    private final Consumer<String> progress;
    private final RecoveryServer server;
    private final RecoveryConfiguration configuration;
    private final BackupFiles files;
    private final List<RecoveryParameters.Adjustment> adjustments = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();

    /// These locations of tablespaces were unused until this recovery wrote to them.
    private final List<Path> filledLocations = new ArrayList<>();

    private @Nullable Timeline claimed;
    private @Nullable Instant lastCommit;
    private boolean isDetached;

    /// @param wanted settings of the cluster that override those in the backup.
    /// @param overrides the operator's settings, which override all others.
    /// @param progress receives the notices, and a sentence from time to time.
    public RecoveryEngine(
            RecoverySite site,
            RestorePlan plan,
            Map<String, String> wanted,
            Map<String, String> overrides,
            Consumer<String> progress) {
        this.site = site;
        this.plan = plan;
        this.progress = progress;
        this.server = new RecoveryServer(site, plan.catalog().postgresMajor());
        this.configuration = new RecoveryConfiguration(site, plan, wanted, overrides);
        this.files = new BackupFiles(site);
    }

    /// Makes the server begin this timeline, instead of the first one that the archive lacks.
    public RecoveryEngine promotingTo(Timeline timeline) {
        claimed = timeline;
        return this;
    }

    public RecoveryServer server() {
        return server;
    }

    /// Returns when the server has reached the target and has been checked. It is still running.
    public RecoveryResult run() throws BackupException, InterruptedException {
        return run(null);
    }

    /// @param replayed the backup from which the data directory has been recovered to a point
    ///     before the target, without a promotion; null to restore a backup first.
    public RecoveryResult run(@Nullable BackupEntry replayed)
            throws BackupException, InterruptedException {
        try {
            server.kill();
            BackupEntry backup = replayed == null ? restore(plan.backups()) : replayed;
            RecoveryResult result =
                    recover(
                            backup,
                            RecoveryStop.of(plan, site.purpose() == RecoveryPurpose.READ_ONLY));
            var check =
                    new DatabaseCheck(
                            plan,
                            new ArchivedWal(site.pgBackRest(), plan.catalog().archiveDirectory()));
            result = withoutLocks(withUsableDatabases(result, check), check);
            return new RecoveryResult(
                    result.backup(),
                    result.position(),
                    result.timeline(),
                    result.newTimeline(),
                    lastCommit,
                    notices);
        } catch (IOException failure) {
            throw new BackupException(
                    "The backup cannot be recovered: " + FileFailure.text(failure));
        } catch (SqlFailure failure) {
            throw new BackupException(
                    "The recovered server cannot be queried: " + failure.getMessage());
        }
    }

    private BackupEntry restore(List<BackupEntry> backups)
            throws BackupException, IOException, InterruptedException {
        lastCommit = null;
        for (Path location : filledLocations) {
            for (Path directory : NewTablespaces.directories(location, plan)) {
                DurableFiles.deleteTree(directory);
            }
        }
        filledLocations.clear();
        BackupEntry backup = files.restore(backups, this::notice);
        configuration.takeOver(claimed);
        RecoveryParameters.Adjustment memory =
                configuration.parameters().fitInto(MachineMemory.now().total());
        if (memory != null) {
            adjust(memory);
        }
        return backup;
    }

    /// A paused server keeps the locks that it has replayed. Those of the transaction before whose
    /// commit it has stopped would block the very table that this transaction drops or truncates.
    private RecoveryResult withoutLocks(RecoveryResult first, DatabaseCheck check)
            throws BackupException, IOException, SqlFailure, InterruptedException {
        if (first.newTimeline() != 0 || DatabaseCheck.lockedRelations(server) == 0) {
            return first;
        }
        RecoveryResult result = first;
        Lsn lock =
                plan.target() instanceof RestoreTarget.AtTime
                        ? check.firstAfterLastCommit(
                                WalRecord::locksRelation,
                                first.backup().stopLsn(),
                                first.position())
                        : null;
        if (lock != null) {
            server.kill();
            // After a crash, a standby is consistent at every point after its latest written
            // change.
            Lsn written = configuration.control().data().minRecoveryPoint();
            boolean isConsistent = written != null && !written.isAfter(lock);
            result =
                    recover(
                            isConsistent ? first.backup() : restore(List.of(first.backup())),
                            new RecoveryStop.BeforeRecord(lock));
        }
        long locked = DatabaseCheck.lockedRelations(server);
        if (locked > 0) {
            notice(
                    "Transactions that were open at the target hold exclusive locks on %d tables or indexes, so queries on those wait. Choose an earlier target, or end the recovery with SELECT pg_promote()."
                            .formatted(locked));
        }
        return result;
    }

    private RecoveryResult withUsableDatabases(RecoveryResult first, DatabaseCheck check)
            throws BackupException, IOException, SqlFailure, InterruptedException {
        RecoveryResult result = first;
        List<DatabaseCheck.DestroyedDatabase> destroyed = DatabaseCheck.connectToAll(server);
        List<String> tablespaces = DatabaseCheck.destroyedTablespaces(server);
        // A test restore has no target of its own choosing, so a concurrent drop is no fault.
        boolean needsAll =
                site.purpose() != RecoveryPurpose.TEST
                        && !(plan.target() instanceof RestoreTarget.Latest)
                        && !(plan.target() instanceof RestoreTarget.EndOfDivergedWal);
        Lsn damage =
                (destroyed.isEmpty() && tablespaces.isEmpty()) || !needsAll
                        ? null
                        : check.firstAfterLastCommit(
                                DatabaseCheck::mayDestroy,
                                first.backup().stopLsn(),
                                first.position());
        if (damage != null) {
            notice(
                    "The replay has included the beginning of %s. The recovery is repeated, and stops before that statement with the same transactions."
                            .formatted(
                                    destroyed.isEmpty()
                                            ? "DROP TABLESPACE " + tablespaces.getFirst()
                                            : "DROP DATABASE " + destroyed.getFirst().name()));
            server.kill();
            result =
                    recover(
                            restore(List.of(first.backup())),
                            new RecoveryStop.BeforeRecord(damage));
            destroyed = DatabaseCheck.connectToAll(server);
            tablespaces = DatabaseCheck.destroyedTablespaces(server);
        }
        for (String name : tablespaces) {
            // Only an empty tablespace can be dropped, so no data is lost.
            notice(
                    "The tablespace %s has no directory, because DROP TABLESPACE had begun and not finished. Drop it, or choose an earlier target."
                            .formatted(name));
        }
        for (DatabaseCheck.DestroyedDatabase database : destroyed) {
            if (needsAll && check.commitsLater(database, result.position())) {
                throw new BackupException(
                        "DROP DATABASE %s was in progress at the target, so that database is unusable there. Choose an earlier target; tamada backup changes shows the one just before the statement."
                                .formatted(database.name()));
            }
            notice(
                    "The database %s is unusable, as it was in the original, because DROP DATABASE had begun and not finished."
                            .formatted(database.name()));
        }
        return result;
    }

    private RecoveryResult recover(BackupEntry backup, RecoveryStop stop)
            throws BackupException, IOException, SqlFailure, InterruptedException {
        files.allowTablespaces(false);
        RecoveryLog log = replay(backup, stop);
        int newTimeline = log.newTimeline();
        // The files of a read-only server stay protected, because it may replay more.
        files.allowTablespaces(newTimeline != 0);
        logIn(newTimeline != 0);
        Lsn position;
        try (SqlSession session = server.connect()) {
            SqlRow row =
                    session.row(
                            "SELECT pg_last_wal_replay_lsn()::text, extract(epoch FROM pg_last_xact_replay_timestamp())::numeric");
            position = newTimeline == 0 ? Lsn.parse(row.text(1)) : correctHistory(newTimeline);
            lastCommit = row.textOrNull(2) == null ? lastCommit : row.time(2);
            if (newTimeline != 0) {
                files.removeLinksExcept(session.column("SELECT oid::text FROM pg_tablespace"));
            }
        }
        String problem = log.whyOtherTimeline(position);
        if (problem != null) {
            throw new BackupException(problem);
        } else if (claimed != null && newTimeline != claimed.id()) {
            throw new BackupException(
                    "The server has begun timeline %d instead of %s."
                            .formatted(newTimeline, claimed));
        }
        return new RecoveryResult(
                backup,
                position,
                plan.ancestry().timelineBefore(position),
                newTimeline,
                lastCommit,
                notices);
    }

    /// Starts the server until it has ended its recovery at the stop.
    private RecoveryLog replay(BackupEntry backup, RecoveryStop planned)
            throws BackupException, IOException, InterruptedException {
        RecoveryStop stop = planned;
        boolean _ = configuration.write(stop);
        boolean hasCheckedTablespaces = false;
        for (int start = 1; ; start++) {
            RecoveryLog log = new RecoveryLog(plan);
            server.run(log, progress);
            lastCommit = log.lastCommit() == null ? lastCommit : log.lastCommit();
            if (log.hasStoppedAt(stop)) {
                return log;
            }
            server.kill();
            RecoveryParameters.Adjustment adjustment =
                    configuration.parameters().giveUp(log.startupFailure());
            Lsn lastRecord = log.recordBeforeMissedTarget();
            Lsn tablespace = log.failedTablespace();
            if (adjustment != null) {
                adjust(adjustment);
            } else if (tablespace != null && !hasCheckedTablespaces) {
                hasCheckedTablespaces = true;
                var created = NewTablespaces.find(site, plan, backup, tablespace, stop);
                if (created.followLastCommit() && !tablespace.isBefore(backup.stopLsn())) {
                    stop = new RecoveryStop.BeforeRecord(tablespace);
                } else if (site.purpose() == RecoveryPurpose.REBUILD) {
                    filledLocations.addAll(created.requireUnused());
                    files.allowTablespaces(true);
                    boolean _ = configuration.write(stop);
                    continue;
                }
            } else if (lastRecord != null && !(stop instanceof RecoveryStop.AfterRecord)) {
                // The planner has accepted the target, so the archive is known to reach it.
                stop = new RecoveryStop.AfterRecord(lastRecord);
                if (plan.target() instanceof RestoreTarget.AtTime) {
                    notice(
                            "The archive has no commit after the target, so all of it was replayed.");
                }
            }
            // The replay records a raised limit in the control file before it fails on that limit.
            if (log.hasEnded()
                    || start == MAX_STARTS
                    || !(configuration.write(stop) || adjustment != null)) {
                throw new BackupException(
                        "The recovery has ended before its target. "
                                + log.cause(site.pgBackRest()::summarize));
            }
        }
    }

    private void logIn(boolean isPromoted)
            throws BackupException, IOException, SqlFailure, InterruptedException {
        SqlFailure failure = server.chooseDatabase();
        if (failure != null && isPromoted) {
            // The original may have had a superuser of another name.
            server.stop();
            server.provideSuperuser();
            server.run(new RecoveryLog(plan), progress);
            failure = server.chooseDatabase();
        }
        if (failure != null) {
            throw failure;
        }
    }

    /// Returns the position at which the new timeline has begun.
    private Lsn correctHistory(int timeline) throws IOException {
        Path file = site.data().resolve("pg_wal").resolve(Ancestry.fileName(timeline));
        String history = Ancestry.withoutUnreachedTimelines(Files.readString(file));
        site.write(file, history);
        return Objects.requireNonNull(Ancestry.parse(timeline, history))
                .forks()
                .getLast()
                .position();
    }

    private void adjust(RecoveryParameters.Adjustment adjustment) {
        adjustments.add(adjustment);
        notice(adjustment.text());
    }

    private void notice(String text) {
        notices.add(text);
        progress.accept(text);
    }

    /// Leaves the server running when this object is closed.
    public void detach() {
        isDetached = true;
    }

    /// Shuts the server down, and leaves a data directory that an agent can adopt.
    ///
    /// @return the parameters that were changed in the restored configuration files. The value of a
    ///     removed one is null.
    public Map<String, @Nullable String> handOver()
            throws BackupException, IOException, InterruptedException {

        if (site.purpose() == RecoveryPurpose.REBUILD) {
            configuration.unavailable(server).forEach(this::adjust);
        }
        server.stop();
        return configuration.giveBack(adjustments, this::notice);
    }

    @Override
    public void close() throws BackupException {
        if (!isDetached) {
            server.kill();
        }
    }
}
