package io.tamada.features.topology.api;

import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.features.topology.plan.TopologyRequestBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The request and response bodies of the endpoints that change one layer of the topology.
final class StageBodies {

    private StageBodies() {}

    /// @param enabled false removes the poolers after a grace period. True by default.
    record PoolingBody(
            @Nullable Boolean enabled,
            @Nullable String poolMode,
            @Nullable Integer defaultPoolSize,
            @Nullable Integer maxClientConnections,
            @Nullable Integer reservePoolSize,
            @Nullable Long graceSeconds) {

        TopologyRequest request() {
            return Boolean.FALSE.equals(enabled)
                    ? TopologyRequestBuilder.builder(
                                    TopologyRequest.of(TopologyRequest.REMOVE_POOLING))
                            .graceSeconds(graceSeconds)
                            .build()
                    : TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.POOLING))
                            .poolMode(poolMode)
                            .defaultPoolSize(defaultPoolSize)
                            .maxClientConnections(maxClientConnections)
                            .reservePoolSize(reservePoolSize)
                            .graceSeconds(graceSeconds)
                            .build();
        }
    }

    /// @param count the number of replicas afterward; 1 by default. 0 removes all replicas.
    record ReplicasBody(
            @Nullable Integer count,
            @Nullable String replicationMode,
            @Nullable String loadBalancing,
            @Nullable Boolean enableHaproxy) {

        TopologyRequest request() {
            return count != null && count == 0
                    ? TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.SHRINK))
                            .toStage(1)
                            .build()
                    : TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.REPLICAS))
                            .count(count)
                            .replicationMode(replicationMode)
                            .loadBalancing(loadBalancing)
                            .enableHaproxy(enableHaproxy)
                            .build();
        }
    }

    /// @param enabled false shrinks the cluster to stage 2. True by default.
    /// @param syncMode `off`, `on`, `strict`, `quorum` or `all`; also `async`, `sync` or
    ///     `sync_all`.
    /// @param maximumLagOnFailover in bytes; -1 for no limit.
    record HighAvailabilityBody(
            @Nullable Boolean enabled,
            @Nullable Integer patroniTtlSeconds,
            @Nullable String syncMode,
            @Nullable Long maximumLagOnFailover,
            @Nullable Boolean autoFailback,
            @Nullable String preferredNode) {

        TopologyRequest request() {
            return Boolean.FALSE.equals(enabled)
                    ? TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.SHRINK))
                            .toStage(2)
                            .build()
                    : TopologyRequestBuilder.builder(TopologyRequest.of(TopologyRequest.HA))
                            .failoverSeconds(patroniTtlSeconds)
                            .replicationMode(syncMode)
                            .maximumLagOnFailover(maximumLagOnFailover)
                            .autoFailback(autoFailback)
                            .preferredNode(preferredNode)
                            .build();
        }
    }

    /// Names the member that is to become the leader.
    record TargetNodeBody(String targetNode) {}

    /// A switchover that has finished.
    record SwitchoverDocument(boolean success, String previousLeader, String newLeader) {}

    /// The members of the cluster, including those that are down.
    record TopologyHealth(String clusterName, List<TopologyMember> members) {}

    /// @param role `leader` or `replica`.
    /// @param state `running`, `streaming`, another state of the server, or `unreachable`.
    /// @param lag in bytes; -1 if it is unknown.
    record TopologyMember(String name, String role, String state, long lag) {}
}
