package io.tamada.node;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.NodeFiles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state that the node recorded in its previous run, which lets the agent start without waiting
/// for node discovery.
///
/// @param address the last known address of this node.
/// @param urls the last known client URLs of etcd.
record PreviousRunState(NodeAddress address, List<String> urls) {

    /// Returns null if the node did not belong to a cluster in its previous run.
    static @Nullable PreviousRunState of(VolumeFiles files, NodeId id) {
        if (!(files.read() instanceof NodeFiles.StoredCluster.Known(KnownCluster known))
                || known.clusterId() == 0) {
            return null;
        }
        List<String> urls = new ArrayList<>();
        for (EtcdMember member : known.members()) {
            if (!member.learner()) {
                urls.addAll(member.id() == known.memberId() ? 0 : urls.size(), member.clientUrls());
            }
        }
        // Learners are listed too, because they may have been promoted in the meantime.
        known.members().stream()
                .filter(EtcdMember::learner)
                .forEach(learner -> urls.addAll(learner.clientUrls()));
        for (KnownCluster.KnownNode node : known.nodes()) {
            if (node.id().equals(id) && !urls.isEmpty()) {
                return new PreviousRunState(node.address(), urls);
            }
        }
        return null;
    }
}
