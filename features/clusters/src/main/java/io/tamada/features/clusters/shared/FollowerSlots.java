package io.tamada.features.clusters.shared;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.features.api.link.ChangeoverSettings;
import org.jspecify.annotations.Nullable;

/// Names the permanent replication slots from which followers stream. A follower has the CA and the
/// passwords of its source, and the same major version. The names let any feature see from the
/// dynamic configuration that a change of these would break a follower.
public final class FollowerSlots {

    private static final String PREFIX = RemoteSource.FOLLOWER_SLOT_PREFIX;

    private FollowerSlots() {}

    /// @param id the ID of the follower, which tells it from an earlier cluster of the same name.
    public static String nameOf(String follower, String id) {
        return PREFIX + follower.replace('-', '_') + "_" + id;
    }

    /// Whether the cluster has a follower, or is one. The new cluster of a changeover counts too.
    public static boolean areUsedBy(ClusterConfig config) {
        return whyTied(config) != null;
    }

    public static @Nullable String whyTied(ClusterConfig config) {
        ChangeoverSettings changeover = ChangeoverSettings.of(config);
        if (changeover.source() != null || changeover.target() != null) {
            return "takes part in a changeover, which ends with tamada upgrade confirm";
        }
        RemoteSource remote = config.remote();
        if (remote != null && String.valueOf(remote.slot()).startsWith(PREFIX)) {
            return "is a follower. Run tamada cluster unfollow first";
        }
        return config.slots().permanent().keySet().stream().anyMatch(it -> it.startsWith(PREFIX))
                ? "has followers, which would stop streaming. Unfollow or destroy them first; tamada cluster list shows them"
                : null;
    }
}
