package io.tamada.node.etcd;

import io.tamada.core.membership.NodeId;
import java.nio.file.Path;
import java.time.Duration;

/// The settings of this node's etcd member.
///
/// @param directory the member's private directory, which holds its data, its log and any data that
///     was set aside.
/// @param id the member name.
/// @param cluster the application name, which is part of the token of a new etcd cluster.
/// @param heartbeat the heartbeat interval, roughly the longest round-trip time between nodes.
/// @param election the time without a heartbeat after which a new leader is elected.
/// @param trustsLoopback whether clients on the loopback address need no certificate. This is safe
///     in a container, which has no other users.
public record LocalEtcdSettings(
        Path directory,
        NodeId id,
        String cluster,
        Duration heartbeat,
        Duration election,
        boolean trustsLoopback) {

    private static final long MIN_ELECTION_MILLIS = 500;
    private static final long MAX_ELECTION_MILLIS = 2500;
    private static final long MIN_HEARTBEAT_MILLIS = 100;

    /// Derives the timeouts from the cluster's `ttl`. No lease can be renewed during an etcd
    /// election, which takes up to twice the election timeout. The election must fit into a quarter
    /// of `ttl`, or the failure of etcd's leader would stop the primary.
    public static LocalEtcdSettings forTtl(
            Path directory, NodeId id, String cluster, Duration ttl, boolean trustsLoopback) {
        long election = Math.clamp(ttl.toMillis() / 8, MIN_ELECTION_MILLIS, MAX_ELECTION_MILLIS);
        long heartbeat = Math.max(MIN_HEARTBEAT_MILLIS, election / 10);
        return new LocalEtcdSettings(
                directory,
                id,
                cluster,
                Duration.ofMillis(heartbeat),
                Duration.ofMillis(election),
                trustsLoopback);
    }
}
