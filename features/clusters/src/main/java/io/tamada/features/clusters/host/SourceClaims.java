package io.tamada.features.clusters.host;

import io.tamada.config.RotatedAccount;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What a new cluster needs of its source while it is being created.
///
/// The operation runs in the host cluster, and the source has its own operations, usually in
/// another etcd. The operation therefore applies [Admission] to those of the source whenever it is
/// about to rely on the source, and fails if there is a conflict. It stores no claim there, because
/// the source must stay restorable while the host cluster is down.
public final class SourceClaims {

    /// The new cluster gets a copy of these credentials, which a rotation would make outdated.
    public static final ResourceClaims IDENTITY =
            ResourceClaims.NONE.needing(
                    ClusterResource.SECRET,
                    ClusterResource.password(RotatedAccount.SUPERUSER.label()),
                    ClusterResource.password(RotatedAccount.REPLICATION.label()));

    /// A follower does not need the present data, because it follows whatever its source has.
    public static final ResourceClaims FOLLOWER = IDENTITY.needing(ClusterResource.MAJOR_VERSION);

    public static final ResourceClaims CHANGEOVER = FOLLOWER.needing(ClusterResource.DATA);

    /// The record of a fork has the version that the source had when the operation began.
    public static final ResourceClaims FORK_OF_BACKUP =
            ResourceClaims.NONE.needing(ClusterResource.MAJOR_VERSION);

    /// A restore interrupts the copy, and the next attempt would copy the restored data.
    public static final ResourceClaims FORK = FORK_OF_BACKUP.needing(ClusterResource.DATA);

    private SourceClaims() {}

    /// Returns which operation of the source is in the way and how to end it, or null.
    public static @Nullable String conflict(NodeAccess source, ResourceClaims claims)
            throws IOException {
        String conflict;
        try {
            conflict = source.conflict(claims);
        } catch (IOException failure) {
            // The backups of a cluster that is down can still be forked, and no operation makes
            // progress there. Everything else needs a running source.
            if (!claims.equals(FORK_OF_BACKUP)) {
                throw failure;
            }
            return null;
        }
        // The text ends with a command.
        return conflict == null
                ? null
                : "The cluster %1$s cannot be the source now. %2$s --cluster %1$s"
                        .formatted(source.agent().scope(), conflict);
    }
}
