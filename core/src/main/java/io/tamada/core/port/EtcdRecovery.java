package io.tamada.core.port;

import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeAddress;
import org.jspecify.annotations.Nullable;

/// Makes this node's etcd member the only member of its cluster.
public interface EtcdRecovery {

    /// Restarts the local member alone, and prepares its keys for the next promotion. No client
    /// reaches the member until [LocalEtcd#resume] is called. The call may be repeated after a
    /// failure or a crash, and returns within a minute.
    ///
    /// @param known the state before the recovery, with the generation to create.
    /// @return the members of the recovered cluster; null if the recovery is not complete.
    EtcdCluster.@Nullable Members standAlone(NodeAddress self, KnownCluster known);
}
