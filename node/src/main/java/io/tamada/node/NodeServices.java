package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.loop.SnapshotBoard;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.NodeId;
import io.tamada.rest.greeting.GreetingApi;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What an agent finds around it where its process is a whole node: others who greet it, and an
/// etcd that may have to be made first.
public interface NodeServices {

    NodeId id();

    /// Where the node keeps its own files.
    Path directory();

    /// Where this node is greeted, from the first moment of its API.
    GreetingApi greetings();

    /// The nodes of the cluster, as they are known now. Does not block.
    MembershipStatus membership();

    /// Brings the node into its cluster. Returns at once where it has been in one before.
    ///
    /// @param snapshots what the agent knows of the cluster, from when it has begun.
    /// @param reload lets the agent read its settings again, when the node has moved.
    /// @param stops whether the process has been told to end.
    /// @return the settings with which to go on; null when the node is to end instead.
    @Nullable AgentSettings settle(SnapshotBoard snapshots, Runnable reload, BooleanSupplier stops)
            throws InterruptedException;

    /// Where etcd answers, as it is known now. Does not block.
    Supplier<List<String>> storeUrls();
}
