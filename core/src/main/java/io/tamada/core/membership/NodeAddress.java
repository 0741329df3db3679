package io.tamada.core.membership;

/// Where the other nodes reach a node. The host may change while the node stays the same.
///
/// @param host a name or an address; an IPv6 address without brackets.
public record NodeAddress(
        String host, int apiPort, int postgresPort, int etcdClientPort, int etcdPeerPort) {

    public NodeAddress {
        if (host.isBlank()) {
            throw new IllegalArgumentException("the host of a node must not be blank");
        }
    }

    /// The same node, reached at another host.
    public NodeAddress at(String otherHost) {
        return otherHost.equals(host)
                ? this
                : new NodeAddress(otherHost, apiPort, postgresPort, etcdClientPort, etcdPeerPort);
    }
}
