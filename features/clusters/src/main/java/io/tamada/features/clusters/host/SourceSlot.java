package io.tamada.features.clusters.host;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import tools.jackson.databind.node.ObjectNode;

/// Adds and removes the slot of a follower in the dynamic configuration of its source. It is a
/// permanent slot, so every member of the source keeps it, and it survives a failover.
public final class SourceSlot {

    private SourceSlot() {}

    public static boolean isConfigured(ClusterConfig source, String slot) {
        return source.slots().permanent().containsKey(slot);
    }

    /// Returns the patch that adds the slot, and that limits its WAL unless the source has a limit.
    public static ObjectNode addition(ClusterConfig source, String slot) {
        ObjectNode patch = ApiJson.MAPPER.createObjectNode();
        patch.putObject(section(source)).putObject(slot).put("type", "physical");
        if (!source.limitsSlotWal()) {
            patch.putObject("tamada").put("slot_wal_budget", SlotSettings.FOLLOWER_BUDGET);
        }
        return patch;
    }

    private static String section(ClusterConfig source) {
        return ClusterSettings.slotKeyOf(ApiJson.parse(source.json()));
    }

    /// Removes a released slot if this machine has a node of its source. The members of the source
    /// then drop the slot as an unknown one.
    public static void remove(
            HostMachine host, ClusterInventory inventory, ClusterInventory.ReleasedSlot released)
            throws IOException {
        if (host.isHost(released.source()) || inventory.find(released.source()) != null) {
            if (host.configOf(released.source()) == null) {
                return;
            }
            NodeAccess source = host.node(released.source());
            ClusterConfig config = source.config();
            if (isConfigured(config, released.slot())) {
                ObjectNode patch = ApiJson.MAPPER.createObjectNode();
                patch.putObject(section(config)).putNull(released.slot());
                source.patchConfig(patch);
                // The entry stays until a later pass has seen that the slot is gone.
                return;
            }
        }
        var _ = host.updateInventory(all -> all.without(released));
    }

    /// Waits until a released slot has been removed, unless its source is down.
    ///
    /// @param result the message of the step that is otherwise complete.
    public static StepCheck checkRemoval(HostMachine host, String slot, String result)
            throws IOException {
        ClusterInventory inventory = host.inventory();
        for (ClusterInventory.ReleasedSlot released : inventory.releasedSlots()) {
            if (released.slot().equals(slot)) {
                // The request makes the machines read the inventory now.
                var _ = HostReport.collect(host, "");
                ClusterInfo source = new ClusterInspector(host).find(inventory, released.source());
                return source != null && source.leader() == null
                        ? StepCheck.done(
                                "%s The slot is removed when %s is running again."
                                        .formatted(result, released.source()))
                        : StepCheck.waiting(
                                "Removing the slot on %s.".formatted(released.source()));
            }
        }
        return StepCheck.done(result);
    }
}
