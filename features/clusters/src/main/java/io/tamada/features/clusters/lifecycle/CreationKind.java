package io.tamada.features.clusters.lifecycle;

import io.tamada.features.clusters.host.SourceClaims;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.operations.model.ResourceClaims;

/// The operations that create a dedicated cluster.

public enum CreationKind {
    CREATE(CreateClusterOperation.KIND, ClusterOrigin.OriginKind.IDENTITY),
    FOLLOW("follow-cluster", ClusterOrigin.OriginKind.FOLLOWER),
    FORK("fork-cluster", ClusterOrigin.OriginKind.FORK);

    public final String operation;

    /// What the cluster takes from the source that the request names.
    final ClusterOrigin.OriginKind origin;

    CreationKind(String operation, ClusterOrigin.OriginKind origin) {
        this.operation = operation;
        this.origin = origin;
    }

    /// Returns what the operation needs of the source that the request names.
    ResourceClaims claimsOnSource(ClusterRequest request) {
        return switch (this) {
            case CREATE -> SourceClaims.IDENTITY;
            case FOLLOW -> SourceClaims.FOLLOWER;
            case FORK -> request.at() == null ? SourceClaims.FORK : SourceClaims.FORK_OF_BACKUP;
        };
    }
}
