package io.tamada.features.clusters.inventory;

import io.tamada.command.ServiceRequest;
import org.jspecify.annotations.Nullable;

/// What a dedicated cluster has taken from another cluster of the same host.
///
/// @param source the name of the host cluster or of a dedicated cluster. It may no longer exist.
/// @param identity null if the cluster has its own CA.
/// @param awaitsData true until the first machine has a complete copy of the source. No node is
///     started before then.
public record ClusterOrigin(
        OriginKind kind,
        String source,
        ServiceRequest.@Nullable SharedIdentity identity,
        boolean awaitsData) {

    public enum OriginKind {
        /// The cluster began empty, with the secret, the CA and the passwords of the source.
        IDENTITY,

        /// The cluster streams from the source, whose identity it has.
        FOLLOWER,
        FORMER_FOLLOWER,

        /// The cluster began with the data of the source, and shares nothing else with it.
        FORK;

        public boolean copiesData() {
            return this != IDENTITY;
        }
    }

    public ClusterOrigin withData() {
        return new ClusterOrigin(kind, source, identity, /* awaitsData= */ false);
    }

    ClusterOrigin unfollowed() {
        return new ClusterOrigin(OriginKind.FORMER_FOLLOWER, source, identity, awaitsData);
    }
}
