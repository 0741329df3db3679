package io.tamada.node.etcd;

import io.tamada.core.membership.NodeId;
import java.nio.file.Path;
import java.time.Duration;

/// How this node's member of etcd is run.
///
/// @param directory private to it: data, log, and what was set aside.
/// @param id the member's name.
/// @param cluster the application's name; part of the token of a cluster that is founded.
/// @param heartbeat about the longest time that a packet takes to another node and back.
/// @param election after so long without a heartbeat another leader is elected.
/// @param trustsLoopback whether clients there need no certificate. A container has no other users.
public record LocalEtcdSettings(
        Path directory,
        NodeId id,
        String cluster,
        Duration heartbeat,
        Duration election,
        boolean trustsLoopback) {

    private static final long SHORTEST_ELECTION_MILLIS = 500;
    private static final long LONGEST_ELECTION_MILLIS = 2500;
    private static final long SHORTEST_HEARTBEAT_MILLIS = 100;

    /// Nobody renews a lease while etcd elects, which takes up to twice the timeout. A quarter of
    /// the cluster's ttl has to be enough for that, or the death of etcd's leader stops the
    /// primary.
    public static LocalEtcdSettings forTtl(
            Path directory, NodeId id, String cluster, Duration ttl, boolean trustsLoopback) {
        long election =
                Math.clamp(ttl.toMillis() / 8, SHORTEST_ELECTION_MILLIS, LONGEST_ELECTION_MILLIS);
        long heartbeat = Math.max(SHORTEST_HEARTBEAT_MILLIS, election / 10);
        return new LocalEtcdSettings(
                directory,
                id,
                cluster,
                Duration.ofMillis(heartbeat),
                Duration.ofMillis(election),
                trustsLoopback);
    }
}
