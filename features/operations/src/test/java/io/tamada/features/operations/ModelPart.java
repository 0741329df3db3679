package io.tamada.features.operations;

/// What a feature does in a [ModelCluster] outside the steps of its operations.
public interface ModelPart {

    /// Runs after each cycle of the HA loops. The feature does its background work here, and
    /// asserts its invariants.
    default void advance() {}

    /// Returns true if the feature has worked on the member's data directory in this cycle, which
    /// the HA loop then leaves alone.
    default boolean takesOver(ModelMember member) {
        return false;
    }

    /// Whether the application can reach the primary.
    default boolean admitsClients() {
        return true;
    }

    /// Runs when the primary has begun a timeline, before its first commit.
    default void timelineBegun(ModelData data) {}

    /// Runs when an upgrade or its rollback tells the backup repositories about the new version.
    default void upgradeRepositories() {}

    /// Runs before and after each transaction that writes to etcd.
    default void aroundEtcdWrite() {}

    /// Runs when an agent has died, and has lost its memory and its child processes.
    default void agentDied(ModelMember member) {}
}
