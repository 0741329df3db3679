package io.tamada.core.port;

import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import java.time.Duration;
import java.util.List;

/// The nodes' own records in etcd, and the turn to change the membership.
public interface NodeRecords {

    /// Every record, read linearizably; one that cannot be understood is left out and told of in
    /// the log.
    EtcdCluster.EtcdResult<List<NodeRecord>> read(Duration timeout);

    /// False when the node has been removed from the cluster; its record is not written then.
    EtcdCluster.EtcdResult<Boolean> write(NodeRecord record, Duration timeout);

    /// Removes what a node that has left has behind it: its record, and its member key unless
    /// another node's record has the same name (a new disk in the old place). False when there was
    /// nothing any more.
    EtcdCluster.EtcdResult<Boolean> forget(NodeRecord record, Duration timeout);

    /// Takes or keeps the turn to change the membership, on a lease of its own; false when another
    /// node has it. A node holds it for `ttl` from when the request was sent.
    EtcdCluster.EtcdResult<Boolean> holdLock(NodeId self, Duration ttl, Duration timeout);

    /// Gives the turn back, if it is ours.
    void releaseLock(Duration timeout);
}
