package io.tamada.core.membership;

import java.util.List;

/// A member of the etcd cluster, as etcd lists it.
///
/// @param name a {@link NodeId}'s text; empty until the member has started for the first time, and
///     anything at all where etcd is run by others.
public record EtcdMember(
        long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {

    public EtcdMember {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /// Whether it is a whole node's, and not one that others run.
    public boolean isOfNode() {
        return NodeId.isValid(name);
    }
}
