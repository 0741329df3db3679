package io.tamada.dcs.grpc;

import io.tamada.core.net.HostPort;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What has been told of the endpoints of etcd, by all connections of this process: one of them
/// tells it, once, until it is over for whoever told it.
final class EndpointLog {

    enum EndpointProblem {
        UNREACHABLE,
        STALE,
        OTHER_CLUSTER
    }

    /// By address and then by connection, the trouble that stands.
    private final Map<HostPort, Map<Object, EndpointProblem>> standing = new HashMap<>();

    private @Nullable HostPort asked;
    private long cluster;
    private String known = "";

    /// @param connection who has met it.
    /// @return whether no connection has met this trouble at this address before.
    synchronized boolean isNewProblem(
            Object connection, HostPort address, EndpointProblem problem) {
        Map<Object, EndpointProblem> there =
                standing.computeIfAbsent(address, _ -> new HashMap<>());
        boolean known = there.containsValue(problem);
        there.put(connection, problem);
        return !known;
    }

    /// This address has answered this connection as it should.
    synchronized void isOver(Object connection, HostPort address) {
        Map<Object, EndpointProblem> there = standing.get(address);
        if (there != null) {
            there.remove(connection);
        }
    }

    /// @return whether no connection has gone there last.
    synchronized boolean isNewlyAsked(HostPort address) {
        boolean news = !address.equals(asked);
        asked = address;
        return news;
    }

    /// @return whether no connection has told of these endpoints last.
    synchronized boolean isNewlyKnown(String endpoints) {
        boolean news = !endpoints.equals(known);
        known = endpoints;
        return news;
    }

    /// @return whether all endpoints are not known yet to have gone to this cluster.
    synchronized boolean isNewCluster(long id) {
        boolean news = id != cluster;
        cluster = id;
        return news;
    }
}
