package io.tamada.features.backup.create;

import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.member.BackupStep;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepCheck;
import java.time.Duration;
import java.time.Instant;

/// Removes the backups and the WAL that the retention period no longer needs.
final class ExpireStep extends BackupStep {

    static final String ACTION = "expire";

    private static final Duration RECENT = Duration.ofSeconds(5);

    ExpireStep(BackupServices services) {
        super(services);
    }

    static OperationStep planned() {
        return OperationStep.of(ACTION, "", "Remove expired backups", Duration.ofHours(6));
    }

    /// Only the primary knows for certain which timeline is current.
    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return services.isPrimaryLeader();
    }

    @Override
    protected StepCheck inspect(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        Retention retention;
        try {
            // The step before this one has just read the catalog.
            retention = retention(step.executed() ? Duration.ZERO : RECENT);
        } catch (BackupException failure) {
            return StepCheck.skip("Expired backups are removed later. " + failure.reason());
        }
        if (!retention.expired().isEmpty()) {
            return StepCheck.execute("Removing " + String.join(", ", retention.expired()) + ".");
        }
        return step.executed()
                ? StepCheck.done("The expired backups and their WAL were removed.")
                : StepCheck.skip("No backup has expired.");
    }

    @Override
    protected void perform(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        Retention retention = retention(Duration.ZERO);
        for (String label : retention.expired()) {
            var _ =
                    services.pgBackRest()
                            .withLowPriority()
                            .run(
                                    step.timeout(),
                                    "expire",
                                    "--set=" + label,
                                    "--repo1-retention-archive-type=full",
                                    "--repo1-retention-archive="
                                            + retention.continuousFullBackups());
        }
    }

    private Retention retention(Duration maxAge) throws BackupException, InterruptedException {
        Catalog catalog = services.catalogs().require(maxAge);
        return Retention.of(
                catalog,
                services.currentTimeline(catalog),
                Instant.now().minus(services.settings().retention()));
    }
}
