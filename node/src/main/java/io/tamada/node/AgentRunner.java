package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.loop.Snapshot;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the agent of a node until the agent is stopped.
@FunctionalInterface
public interface AgentRunner {

    /// @param configFile the file that a reload reads; null if the settings come from the
    ///     environment alone.
    /// @param node null if the node does not manage etcd.
    /// @param secret the cluster secret of the node.
    /// @param observer receives the result of every cycle of the HA loop, and must not block.
    /// @return the exit code of the process.
    int run(
            AgentSettings settings,
            @Nullable Path configFile,
            @Nullable NodeServices node,
            NodeSecret secret,
            Consumer<Snapshot> observer);
}
