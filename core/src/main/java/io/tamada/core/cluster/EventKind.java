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
    CLONE_STARTED,
    WAL_DIVERGED,
    SYNC_ESTABLISHED,
    SYNC_LOST,
    LAG_DETECTED,
    LAG_RECOVERED,
    CONFIG_CHANGED,
    COMMAND,
    BACKUP_COMPLETED,
    BACKUP_FAILED,
    BACKUP_DELETED,
    ARCHIVE_FAILING,
    ARCHIVE_RECOVERED,
    ARCHIVE_GAP,
    PROOF_SUCCEEDED,
    PROOF_FAILED,
    RESTORE_STARTED,
    RESTORE_COMPLETED,
    RESTORE_FAILED,
    DATABASE_CREATED,
    DATABASE_DISABLED,
    DATABASE_ENABLED,
    DATABASE_DROPPED,
    DATABASE_VARIABLES_CHANGED,
    PASSWORD_ROTATED,
    SECRET_ROTATED,
    VERSION_CHANGED,
    CLUSTER_CREATED,
    CLUSTER_DESTROYED,
    MAINTENANCE_STARTED,
    MAINTENANCE_COMPLETED,
    MAINTENANCE_FAILED,
    MAINTENANCE_SKIPPED,
    TOPOLOGY_CHANGED,
    TOPOLOGY_ROLLED_BACK,
    IMPORT_AT_RISK,
    IMPORT_FAILED,
    REGION_CHANGED,
    PROMOTION_FORCED;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String severity() {
        return switch (this) {
            case LEADER_LOST, ARCHIVE_GAP, PROOF_FAILED -> "critical";
            case FAILOVER_STARTED,
                    FAILOVER,
                    NODE_UNHEALTHY,
                    WAL_DIVERGED,
                    SYNC_LOST,
                    LAG_DETECTED,
                    BACKUP_FAILED,
                    ARCHIVE_FAILING,
                    RESTORE_STARTED,
                    RESTORE_FAILED,
                    DATABASE_DISABLED,
                    MAINTENANCE_FAILED,
                    MAINTENANCE_SKIPPED,
                    IMPORT_AT_RISK,
                    IMPORT_FAILED,
                    TOPOLOGY_ROLLED_BACK,
                    REGION_CHANGED,
                    PROMOTION_FORCED ->
                    "warning";
            default -> "info";
        };
    }
}
