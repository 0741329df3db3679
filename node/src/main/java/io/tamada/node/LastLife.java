package io.tamada.node;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.NodeFiles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the node knew at the end of its last life: enough to go on with at once.
///
/// @param address where it was.
/// @param urls where etcd answered.
record LastLife(NodeAddress address, List<String> urls) {

    /// Null when it did not belong to a cluster then.
    static @Nullable LastLife of(VolumeFiles files, NodeId id) {
        if (!(files.read() instanceof NodeFiles.Memory.Known(KnownCluster known))
                || known.clusterId() == 0) {
            return null;
        }
        List<String> urls = new ArrayList<>();
        for (EtcdMember member : known.members()) {
            if (!member.learner()) {
                urls.addAll(member.id() == known.memberId() ? 0 : urls.size(), member.clientUrls());
            }
        }
        // A learner may have been promoted since.
        known.members().stream()
                .filter(EtcdMember::learner)
                .forEach(learner -> urls.addAll(learner.clientUrls()));
        for (KnownCluster.KnownNode node : known.nodes()) {
            if (node.id().equals(id) && !urls.isEmpty()) {
                return new LastLife(node.address(), urls);
            }
        }
        return null;
    }
}
