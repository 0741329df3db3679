package io.tamada.core.cluster;

import java.util.Locale;

/// What can happen to a cluster that its operators want to hear of.
public enum EventKind {
    FAILOVER_STARTED,
    FAILOVER,
    SWITCHOVER,
    LEADER_CHANGED,
    LEADER_LOST,
    PROMOTED,
    NODE_UNHEALTHY,
    NODE_RECOVERED,
    REPLICA_ADDED,
    REPLICA_REMOVED,
    SYNC_ESTABLISHED,
    SYNC_LOST,
    LAG_DETECTED,
    LAG_RECOVERED,
    CONFIG_CHANGED,
    COMMAND;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String severity() {
        return switch (this) {
            case LEADER_LOST -> "critical";
            case FAILOVER_STARTED, FAILOVER, NODE_UNHEALTHY, SYNC_LOST, LAG_DETECTED -> "warning";
            default -> "info";
        };
    }
}
