package io.tamada.chaos.membership;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One generation of the etcd cluster: its members, who of them can talk to whom, and the few
/// keys that membership needs. A change that would harm it is a violation when it is asked for,
/// whether or not the real etcd would refuse it.
final class SimEtcdCluster {

    private static final long FAR_AHEAD = 1_000_000;

    static final class Voter {
        final long id;
        final SimNode node;
        final long addedAt;
        String name = "";
        String peerUrl;
        String clientUrl = "";
        boolean learner;
        long caughtUpAt = Long.MAX_VALUE;
        long startedAt;

        /// etcd responds to no client until it has reached a leader after its start.
        boolean isReady;

        Voter(long id, SimNode node, String peerUrl, boolean learner, long addedAt) {
            this.id = id;
            this.node = node;
            this.peerUrl = peerUrl;
            this.learner = learner;
            this.addedAt = addedAt;
        }
    }

    private final MembershipWorld world;
    private final TreeMap<Long, Voter> members = new TreeMap<>();
    final TreeMap<NodeId, NodeRecord> records = new TreeMap<>();
    private final Set<NodeId> banned = new TreeSet<>();
    private long clusterId;
    private long foundedAt;
    private long raftTerm = 1;
    private long leader;
    private @Nullable NodeId lockHolder;
    private long lockHeldUntil;
    private @Nullable Members listed;

    SimEtcdCluster(MembershipWorld world) {
        this.world = world;
    }

    long clusterId() {
        return clusterId;
    }

    long foundedAt() {
        return foundedAt;
    }

    Collection<Voter> members() {
        return members.values();
    }

    @Nullable Voter member(long id) {
        return members.get(id);
    }

    @Nullable Voter memberOf(SimNode node) {
        SimNode.Data data = node.data();
        return data == null || data.cluster() != this ? null : members.get(data.memberId());
    }

    Voter found(SimNode node) {
        if (clusterId != 0) {
            throw new MembershipViolation(node + " founds a second cluster");
        }
        foundedAt = world.now();
        clusterId = 1 + world.random.nextLong(Long.MAX_VALUE - 1);
        return add(node, node.peerUrl(), false);
    }

    long raftTerm() {
        return raftTerm;
    }

    /// Returns what `--force-new-cluster` makes of one member's copy.
    SimEtcdCluster recoveredOn(SimNode node, long memberId, long term) {
        SimEtcdCluster recovered = new SimEtcdCluster(world);
        recovered.clusterId = clusterId;
        recovered.foundedAt = foundedAt;
        recovered.raftTerm = Math.max(raftTerm, term) + 1;
        recovered.records.putAll(records);
        recovered.banned.addAll(banned);
        Voter only = new Voter(memberId, node, node.peerUrl(), false, world.now());
        recovered.members.put(memberId, only);
        recovered.started(only);
        return recovered;
    }

    boolean isOnlyVoter(SimNode node) {
        Voter member = memberOf(node);
        return member != null && !member.learner && voters() == 1;
    }

    /// The health of nodes is measured against the newest generation only.
    private boolean isReplaced() {
        return world.etcd != this;
    }

    private Voter add(SimNode node, String url, boolean learner) {
        Voter member = new Voter(world.newMemberId(), node, url, learner, world.now());
        members.put(member.id, member);
        listed = null;
        return member;
    }

    void started(Voter member) {
        if (member.name.isEmpty()) {
            // There is next to nothing to be caught up with at first.
            long seconds = world.now() - foundedAt < MembershipWorld.MINUTE ? 2 : 15;
            member.caughtUpAt = world.now() + world.etcdDelay(0, seconds * MembershipWorld.SECOND);
        }
        member.startedAt = world.now();
        member.isReady = false;
        member.name = member.node.id().value();
        member.clientUrl = member.node.clientUrl();
        listed = null;
    }

    /// What `tamada node remove NAME` writes.
    void ban(NodeId node) {
        banned.add(node);
        records.computeIfPresent(node, (_, record) -> record.leaving());
    }

    boolean isBanned(NodeId node) {
        return banned.contains(node);
    }

    // --- who talks to whom ---

    private boolean runs(Voter member) {
        SimNode.Data data = member.node.data();
        return member.node.runsEtcd()
                && data != null
                && data.cluster() == this
                && data.memberId() == member.id;
    }

    /// One of two has to know the other's address; the other then answers on the same connection.
    private boolean areConnected(Voter a, Voter b) {
        return a == b
                ? runs(a)
                : runs(a)
                        && runs(b)
                        && world.areLinked(a.node, b.node)
                        && (a.peerUrl.equals(a.node.peerUrl())
                                || b.peerUrl.equals(b.node.peerUrl()));
    }

    /// Returns the hosts of the running members that try to reach a member at this node's address.
    List<String> hostsConnectingTo(SimNode node) {
        if (members.values().stream().noneMatch(it -> it.peerUrl.equals(node.peerUrl()))) {
            return List.of();
        }
        return members.values().stream()
                .filter(it -> runs(it) && world.areLinked(it.node, node))
                .map(it -> it.node.host())
                .toList();
    }

    private int voters() {
        int count = 0;
        for (Voter member : members.values()) {
            count += member.learner ? 0 : 1;
        }
        return count;
    }

    private int follows(Voter leading) {
        int count = 0;
        for (Voter member : members.values()) {
            count += !member.learner && areConnected(leading, member) ? 1 : 0;
        }
        return count;
    }

    @Nullable Voter leader() {
        Voter old = members.get(leader);
        if (old != null && !old.learner && follows(old) > voters() / 2) {
            return old;
        }
        for (Voter member : members.values()) {
            if (!member.learner && follows(member) > voters() / 2) {
                leader = member.id;
                return member;
            }
        }
        return null;
    }

    boolean isHealthy(Voter member) {
        Voter leading = leader();
        return leading != null && areConnected(leading, member);
    }

    /// Whether a client at a node gets answers through one of these URLs.
    boolean serves(SimNode client, List<String> urls) {
        Voter leading = null;
        for (String url : urls) {
            for (Voter member : members.values()) {
                if (!member.learner
                        && member.node.clientUrl().equals(url)
                        && runs(member)
                        && world.areLinked(client, member.node)) {
                    leading = leading == null ? leader() : leading;
                    if (leading == null) {
                        return false;
                    }
                    if (areConnected(leading, member)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    // --- what clients ask for ---

    Members list() {
        Members known = listed;
        if (known == null) {
            List<EtcdMember> all = new ArrayList<>();
            for (Voter member : members.values()) {
                all.add(
                        new EtcdMember(
                                member.id,
                                member.name,
                                List.of(member.peerUrl),
                                member.clientUrl.isEmpty() ? List.of() : List.of(member.clientUrl),
                                member.learner));
            }
            known = new Members(clusterId, all, raftTerm);
            listed = known;
        }
        return known;
    }

    @Nullable EtcdMemberStatus status(SimNode client, String url) {
        for (Voter member : members.values()) {
            if (member.node.clientUrl().equals(url)
                    && runs(member)
                    && world.areLinked(client, member.node)) {
                Voter leading = leader();
                boolean follows = leading != null && areConnected(leading, member);
                member.isReady |= follows;
                if (!member.isReady) {
                    return null;
                }
                return new EtcdMemberStatus(
                        clusterId,
                        member.id,
                        follows && leading != null ? leading.id : 0,
                        world.now() >= member.caughtUpAt || !member.learner ? FAR_AHEAD : 1,
                        member.learner,
                        1,
                        1,
                        1,
                        "3.5",
                        List.of());
            }
        }
        return null;
    }

    EtcdResult<Members> addLearner(String url) {
        SimNode node = null;
        for (SimNode other : world.nodes) {
            if (other.peerUrl().equals(url)) {
                node = other;
            }
        }
        Voter leading = leader();
        if (node == null || leading == null) {
            return new EtcdResult.Refused<>("nobody is at " + url);
        }
        if (members.values().stream().anyMatch(member -> member.peerUrl.equals(url))) {
            return new EtcdResult.Refused<>("Peer URLs already exists");
        }
        if (members.values().stream().anyMatch(member -> member.learner)) {
            return new EtcdResult.Refused<>("too many learner members in cluster");
        }
        if (follows(leading) < voters() || hasNewConnections(leading)) {
            return new EtcdResult.Refused<>("unhealthy cluster");
        }
        if (isBanned(node.id())) {
            throw new MembershipViolation(node + " was removed by the operator and is added again");
        }
        Voter member = add(node, url, world.error != MembershipMutation.ADDS_VOTERS);
        checkQuorum("adding " + node);
        world.log("etcd: " + node + " added as " + member.id);
        return new EtcdResult.Done<>(list());
    }

    /// A connection is five seconds old before etcd counts on it.
    private boolean hasNewConnections(Voter leading) {
        return members.values().stream()
                .anyMatch(voter ->
                        voter != leading
                                && !voter.learner
                                && world.now() - voter.startedAt < 5 * MembershipWorld.SECOND);
    }

    EtcdResult<Members> promote(long id) {
        Voter member = members.get(id);
        if (member == null || !member.learner) {
            return new EtcdResult.Refused<>("not a learner");
        }
        if (world.now() < member.caughtUpAt || !isHealthy(member)) {
            return new EtcdResult.Refused<>("can only promote a learner member which is in sync");
        }
        member.learner = false;
        listed = null;
        checkQuorum("promoting " + member.node);
        world.log("etcd: " + member.node + " has a vote");
        return new EtcdResult.Done<>(list());
    }

    EtcdResult<Members> remove(long id) {
        Voter member = members.get(id);
        if (member == null) {
            return new EtcdResult.Refused<>("member not found");
        }
        SimNode.Data data = member.node.data();
        // A learner holds nothing if its node has failed before the first start.
        boolean isAbandoned =
                member.name.isEmpty()
                        && !member.node.isUp()
                        && world.now() - member.addedAt >= MembershipWorld.MINUTE;
        boolean lives =
                data != null && data.memberId() == id && !member.node.leaves() && !isAbandoned;
        long silence = world.now() - member.node.lastHealthy();
        long least =
                member.learner
                        ? 4 * MembershipWorld.MINUTE
                        : MembershipSimulation.SILENCE.toNanos() * 9 / 10;
        boolean hasMoved = member.learner && !member.peerUrl.equals(member.node.peerUrl());
        boolean yieldsVote =
                !member.learner
                        && members.size() == 2
                        && world.primary != null
                        && world.primary != member.node;
        boolean sharesSite =
                world.hasSites
                        && members.values().stream()
                                .anyMatch(it ->
                                        it != member
                                                && !it.learner
                                                && Objects.equals(it.node.site, member.node.site));
        boolean isSpare =
                member.node.temporary
                        && (member.learner || voters() > MembershipSettings.MIN_VOTERS);
        if (lives
                && !isReplaced()
                && silence < least
                && !hasMoved
                && !yieldsVote
                && !sharesSite
                && !isSpare
                && !isBanned(member.node.id())) {
            throw new MembershipViolation(
                    member.node
                            + " is removed "
                            + silence / MembershipWorld.SECOND
                            + " s after it was healthy");
        }
        // The other voter might never learn that the removal was committed.
        if (voters() == 2 && member == leader() && world.lastFaultAt < world.checkedAt) {
            throw new MembershipViolation(member.node + " is removed as the leader of two voters");
        }
        members.remove(id);
        listed = null;
        checkQuorum("removing " + member.node);
        world.log("etcd: " + member.node + " removed");
        return new EtcdResult.Done<>(list());
    }

    /// No node can foresee a fault between its check of the members and its request. Such a fault
    /// has the same effect as one that follows the change.
    private void checkQuorum(String act) {
        if (leader() == null && world.lastFaultAt < world.checkedAt) {
            throw new MembershipViolation(act + " leaves etcd without a majority");
        }
    }

    EtcdResult<Members> changePeerUrl(long id, String url) {
        Voter member = members.get(id);
        if (member == null
                || members.values().stream().anyMatch(other -> other.peerUrl.equals(url))) {
            return new EtcdResult.Refused<>("member not found, or the URL exists");
        }
        if (member.learner) {
            throw new MembershipViolation(
                    "etcd takes " + member.node + " for a voter, which it is not");
        }
        member.peerUrl = url;
        listed = null;
        checkQuorum("moving " + member.node);
        world.log("etcd: " + member.node + " is at " + url);
        return new EtcdResult.Done<>(list());
    }

    void moveLeader(long to) {
        leader = to;
    }

    boolean holdLock(NodeId node, long ttl) {
        if (lockHolder == null || world.now() >= lockHeldUntil || lockHolder.equals(node)) {
            lockHolder = node;
            lockHeldUntil = world.now() + ttl;
            return true;
        }
        return false;
    }

    void releaseLock(NodeId node) {
        if (node.equals(lockHolder)) {
            lockHolder = null;
        }
    }

    boolean forget(NodeRecord record) {
        for (SimNode node : world.nodes) {
            long silence = world.now() - node.lastHealthy();
            if (node.id().equals(record.id())
                    && !isReplaced()
                    && !node.leaves()
                    && !isBanned(node.id())
                    && silence < MembershipSimulation.SILENCE.toNanos() * 9 / 10) {
                throw new MembershipViolation(node + " is forgotten and lives");
            }
        }
        world.log("etcd: " + record.name() + " forgotten");
        return records.remove(record.id()) != null;
    }
}
