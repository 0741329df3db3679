package io.tamada.features.backup.create;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Removes the backups and the WAL that the retention period no longer needs.
record ExpireStep(BackupServices services) implements StepAction {

    static final String ACTION = "expire";

    private static final Duration RECENT = Duration.ofSeconds(5);

    static OperationStep planned() {
        return OperationStep.of(ACTION, "", "Remove expired backups", Duration.ofHours(6));
    }

    /// Only the primary knows for certain which timeline is current.
    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return services.cluster().isPrimaryLeader();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        String problem =
                RepositorySettings.retentionProblem(
                        services.repositoryNumber(), services.clusterConfig());
        if (problem != null) {
            return StepCheck.skip(problem);
        }
        Removal removal;
        try {
            // The step before this one has just read the catalog.
            removal = removal(step.executed() ? Duration.ZERO : RECENT);
        } catch (BackupException failure) {
            return StepCheck.skip("Expired backups are removed later. " + failure.reason());
        }
        if (removal != null && !removal.isEmpty()) {
            return StepCheck.execute("Removing " + removal.description() + ".");
        }
        return step.executed()
                ? StepCheck.done("The expired backups and their WAL were removed.")
                : StepCheck.skip("No backup has expired.");
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        Removal removal = removal(Duration.ZERO);
        if (removal != null) {
            removal.run();
        }
    }

    /// Returns null if the period is not in effect or needs every backup with all its WAL.
    private @Nullable Removal removal(Duration maxAge)
            throws BackupException, InterruptedException {
        Catalog catalog = services.catalogs().require(maxAge);
        ClusterConfig config = services.clusterConfig();
        Retention due =
                Retention.of(
                        catalog,
                        services.currentTimeline(catalog),
                        Instant.now().minus(BackupSettings.of(config).retention()));
        Retention retention =
                NeededBackups.of(catalog, services.cluster().lastView()).exemptFrom(due);
        return RepositorySettings.retentionProblem(services.repositoryNumber(), config) != null
                        || (retention.expired().isEmpty() && retention.walEnds().isEmpty())
                ? null
                : Removal.find(services.pgBackRest(), retention);
    }
}
