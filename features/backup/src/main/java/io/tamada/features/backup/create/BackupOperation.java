package io.tamada.features.backup.create;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.AccessRole;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The operation `backup`, which takes a backup and then applies the retention period.
public record BackupOperation(RepositoryNumber number, TakeBackupStep takeBackup, ExpireStep expire)
        implements OperationKind {

    public static final String KIND = "backup";

    public static PlanResult plan(
            BackupRequest request, RepositoryNumber number, ClusterView cluster) {
        String problem = request.problem();
        String demotion = RegionLink.whyDemoted(cluster.config());

        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        } else if (BackupSettings.of(cluster.config()).repository() == null) {
            return new PlanResult.NotPossible(number.notConfigured());
        } else if (demotion != null) {
            return new PlanResult.NotPossible(demotion);
        } else if (cluster.leaderMember() == null) {
            return new PlanResult.NotPossible(
                    "A backup is taken of the primary, but the cluster has no leader.");
        }
        return new PlanResult.Planned(
                List.of(TakeBackupStep.planned("Take a backup"), ExpireStep.planned()),
                // A repository rejects the new version until the upgrade has told it about that.
                ResourceClaims.replacing(ClusterResource.REPOSITORY)
                        .needing(ClusterResource.MAJOR_VERSION)
                        .asRoutine(),
                List.of());
    }

    /// Returns the backup that the operation takes.
    public static BackupRequest backupRequest(DurableOperation operation) {
        return OperationParameters.of(operation, BackupRequest.class);
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, BackupRequest.class, request -> plan(request, number, cluster));
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public AccessRole role(JsonNode parameters) {
        return AccessRole.OPERATOR;
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(TakeBackupStep.ACTION, takeBackup, ExpireStep.ACTION, expire);
    }

    @Override
    public String summary(DurableOperation operation) {
        return operation.steps().getFirst().message();
    }
}
