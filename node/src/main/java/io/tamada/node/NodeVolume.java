package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.port.NodeFiles.StoredCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Locates the files of the local node, for commands that run on its machine or in its container.
public final class NodeVolume {

    private NodeVolume() {}

    /// @param agent null to use the environment, as in a container that is still starting.
    public static Path of(@Nullable AgentSettings agent) {
        if (agent == null) {
            return NodeEnvironment.volume(
                    Path.of(
                            new Variables(System.getenv())
                                    .text("PGDATA", NodeEnvironment.DEFAULT_DATA)));
        }
        Path data = agent.postgresql().dataDirectory();
        return agent.tamada().node() == null
                ? NodeEnvironment.volume(data)
                : NodeDirectory.of(data).path();
    }

    /// Whether a node has ever run with this directory.
    public static boolean hasNode(Path volume) {
        return Files.exists(volume.resolve(VolumeFiles.IDENTITY));
    }

    /// Whether this node has never seen the etcd cluster that it is to join or to create.
    public static boolean isJoining(Path volume) {
        return switch (new VolumeFiles(volume).read()) {
            case StoredCluster.None _ -> true;
            case StoredCluster.Known(KnownCluster known) -> known.clusterId() == 0;
            case StoredCluster.Unreadable _ -> false;
        };
    }

    /// Whether etcd had no other member, not even a learner, when this node last saw it. The result
    /// is false if that is not known.
    public static boolean isOnlyEtcdMember(Path volume) {
        return new VolumeFiles(volume).read() instanceof StoredCluster.Known(KnownCluster known)
                && known.members().size() == 1
                && known.members().getFirst().id() == known.memberId();
    }
}
