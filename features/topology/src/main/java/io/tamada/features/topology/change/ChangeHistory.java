package io.tamada.features.topology.change;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.topology.plan.Checkpoint;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The latest operation that changes or has changed the topology.
///
/// @param latest null if etcd has none.
public record ChangeHistory(@Nullable DurableOperation latest) {

    public static ChangeHistory read(TopologySite site) {
        List<DurableOperation> changes = site.operationsOfKind(TopologyOperation.KIND);
        return new ChangeHistory(changes.isEmpty() ? null : changes.getLast());
    }

    /// Returns the node that the operator must start now, or null.
    public @Nullable String awaitedNode() {
        if (latest == null || latest.state() != OperationState.RUNNING) {
            return null;
        }
        OperationStep step = latest.currentStep();
        return step != null && step.message().contains(AddNodeStep.JOIN_HINT)
                ? NodeTarget.of(step).node()
                : null;
    }

    /// Returns null unless the latest operation is an expansion that can still be rolled back.
    public @Nullable Checkpoint checkpoint(Instant now) {
        if (latest == null || latest.state() != OperationState.SUCCEEDED) {
            return null;
        }
        DurableOperation operation = latest;
        ChangeSummary summary = ChangeSummary.of(operation);
        Instant until =
                operation.updatedAt().plus(Checkpoint.LIFETIME).truncatedTo(ChronoUnit.SECONDS);
        if (!summary.expands() || now.isAfter(until)) {
            return null;
        }
        return new Checkpoint(
                summary.fromStage(),
                operation.startedAt().truncatedTo(ChronoUnit.SECONDS),
                operation.notes().get(CheckpointStep.BACKUP_LABEL),
                operation.steps().stream()
                        .filter(step -> step.action().equals(TopologyOperation.ADD_NODE))
                        .map(step -> NodeTarget.of(step).node())
                        .toList(),
                SettingsStep.previous(operation, TopologyOperation.FIRST_SETTINGS),
                SettingsStep.previous(operation, TopologyOperation.LAST_SETTINGS),
                until);
    }

    /// Whether the latest operation adds this node as a witness.
    public boolean addsWitness(String node) {
        return latest != null
                && latest.steps().stream()
                        .filter(step -> step.action().equals(TopologyOperation.ADD_NODE))
                        .map(NodeTarget::of)
                        .anyMatch(it -> it.node().equals(node) && it.isWitness());
    }
}
