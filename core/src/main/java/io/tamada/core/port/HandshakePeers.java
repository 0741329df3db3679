package io.tamada.core.port;

import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.NodeAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Meeting the other nodes, who prove that they have the cluster's secret, as we do.
public interface HandshakePeers {

    /// Sets the answer of this node when it is greeted. Until the first call it does not
    /// answer greetings. Does not block.
    void setOwnHandshake(Handshake own);

    /// Greets every door, side by side; one answer for each within the timeout, in their order.
    /// A door may be our own: that is how a node learns its address.
    List<HandshakeResult> handshake(List<NodeEndpoint> doors, Duration timeout);

    /// Which of these addresses accept a connection on none of their ports (agent, PostgreSQL,
    /// etcd), tried side by side. What could not be tried for a reason of our own (no network, no
    /// file descriptors) is not among them; nor is one whose name is not found, unless another node
    /// was met by its name when they were last greeted.
    List<NodeAddress> unreachable(List<NodeAddress> addresses, Duration timeout);

    /// @param host as listed or as a node has told it.
    record NodeEndpoint(String host, int apiPort) {}

    /// @param handshake null when nobody with the secret has answered there.
    record HandshakeResult(NodeEndpoint endpoint, @Nullable Handshake handshake) {}
}
