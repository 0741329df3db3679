package io.tamada.features.backup.create;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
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
public record ExpireStep(
        RepositoryConfig config,
        ClusterAccess cluster,
        LocalRepository localRepository,
        CatalogCache catalogs,
        CurrentTimeline currentTimeline)
        implements StepAction {

    static final String ACTION = "expire";

    private static final Duration RECENT = Duration.ofSeconds(5);

    static OperationStep planned() {
        return OperationStep.of(ACTION, "", "Remove expired backups", Duration.ofHours(6));
    }

    /// Only the primary knows for certain which timeline is current.
    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return cluster.isPrimaryLeader();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        String problem =
                RepositorySettings.retentionProblem(config.number(), config.clusterConfig());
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
        Catalog catalog = catalogs.require(maxAge);
        ClusterConfig dynamic = config.clusterConfig();
        Retention due =
                Retention.of(
                        catalog,
                        currentTimeline.of(catalog),
                        Instant.now().minus(BackupSettings.of(dynamic).retention()));
        Retention retention = NeededBackups.of(catalog, cluster.lastView()).exemptFrom(due);
        return RepositorySettings.retentionProblem(config.number(), dynamic) != null
                        || (retention.expired().isEmpty() && retention.walEnds().isEmpty())
                ? null
                : Removal.find(localRepository.pgBackRest(), retention);
    }
}
