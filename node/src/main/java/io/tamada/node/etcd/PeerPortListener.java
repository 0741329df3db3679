package io.tamada.node.etcd;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens on the peer port while this node has no etcd member, and records who connects.
///
/// etcd retries the connection to a missing member ten times a second. A node that has lost its
/// volume therefore learns of its former cluster before it could create another one. The listener
/// reads nothing, because only a discovery handshake proves that a host is a node. The caller
/// synchronizes.
final class PeerPortListener {

    private static final Logger LOG = LoggerFactory.getLogger(PeerPortListener.class);

    /// Limits the hosts that are remembered, and the connections that wait between two polls.
    private static final int LIMIT = 32;

    private final SequencedSet<String> hosts = new LinkedHashSet<>();
    private @Nullable ServerSocketChannel channel;

    /// Starts to listen if necessary, and returns the hosts that have connected most recently.
    List<String> poll(String host, int port) {
        try {
            ServerSocketChannel open = channel;
            if (open == null) {
                open = ServerSocketChannel.open();
                channel = open;
                open.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                open.configureBlocking(false);
                open.bind(new InetSocketAddress(host, port), LIMIT);
            }
            acceptWaiting(open);
        } catch (IOException failure) {
            // If the port is in use, the start of etcd reports that.
            LOG.debug("cannot listen on the etcd peer port {}: {}", port, failure.toString());
            close();
        }
        return List.copyOf(hosts);
    }

    private void acceptWaiting(ServerSocketChannel open) throws IOException {
        for (int i = 0; i < LIMIT; i++) {
            try (SocketChannel client = open.accept()) {
                if (client == null) {
                    return;
                }
                hosts.addLast(client.socket().getInetAddress().getHostAddress());
                if (hosts.size() > LIMIT) {
                    hosts.removeFirst();
                }
            }
        }
    }

    /// Releases the port. The hosts are kept.
    void close() {
        ServerSocketChannel open = channel;
        channel = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException failure) {
            LOG.debug("cannot close the listener on the etcd peer port: {}", failure.toString());
        }
    }
}
