package io.tamada.cli.view;

import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.membership.EtcdMembership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Who votes in etcd, and whether that would outlive the death of one.
///
/// @param voters how many have a vote.
/// @param answering how many of them answer; all, where etcd is run by others, who may be reached
///     elsewhere than they say.
/// @param ofNodes whether the members are those of whole nodes (`tamada node`).
/// @param unreachable the names of the nodes that do not answer.
/// @param twoNodes whether exactly two nodes may run an etcd member.
public record EtcdVotes(
        int voters, int answering, boolean ofNodes, List<String> unreachable, boolean twoNodes) {

    /// What a cluster of two nodes tolerates.
    public static final String TWO_NODES =
            "with two nodes, writes continue without the standby, but losing the primary requires"
                    + " tamada recover-etcd on the standby";

    public EtcdVotes {
        unreachable = List.copyOf(unreachable);
    }

    /// Null when etcd does not tell, as to a user without the right to ask.
    public static @Nullable EtcdVotes read(DcsSettings settings) {
        EtcdMembership membership = EtcdMembershipReader.read(settings);
        return membership == null ? null : of(membership);
    }

    public static EtcdVotes of(EtcdMembership etcd) {
        return new EtcdVotes(
                etcd.voters(),
                etcd.answeringVoters(),
                etcd.isManaged(),
                etcd.unreachableNodes(),
                etcd.candidates() == 2);
    }

    /// What to do about a node that does not answer.
    public static String remedy(String name) {
        return "start it or, if it is permanently lost, run: tamada leave " + name;
    }

    public static String unreachableLine(String name) {
        return "The node %s is unreachable; %s".formatted(name, remedy(name));
    }

    public boolean toleratesOneFailure() {
        return answering - 1 > voters / 2;
    }

    public String text() {
        return answering < voters
                ? "%d of %d voters in etcd answer".formatted(answering, voters)
                : "%d %s in etcd".formatted(voters, voters == 1 ? "member votes" : "members vote");
    }

    /// Of whole nodes: why the death of one would leave nobody to lead; empty when it would not, or
    /// when there is only one node, whose death nothing can make up for.
    String whyNoFailureTolerated(ClusterView view) {
        if (!ofNodes || view.members().size() < 2) {
            return "";
        }
        if (!toleratesOneFailure()) {
            return text()
                    + (voters < 3 ? ", and three votes are needed" : "")
                    + (twoNodes && voters == 1 ? "; " + TWO_NODES : "");
        }
        return view.leader() != null && view.members().stream().noneMatch(Member::isStreaming)
                ? "no standby streams yet"
                : "";
    }
}
