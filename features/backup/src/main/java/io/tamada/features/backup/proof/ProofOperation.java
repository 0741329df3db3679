package io.tamada.features.backup.proof;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.AccessRole;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operation `backup-proof`, which proves by a real restore that the cluster can be recovered
/// to the present. It holds the lock of backups, so nothing expires while it reads the repository.
public final class ProofOperation implements OperationKind {

    public static final String KIND = "backup-proof";

    private static final Duration MAX_ARCHIVE_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration MARGIN = Duration.ofMinutes(2);

    /// @param afterFailover whether a failover has caused the proof.
    /// @param baseBackup see [RecoveryChoices].
    /// @param settings see [RecoveryChoices].
    public record ProofRequest(
            boolean afterFailover,
            @Nullable String baseBackup,
            @Nullable Map<String, String> settings) {

        RecoveryChoices choices() {
            return RecoveryChoices.of(baseBackup, settings);
        }
    }

    private final RepositoryNumber number;
    private final Map<String, StepAction> actions;

    public ProofOperation(
            RepositoryNumber number,
            ProofMarkerStep writeMarker,
            ProofRestoreStep restore,
            RecordProofStep recordResult) {
        this.number = number;
        actions =
                Map.of(
                        ProofMarkerStep.ACTION,
                        writeMarker,
                        ProofRestoreStep.ACTION,
                        restore,
                        RecordProofStep.ACTION,
                        recordResult);
    }

    public static PlanResult plan(RepositoryNumber number, ClusterView cluster) {
        String demotion = RegionLink.whyDemoted(cluster.config());
        if (BackupSettings.of(cluster.config()).repository() == null) {
            return new PlanResult.NotPossible(number.notConfigured());
        } else if (demotion != null) {
            return new PlanResult.NotPossible(demotion);
        } else if (cluster.leaderMember() == null) {
            return new PlanResult.NotPossible(
                    "A test restore writes a marker on the primary, but the cluster has no leader.");
        }
        ProofSettings settings = ProofSettings.of(cluster.config());
        return new PlanResult.Planned(
                List.of(
                        OperationStep.of(
                                ProofMarkerStep.ACTION,
                                "",
                                "Write and archive a marker",
                                archiveTimeout(settings).plus(MARGIN)),
                        OperationStep.of(
                                ProofRestoreStep.ACTION,
                                "",
                                "Restore and check the newest backup",
                                settings.timeout()),
                        OperationStep.of(RecordProofStep.ACTION, "", "Record the result", MARGIN)),
                // No backup could reach a marker that another major version has written.
                ResourceClaims.replacing(ClusterResource.REPOSITORY)
                        .needing(ClusterResource.MAJOR_VERSION)
                        .asRoutine(),
                List.of());
    }

    static Duration archiveTimeout(ProofSettings settings) {
        return Collections.min(List.of(settings.timeout(), MAX_ARCHIVE_TIMEOUT));
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters,
                ProofRequest.class,
                request -> {
                    String problem = request.choices().problem("base_backup", "settings");
                    return problem == null
                            ? plan(number, cluster)
                            : new PlanResult.InvalidParameters(problem);
                });
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public AccessRole role(JsonNode parameters) {
        // A parameter of PostgreSQL can make the restored server run a command.
        return parameters.path("settings").isEmpty() ? AccessRole.OPERATOR : AccessRole.ADMIN;
    }

    @Override
    public Map<String, StepAction> actions() {
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        return operation.notes().getOrDefault(ProofWorkStep.MESSAGE, "");
    }
}
