package io.tamada.features.backup.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.tamada.features.backup.monitoring.CatalogSummary.BackupSummary;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.ProofResult;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Defines the metrics of backups. A series is absent while its value is unknown.
final class BackupGauges {

    /// What the leader of a cluster with a repository knows.
    ///
    /// @param isReadable whether the latest read of the repository has succeeded and is recent.
    /// @param proofDueAt null if no proof is scheduled.
    record LeaderState(
            boolean isReadable,
            @Nullable CatalogSummary catalog,
            @Nullable ArchiverStatus archiver,
            @Nullable ProofResult proof,
            @Nullable Instant proofDueAt) {

        boolean isRecoverable() {
            return isReadable && catalog != null && catalog.recoverable() && !hasDiscardedWal();
        }

        boolean hasDiscardedWal() {
            BackupSummary last = catalog == null ? null : catalog.lastBackup();
            return BackupFindings.hasDiscardedWal(archiver, last == null ? null : last.startedAt());
        }
    }

    private final MeterRegistry registry;
    private final Map<String, MultiGauge> gauges = new HashMap<>();

    BackupGauges(MeterRegistry registry) {
        this.registry = registry;
    }

    /// @param state null unless this member is the leader of a cluster with a repository.
    void update(boolean isConfigured, @Nullable LeaderState state) {
        set(
                "tamada_backup_configured",
                "1 if the cluster has a backup repository, 0 otherwise.",
                isConfigured,
                BackupGauges::flag);
        set(
                "tamada_backup_repository_readable",
                "1 if the latest read of the repository has succeeded and began within the last 15 minutes, 0 otherwise.",
                state,
                it -> flag(it.isReadable()));
        set(
                "tamada_backup_recoverable",
                "1 if the repository is readable, a backup can be recovered to the end of the archive, and no later WAL was discarded, 0 otherwise.",
                state,
                it -> flag(it.isRecoverable()));
        set(
                "tamada_backup_wal_discarded",
                "1 if unarchived WAL was discarded to protect the disk and no backup has been taken since, 0 otherwise.",
                state,
                it -> it.archiver() == null ? null : flag(it.hasDiscardedWal()));
        set(
                "tamada_backup_proof_due_timestamp_seconds",
                "Time at which the next scheduled test restore is due. It is in the past until that test restore has finished.",
                state,
                it -> time(it.proofDueAt()));
        catalog(state == null ? null : state.catalog());
        archiver(state == null ? null : state.archiver());
        proof(state == null ? null : state.proof());
    }

    /// @param state null unless this member is the leader of a cluster with a second repository.
    void updateSecond(@Nullable LeaderState state) {
        set(
                "tamada_backup_second_healthy",
                "1 if the second repository is recoverable, WAL is archived to it, and its last test restore has not failed, 0 otherwise.",
                state,
                it ->
                        flag(
                                it.isRecoverable()
                                        && it.archiver() != null
                                        && it.archiver().problem() == null
                                        && (it.proof() == null || it.proof().succeeded())));
        set(
                "tamada_backup_second_due_timestamp_seconds",
                "Time at which the next scheduled backup to the second repository is due.",
                state == null ? null : state.catalog(),
                it -> time(it.nextBackupAt()));
    }

    private void catalog(@Nullable CatalogSummary catalog) {
        set(
                "tamada_backup_repository_read_timestamp_seconds",
                "Time of the read of the repository on which the metrics of backups and of the window are based.",
                catalog,
                it -> time(it.readAt()));
        set(
                "tamada_backup_due_timestamp_seconds",
                "Time at which the next scheduled backup is due. It is in the past until that backup has finished.",
                catalog,
                it -> time(it.nextBackupAt()));
        set(
                "tamada_backup_window_start_timestamp_seconds",
                "Earliest time to which the cluster can be restored.",
                catalog,
                it -> time(it.windowStart()));
        set(
                "tamada_backup_window_end_timestamp_seconds",
                "Latest time to which the cluster could be restored when the repository was read.",
                catalog,
                it -> time(it.windowEnd()));
        set(
                "tamada_backup_gaps",
                "Number of gaps in the WAL archive after the oldest usable backup.",
                catalog,
                CatalogSummary::gaps);
        backup("last", "backup", catalog == null ? null : catalog.lastBackup());
        backup("last_full", "full backup", catalog == null ? null : catalog.lastFullBackup());
    }

    private void backup(String infix, String subject, @Nullable BackupSummary backup) {
        String name = "tamada_backup_%s_".formatted(infix);
        set(
                name + "timestamp_seconds",
                "Time at which the last %s finished.".formatted(subject),
                backup,
                it -> time(it.finishedAt()));
        set(
                name + "duration_seconds",
                "Duration of the last %s, in seconds.".formatted(subject),
                backup,
                BackupSummary::seconds);
        set(
                name + "database_bytes",
                "Size of the data directory at the last %s, in bytes.".formatted(subject),
                backup,
                BackupSummary::databaseBytes);
        set(
                name + "stored_bytes",
                "Space that the last %s has added to the repository, in bytes.".formatted(subject),
                backup,
                BackupSummary::storedBytes);
    }

    private void archiver(@Nullable ArchiverStatus archiver) {
        set(
                "tamada_backup_archive_failing",
                "1 if the primary cannot archive WAL, 0 otherwise.",
                archiver,
                it -> flag(it.problem() != null));
        set(
                "tamada_backup_archive_lag_seconds",
                "Time for which the oldest complete WAL segment has been waiting to be archived, in seconds.",
                archiver,
                ArchiverStatus::lagSeconds);
        set(
                "tamada_backup_archive_pending_bytes",
                "Size of the complete WAL segments that are waiting to be archived, in bytes.",
                archiver,
                ArchiverStatus::pendingBytes);
    }

    private void proof(@Nullable ProofResult proof) {
        set(
                "tamada_backup_proof_succeeded",
                "1 if the last test restore has succeeded, 0 if it has failed.",
                proof,
                it -> flag(it.succeeded()));
        set(
                "tamada_backup_proof_timestamp_seconds",
                "Time at which the last test restore finished.",
                proof,
                it -> time(it.finishedAt()));
        set(
                "tamada_backup_proof_duration_seconds",
                "Duration of the restore and the recovery in the last test restore, in seconds.",
                proof,
                ProofResult::seconds);
        set(
                "tamada_backup_proof_success_timestamp_seconds",
                "Time at which the last successful test restore finished.",
                proof,
                it -> time(it.lastSuccessAt()));
    }

    private <T> void set(
            String name, String help, @Nullable T source, Function<T, @Nullable Number> reader) {
        Number value = source == null ? null : reader.apply(source);
        List<MultiGauge.Row<?>> rows =
                value == null ? List.of() : List.of(MultiGauge.Row.of(Tags.empty(), value));
        gauges.computeIfAbsent(
                        name, _ -> MultiGauge.builder(name).description(help).register(registry))
                .register(rows, true);
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    private static @Nullable Long time(@Nullable Instant time) {
        return time == null ? null : time.getEpochSecond();
    }
}
