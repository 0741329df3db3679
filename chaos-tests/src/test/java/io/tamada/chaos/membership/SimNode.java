package io.tamada.chaos.membership;

import io.tamada.chaos.simulation.Coroutine;
import io.tamada.core.loop.MembershipLoop;
import io.tamada.core.loop.MembershipStatusHolder;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.DiscoveryResult;
import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.MembershipStep;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.ThisNode;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.port.EtcdRecovery;
import io.tamada.core.port.HandshakePeers;
import io.tamada.core.port.HandshakePeers.HandshakeResult;
import io.tamada.core.port.HandshakePeers.NodeEndpoint;
import io.tamada.core.port.LocalEtcd;
import io.tamada.core.port.LocalEtcd.DataState;
import io.tamada.core.port.MembershipJournal;
import io.tamada.core.port.NodeDiscovery;
import io.tamada.core.port.NodeFiles;
import io.tamada.core.port.NodeRecords;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A container with its volume: the real loop, and everything below its ports.
final class SimNode {

    /// PostgreSQL is led by somebody who is in nobody's way.
    private static final MemberName PRIMARY = new MemberName("primary");

    /// What lies in etcd's directory.
    record Data(SimEtcdCluster cluster, long memberId) {}

    private final MembershipWorld world;
    private final int number;
    private final int founders;
    private final long clockOffset;
    private long wallOffsetMillis;

    private NodeId id;
    private String host;
    private String peerUrl;
    private String clientUrl;

    private @Nullable KnownCluster file;
    private @Nullable Data data;

    private boolean up;
    private boolean leaves;
    private int agentRun;
    private int etcdRun;
    private boolean etcdRuns;
    private boolean etcdStarts;
    private String etcdHost = "";
    private long lastUp;
    private long lastHealthy;
    private @Nullable Handshake answer;
    private MembershipStatusHolder membershipStatus = new MembershipStatusHolder();
    private @Nullable Coroutine process;
    private @Nullable SimEtcdCluster lastAsked;
    private long checkedAt;

    private long etcdDownSince;
    private boolean hasBooted;
    private long etcdBrokenUntil;
    private boolean isEtcdWanted;
    private long recoveryRequestedAt = Long.MIN_VALUE;

    /// The data that a completed recovery on this node has produced, and when.
    private @Nullable Data recovered;

    private long recoveredAt;

    /// The data that a failed recovery may have changed.
    private @Nullable Data damaged;

    /// The data of which the loop has reported that they are replaced.
    private @Nullable Data knownAsReplaced;

    /// The other node of the `sync` key on record; null with asynchronous replication.
    @Nullable SimNode synchronousPeer;

    /// Only nodes on the same side reach each other.
    int side;

    final @Nullable String site;
    final boolean witness;

    /// Whether it declares itself as temporary. It stops and fails like any other node.
    final boolean temporary;

    SimNode(MembershipWorld world, int number, int founders) {
        this.world = world;
        this.number = number;
        this.founders = founders;
        this.clockOffset = world.random.nextLong(1L << 50);
        this.site =
                world.hasSites ? String.valueOf("aaabbcd".charAt(world.random.nextInt(7))) : null;
        this.witness = "d".equals(site);
        this.temporary = world.hasTemporaryNodes && world.happens(50);
        this.id = newId();
        moveTo(world.newHost());
    }

    private NodeId newId() {
        return new NodeId(
                String.format("%016x%016x", world.random.nextLong(), world.random.nextLong()));
    }

    @Override
    public String toString() {
        return "node" + number;
    }

    NodeId id() {
        return id;
    }

    String host() {
        return host;
    }

    String peerUrl() {
        return peerUrl;
    }

    String clientUrl() {
        return clientUrl;
    }

    @Nullable Data data() {
        return data;
    }

    @Nullable SimEtcdCluster cluster() {
        return data == null ? null : data.cluster();
    }

    private SimEtcdCluster.@Nullable Voter member() {
        return data == null ? null : data.cluster().memberOf(this);
    }

    boolean isRecoveredAfter(SimEtcdCluster other) {
        return data != null
                && data.equals(recovered)
                && data.cluster().raftTerm() > other.raftTerm();
    }

    long recoveredAt() {
        return recoveredAt;
    }

    boolean wasToldOfReplacement() {
        return data != null && data.equals(knownAsReplaced);
    }

    boolean shows(MembershipRule rule) {
        MembershipStep last = membershipStatus.latest().last();
        return runsAgent() && last != null && last.rule() == rule;
    }

    boolean runsAgent() {
        return up && process != null;
    }

    boolean isUp() {
        return up;
    }

    boolean leaves() {
        return leaves;
    }

    boolean runsEtcd() {
        return up && etcdRuns;
    }

    long lastUp() {
        return up ? world.now() : lastUp;
    }

    long lastHealthy() {
        return lastHealthy;
    }

    MembershipStatusHolder membershipStatus() {
        return membershipStatus;
    }

    /// Asked often, for who may be removed.
    void checkHealth() {
        SimEtcdCluster.Voter member = world.etcd.memberOf(this);
        SimEtcdCluster.Voter leader = world.etcd.leader();
        boolean healthy =
                member != null
                        ? world.etcd.isHealthy(member)
                        : leader != null && world.areLinked(this, leader.node);
        if (up && healthy) {
            lastHealthy = world.now();
        }
    }

    // --- what happens to it ---

    void moveTo(String newHost) {
        if (host != null) {
            world.places.remove(host, this);
        }
        host = newHost;
        peerUrl = "https://" + host + ":2380";
        clientUrl = "https://" + host + ":2379";
        world.places.put(host, this);
    }

    void start() {
        if (!up && world.nodes.contains(this)) {
            up = true;
            hasBooted = true;
            etcdDownSince = world.now();
            startAgent();
        }
    }

    void stop() {
        lastUp = world.now();
        up = false;
        stopEtcd();
        killAgent();
    }

    void killAgent() {
        agentRun++;
        process = null;
        answer = null;
        isEtcdWanted = false;
    }

    /// The etcd member exits, and cannot be started for some time.
    void failEtcd(long nanos) {
        etcdBrokenUntil = world.now() + nanos;
        endEtcdProcess();
        world.scheduler.after(
                nanos + MembershipWorld.SECOND,
                () -> {
                    if (isEtcdWanted) {
                        resumeEtcd(host);
                    }
                });
    }

    void requestRecovery() {
        recoveryRequestedAt = world.now();
    }

    void leave() {
        leaves = true;
    }

    void stepWallClock(long millis) {
        wallOffsetMillis += millis;
    }

    /// The same place, an empty volume.
    void loseVolume() {
        id = newId();
        file = null;
        data = null;
    }

    void loseEtcdData() {
        data = null;
    }

    boolean isPresent() {
        return data != null && world.nodes.contains(this);
    }

    void restartAgent() {
        if (up && process == null) {
            startAgent();
        }
    }

    void startAgent() {
        int now = ++agentRun;
        membershipStatus = new MembershipStatusHolder();
        Coroutine body = new Coroutine(this::run);
        process = body;
        world.scheduler.after(world.between(0, 2 * MembershipWorld.SECOND), () -> go(body, now));
    }

    private void go(Coroutine body, int ofLife) {
        if (agentRun == ofLife) {
            body.resume();
        }
    }

    private void run() {
        MembershipLoop loop =
                new MembershipLoop(
                        new MembershipLoop.MembershipPorts(
                                new Lists(),
                                new SimHandshakePeers(),
                                new Etcd(),
                                new Recovery(),
                                new Cluster(),
                                new Records(),
                                new Files(),
                                new Clock(),
                                new Journal()),
                        new MembershipSettings(founders, true, world.error.silence(), 2),
                        this::thisNode,
                        membershipStatus,
                        world.error.planners());
        while (true) {
            world.ticks++;
            pass(loop.tick().toNanos());
            if (recoveryRequestedAt > world.now() - MembershipWorld.MINUTE) {
                recoveryRequestedAt = Long.MIN_VALUE;
                world.log(
                        this
                                + ": "
                                + Objects.requireNonNullElse(
                                        loop.beginRecovery(false), "the recovery begins"));
            }
        }
    }

    private ThisNode thisNode() {
        return new ThisNode(
                id,
                new MemberName(toString()),
                new NodeAddress("container-" + number, 8008, 5432, 2379, 2380),
                null,
                false,
                true,
                leaves,
                null,
                world.primary == null ? PRIMARY : new MemberName(world.primary.toString()),
                world.primaryIsPinned,
                List.of(),
                synchronousPeer == null
                                || world.error == MembershipMutation.STARTS_WITHOUT_CONFIRMATION
                        ? List.of()
                        : List.of(synchronousPeer.toString()),
                world.error == MembershipMutation.IGNORES_SITES ? null : site,
                witness,
                temporary && world.error != MembershipMutation.IGNORES_TEMPORARY_NODES);
    }

    /// Time goes by for the process that runs.
    private void pass(long nanos) {
        Coroutine body = process;
        int now = agentRun;
        if (body == null) {
            throw new IllegalStateException("nothing runs at " + this);
        }
        world.scheduler.after(nanos, () -> go(body, now));
        Coroutine.suspend();
    }

    private long aMoment() {
        return world.between(1, 20) * 1_000_000;
    }

    private void startEtcd(String at) {
        int now = ++etcdRun;
        etcdStarts = true;
        etcdHost = at;
        world.scheduler.after(
                world.etcdDelay(MembershipWorld.SECOND / 2, 3 * MembershipWorld.SECOND),
                () -> {
                    SimEtcdCluster.Voter member = member();
                    if (etcdRun == now && up) {
                        etcdStarts = false;
                        etcdRuns = member != null;
                        if (member != null) {
                            hasBooted = false;
                            Objects.requireNonNull(cluster()).started(member);
                        }
                    }
                });
    }

    private void resumeEtcd(String at) {
        if (data != null
                && world.now() >= etcdBrokenUntil
                && !etcdStarts
                && (!etcdRuns || !etcdHost.equals(at))) {
            if (!etcdRuns) {
                world.recoveries.starting(this, data.cluster(), etcdDownSince, hasBooted);
            }
            etcdRuns = false;
            startEtcd(at);
        }
    }

    private void stopEtcd() {
        isEtcdWanted = false;
        endEtcdProcess();
    }

    private void endEtcdProcess() {
        etcdDownSince = etcdRuns ? world.now() : etcdDownSince;
        etcdRun++;
        etcdRuns = false;
        etcdStarts = false;
    }

    // --- its ports ---

    private final class Clock implements TimeSource {
        @Override
        public Monotonic now() {
            return new Monotonic(clockOffset + world.now());
        }

        @Override
        public Duration untilWall(long epochMillis) {
            return Duration.ofMillis(epochMillis - wallOffsetMillis - world.now() / 1_000_000);
        }
    }

    private final class Lists implements NodeDiscovery {
        @Override
        public List<DiscoveryResult> discover(Duration timeout) {
            pass(aMoment());
            return world.locations.query();
        }
    }

    private final class SimHandshakePeers implements HandshakePeers {
        @Override
        public void setOwnHandshake(Handshake own) {
            EtcdGenerations known = Objects.requireNonNull(own.generations());
            if (known.isReplaced()) {
                knownAsReplaced = data;
            }
            answer =
                    switch (world.error) {
                        case HIDES_RECOVERY -> reporting(own, EtcdGenerations.NONE);
                        case NEVER_CONFIRMS ->
                                reporting(own, new EtcdGenerations(known.own(), known.newest(), 1));
                        default -> own;
                    };
        }

        private static Handshake reporting(Handshake own, EtcdGenerations generations) {
            return new Handshake(
                    own.id(),
                    own.name(),
                    own.address(),
                    own.etcdClusterId(),
                    own.systemIdentifier(),
                    own.sees(),
                    own.founder(),
                    own.wantsVote(),
                    generations,
                    null);
        }

        @Override
        public List<HandshakeResult> handshake(List<NodeEndpoint> doors, Duration timeout) {
            pass(aMoment());
            List<HandshakeResult> all = new ArrayList<>();
            for (NodeEndpoint endpoint : doors) {
                SimNode other = world.at(endpoint.host());
                boolean open =
                        other != null && world.areLinked(SimNode.this, other) && !world.isLost();
                all.add(new HandshakeResult(endpoint, open && other != null ? other.answer : null));
            }
            return all;
        }

        @Override
        public List<NodeAddress> unreachable(List<NodeAddress> addresses, Duration timeout) {
            pass(aMoment());
            List<NodeAddress> all = new ArrayList<>();
            for (NodeAddress address : addresses) {
                SimNode other = world.at(address.host());
                if (other == null || !world.areLinked(SimNode.this, other) || world.isLost()) {
                    all.add(address);
                }
            }
            return all;
        }
    }

    private final class Etcd implements LocalEtcd {
        private final Set<String> clients = new TreeSet<>();
        private boolean listens;

        @Override
        public Observed observe() {
            boolean removed = data != null && member() == null;
            if (removed && etcdRuns) {
                stopEtcd();
            }
            return new Observed(
                    data == null ? DataState.EMPTY : DataState.DATA,
                    etcdRuns || etcdStarts,
                    removed ? "the member has been permanently removed" : null);
        }

        @Override
        public List<String> peerClients(NodeAddress self) {
            // A connection arrives only after the port has been opened.
            if (listens) {
                clients.addAll(world.etcd.hostsConnectingTo(SimNode.this));
            }
            listens = true;
            return List.copyOf(clients);
        }

        @Override
        public void createCluster(NodeAddress self) {
            if (data == null) {
                world.log(SimNode.this + " founds the cluster");
                data = new Data(world.etcd, world.etcd.found(SimNode.this).id);
                startEtcd(self.host());
            }
        }

        @Override
        public void join(NodeAddress self, List<EtcdMember> members) {
            if (data != null || etcdStarts) {
                return;
            }
            SimEtcdCluster cluster = Objects.requireNonNull(lastAsked);
            if (members.size() != cluster.members().size()) {
                return;
            }
            for (SimEtcdCluster.Voter member : cluster.members()) {
                if (member.peerUrl.equals(peerUrl) && member.name.isEmpty()) {
                    data = new Data(cluster, member.id);
                    startEtcd(self.host());
                }
            }
        }

        @Override
        public void resume(NodeAddress self) {
            isEtcdWanted = true;
            resumeEtcd(self.host());
        }

        @Override
        public void stop() {
            listens = false;
            stopEtcd();
        }

        @Override
        public boolean setAside(String proof) {
            if (world.etcd.memberOf(SimNode.this) != null && !Objects.equals(data, damaged)) {
                throw new MembershipViolation(
                        SimNode.this + " gives up the data of a member: " + proof);
            }
            world.log(SimNode.this + " sets its data aside: " + proof);
            data = null;
            return true;
        }
    }

    private final class Recovery implements EtcdRecovery {
        @Override
        public @Nullable Members standAlone(NodeAddress self, KnownCluster known) {
            stopEtcd();
            pass(world.between(MembershipWorld.SECOND, 5 * MembershipWorld.SECOND));
            if (data == null || world.now() < etcdBrokenUntil) {
                damaged = data;
                return null;
            }
            SimEtcdCluster alone =
                    data.cluster()
                            .recoveredOn(
                                    SimNode.this,
                                    data.memberId(),
                                    known.generations().pendingRaftTerm());
            data = new Data(alone, data.memberId());
            pass(world.between(0, MembershipWorld.SECOND));
            world.log(SimNode.this + " is the only member of etcd");
            world.addRecovered(alone);
            recovered = data;
            recoveredAt = world.now();
            // The command overrides the wait for this start.
            hasBooted = false;
            etcdDownSince = world.now();
            return alone.list();
        }
    }

    private @Nullable EtcdMemberStatus statusAt(String url) {
        for (SimNode node : world.nodes) {
            SimEtcdCluster cluster = node.cluster();
            if (cluster != null && node.clientUrl.equals(url)) {
                return cluster.status(this, url);
            }
        }
        return null;
    }

    /// One request to whichever endpoint answers; it or its answer may be lost.
    private <T> EtcdCluster.EtcdResult<T> query(
            Duration timeout, Function<SimEtcdCluster, EtcdCluster.EtcdResult<T>> request) {
        pass(aMoment());
        long until = world.now() + timeout.toNanos();
        SimEtcdCluster cluster;
        while ((cluster = world.serving(this, membershipStatus.latest().clientUrls())) == null) {
            if (world.now() >= until) {
                return new EtcdCluster.EtcdResult.Unknown<>("no endpoint answers");
            }
            pass(Math.min(MembershipWorld.SECOND, until - world.now()));
        }
        lastAsked = cluster;
        world.checkedAt = checkedAt;
        if (world.isLost()) {
            if (world.happens(50)) {
                EtcdCluster.EtcdResult<T> _ = request.apply(cluster);
            }
            pass(timeout.toNanos());
            return new EtcdCluster.EtcdResult.Unknown<>("no answer");
        }
        EtcdCluster.EtcdResult<T> response = request.apply(cluster);
        if (world.happens(20)) {
            pass(aMoment());
        }
        return response;
    }

    private static <T> EtcdCluster.EtcdResult<T> done(T value) {
        return new EtcdCluster.EtcdResult.Done<>(value);
    }

    private final class Cluster implements EtcdCluster {
        @Override
        public EtcdResult<Members> members(Duration timeout) {
            return query(timeout, etcd -> done(etcd.list()));
        }

        @Override
        public EtcdResult<EtcdMemberStatus> status(String url, Duration timeout) {
            EtcdMemberStatus status = world.isLost() ? null : statusAt(url);
            if (status == null) {
                pass(timeout.toNanos());
                return new EtcdResult.Unknown<>("no answer");
            }
            return done(status);
        }

        @Override
        public EtcdResult<Members> addLearner(String peerUrl, Duration timeout) {
            return query(timeout, etcd -> etcd.addLearner(peerUrl));
        }

        @Override
        public EtcdResult<Members> promote(long memberId, Duration timeout) {
            return query(timeout, etcd -> etcd.promote(memberId));
        }

        @Override
        public EtcdResult<Members> remove(long memberId, Duration timeout) {
            return query(timeout, etcd -> etcd.remove(memberId));
        }

        @Override
        public EtcdResult<Members> changePeerUrls(
                long memberId, List<String> urls, Duration timeout) {
            return query(timeout, etcd -> etcd.changePeerUrl(memberId, urls.getFirst()));
        }

        @Override
        public EtcdResult<Void> moveLeader(
                String leaderClientUrl, long toMemberId, Duration timeout) {
            return query(
                    timeout,
                    etcd -> {
                        etcd.moveLeader(toMemberId);
                        return new EtcdResult.Unknown<>("it has no value");
                    });
        }
    }

    private final class Records implements NodeRecords {
        @Override
        public EtcdCluster.EtcdResult<List<NodeRecord>> read(Duration timeout) {
            var read = query(timeout, etcd -> done(List.copyOf(etcd.records.values())));
            checkedAt = world.now();
            return read;
        }

        @Override
        public EtcdCluster.EtcdResult<Boolean> write(NodeRecord record, Duration timeout) {
            return query(
                    timeout,
                    etcd -> {
                        if (etcd.isBanned(record.id())) {
                            return done(false);
                        }
                        etcd.records.put(record.id(), record);
                        return done(true);
                    });
        }

        @Override
        public EtcdCluster.EtcdResult<Boolean> forget(NodeRecord record, Duration timeout) {
            return query(timeout, etcd -> done(etcd.forget(record)));
        }

        @Override
        public EtcdCluster.EtcdResult<Boolean> holdLock(
                NodeId self, Duration ttl, Duration timeout) {
            return query(timeout, etcd -> done(etcd.holdLock(self, ttl.toNanos())));
        }

        @Override
        public void releaseLock(Duration timeout) {
            query(
                    timeout,
                    etcd -> {
                        etcd.releaseLock(id);
                        return done(true);
                    });
        }
    }

    private final class Files implements NodeFiles {
        @Override
        public StoredCluster read() {
            KnownCluster known = file;
            return known == null ? new StoredCluster.None() : new StoredCluster.Known(known);
        }

        @Override
        public boolean write(KnownCluster known) {
            EtcdGenerations generations = known.generations();
            file =
                    world.error == MembershipMutation.FORGETS_REPLACEMENT
                            ? known.withGenerations(
                                    new EtcdGenerations(
                                            generations.own(),
                                            generations.own(),
                                            generations.pending()))
                            : known;
            return true;
        }
    }

    private final class Journal implements MembershipJournal {
        private @Nullable MembershipRule last;

        @Override
        public void decided(MembershipStep step) {
            if (step.rule() != last) {
                last = step.rule();
                world.log(SimNode.this + ": " + step);
            }
        }

        @Override
        public void acted(MembershipStep step, String result) {
            world.log(SimNode.this + " acted: " + step + " " + step.evidence() + " -> " + result);
        }
    }
}
