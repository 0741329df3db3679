package io.tamada.features.topology.plan;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Asks for one change of the topology. An absent option leaves its setting as it is.
///
/// @param change `pooling`, `replicas`, `ha`, `shrink`, `remove_pooling` or `rollback`.
/// @param poolMode `transaction`, `session` or `statement`.
/// @param count the number of replicas afterward, from 1 to 5.
/// @param names the names of the new nodes.
/// @param replicationMode `off`, `on`, `strict`, `quorum` or `all`; also `async`, `sync` or
///     `sync_all`.
/// @param loadBalancing `source`, `round_robin` or `least_connections`.
/// @param enableHaproxy whether the agents run HAProxy; true by default.
/// @param failoverSeconds the `ttl` of the leader lock.
/// @param maximumLagOnFailover in bytes; -1 for no limit.
/// @param preferredNode the target of an automatic failback; the present leader by default.
/// @param witness whether the third node is a witness instead of a standby.
/// @param toStage the stage to shrink to; the next lower one by default.
/// @param keep the node that is the primary after shrinking; the present leader by default.
/// @param graceSeconds how long the poolers keep running; one hour by default.
/// @param noBackup whether the backup before the change is omitted.
@RecordBuilder
public record TopologyRequest(
        String change,
        @Nullable String poolMode,
        @Nullable Integer defaultPoolSize,
        @Nullable Integer maxClientConnections,
        @Nullable Integer reservePoolSize,
        @Nullable Integer count,
        @Nullable List<String> names,
        @Nullable String replicationMode,
        @Nullable String loadBalancing,
        @Nullable Boolean enableHaproxy,
        @Nullable Integer failoverSeconds,
        @Nullable Long maximumLagOnFailover,
        @Nullable Boolean autoFailback,
        @Nullable String preferredNode,
        @Nullable Boolean witness,
        @Nullable Integer toStage,
        @Nullable String keep,
        @Nullable Long graceSeconds,
        @Nullable Boolean noBackup) {

    public static final String POOLING = "pooling";
    public static final String REPLICAS = "replicas";
    public static final String HA = "ha";
    public static final String SHRINK = "shrink";
    public static final String REMOVE_POOLING = "remove_pooling";
    public static final String ROLLBACK = "rollback";

    /// Returns the request without any option.
    public static TopologyRequest of(String change) {
        return TopologyRequestBuilder.builder().change(change).build();
    }
}
