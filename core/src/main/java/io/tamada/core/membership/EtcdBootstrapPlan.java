package io.tamada.core.membership;

import java.util.List;

/// What a node does about its own etcd member, and why.
public record EtcdBootstrapPlan(MembershipStep step, BootstrapAction action) {

    public sealed interface BootstrapAction {

        /// Nothing is started; what runs goes on.
        record Wait() implements BootstrapAction {}

        record Resume() implements BootstrapAction {}

        record Join(long memberId, List<EtcdMember> members) implements BootstrapAction {
            public Join {
                members = List.copyOf(members);
            }
        }

        /// To be remembered before anybody is told.
        record Choose(NodeId founder) implements BootstrapAction {}

        record CreateCluster() implements BootstrapAction {}

        /// @param clusterId the cluster to look for afterwards.
        record SetAside(String proof, long clusterId) implements BootstrapAction {}

        /// No member here: what runs is stopped, and nothing is deleted.
        record None() implements BootstrapAction {}
    }
}
