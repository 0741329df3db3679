package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.RecoveredEtcdRules;
import io.tamada.core.loop.MembershipLoop;
import io.tamada.core.loop.MembershipStatusHolder;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdBootstrapPlanner;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.MembershipFacts;
import io.tamada.core.membership.MembershipPlan;
import io.tamada.core.membership.MembershipPlanner;
import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.MembershipStep;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.PrimaryUptime;
import io.tamada.core.membership.StableHostName;
import io.tamada.core.membership.ThisNode;
import io.tamada.dcs.EtcdDepartures;
import io.tamada.dcs.EtcdNodeRecords;
import io.tamada.dcs.EtcdSpaceReclaimer;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.RestCheck;
import io.tamada.node.discovery.DiscoverySources;
import io.tamada.node.etcd.LocalEtcdSettings;
import io.tamada.node.etcd.SupervisedEtcd;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.runtime.SystemClock;
import io.tamada.platform.runtime.Waker;
import io.tamada.rest.greeting.HandshakeApi;
import io.tamada.rest.greeting.HandshakeKey;
import io.tamada.rest.peer.HttpHandshakePeers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the components that a node with managed etcd adds to the agent: the etcd member and the
/// thread of the membership loop. They start before the agent and stop after it.
final class ManagedEtcdNode implements NodeServices, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ManagedEtcdNode.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ETCD_STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration DELAY_AFTER_BUG = Duration.ofSeconds(5);
    private static final Duration OPERATOR_POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CYCLE_END_TIMEOUT = Duration.ofSeconds(2);
    private static final long MIN_RECLAIM_BYTES = 100L << 20;
    private static final Duration LEAVING_CYCLE_INTERVAL = Duration.ofSeconds(1);

    private final SystemClock clock = new SystemClock();
    private final PrimaryUptime uptime = new PrimaryUptime();
    private final NodeSettings settings;
    private final AgentSettings agent;
    private final NodeId id;
    private final MemberName name;
    private final @Nullable String site;
    private final boolean isWitness;
    private final ConfigurationWriter configuration;
    private final MembershipStatusHolder membershipStatus = new MembershipStatusHolder();
    private final HandshakeApi desk;
    private final EtcdConnection connection;
    private final EtcdDepartures departures;
    private final SupervisedEtcd etcd;
    private final MembershipLoop loop;
    private final Thread thread;
    private final Waker waker = new Waker();
    private final OperatorRequests requests;
    private final VoteHandover voteHandover;
    private final EtcdMaintenanceLoop maintenance;
    private final CertificateWatch certificates;
    private final @Nullable SupervisedHaproxy proxy;
    private final @Nullable PreviousRunState remembered;
    private final @Nullable StableHostName lasting = ContainerName.find();

    private final BootstrapMarker mark;
    private final AtomicReference<@Nullable ForcedPromotion> forcedPromotion =
            new AtomicReference<>();

    private volatile Runnable reload = () -> {};
    private volatile boolean ended;
    private volatile boolean resigns;
    private volatile boolean leaves;
    private volatile @Nullable SnapshotHolder snapshots;

    ManagedEtcdNode(NodeProcess.Parts parts, HandshakeKey key, ConfigurationWriter configuration)
            throws IOException {
        VolumeFiles files = parts.files();
        this.settings = parts.settings();
        this.agent = parts.agent();
        this.id = files.identity();
        this.name = parts.agent().name();
        this.site = parts.agent().site();
        this.isWitness = parts.agent().tamada().witness();
        this.configuration = configuration;
        this.remembered = PreviousRunState.of(files, id);
        this.certificates = new CertificateWatch(parts.secret().certificates(), () -> reload.run());
        this.mark = new BootstrapMarker(new NodeDirectory(settings.places().volume()).begin());

        desk = new HandshakeApi(key, clock);
        connection = EtcdConnection.open(SettingsMapping.etcd(parts.agent().etcd3()));
        connection.follow(storeUrls());
        departures =
                new EtcdDepartures(
                        connection.kv(), parts.agent().namespace(), settings.application());
        etcd =
                new SupervisedEtcd(
                                LocalEtcdSettings.forTtl(
                                        settings.places().volume().resolve("etcd"),
                                        id,
                                        settings.application(),
                                        LastKnownConfig.of(parts.agent()).ttl(),
                                        parts.agent().tamada().node() == null),
                                parts.secret().certificates(),
                                connection.cluster())
                        .start();
        parts.secret().attach(new EtcdTrust(etcd, connection.cluster(), id, membershipStatus));
        PatroniControlStore store =
                new PatroniControlStore(
                        connection.kv(), parts.agent().namespace(), settings.application());
        voteHandover = new VoteHandover(connection.cluster(), store, id, name);
        var freeSpace =
                new EtcdFreeSpace(
                        new HttpHandshakePeers(
                                key,
                                desk,
                                parts.agent().rest().tls() != null,
                                SettingsMapping.peers(parts.agent())),
                        settings.places().volume().resolve("etcd"));
        maintenance =
                new EtcdMaintenanceLoop(
                        connection.cluster(),
                        new EtcdSpaceReclaimer(
                                connection.cluster(),
                                connection.maintenance(),
                                MIN_RECLAIM_BYTES,
                                SupervisedEtcd.SNAPSHOT_COUNT,
                                freeSpace::of),
                        id);
        NodeSettings.DiscoverySettings sources = settings.sources();
        loop =
                new MembershipLoop(
                        new MembershipLoop.MembershipPorts(
                                new DiscoverySources(
                                        settings.application(),
                                        sources.apis(),
                                        sources.names(),
                                        sources.hosts()),
                                freeSpace,
                                etcd,
                                new LocalEtcdRecovery(etcd, agent, this::recovered),
                                connection.cluster(),
                                new EtcdNodeRecords(
                                        connection.kv(),
                                        clock,
                                        parts.agent().namespace(),
                                        settings.application()),
                                files,
                                clock,
                                new MembershipLog()),
                        new MembershipSettings(
                                settings.etcd().founding(),
                                settings.etcd().founders(),
                                /* tls= */ true,
                                settings.etcd().removalDelay(),
                                Math.clamp(sources.count(), 1, 2)),
                        this::thisNode,
                        membershipStatus,
                        settings.etcd().changes()
                                ? new MembershipLoop.Planners(
                                        EtcdBootstrapPlanner::plan, this::planMembership)
                                : MembershipLoop.Planners.DRY);
        requests =
                new OperatorRequests(
                        settings.places().volume(),
                        name,
                        new EtcdLeaveCheck(connection.cluster(), id, this::nameOf),
                        new MajorityRecovery(loop, store, isWitness ? null : name));
        NodeSettings.Proxy ports = settings.proxy();
        proxy =
                ports == null
                        ? null
                        : new SupervisedHaproxy(
                                new ProxySettings.ProxyListen(
                                        settings.listen(),
                                        ports.writePort(),
                                        ports.readPort(),
                                        ports.statisticsPort()),
                                RestCheck.plain(),
                                site,
                                settings.places().volume(),
                                this::snapshot);
        if (proxy != null) {
            proxy.adopt();
            proxy.setWanted(true);
        }
        thread = Thread.ofPlatform().name("membership").daemon().unstarted(this::run);
    }

    /// Returns null until the first cycle of the HA loop has completed.
    private @Nullable Snapshot snapshot() {
        SnapshotHolder seen = snapshots;
        return seen == null ? null : seen.latest();
    }

    private MembershipPlan planMembership(MembershipFacts facts) {
        Snapshot snapshot = snapshot();
        return snapshot != null
                        && snapshot.config().fastFailover()
                        && !snapshot.config().standbyCluster()
                ? MembershipPlanner.planForFastFailover(facts, circumstances().primaryHasSettled())
                : MembershipPlanner.plan(facts);
    }

    private String nameOf(EtcdMember member) {
        return membershipStatus.latest().nameOf(member);
    }

    private ThisNode thisNode() {
        Snapshot snapshot = snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        SyncState sync = view == null ? null : view.sync();
        List<MemberName> synchronous = new ArrayList<>();
        if (sync != null) {
            sync.standbys().forEach(standby -> synchronous.add(new MemberName(standby)));
        }
        return new ThisNode(
                id,
                name,
                configuration.guess(remembered == null ? null : remembered.address()),
                lasting,
                configuration.isHostGiven(),
                settings.etcd().vote(),
                leaves,
                StoredSystem.identifier(settings.places().data()),
                view == null || view.leader() == null ? null : view.leader().name(),
                view != null && view.hasPinnedLock(),
                synchronous,
                RecoveredEtcdRules.synchronousPeers(name, LastKnownConfig.record(agent)),
                site,
                isWitness,
                settings.leaveOnStop());
    }

    private void recovered() {
        forcedPromotion.set(
                new ForcedPromotion(
                        "etcd was recovered with %s as its only member. %s"
                                .formatted(name, RecoveryWarning.of(agent))
                                .strip(),
                        OperatorRequest.recoverEtcd(directory()).requester()));
    }

    @Override
    public @Nullable ForcedPromotion takeForcedPromotion() {
        return forcedPromotion.getAndSet(null);
    }

    @Override
    public NodeId id() {
        return id;
    }

    @Override
    public Path directory() {
        return settings.places().volume();
    }

    @Override
    public @Nullable SupervisedHaproxy proxy() {
        return proxy;
    }

    @Override
    public HandshakeApi handshakes() {
        return desk;
    }

    @Override
    public MembershipStatus membership() {
        return membershipStatus.latest();
    }

    @Override
    public Supplier<List<String>> storeUrls() {
        return () -> {
            List<String> urls = membershipStatus.latest().clientUrls();
            return urls.isEmpty() && remembered != null ? remembered.urls() : urls;
        };
    }

    @Override
    public @Nullable AgentSettings settle(
            SnapshotHolder known, Runnable reload, BooleanSupplier stops)
            throws InterruptedException {
        snapshots = known;
        this.reload = reload;
        thread.start();
        maintenance.start();
        if (remembered != null) {
            return begin(remembered.address(), remembered.urls(), reload);
        }
        while (!stops.getAsBoolean()) {
            MembershipStatus status = membershipStatus.latest();
            NodeAddress address = status.address();
            if (address != null && !status.members().isEmpty()) {
                return begin(address, status.clientUrls(), reload);
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return null;
    }

    private AgentSettings begin(NodeAddress address, List<String> urls, Runnable reload) {
        AgentSettings settled = configuration.write(address, urls);
        configuration.follow(membershipStatus, reload);
        return settled;
    }

    private void run() {
        try {
            while (!ended) {
                Circumstances before = circumstances();
                pause(cycle(), before);
            }
            if (resigns) {
                loop.resign();
            }
        } catch (InterruptedException told) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return the maximum delay before the next cycle.
    private Duration cycle() throws InterruptedException {
        try {
            // The certificate comes first, because a node that was down for a long time needs a
            // valid one to query etcd about its membership.
            certificates.poll(host());
            Duration pause = loop.tick();
            configuration.moved();
            mark.check(membershipStatus.latest(), snapshot());
            return pause;
        } catch (RuntimeException bug) {
            LOG.error(
                    "a cycle of the membership loop failed because of a bug; the loop"
                            + " continues",
                    bug);
            return DELAY_AFTER_BUG;
        }
    }

    /// Returns the best known address at which other nodes reach this node.
    private String host() {
        NodeAddress known = membershipStatus.latest().address();
        return known != null
                ? known.host()
                : configuration.guess(remembered == null ? null : remembered.address()).host();
    }

    /// The facts whose change requires a cycle of the membership loop at once.
    private record Circumstances(
            @Nullable MemberName primary,
            boolean primaryHasSettled,
            @Nullable Departures departures,
            boolean etcdRuns) {}

    private Circumstances circumstances() {
        Snapshot snapshot = snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        Member primary = view == null ? null : view.runningPrimary();
        return new Circumstances(
                view == null || view.leader() == null ? null : view.leader().name(),
                uptime.observe(primary == null ? null : primary.name(), clock.now()),
                view == null ? null : view.departures(),
                etcd.observe().running());
    }

    /// Waits for the next cycle, and handles operator requests in the meantime.
    private void pause(Duration pause, Circumstances before) throws InterruptedException {
        Deadline deadline = Deadline.after(pause);
        boolean woken = false;
        while (!woken && !ended && !deadline.hasPassed()) {
            // Until etcd has responded once, it is unknown whether the node can leave safely.
            if (!membershipStatus.latest().members().isEmpty()) {
                requests.pollLeave(snapshot());
            }
            Duration left =
                    Duration.ofNanos(
                            Math.clamp(
                                    deadline.remaining().toNanos(),
                                    0,
                                    OPERATOR_POLL_INTERVAL.toNanos()));
            woken = requests.pollRecovery() || waker.sleep(left) || !circumstances().equals(before);
        }
    }

    /// Stops the node's components after PostgreSQL has stopped. The node leaves the cluster if
    /// requested, transfers the etcd leadership, and stops etcd.
    ///
    /// @return false if the operator asked the node to leave and the other nodes did not remove it
    ///     in time.
    boolean stop() throws InterruptedException {
        boolean forGood = requests.isLeaving();
        boolean hasLeft = (forGood || settings.leaveOnStop()) && leave();
        if (forGood) {
            requests.respondToLeave(hasLeft);
        }
        resigns = true;
        endThread();
        thread.join(CYCLE_END_TIMEOUT);
        if (proxy != null) {
            proxy.stop();
        }
        if (!hasLeft && membershipStatus.latest().members().size() == 2) {
            voteHandover.await();
        }
        if (!etcd.stopWithTimeout(ETCD_STOP_TIMEOUT)) {
            LOG.warn("etcd did not stop in time");
        }
        return hasLeft || !forGood;
    }

    /// @return whether the other nodes removed this node in time.
    private boolean leave() throws InterruptedException {
        leaves = true;
        // The departure is announced before the member key expires, so that the leader does not
        // report a failed member. If this write fails, the departure is recorded when the node's
        // record is deleted.
        var _ = departures.announce(name, ANNOUNCE_TIMEOUT);
        Deadline deadline = Deadline.after(LEAVE_TIMEOUT);
        while (!deadline.hasPassed()) {
            MembershipStep last = membershipStatus.latest().last();
            if (last != null && last.rule() == MembershipRule.HAS_LEFT) {
                LOG.info("this node has left its cluster");
                return true;
            }
            // The normal interval of the loop is too long for a node that is leaving.
            waker.wake();
            Thread.sleep(LEAVING_CYCLE_INTERVAL);
        }
        if (membershipStatus.latest().nodes().stream()
                .anyMatch(node -> node.id().equals(id) && node.leaves())) {
            LOG.warn(
                    "the other nodes did not remove this node in time; its request to"
                            + " leave is recorded, so they will remove it later");
        } else {
            LOG.warn(
                    "etcd has not confirmed this node's request to leave; if the node does not"
                            + " return, run on another node: tamada node remove {}",
                    name);
        }
        return false;
    }

    private void endThread() {
        ended = true;
        waker.wake();
    }

    /// Leaves etcd and HAProxy running for the next agent.
    @Override
    public void close() {
        endThread();
        maintenance.close();
        if (proxy != null) {
            proxy.close();
        }
        etcd.close();
        connection.close();
    }
}
