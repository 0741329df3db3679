package io.tamada.core.port;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// This node's own etcd process and its data directory. `found`, `join`, `resume` say what is
/// wanted and return at once; the process is then kept running, with back-off, until `stop`. They
/// may be said again at every turn: what runs already as wanted is left alone, a changed address
/// restarts it.
public interface LocalEtcd {

    /// Does not block.
    Observed observe();

    /// Returns the hosts that have connected to the peer port since the first call, while no member
    /// was running. Existing members keep connecting to a node that has lost its data. The hosts
    /// are not authenticated. This method does not block.
    List<String> peerClients(NodeAddress self);

    /// Begins a new cluster of this node alone. Only on an empty directory; refused otherwise.
    void createCluster(NodeAddress self);

    /// Starts as a new member of an existing cluster, on an empty directory.
    ///
    /// @param members as etcd has listed them after our own was added, which is among them, without
    ///     a name yet.
    void join(NodeAddress self, List<EtcdMember> members);

    /// Runs on the data that are there.
    void resume(NodeAddress self);

    /// Ends the process; nothing is deleted.
    void stop();

    /// Moves the data aside, when the process has ended, so that the directory is empty. The latest
    /// copy is kept, with the proof beside it; older ones go.
    ///
    /// @return false when it could not be done, or the process still runs.
    boolean setAside(String proof);

    /// @param lastError what the process last said before it ended by itself; null while it runs or
    ///     when it has not been started.
    record Observed(DataState disk, boolean running, @Nullable String lastError) {}

    enum DataState {
        EMPTY,
        /// There are data of a member.
        DATA,
        /// It cannot be said, or cannot be written. Nothing is begun on it.
        UNUSABLE
    }
}
