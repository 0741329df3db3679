package io.tamada.features.clusters.lifecycle;

import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.host.SourceIdentity;
import io.tamada.features.clusters.host.SourceSlot;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Marks a cluster as destroyed, and waits until the running machines have deleted it. A machine
/// that is down does so when it returns.
///
/// @param isUndo whether the step undoes a creation. It then removes only that operation's
///     cluster.
public record RemovalStep(HostMachine host, boolean isUndo) implements StepAction {

    private @Nullable DedicatedCluster target(
            ClusterInventory inventory, DurableOperation operation) {
        DedicatedCluster cluster = inventory.find(ClusterSteps.nameOf(operation));
        return cluster == null || (isUndo && !cluster.id().equals(operation.id())) ? null : cluster;
    }

    private ClusterInventory.@Nullable DestroyedCluster lastDestroyed(
            ClusterInventory inventory, DurableOperation operation) {
        return inventory.destroyed().reversed().stream()
                .filter(it -> it.name().equals(ClusterSteps.nameOf(operation)))
                .filter(it -> !isUndo || it.id().equals(operation.id()))
                .findFirst()
                .orElse(null);
    }

    /// Returns the entries of the secret store that a cluster without a record may have left. A
    /// creation stores them before the record, and a destruction removes them after it.
    private Set<String> secretsOf(ClusterInventory inventory, DurableOperation operation) {
        ClusterInventory.DestroyedCluster last = lastDestroyed(inventory, operation);
        String id = last == null ? operation.id() : last.id();
        return Set.of(DedicatedCluster.secretName(id), SourceIdentity.entryName(id));
    }

    private boolean hasSecrets(Set<String> entries, OperationStep step) {
        try {
            SecretStore store = SecretStores.ofAgent(host.context());
            for (String entry : entries) {
                // An export does not need the data key.
                if (store.export(entry) != null) {
                    return true;
                }
            }
            return false;
        } catch (SecretStoreException _) {
            // A damaged secret store must not block the operation for longer than two attempts.
            return step.failures() < 2;
        }
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step) throws IOException {
        ClusterInventory inventory = host.inventory();
        DedicatedCluster cluster = target(inventory, operation);
        if (cluster != null) {
            String source = cluster.followed();
            String obstacle =
                    source == null || isUndo
                            ? obstacle(cluster.name(), inventory.dependentsOf(cluster.name()))
                            : new FollowerAttachments(host, source, cluster.name())
                                    .obstacleToDestruction();
            return obstacle == null
                    ? StepCheck.execute("Stopping the nodes.")
                    : StepCheck.fail(obstacle);
        }
        ClusterInventory.DestroyedCluster last = lastDestroyed(inventory, operation);
        if (hasSecrets(secretsOf(inventory, operation), step)) {
            return StepCheck.execute("Removing the secrets of the cluster.");
        } else if (last == null) {
            return StepCheck.skip("There is nothing to remove.");
        }
        for (Map.Entry<String, HostReport> machine : HostReport.collect(host, "").entrySet()) {
            if (machine.getValue().clusterIds().contains(last.id())) {
                return StepCheck.waiting(
                        machine.getValue()
                                .problems()
                                .getOrDefault(
                                        last.id(), "Waiting for %s.".formatted(machine.getKey())));
            }
        }
        return SourceSlot.checkRemoval(
                host,
                FollowerSlots.nameOf(last.name(), last.id()),
                ("The running machines have deleted the cluster. " + keptBackups(last)).strip());
    }

    /// Returns why a cluster that others depend on cannot be destroyed, or null if none does.
    public static @Nullable String obstacle(String name, List<String> dependents) {
        return dependents.isEmpty()
                ? null
                : "The cluster %s is the source of %s. Unfollow or destroy its followers first, and let its forks finish."
                        .formatted(name, String.join(", ", dependents));
    }

    private static String keptBackups(ClusterInventory.DestroyedCluster destroyed) {
        return destroyed.backupLocation().isEmpty()
                ? ""
                : "Its backups are kept in %s until %s."
                        .formatted(
                                destroyed.backupLocation(),
                                destroyed.backupsUntil().truncatedTo(ChronoUnit.SECONDS));
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws IOException, SecretStoreException {
        ClusterInventory inventory = host.inventory();
        DedicatedCluster cluster = target(inventory, operation);
        if (cluster != null) {
            inventory = destroy(cluster, operation);
        }
        if (target(inventory, operation) == null) {
            SecretStores.ofAgent(host.context())
                    .removeIf(secretsOf(inventory, operation)::contains);
        }
    }

    private ClusterInventory destroy(DedicatedCluster cluster, DurableOperation operation)
            throws IOException {
        Duration retention = DedicatedSettings.of(host.config()).backupRetention();
        ClusterInventory after =
                host.updateInventory(all ->
                        all.dependentsOf(cluster.name()).isEmpty()
                                ? all.destroying(cluster.id(), Instant.now(), retention)
                                : all);
        if (!isUndo && after.isDestroyed(cluster.id())) {
            host.record(
                    EventKind.CLUSTER_DESTROYED,
                    "The cluster %s has been destroyed. %s"
                            .formatted(cluster.name(), keptBackups(after.destroyed().getLast()))
                            .strip(),
                    operation.actor());
        }
        return after;
    }
}
