package io.tamada.core.membership;

import io.tamada.core.member.MemberName;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members of etcd and the nodes that run them, as a command sees them at one moment.
///
/// @param answering the ids of the members that answer.
/// @param nodes empty for an external etcd.
public record EtcdMembership(
        List<EtcdMember> members, Set<Long> answering, List<NodeRecord> nodes) {

    public EtcdMembership {
        members = List.copyOf(members);
        answering = Collections.unmodifiableSet(new TreeSet<>(answering));
        nodes = List.copyOf(nodes);
    }

    /// Whether the nodes run etcd themselves.
    public boolean isManaged() {
        return members.stream().anyMatch(EtcdMember::isOfNode);
    }

    public int voters() {
        return (int) members.stream().filter(member -> !member.learner()).count();
    }

    public int answeringVoters() {
        return (int)
                members.stream().filter(member -> !member.learner() && answers(member)).count();
    }

    /// The number of nodes that stay in the cluster and may run an etcd member.
    public int candidates() {
        return (int) nodes.stream().filter(node -> node.wantsVote() && !node.leaves()).count();
    }

    /// The names of the nodes whose etcd member does not answer, and of nodes without an etcd
    /// member that a running node cannot reach.
    public List<String> unreachableNodes() {
        return names(nodes.stream().filter(this::isUnreachable));
    }

    /// Those of [#unreachableNodes] whose name a newer node has taken.
    public List<String> replacedNodes() {
        return names(
                nodes.stream().filter(node -> isUnreachable(node) && node.isReplacedIn(nodes)));
    }

    private boolean isUnreachable(NodeRecord node) {
        return memberOf(node) == null ? isReportedLost(node) : !runsEtcd(node);
    }

    private static List<String> names(Stream<NodeRecord> records) {
        return records.map(node -> node.name().value()).distinct().sorted().toList();
    }

    /// Whether the machine of this node is known to be running, because its etcd member answers.
    public boolean isMachineRunning(String name) {
        List<NodeRecord> named =
                nodes.stream().filter(it -> it.name().value().equals(name)).toList();
        return !named.isEmpty() && named.stream().allMatch(this::runsEtcd);
    }

    /// The names of the nodes that have asked to join the only etcd member, and have not done so.
    public List<String> unfinishedJoins() {
        return members.size() > 1
                ? List.of()
                : nodes.stream()
                        .filter(node -> node.wantsVote() && memberOf(node) == null)
                        .map(node -> node.name().value())
                        .toList();
    }

    /// Whether no further change of the votes is to be expected for the present nodes.
    public boolean isSettled(@Nullable MemberName primary) {
        if (!members.stream().allMatch(this::answers)) {
            return false;
        }
        VoterSpread spread = VoterSpread.of(nodes);
        if (spread != null) {
            return spread.isReached(nodes, members);
        }
        int wanted = Math.min(candidates(), MembershipSettings.MAX_VOTERS);
        boolean primaryMayNotVote =
                nodes.stream().anyMatch(node -> node.name().equals(primary) && !node.wantsVote());
        if (wanted != 2 || primaryMayNotVote) {
            return voters() >= (wanted % 2 == 0 ? wanted - 1 : wanted);
        }
        return members.size() == 2
                && nodes.stream().allMatch(node -> hasVote(node) == node.name().equals(primary));
    }

    /// Whether a majority of the voters answers even if these nodes stop before they are removed.
    public boolean keepsMajorityWithout(List<NodeRecord> stopped) {
        long lost = stopped.stream().filter(node -> hasVote(node) && runsEtcd(node)).count();
        return answeringVoters() - lost > voters() / 2;
    }

    boolean hasVote(NodeRecord node) {
        EtcdMember member = memberOf(node);
        return member != null && !member.learner();
    }

    boolean runsEtcd(NodeRecord node) {
        EtcdMember member = memberOf(node);
        return member != null && answers(member);
    }

    private boolean isReportedLost(NodeRecord node) {
        return nodes.stream()
                .filter(this::runsEtcd)
                .flatMap(other -> other.unreachable().stream())
                .anyMatch(lost -> lost.id().equals(node.id()));
    }

    private boolean answers(EtcdMember member) {
        return answering.contains(member.id());
    }

    private @Nullable EtcdMember memberOf(NodeRecord node) {
        return members.stream()
                .filter(member -> member.name().equals(node.id().value()))
                .findFirst()
                .orElse(null);
    }
}
