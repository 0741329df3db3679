package io.tamada.features.backup.create;

import io.tamada.command.ReadableUnits;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.standby.StandbyBackup;
import io.tamada.features.backup.standby.StandbySettings;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a backup on the leader. The backup is annotated with the ID of the operation, so a member
/// that takes over can tell whether it was completed. pgBackRest resumes an interrupted backup.
///
/// @param request derives the kind of backup from the operation that has this step.
public record TakeBackupStep(
        BackupServices services, Function<DurableOperation, BackupRequest> request)
        implements StepAction {

    public static final String ACTION = "take-backup";

    /// The note of the operation that holds the label of the backup.
    public static final String LABEL = "backup";

    private static final Logger LOG = LoggerFactory.getLogger(TakeBackupStep.class);

    public static OperationStep planned(String description) {
        return OperationStep.of(ACTION, "", description, PgBackRest.LONG_TIMEOUT);
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return services.cluster().isPrimaryLeader();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        if (step.executed()) {
            try {
                // The execution has usually just read a catalog that lists the backup.
                BackupEntry backup = backupOf(operation, services.catalogs().latest().catalog());
                if (backup == null) {
                    backup = backupOf(operation, services.catalogs().require(Duration.ZERO));
                }
                if (backup != null) {
                    return StepCheck.done(describe(backup)).noting(Map.of(LABEL, backup.label()));
                }
            } catch (BackupException failure) {
                // The execution reports the cause, and is attempted only a few times.
                return StepCheck.execute(failure.reason());
            }
        }
        return StepCheck.execute("%s is taking the backup.".formatted(services.name()));
    }

    private static @Nullable BackupEntry backupOf(
            DurableOperation operation, @Nullable Catalog catalog) {
        for (BackupEntry backup : catalog == null ? List.<BackupEntry>of() : catalog.backups()) {
            if (operation.id().equals(backup.annotations().get(BackupEntry.OPERATION))) {
                return backup;
            }
        }
        return null;
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        try {
            // An unreachable repository is noticed here, within a timeout of its own.
            Catalog catalog = services.catalogs().require(Duration.ofSeconds(5));
            if (backupOf(operation, catalog) != null) {
                // The check has asked for an execution only because it could not read the catalog.
                return;
            }
            backUp(operation, catalog.fullBackups());
        } catch (BackupException failure) {
            if (step.failures() == 0) {
                services.event(
                        EventKind.BACKUP_FAILED,
                        "A backup has failed: " + failure.reason(),
                        operation.actor());
            }
            throw failure;
        }
        List<BackupEntry> backups = services.catalogs().require(Duration.ZERO).backups();
        if (!backups.isEmpty()) {
            services.event(
                    EventKind.BACKUP_COMPLETED, describe(backups.getLast()), operation.actor());
        }
    }

    private void backUp(DurableOperation operation, List<BackupEntry> fullBackups)
            throws BackupException, InterruptedException {
        BackupRequest wanted = request.apply(operation);
        List<String> arguments = new ArrayList<>();
        arguments.add("backup");
        boolean isFull = wanted.full() || wanted.keep();
        boolean prefersStandby = StandbySettings.isEnabled(services.clusterConfig());
        arguments.add("--type=" + (isFull ? "full" : "diff"));
        // pgBackRest records the primary's modification time for a file that it has read from a
        // standby, where the file can lack the latest changes. A backup that may reuse such a file,
        // from the full backup or from an interrupted one, must compare checksums instead.
        if (isFull
                || prefersStandby
                || fullBackups.isEmpty()
                || fullBackups.getLast().annotations().containsKey(BackupEntry.STANDBY)) {
            arguments.add("--delta");
        }
        arguments.add("--process-max=" + services.settings().processes());
        arguments.add(annotation(BackupEntry.OPERATION, operation.id()));
        arguments.add(annotation(BackupEntry.SEGMENT_SIZE, services.segmentSize()));
        if (wanted.keep()) {
            arguments.add(annotation(BackupEntry.KEEP, "true"));
        }
        if (wanted.note() != null && !wanted.note().isBlank()) {
            arguments.add(annotation(BackupEntry.NOTE, wanted.note().strip()));
        }
        if (BlockBackups.areUsed(services)) {
            arguments.addAll(List.of("--repo1-block", annotation(BackupEntry.BLOCKS, "true")));
        }
        if (prefersStandby) {
            try {
                new StandbyBackup(services).run(options -> run(arguments, options));
                return;
            } catch (BackupException failure) {
                LOG.warn(
                        "The backup reads the files of the primary, because no standby can be used. {}",
                        failure.reason());
                arguments.add(annotation(BackupEntry.FALLBACK, failure.reason()));
            }
            // The failure may have come after pgBackRest had completed the backup.
            if (backupOf(operation, services.catalogs().require(Duration.ZERO)) != null) {
                return;
            }
        }
        run(arguments, List.of());
    }

    private void run(List<String> arguments, List<String> options)
            throws BackupException, InterruptedException {
        var _ =
                services.runConnected(
                        services.pgBackRest().withLowPriority(),
                        PgBackRest.LONG_TIMEOUT,
                        Stream.concat(arguments.stream(), options.stream()).toList());
    }

    private static String annotation(String key, String value) {
        return "--annotation=" + key + "=" + value;
    }

    private static String source(BackupEntry backup) {
        String standby = backup.annotations().get(BackupEntry.STANDBY);
        String fallback = backup.annotations().get(BackupEntry.FALLBACK);
        if (standby != null) {
            return " It was read from the standby %s.".formatted(standby);
        }
        return fallback == null
                ? ""
                : " It was read from the primary, because no standby could be used. " + fallback;
    }

    private static String describe(BackupEntry backup) {
        return "The %s backup %s is complete: %s of data, stored in %s.%s%s"
                .formatted(
                        backup.isFull() ? "full" : "differential",
                        backup.label(),
                        ReadableUnits.bytes(backup.databaseBytes()),
                        ReadableUnits.bytes(backup.storedBytes()),
                        source(backup),
                        backup.hasPageErrors()
                                ? " Some pages of the database have invalid checksums."
                                : "");
    }
}
