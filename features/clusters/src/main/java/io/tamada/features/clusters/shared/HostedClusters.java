package io.tamada.features.clusters.shared;

import io.tamada.rest.api.ApiJson;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The dedicated clusters of a host cluster, for the features of the host's agent.
public interface HostedClusters {

    /// The operation that creates a dedicated cluster together with its database.
    String CREATE_DATABASE = "create-dedicated-database";

    /// The operation that destroys the cluster of a dedicated database whose drop is due.
    String DROP_DATABASE = "drop-dedicated-database";

    /// A feature obtains the implementation from [RunningFeatures#find].
    interface ClusterHost {

        /// Returns null if this node cannot be a host.
        @Nullable HostedClusters hostedClusters();

        /// Whether this node belongs to a dedicated cluster.
        boolean isDedicated();
    }

    /// @param follows the source of a follower; null for any other cluster.
    /// @param forkId the ID of a fork, which no later cluster of the same name has; null for any
    ///     other cluster.
    record HostedCluster(String name, @Nullable String follows, @Nullable String forkId) {}

    /// A request to the REST API of one cluster.
    ///
    /// @param path the path and the query.
    /// @param actor the name under which the cluster records a change.
    record RelayedRequest(String method, String path, @Nullable JsonNode body, String actor) {

        public static RelayedRequest get(String path) {
            return new RelayedRequest("GET", path, null, "");
        }

        public static RelayedRequest of(
                String method, String path, @Nullable Object body, String actor) {
            return new RelayedRequest(
                    method, path, body == null ? null : ApiJson.MAPPER.valueToTree(body), actor);
        }
    }

    /// Returns the dedicated clusters whose creation has finished.
    ///
    /// @throws ProblemException if etcd is unreachable.
    List<HostedCluster> list();

    /// Sends a request to a dedicated cluster or to the host cluster. If this machine has no
    /// working node of the cluster, another machine passes the request on.
    ///
    /// @throws ProblemException if the cluster refuses the request or is unreachable.
    JsonNode send(String cluster, RelayedRequest request);
}
