package io.tamada.features.topology.plan;

import org.jspecify.annotations.Nullable;

/// What one agent knows about its own node.
///
/// @param provisioner whether the node's file names a provisioner.
/// @param haproxyInstalled whether the agent can run HAProxy.
/// @param haproxy present while HAProxy is running.
/// @param problem why HAProxy is not running although it should.
/// @param certificatePending whether the node's certificate still lacks the address of an HAProxy.
public record NodeReport(
        boolean provisioner,
        boolean haproxyInstalled,
        @Nullable ProxyReport haproxy,
        @Nullable String problem,
        boolean certificatePending) {

    public static final String PATH = "/v1/topology/node";

    /// @param primaries the number of servers to which the read-write port routes.
    /// @param standbys the number of servers to which the read-only port routes.
    /// @param sessions the number of clients on both ports.
    /// @param pooledPort zero unless HAProxy routes to a pooler.
    public record ProxyReport(
            int writePort,
            int readPort,
            int statisticsPort,
            int primaries,
            int standbys,
            int sessions,
            int pooledPort) {}
}
