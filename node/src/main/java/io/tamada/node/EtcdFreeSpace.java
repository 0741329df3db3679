package io.tamada.node;

import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.port.HandshakePeers;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Exchanges the free space on the disks of the etcd members in the discovery handshake. etcd does
/// not report that space, and a full etcd could not store it.
final class EtcdFreeSpace implements HandshakePeers {

    private final HandshakePeers peers;
    private final File directory;

    private volatile Map<String, Long> reported = Map.of();

    EtcdFreeSpace(HandshakePeers peers, Path directory) {
        this.peers = peers;
        this.directory = directory.toFile();
    }

    /// Returns the free bytes of the etcd member with this name, or null if they are unknown.
    @Nullable Long of(String member) {
        return reported.get(member);
    }

    @Override
    public void setOwnHandshake(Handshake own) {
        peers.setOwnHandshake(
                own.withEtcdFreeBytes(directory.exists() ? directory.getUsableSpace() : null));
    }

    /// This node is among the endpoints too.
    @Override
    public List<HandshakeResult> handshake(List<NodeEndpoint> endpoints, Duration timeout) {
        List<HandshakeResult> results = peers.handshake(endpoints, timeout);
        Map<String, Long> latest = new HashMap<>();
        for (HandshakeResult result : results) {
            Handshake handshake = result.handshake();
            if (handshake != null && handshake.etcdFreeBytes() != null) {
                latest.put(handshake.id().value(), handshake.etcdFreeBytes());
            }
        }
        reported = latest;
        return results;
    }

    @Override
    public List<NodeAddress> unreachable(List<NodeAddress> addresses, Duration timeout) {
        return peers.unreachable(addresses, timeout);
    }
}
