package io.tamada.features.topology.plan;

import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.platform.settings.ClusterSettings;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/// Plans the changes that add something to a cluster.
record ExpansionRules(ClusterShape shape, String leader, TopologyRequest request) {

    /// `maximum_lag_on_failover` has no value for "unlimited". No standby is a petabyte behind.
    static final long UNLIMITED_LAG = 1L << 50;

    static final String POOLING = ClusterSettings.POOLING_ENABLED.key();
    static final String AUTOMATIC_FAILOVER = ClusterSettings.AUTOMATIC_FAILOVER.key();
    static final String SYNCHRONOUS_MODE = "synchronous_mode";
    static final String SYNCHRONOUS_COUNT = "synchronous_node_count";

    TopologyChange pooling() {
        SettingsEdit settings =
                SettingsEdit.NONE
                        .set(POOLING, true)
                        .remove(TopologySettings.POOLING_END.key())
                        .set(ClusterSettings.POOL_MODE.key(), request.poolMode())
                        .set("tamada.pooling.default_pool_size", request.defaultPoolSize())
                        .set("tamada.pooling.max_client_conn", request.maxClientConnections())
                        .set("tamada.pooling.reserve_pool_size", request.reservePoolSize());
        return TopologyChange.titled(
                        shape.footprint().poolers().isEmpty()
                                ? "Add connection pooling"
                                : "Change the settings of the poolers")
                .withLast(settings)
                .withExpands(true);
    }

    TopologyChange replicas() throws PlanRefusal {
        int present = shape.nodes().size() - 1;
        int wanted = Objects.requireNonNullElse(request.count(), Math.max(1, present));
        if (wanted < present) {
            throw PlanRefusal.impossible(
                    "The cluster has %d replicas, and the number is the total afterward. To remove some, run tamada shrink --replicas %d."
                            .formatted(present, wanted));
        }
        List<String> added = NodeNames.choose(shape, request.names(), wanted - present);
        SettingsEdit settings = routing().and(replication(wanted));
        if (wantsProxy() && !shape.values().get(ClusterSettings.ROUTING_ENABLED)) {
            settings =
                    shape.footprint().stage() == 3
                            ? settings.remove(TopologySettings.ROUTING_NODES.key())
                            : settings.set(TopologySettings.ROUTING_NODES.key(), List.of(leader));
        }
        boolean isFirst = present == 0;
        return TopologyChange.titled(
                        switch (added.size()) {
                            case 0 -> "Change the settings of the replicas";
                            case 1 -> "Add a read replica";
                            default -> "Add %d read replicas".formatted(added.size());
                        })
                // A cluster that has standbys already may rely on automatic failover.
                .withFirst(
                        isFirst
                                ? SettingsEdit.NONE.set(AUTOMATIC_FAILOVER, false)
                                : SettingsEdit.NONE)
                .withAdded(added)
                .withLast(settings)
                .withExpands(true)
                .withWarnings(
                        isFirst
                                ? List.of(
                                        "A read replica does not take over automatically if the primary fails. For that, enable high availability.")
                                : List.of());
    }

    TopologyChange highAvailability() throws PlanRefusal {
        int missing =
                Math.max(
                        ClusterShape.HA_NODES - shape.footprint().machines(),
                        shape.nodes().size() < 2 ? 1 : 0);
        List<String> added = NodeNames.choose(shape, request.names(), missing);
        String witness = null;
        if (Boolean.TRUE.equals(request.witness()) && shape.witnesses().isEmpty()) {
            if (missing == 0 || !shape.footprint().managedEtcd()) {
                throw PlanRefusal.impossible(
                        missing == 0
                                ? "The cluster has three nodes, so a witness would not let it tolerate another failure. To add one in a third site, run tamada setup --witness there."
                                : "The cluster has an external etcd, in which a witness cannot vote.");
            }
            witness = added.getLast();
        }
        List<String> standbys = added.subList(0, witness == null ? missing : missing - 1);
        SettingsEdit settings =
                routing()
                        .and(replication(shape.nodes().size() + standbys.size() - 1))
                        .and(failoverTime())
                        .and(failback(standbys));
        if (!shape.config().automaticFailover()) {
            settings = settings.remove(AUTOMATIC_FAILOVER);
        }
        if (wantsProxy()) {
            settings = settings.remove(TopologySettings.ROUTING_NODES.key());
        }
        boolean isSynchronous = settings.appliedTo(shape.config()).synchronous().isOn();
        Long lag = request.maximumLagOnFailover();
        if (lag != null && lag == 0 && !isSynchronous) {
            throw PlanRefusal.invalid(
                    "maximum_lag_on_failover",
                    "0 with asynchronous replication, which would prevent most failovers",
                    "a larger value, or synchronous replication");
        } else if (lag != null) {
            settings = settings.set("maximum_lag_on_failover", lag < 0 ? UNLIMITED_LAG : lag);
        }
        return TopologyChange.titled(
                        shape.footprint().stage() == 3
                                ? "Change the settings of high availability"
                                : "Enable high availability"
                                        + (witness == null ? "" : " with a witness"))
                .withAdded(added)
                .withWitness(witness)
                .withLast(settings)
                .withExpands(true)
                .withWarnings(
                        isSynchronous
                                ? List.of()
                                : List.of(
                                        "Replication is asynchronous, so a failover can lose the most recent commits. Synchronous replication prevents that."));
    }

    private boolean wantsProxy() {
        return !Boolean.FALSE.equals(request.enableHaproxy());
    }

    /// Declining HAProxy does not stop one that clients may be using.
    private SettingsEdit routing() {
        return SettingsEdit.NONE
                .set(ClusterSettings.ROUTING_ENABLED.key(), wantsProxy() ? Boolean.TRUE : null)
                .set(TopologySettings.BALANCE.key(), request.loadBalancing());
    }

    private SettingsEdit replication(int standbys) {
        String mode = request.replicationMode();
        if (mode == null) {
            return SettingsEdit.NONE;
        }
        ClusterConfig.SyncSettings present = shape.config().synchronous();
        ClusterConfig.SyncSettings on =
                present.isOn() ? present : present.withMode(SynchronousMode.ON);
        ClusterConfig.SyncSettings wanted =
                switch (mode) {
                    case "async" -> present.withMode(SynchronousMode.OFF);
                    // Unlike `on` and `all`, these values keep a quorum and strict mode.
                    case "sync" -> on.withNodeCount(1);
                    case "sync_all" -> on.withNodeCount(standbys);
                    default ->
                            NewCluster.SyncPreset.valueOf(mode.toUpperCase(Locale.ROOT))
                                    .appliedTo(present, standbys);
                };
        Object value = wanted.mode() == SynchronousMode.QUORUM ? "quorum" : wanted.isOn();
        boolean isStrict = wanted.strict();
        int count = wanted.nodeCount();
        return SettingsEdit.NONE
                .set(SYNCHRONOUS_MODE, wanted.mode() == present.mode() ? null : value)
                .set("synchronous_mode_strict", isStrict == present.strict() ? null : isStrict)
                .set(SYNCHRONOUS_COUNT, count == present.nodeCount() ? null : count);
    }

    private SettingsEdit failoverTime() {
        Integer ttl = request.failoverSeconds();
        if (ttl == null || ttl == shape.config().ttl().toSeconds()) {
            return SettingsEdit.NONE;
        }
        var timing = new NewCluster(ttl, NewCluster.SyncPreset.OFF, /* pooling= */ false);
        return SettingsEdit.NONE
                .set("ttl", ttl)
                .set("loop_wait", timing.loopWait())
                .set("retry_timeout", timing.retryTimeout());
    }

    private SettingsEdit failback(List<String> added) throws PlanRefusal {
        String key = TopologySettings.PREFERRED_NODE.key();
        String preferred = request.preferredNode();
        if (preferred == null) {
            return switch (request.autoFailback()) {
                case null -> SettingsEdit.NONE;
                case Boolean on when !on -> SettingsEdit.NONE.remove(key);
                case Boolean _ ->
                        SettingsEdit.NONE.set(
                                key,
                                Objects.requireNonNullElse(
                                        shape.values().find(TopologySettings.PREFERRED_NODE),
                                        leader));
            };
        }
        List<String> nodes = Stream.concat(shape.nodes().stream(), added.stream()).toList();
        if (!nodes.contains(preferred)) {
            throw PlanRefusal.invalid(
                    "preferred_node", "'" + preferred + "'", "one of " + String.join(", ", nodes));
        }
        return SettingsEdit.NONE.set(key, preferred);
    }
}
