package io.tamada.features.backup.create;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.catalog.Retention;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.dependency.ClusterResource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operation `backup-delete`, which removes a backup with the backups that depend on it
/// and the WAL that no other backup needs.
public record DeleteOperation(
        RepositoryNumber number,
        ClusterAccess cluster,
        LocalRepository localRepository,
        CatalogCache catalogs,
        CurrentTimeline currentTimeline,
        BackupEvents events)
        implements StepAction, OperationKind {

    public static final String KIND = "backup-delete";

    private static final String ACTION = "delete";

    /// The parameters of the operation.
    public record DeleteRequest(@Nullable String label) {}

    public static PlanResult plan(
            DeleteRequest request, RepositoryNumber number, ClusterView cluster) {
        String label = request.label();
        if (label == null || !RestoreTargets.isLabel(label)) {
            return new PlanResult.InvalidParameters(
                    "label: found other text, expected a label that %s shows"
                            .formatted(number.command("backup list")));
        } else if (BackupSettings.of(cluster.config()).repository() == null) {
            return new PlanResult.NotPossible(number.notConfigured());
        }
        var step =
                OperationStep.of(ACTION, label, "Delete the backup " + label, Duration.ofHours(6));
        // The WAL is removed first, so a cancellation would leave a backup that cannot be restored.
        return new PlanResult.Planned(
                List.of(step.withIrreversible(true)),
                ResourceClaims.replacing(ClusterResource.REPOSITORY),
                List.of());
    }

    /// Returns why the backup must not be deleted, or null if it may be.
    static @Nullable String refusal(
            RepositoryNumber number, Catalog catalog, int timeline, String label) {
        List<String> deleted = Retention.deleting(catalog, label).expired();
        Catalog afterwards = catalog.without(it -> deleted.contains(it.label()));
        // Until the present version has a backup, those of earlier versions are the last ones.
        boolean losesAll =
                catalog.backups().isEmpty()
                        ? catalog.all().stream().mapToInt(it -> it.backups().size()).sum()
                                == deleted.size()
                        : afterwards.backups().isEmpty();
        boolean losesPresent =
                RecoveryWindow.of(catalog, timeline).reachesEnd()
                        && !RecoveryWindow.of(afterwards, timeline).reachesEnd();
        return losesAll || losesPresent
                ? "The cluster could not be restored without the backup %s. Run %s --full first."
                        .formatted(label, number.command("backup create"))
                : null;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, DeleteRequest.class, request -> plan(request, number, cluster));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(ACTION, this);
    }

    @Override
    public String summary(DurableOperation operation) {
        return operation.steps().getFirst().message();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        try {
            return Removal.endOnFailure(step, inspect(step));
        } catch (BackupException failure) {
            return Removal.endOnFailure(step, StepCheck.fail(failure.reason()));
        }
    }

    private StepCheck inspect(OperationStep step) throws BackupException, InterruptedException {
        Catalog catalog = catalogs.require(Duration.ZERO);
        String label = step.target();
        Retention retention = Retention.deleting(catalog, label);
        if (retention.expired().isEmpty() && !step.executed()) {
            return StepCheck.fail("The repository has no backup %s.".formatted(label));
        } else if (retention.expired().isEmpty()) {
            // pgBackRest drops a backup from its list before it removes the files.
            return Removal.find(localRepository.pgBackRest(), retention).isEmpty()
                    ? StepCheck.done("The backup %s was deleted.".formatted(label))
                    : StepCheck.execute("Deleting the remaining files.");
        }
        String conflict = NeededBackups.of(catalog, cluster.lastView()).conflict(retention);
        String refusal =
                conflict == null
                        ? refusal(number, catalog, currentTimeline.of(catalog), label)
                        : conflict;
        return refusal == null ? StepCheck.execute("Deleting the files.") : StepCheck.fail(refusal);
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        Catalog catalog = catalogs.require(Duration.ofSeconds(5));
        Removal.find(localRepository.pgBackRest(), Retention.deleting(catalog, step.target()))
                .run();
        events.record(
                EventKind.BACKUP_DELETED,
                "The backup %s was deleted.".formatted(step.target()),
                operation.actor());
    }
}
