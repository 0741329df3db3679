package io.tamada.core.membership;

import io.tamada.core.membership.EtcdBootstrapFacts.ClusterTrace;
import io.tamada.core.membership.EtcdBootstrapFacts.DiskState;
import io.tamada.core.membership.EtcdBootstrapPlan.BootstrapAction;
import io.tamada.core.membership.MembershipSettings.Founding;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides how this node enters etcd: it resumes with its existing data, joins an existing cluster,
/// creates a cluster if none exists, or waits.
///
/// There cannot be two founders. A node records its choice of founder before it announces the
/// choice. It withdraws the choice only if the chosen node has itself chosen a lower ID, and that
/// node never reverts to itself. A founder has the support of at least
/// {@link MembershipSettings#founders()} nodes. If fewer than twice as many nodes are started at
/// first, any two such groups share a node, and that node has chosen only once.
public final class EtcdBootstrapPlanner {

    /// The cluster must be read this many times in a row without this node's member before the
    /// local data is abandoned.
    static final int PROOFS = 3;

    private final EtcdBootstrapFacts facts;

    private EtcdBootstrapPlanner(EtcdBootstrapFacts facts) {
        this.facts = facts;
    }

    public static EtcdBootstrapPlan plan(EtcdBootstrapFacts facts) {
        return new EtcdBootstrapPlanner(facts).decide();
    }

    private EtcdBootstrapPlan decide() {
        if (hasLeft()) {
            return planOf(MembershipRule.HAS_LEFT, "", new BootstrapAction.None());
        }
        return switch (facts.disk()) {
            case UNUSABLE -> planOf(MembershipRule.DISK_UNUSABLE, "", new BootstrapAction.Wait());
            case DATA -> withData();
            case EMPTY -> withoutData();
        };
    }

    /// A leaving node runs its etcd member until the other nodes have removed it.
    private boolean hasLeft() {
        List<EtcdMember> members = facts.members();
        return facts.leavePublished()
                && members != null
                && ownMember(members, facts.known() == null ? 0 : facts.known().memberId()) == null
                && (facts.disk() != DiskState.DATA || facts.missing() >= PROOFS);
    }

    // --- The node has etcd data ---

    private EtcdBootstrapPlan withData() {
        KnownCluster known = facts.known();
        List<EtcdMember> members = facts.members();
        if (known == null || known.clusterId() == 0) {
            return resume("");
        }
        if (members != null && facts.clusterId() == known.clusterId()) {
            if (ownMember(members, known.memberId()) != null) {
                return resume("");
            }
            if (facts.missing() < PROOFS) {
                // Two nodes that an operator has removed, and that come back together, would be a
                // majority according to their own data. They would form a second etcd for the same
                // cluster.
                return planOf(
                        MembershipRule.MISSED,
                        facts.missing() + " of " + PROOFS + " times",
                        new BootstrapAction.Wait());
            }
            return planOf(
                    MembershipRule.SETS_ASIDE,
                    "the etcd cluster has removed this node's member",
                    new BootstrapAction.SetAside(
                            "cluster "
                                    + Long.toHexString(known.clusterId())
                                    + " has confirmed "
                                    + facts.missing()
                                    + " times, with a majority of its members, that it"
                                    + " does not contain member "
                                    + Long.toHexString(known.memberId()),
                            known.clusterId()));
        }
        return elsewhere(known);
    }

    /// Only nodes that are known as members can show that the etcd cluster was replaced.
    private EtcdBootstrapPlan elsewhere(KnownCluster known) {
        TreeMap<Long, List<NodeId>> sayings = new TreeMap<>();
        for (Handshake other : facts.met()) {
            if (other.etcdClusterId() != 0
                    && other.etcdClusterId() != known.clusterId()
                    && isMemberOf(known, other.id())) {
                sayings.computeIfAbsent(other.etcdClusterId(), _ -> new ArrayList<>())
                        .add(other.id());
            }
        }
        for (var saying : sayings.entrySet()) {
            String words =
                    saying.getValue()
                            + " are in etcd cluster "
                            + Long.toHexString(saying.getKey())
                            + ", but the local data belongs to cluster "
                            + Long.toHexString(known.clusterId());
            return saying.getValue().size() > known.members().size() / 2
                    ? planOf(
                            MembershipRule.SETS_ASIDE,
                            words,
                            new BootstrapAction.SetAside(words, saying.getKey()))
                    : planOf(MembershipRule.OTHER_CLUSTER, words, new BootstrapAction.Resume());
        }
        return resume("");
    }

    private static boolean isMemberOf(KnownCluster known, NodeId node) {
        return known.members().stream().anyMatch(member -> member.name().equals(node.value()));
    }

    /// Returns this node's etcd member if it has run before and its data is lost.
    public static @Nullable EtcdMember lostMember(EtcdBootstrapFacts facts) {
        if (facts.disk() == DiskState.EMPTY && facts.members() != null) {
            for (EtcdMember member : facts.members()) {
                if (member.name().equals(facts.me().id().value())) {
                    return member;
                }
            }
        }
        return null;
    }

    private @Nullable EtcdMember ownMember(List<EtcdMember> members, long memberId) {
        for (EtcdMember member : members) {
            if (member.id() == memberId || member.name().equals(facts.me().id().value())) {
                return member;
            }
        }
        return null;
    }

    private EtcdBootstrapPlan resume(String words) {
        return planOf(MembershipRule.GOES_ON, words, new BootstrapAction.Resume());
    }

    // --- The node has no etcd data ---

    private EtcdBootstrapPlan withoutData() {
        List<EtcdMember> members = facts.members();
        NodeAddress address = facts.address();
        if (address == null) {
            return planOf(
                    MembershipRule.ADDRESS_UNKNOWN,
                    "no address in the seed list has responded as this node",
                    new BootstrapAction.Wait());
        }
        if (members != null) {
            return withoutMembership(members, address);
        }
        List<String> inCluster =
                facts.met().stream()
                        .filter(other -> other.etcdClusterId() != 0)
                        .map(other -> other.name().value())
                        .toList();
        if (!inCluster.isEmpty()) {
            return planOf(
                    MembershipRule.AWAITS_PLACE,
                    "etcd is not reachable yet; " + inCluster + " are in a cluster",
                    new BootstrapAction.Wait());
        }
        if (facts.trace() != ClusterTrace.NONE) {
            return planOf(
                    MembershipRule.EARLIER_LIFE,
                    facts.trace() == ClusterTrace.UNREADABLE
                            ? "its record of that cluster cannot be read"
                            : "no node of that cluster responds",
                    new BootstrapAction.Wait());
        }
        return createCluster();
    }

    private EtcdBootstrapPlan withoutMembership(List<EtcdMember> members, NodeAddress address) {
        if (!facts.me().wantsVote()) {
            return planOf(MembershipRule.CLIENT, "", new BootstrapAction.None());
        }
        if (lostMember(facts) != null) {
            return planOf(
                    MembershipRule.AWAITS_PLACE,
                    "this node's etcd data is lost, and its old member must be removed first",
                    new BootstrapAction.Wait());
        }
        String url = EtcdUrls.peer(address, facts.settings().tls());
        for (EtcdMember member : members) {
            if (member.name().isEmpty() && member.peerUrls().contains(url)) {
                return planOf(
                        MembershipRule.JOINS,
                        "as member " + Long.toHexString(member.id()),
                        new BootstrapAction.Join(member.id(), members));
            }
        }
        long voters = members.stream().filter(member -> !member.learner()).count();
        return voters >= MembershipSettings.MAX_VOTERS
                ? planOf(
                        MembershipRule.CLIENT,
                        voters + " other nodes are voting members",
                        new BootstrapAction.None())
                : planOf(MembershipRule.AWAITS_PLACE, "", new BootstrapAction.Wait());
    }

    // --- No node is in a cluster ---

    private EtcdBootstrapPlan createCluster() {
        NodeId self = facts.me().id();
        if (facts.settings().founding() == Founding.ANOTHER_NODE) {
            return planOf(
                    MembershipRule.AWAITS_CLUSTER, unreachableNodes(), new BootstrapAction.Wait());
        }
        if (!facts.me().wantsVote()) {
            return await("this node is configured without a vote and cannot create a cluster");
        }
        if (facts.settings().founding() == Founding.THIS_NODE) {
            return planOf(
                    MembershipRule.FOUNDS,
                    "it was set up to create the cluster",
                    new BootstrapAction.CreateCluster());
        }
        for (Handshake other : facts.met()) {
            if (!other.isNovel()) {
                return await(other.name() + " has PostgreSQL data from an earlier cluster");
            }
        }
        if (facts.me().systemIdentifier() != null && !isAlone()) {
            return await(
                    "this node has PostgreSQL data from an earlier cluster; to create a"
                            + " cluster with that data, start this node alone, as the only"
                            + " founder");
        }
        if (facts.listed() == 0) {
            return await("node discovery has not found a node that responds");
        }
        List<Handshake> founders = facts.met().stream().filter(Handshake::wantsVote).toList();
        int present = founders.size() + 1;
        if (present < facts.settings().founders()) {
            return await(
                    present + " of the " + facts.settings().founders() + " founders are present");
        }
        // A node without a vote could be seen by both halves of a network that is cut in two.
        int voting = facts.listed() - hostsWithoutVote(founders);
        if (present <= voting / 2) {
            return await(present + " of " + voting + " listed nodes respond");
        }
        List<NodeId> sees = seen();
        for (Handshake other : facts.met()) {
            if (!other.sees().equals(sees) && other.wantsVote()) {
                return await(other.name() + " sees a different set of nodes than this node");
            }
        }
        if (!facts.stable()) {
            return await("the nodes have only just discovered each other");
        }
        NodeId lowest = self;
        for (Handshake founder : founders) {
            lowest = founder.id().compareTo(lowest) < 0 ? founder.id() : lowest;
        }
        NodeId chosen = facts.known() == null ? null : facts.known().founder();
        if (chosen == null
                || (lowest.compareTo(chosen) < 0 && hasGivenUp(chosen))
                || isSupplanted(chosen)) {
            return planOf(
                    MembershipRule.CHOOSES_FOUNDER,
                    lowest.toString(),
                    new BootstrapAction.Choose(lowest));
        }
        if (!chosen.equals(self)) {
            return planOf(
                    MembershipRule.AWAITS_FOUNDER, chosen.toString(), new BootstrapAction.Wait());
        }
        for (Handshake other : founders) {
            if (!self.equals(other.founder())) {
                return await(
                        other.name() + " has not agreed yet that this node creates the cluster");
            }
        }
        return planOf(
                MembershipRule.FOUNDS,
                "agreed by all " + present,
                new BootstrapAction.CreateCluster());
    }

    private String unreachableNodes() {
        return facts.met().isEmpty()
                ? "no node responds; tamada.node.hosts must name a node that is in the cluster"
                : facts.met().stream().map(other -> other.name().value()).toList()
                        + " respond, but are not in a cluster yet";
    }

    /// The seed list contains hosts, and one host may run both voting and non-voting nodes.
    private int hostsWithoutVote(List<Handshake> founders) {
        Set<String> hosts = new TreeSet<>();
        facts.met().forEach(other -> hosts.add(other.address().host()));
        founders.forEach(founder -> hosts.remove(founder.address().host()));
        NodeAddress own = facts.address();
        if (own != null) {
            hosts.remove(own.host());
        }
        return hosts.size();
    }

    /// A node may withdraw in favor of a lower ID as long as it has not created the cluster.
    private boolean hasGivenUp(NodeId chosen) {
        if (chosen.equals(facts.me().id())) {
            return true;
        }
        for (Handshake other : facts.met()) {
            if (other.id().equals(chosen)) {
                return other.founder() != null && other.founder().compareTo(chosen) < 0;
            }
        }
        return false;
    }

    /// Returns whether the chosen founder lost its disk before any node joined it. Another identity
    /// then responds at its address, and no founder has a record of a cluster.
    private boolean isSupplanted(NodeId chosen) {
        KnownCluster known = facts.known();
        if (known == null || facts.met().stream().anyMatch(other -> other.id().equals(chosen))) {
            return false;
        }
        for (KnownCluster.KnownNode node : known.nodes()) {
            if (node.id().equals(chosen) && !chosen.equals(facts.me().id())) {
                return facts.met().stream()
                        .anyMatch(other -> other.address().equals(node.address()));
            }
        }
        return false;
    }

    private boolean isAlone() {
        return facts.settings().founders() == 1 && facts.met().isEmpty();
    }

    private List<NodeId> seen() {
        List<NodeId> all = new ArrayList<>(facts.met().stream().map(Handshake::id).toList());
        all.add(facts.me().id());
        all.sort(null);
        return List.copyOf(all);
    }

    private static EtcdBootstrapPlan await(String words) {
        return planOf(MembershipRule.AWAITS_NODES, words, new BootstrapAction.Wait());
    }

    private static EtcdBootstrapPlan planOf(
            MembershipRule rule, String words, BootstrapAction way) {
        return new EtcdBootstrapPlan(new MembershipStep(rule, words, List.of()), way);
    }
}
