package io.tamada.features.clusters.lifecycle;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.clusters.host.ClusterRelay;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.clusters.step.ClusterOperationKind;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.DependencyStatus;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operation `destroy-cluster`.
public record DestroyClusterOperation(HostMachine host, LocalClusters local)
        implements ClusterOperationKind {

    public static final String KIND = "destroy-cluster";

    public static final String BACK_UP = "final-backup";
    private static final String REMOVE = "remove";

    /// @param noBackup whether the cluster is destroyed without a final backup.
    public record DestroyRequest(@Nullable String name, boolean noBackup) {}

    public static PlanResult plan(DestroyRequest request) {
        String problem = ClusterRequest.nameProblem(request.name());
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        }
        OperationStep remove =
                OperationStep.of(
                                REMOVE,
                                "",
                                "Stop the nodes and delete their data",
                                Duration.ofMinutes(10))
                        .withIrreversible(true);
        return new PlanResult.Planned(
                request.noBackup()
                        ? List.of(remove)
                        : List.of(
                                OperationStep.of(
                                        BACK_UP,
                                        "",
                                        "Take a final backup",
                                        HostMachine.COMMAND_TIMEOUT),
                                remove),
                ClusterSteps.claimsOn(request.name()),
                List.of());
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, DestroyRequest.class, DestroyClusterOperation::plan);
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                BACK_UP,
                guarded(new FinalBackupStep()),
                REMOVE,
                guarded(new RemovalStep(host, false)));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "The cluster %s no longer exists.".formatted(ClusterSteps.nameOf(operation));
    }

    /// Fails a step that has not begun if an unconfirmed operation depends on the cluster. The
    /// confirmation of a changeover borrows the steps, and is the way to remove the cluster.
    private StepAction guarded(StepAction action) {
        return ClusterSteps.undoneByEarlierSteps(action)
                .checkedBy((operation, step) -> {
                    String conflict =
                            step.executed() || operation.kind().equals(Changeover.CONFIRM)
                                    ? null
                                    : conflict(ClusterSteps.nameOf(operation));
                    return conflict == null
                            ? action.check(operation, step)
                            : StepCheck.fail(conflict);
                });
    }

    private @Nullable String conflict(String name) {
        var request = HostedClusters.RelayedRequest.get(DependencyStatus.PATH);
        try {
            return DependencyStatus.conflictWithDestruction(
                    name, new ClusterRelay(host).send(name, request));
        } catch (ProblemException _) {
            // It must be possible to destroy a cluster whose nodes are lost.
            return null;
        }
    }

    private final class FinalBackupStep implements StepAction {

        private static String note(DurableOperation operation) {
            return "final backup of operation " + operation.id();
        }

        /// Any agent can report that a cluster does not exist.
        @Override
        public boolean canRunHere(DurableOperation operation, OperationStep step) {
            return local.mayHaveNodeOf(ClusterSteps.nameOf(operation));
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step) throws IOException {
            String name = ClusterSteps.nameOf(operation);
            ClusterInventory inventory = host.inventory();
            if (inventory.find(name) == null) {
                return StepCheck.fail("There is no dedicated cluster named %s.".formatted(name));
            }
            String obstacle = RemovalStep.obstacle(name, inventory.dependentsOf(name));
            if (obstacle != null) {
                return StepCheck.fail(obstacle);
            }
            NodeAccess node;
            ClusterConfig config;
            try {
                node = host.node(name);
                config = node.config();
            } catch (IOException failure) {
                return refusal(String.valueOf(failure.getMessage()).replaceFirst("\\.?$", "."));
            }
            String repository = host.backups().repositoryOf(config);
            if (repository == null) {
                if (config.standbyCluster()) {
                    return StepCheck.skip("A follower has no data of its own to back up.");
                }
                return refusal(
                        host.backups().repositoryOf(host.config()) != null
                                        && host.backups().isUnconfigured(config)
                                ? "The backups of the cluster have not been set up yet; tamada doctor shows any problem."
                                : "The cluster has no backup repository.");
            }
            String message = "Backing up to %s.".formatted(repository);
            for (OperationDocument other : node.operations()) {
                if (!other.parameters().path("note").asString("").equals(note(operation))) {
                    continue;
                }
                if (other.state().equals(OperationState.SUCCEEDED.label())) {
                    return StepCheck.done("The backup is in %s.".formatted(repository));
                } else if (other.currentStep() != null) {
                    // The backup that an earlier runner has started continues without it.
                    return StepCheck.waiting(message);
                }
            }
            return StepCheck.execute(message);
        }

        private static StepCheck refusal(String reason) {
            return StepCheck.fail(
                    reason + " To destroy the cluster without a final backup, use --no-backup.");
        }

        @Override
        public void execute(DurableOperation operation, OperationStep step)
                throws IOException, InterruptedException {
            host.run(
                    host.requireConfig(ClusterSteps.nameOf(operation)),
                    List.of("backup", "create", "--full", "--note=" + note(operation)),
                    Map.of());
        }
    }
}
