package io.tamada.features.clusters.lifecycle;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.host.SourceClaims;
import io.tamada.features.clusters.host.SourceIdentity;
import io.tamada.features.clusters.host.SourceSlot;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.io.IOException;

/// Creates the slot of a new follower on its source. The slot is released together with the
/// follower's record, so this step has nothing to undo.
record SlotReservationStep(HostMachine host, LocalClusters local) implements StepAction {

    private static String sourceOf(DurableOperation operation) {
        return operation.parameters().path("source").asString("");
    }

    private static String slotOf(DurableOperation operation) {
        return FollowerSlots.nameOf(ClusterSteps.nameOf(operation), operation.id());
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return local.mayHaveNodeOf(sourceOf(operation));
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step) throws IOException {
        String name = sourceOf(operation);
        NodeAccess source = host.node(name);
        ClusterConfig config = source.config();
        if (!SourceSlot.isConfigured(config, slotOf(operation))) {
            return StepCheck.execute(
                    "Adding the slot to the configuration of %s.%s"
                            .formatted(
                                    name,
                                    SourceSlot.addition(config, slotOf(operation)).has("tamada")
                                            ? " To keep idle slots from filling its disk, tamada.slot_wal_budget is set to %s."
                                                    .formatted(SlotSettings.FOLLOWER_BUDGET)
                                            : ""));
        } else if (!source.finds(
                source.leader(),
                "SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name = ?",
                slotOf(operation))) {
            return StepCheck.waiting(
                    "Waiting for the primary of %s to create the slot.".formatted(name));
        }
        // From now on, the source refuses to begin a rotation.
        return hasRotated(source, operation.id())
                ? StepCheck.fail(
                        "A password or the secret of %s is being rotated. Try again afterwards."
                                .formatted(name))
                : StepCheck.done("The slot is %s.".formatted(slotOf(operation)));
    }

    private boolean hasRotated(NodeAccess source, String id) throws IOException {
        if (source.conflict(SourceClaims.IDENTITY) != null) {
            return true;
        }
        AgentSettings now = host.node(source.agent().scope()).agent();
        try {
            return SourceIdentity.obstacle(now) != null
                    || !SourceIdentity.of(now, host.context().settings())
                            .isStored(SecretStores.ofAgent(host.context()), id);
        } catch (SecretStoreException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) throws IOException {
        NodeAccess source = host.node(sourceOf(operation));
        source.patchConfig(SourceSlot.addition(source.config(), slotOf(operation)));
    }
}
