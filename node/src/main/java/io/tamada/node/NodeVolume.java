package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Locates the files of the local node, for commands that run on its machine or in its container.
public final class NodeVolume {

    private NodeVolume() {}

    /// @param agent is used if it has the section `tamada.node`; otherwise the environment is.
    public static Path of(@Nullable AgentSettings agent) {
        return agent != null && agent.tamada().node() != null
                ? NodeDirectory.of(agent.postgresql().dataDirectory()).path()
                : NodeEnvironment.volume(
                        Path.of(
                                System.getenv()
                                        .getOrDefault("PGDATA", NodeEnvironment.DEFAULT_DATA)));
    }

    /// Whether a node has ever run with this directory.
    public static boolean hasNode(Path volume) {
        return Files.exists(volume.resolve(VolumeFiles.IDENTITY));
    }
}
