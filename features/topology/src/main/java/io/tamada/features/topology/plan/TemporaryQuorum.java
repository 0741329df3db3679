package io.tamada.features.topology.plan;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.MemberName;

/// Lets a node become the primary although it is not a synchronous standby.
///
/// With `synchronous_mode: on`, only a synchronous standby can be the candidate of a switchover.
/// The sites override `sync_priority`, so an operator cannot make every node one. In quorum mode,
/// every standby can be the candidate, and commits are stored in as many copies and sites. The
/// cluster therefore uses that mode until the switchover is over.
public final class TemporaryQuorum {

    public static final SettingsEdit BEGIN =
            SettingsEdit.NONE.set(ExpansionRules.SYNCHRONOUS_MODE, "quorum");
    public static final SettingsEdit END =
            SettingsEdit.NONE.set(ExpansionRules.SYNCHRONOUS_MODE, true);

    private TemporaryQuorum() {}

    /// Returns whether the synchronous mode would prevent a switchover to this node.
    ///
    /// @param config the configuration at the time of the switchover.
    static boolean isNeeded(String node, ClusterView view, ClusterConfig config) {
        SyncState sync = view.sync();
        var name = new MemberName(node);
        return config.synchronous().mode() == SynchronousMode.ON
                && (sync == null
                        || !sync.lists(name)
                        // A lower synchronous_node_count drops the local standbys first.
                        || (view.siteOf(name) != null
                                && sync.standbys().size()
                                        > config.synchronous()
                                                .nodeCountAmong(view.members().size())));
    }

    /// Returns whether a switchover to this node needs quorum mode, and can use it.
    public static boolean appliesTo(String node, ClusterView view, ClusterConfig config) {
        return isNeeded(node, view, config) && isPossible(view);
    }

    /// A member without a site may run a version of Patroni that does not know quorum mode.
    static boolean isPossible(ClusterView view) {
        return view.members().stream().allMatch(it -> it.site() != null);
    }
}
