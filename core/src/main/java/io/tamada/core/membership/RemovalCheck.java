package io.tamada.core.membership;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.slot.SlotName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Decides whether `tamada node remove NAME` may remove a member in its absence.
public final class RemovalCheck {

    public sealed interface RemovalResult {

        /// @param nodes the node records to remove; empty for a member without managed etcd.
        /// @param replaced whether a running node has taken over the name, and stays.
        record Allowed(MemberName name, List<NodeRecord> nodes, boolean replaced)
                implements RemovalResult {}

        /// The agent does not answer, but its member key has not expired yet.
        record LeaseNotExpired(MemberName name) implements RemovalResult {}

        record AlreadyLeft() implements RemovalResult {}

        record Unknown(List<String> known) implements RemovalResult {}

        record Refused(String reason) implements RemovalResult {}
    }

    /// @param remembered names of members from the cluster's events and its former leaders.
    /// @param agentAnswers whether the agent of a member answers on its REST API.
    /// @param nodeAnswers the same for the address in a node record.
    public record RemovalFacts(
            ClusterView view,
            EtcdMembership etcd,
            Collection<String> remembered,
            Predicate<Member> agentAnswers,
            Predicate<NodeRecord> nodeAnswers) {}

    private RemovalCheck() {}

    /// @param typed the member's name, or the name of its slot, which `tamada list` shows.
    public static RemovalResult check(String typed, RemovalFacts facts) {
        ClusterView view = facts.view();
        Map<String, String> known = namesBySlot(view, facts.etcd().nodes(), facts.remembered());
        String resolved = view.member(typed) != null ? typed : known.get(SlotName.of(typed));
        if (resolved == null) {
            return view.hasLeft(typed)
                    ? new RemovalResult.AlreadyLeft()
                    : new RemovalResult.Unknown(List.copyOf(known.values()));
        }
        MemberName name = new MemberName(resolved);
        List<NodeRecord> named =
                facts.etcd().nodes().stream().filter(node -> node.name().equals(name)).toList();
        Member member = view.member(name);
        List<NodeRecord> replaced = named.stream().filter(n -> n.isReplacedIn(named)).toList();
        if (view.hasAgent(name) && !replaced.isEmpty()) {
            return checkNodes(name, replaced, /* replaced= */ true, facts);
        }
        if (view.leader() != null && view.leader().name().equals(name)) {
            return new RemovalResult.Refused(
                    name
                            + " is the leader. Run tamada switchover first. If its machine has"
                            + " failed, wait until another member has taken over.");
        }
        if (member != null) {
            return facts.agentAnswers().test(member)
                    ? stillRuns(name, !named.isEmpty())
                    : new RemovalResult.LeaseNotExpired(name);
        }
        // A replacement that has not registered as a member yet already answers at its address.
        boolean starting =
                !replaced.isEmpty()
                        && named.stream()
                                .anyMatch(
                                        n -> !replaced.contains(n) && facts.nodeAnswers().test(n));
        return checkNodes(name, starting ? replaced : named, starting, facts);
    }

    private static RemovalResult checkNodes(
            MemberName name, List<NodeRecord> nodes, boolean replaced, RemovalFacts facts) {
        EtcdMembership etcd = facts.etcd();
        for (NodeRecord node : nodes) {
            if (etcd.runsEtcd(node)
                    || (!hasAddressReused(node, etcd.nodes()) && facts.nodeAnswers().test(node))) {
                return stillRuns(name, /* managed= */ true);
            }
        }
        int remaining = etcd.voters() - (int) nodes.stream().filter(etcd::hasVote).count();
        if (!nodes.isEmpty() && etcd.answeringVoters() <= remaining / 2) {
            return new RemovalResult.Refused(
                    ("etcd would have no majority without %s: %d of the %d remaining voters answer."
                                    + " Unreachable nodes: %s. Start those that are not lost first.")
                            .formatted(
                                    name,
                                    etcd.answeringVoters(),
                                    remaining,
                                    String.join(", ", etcd.unreachableNodes())));
        }
        if (facts.view().leader() == null) {
            return new RemovalResult.Refused(
                    ("the cluster has no leader, and %s may have the most recent data. Wait for a"
                                    + " leader; tamada why shows what prevents one.")
                            .formatted(name));
        }
        return new RemovalResult.Allowed(name, nodes, replaced);
    }

    private static boolean hasAddressReused(NodeRecord node, List<NodeRecord> all) {
        return all.stream()
                .anyMatch(other ->
                        other.writtenAtEpochMillis() > node.writtenAtEpochMillis()
                                && other.address().host().equals(node.address().host())
                                && other.address().apiPort() == node.address().apiPort());
    }

    private static RemovalResult stillRuns(MemberName name, boolean managed) {
        return new RemovalResult.Refused(
                name
                        + " still answers. "
                        + (managed
                                ? "No lost node of that name is left to remove. To remove the"
                                        + " running node, run tamada node remove, without a name,"
                                        + " on that node."
                                : "Stop and disable its service first, then run this command"
                                        + " again."));
    }

    /// Returns every member that has not left the cluster, whether it is running or not. Later
    /// sources take precedence, so a slot name is used only where no real name is known.
    public static Map<String, String> namesBySlot(
            ClusterView view, List<NodeRecord> nodes, Collection<String> remembered) {
        TreeMap<String, String> names = new TreeMap<>();
        view.status().retainSlots().forEach(slot -> names.put(slot, slot));
        remembered.forEach(name -> add(names, name));
        view.status().sites().holders().keySet().forEach(name -> add(names, name));
        view.failsafe().urls().keySet().forEach(name -> add(names, name));
        if (view.sync() != null) {
            view.sync().standbys().forEach(name -> add(names, name));
        }
        names.keySet().removeIf(view::hasLeft);
        nodes.forEach(node -> add(names, node.name().value()));
        view.members().forEach(member -> add(names, member.name().value()));
        if (view.leader() != null) {
            add(names, view.leader().name().value());
        }
        return names;
    }

    private static void add(Map<String, String> names, String name) {
        names.put(SlotName.of(name), name);
    }
}
