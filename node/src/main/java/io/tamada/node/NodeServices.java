package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.NodeId;
import io.tamada.rest.greeting.HandshakeApi;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The services that a node with managed etcd provides to its agent: discovery handshakes with
/// other nodes, and an etcd cluster that may have to be bootstrapped first.
public interface NodeServices {

    NodeId id();

    /// Returns the directory in which the node keeps its own files.
    Path directory();

    /// Returns the HAProxy that the variable `HAPROXY` of a container has enabled, or null.
    @Nullable SupervisedHaproxy proxy();

    /// Returns the handler of discovery handshakes, which is available as soon as the REST API
    /// starts.
    HandshakeApi handshakes();

    /// Returns the latest known membership of the cluster. This method does not block.
    MembershipStatus membership();

    /// Returns a recovery of etcd whose event has not been recorded yet, or null. Each recovery is
    /// returned once.
    @Nullable ForcedPromotion takeForcedPromotion();

    /// Joins the node to its cluster. Returns immediately if the node is already a member from a
    /// previous run.
    ///
    /// @param snapshots provides the agent's view of the cluster once the HA loop runs.
    /// @param reload makes the agent reload its settings, for example after an address change.
    /// @param stops whether the process has been asked to stop.
    /// @return the settings with which the agent continues, or null if the process must exit
    ///     instead.
    @Nullable AgentSettings settle(SnapshotHolder snapshots, Runnable reload, BooleanSupplier stops)
            throws InterruptedException;

    /// Returns a supplier of the latest known client URLs of etcd. The supplier does not block.
    Supplier<List<String>> storeUrls();
}
