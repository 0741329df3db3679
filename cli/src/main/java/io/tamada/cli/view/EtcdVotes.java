package io.tamada.cli.view;

import io.tamada.command.EtcdMembershipReader;
import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.membership.EtcdMembership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts the voting etcd members, and determines whether etcd would tolerate the failure of one.
///
/// @param voters the number of voting members.
/// @param answering the number of voting members that respond. All members of an external etcd
///     count as responding, because the addresses that they advertise may be unreachable from here.
/// @param ofNodes whether etcd is managed by the nodes (`tamada node`).
/// @param unreachable the names of the nodes that do not answer.
/// @param replaced those of them whose name a newer node has taken.
/// @param twoNodes whether exactly two nodes may run an etcd member.
public record EtcdVotes(
        int voters,
        int answering,
        boolean ofNodes,
        List<String> unreachable,
        List<String> replaced,
        boolean twoNodes) {

    /// Describes the failures that a cluster of two nodes tolerates.
    public static final String TWO_NODES =
            "with two nodes, writes continue without the standby, but losing the primary requires"
                    + " tamada node recover-etcd on the standby";

    /// The advice for an absent agent on a machine that is running, which must not be removed.
    public static final String MACHINE_RUNS =
            "its etcd member responds, so the machine is running; read the agent's log there, and start the agent if it is stopped";

    /// The advice if too few members respond, although etcd has just had a quorum.
    public static final String SLOW_OR_BLOCKED =
            "etcd had a quorum a moment ago, so do not remove a node; check the load of the machines and the access to their etcd ports, and repeat this command";

    public EtcdVotes {
        unreachable = List.copyOf(unreachable);
        replaced = List.copyOf(replaced);
    }

    /// Returns null if the members of etcd cannot be listed, for example for lack of permission.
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
                etcd.replacedNodes(),
                etcd.candidates() == 2);
    }

    /// Returns the advice for an unreachable node.
    public String remedy(String name) {
        if (!reachesMajority()) {
            return SLOW_OR_BLOCKED;
        }
        return replaced.contains(name)
                ? "this is the former node of that name; to remove it and keep its replacement, run: tamada node remove "
                        + name
                : "start it or, if it is permanently lost, run: tamada node remove " + name;
    }

    /// The members were listed with the consent of a majority. If fewer of them respond afterwards,
    /// a node that appears unreachable may well be running.
    public boolean reachesMajority() {
        return answering > voters / 2;
    }

    public String unreachableLine(String name) {
        return "The node %s is unreachable; %s".formatted(name, remedy(name));
    }

    public boolean toleratesOneFailure() {
        return toleratedFailures() > 0;
    }

    public int toleratedFailures() {
        return Math.max(0, answering - voters / 2 - 1);
    }

    public String text() {
        return answering < voters
                ? "%d of %d voting etcd members are reachable".formatted(answering, voters)
                : "etcd has %d voting %s".formatted(voters, voters == 1 ? "member" : "members");
    }

    /// Returns why the failure of one node with managed etcd would leave the cluster without a
    /// leader. The result is empty if it would not, or if there is only one node, whose failure can
    /// never be tolerated.
    String whyNoFailureTolerated(ClusterView view) {
        if (!ofNodes || view.members().size() < 2) {
            return "";
        }
        if (!toleratesOneFailure()) {
            return text()
                    + (voters < 3 ? ", and three are needed" : "")
                    + (twoNodes && voters == 1 ? "; " + TWO_NODES : "");
        }
        return view.leader() != null && view.members().stream().noneMatch(Member::isStreaming)
                ? "no standby is streaming yet"
                : "";
    }
}
