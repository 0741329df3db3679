package io.tamada.features.backup.create;

import io.tamada.command.ReadableUnits;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes a backup on the leader. The backup is annotated with the ID of the operation, so a member
/// that takes over can tell whether it was completed. pgBackRest resumes an interrupted backup.
///
/// @param request derives the kind of backup from the operation that has this step.
public record TakeBackupStep(
        ClusterAccess cluster,
        CatalogCache catalogs,
        BackupTaker taker,
        BackupEvents events,
        Function<DurableOperation, BackupRequest> request)
        implements StepAction {

    public static final String ACTION = "take-backup";

    /// The note of the operation that holds the label of the backup.
    public static final String LABEL = "backup";

    public static OperationStep planned(String description) {
        return OperationStep.of(ACTION, "", description, PgBackRest.LONG_TIMEOUT);
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return cluster.isPrimaryLeader();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        if (step.executed()) {
            try {
                // The execution has usually just read a catalog that lists the backup.
                BackupEntry backup = backupOf(operation, catalogs.latest().catalog());
                if (backup == null) {
                    backup = backupOf(operation, catalogs.require(Duration.ZERO));
                }
                if (backup != null) {
                    return StepCheck.done(describe(backup)).noting(Map.of(LABEL, backup.label()));
                }
            } catch (BackupException failure) {
                // The execution reports the cause, and is attempted only a few times.
                return StepCheck.execute(failure.reason());
            }
        }
        return StepCheck.execute("%s is taking the backup.".formatted(cluster.name()));
    }

    static @Nullable BackupEntry backupOf(DurableOperation operation, @Nullable Catalog catalog) {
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
            Catalog catalog = catalogs.require(Duration.ofSeconds(5));
            if (backupOf(operation, catalog) != null) {
                // The check has asked for an execution only because it could not read the catalog.
                return;
            }
            taker.take(operation, request.apply(operation), catalog.fullBackups());
        } catch (BackupException failure) {
            if (step.failures() == 0) {
                events.record(
                        EventKind.BACKUP_FAILED,
                        "A backup has failed: " + failure.reason(),
                        operation.actor());
            }
            throw failure;
        }
        List<BackupEntry> backups = catalogs.require(Duration.ZERO).backups();
        if (!backups.isEmpty()) {
            events.record(
                    EventKind.BACKUP_COMPLETED, describe(backups.getLast()), operation.actor());
        }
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
