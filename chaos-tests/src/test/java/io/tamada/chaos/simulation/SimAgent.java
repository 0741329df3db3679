package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.DcsOutagePorts;
import io.tamada.core.loop.GuardRelease;
import io.tamada.core.loop.HaLoop;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.LoopJournal;
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.PatroniClusterStore;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// One life of a node's agent: the real loop and the real store on simulated ports.
final class SimAgent {

    private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long PROBE_IS_STALE_NANOS = 2 * PROBE_INTERVAL_NANOS;
    private static final int PER_TEN_THOUSAND = 10_000;

    /// What the status query that runs on a clock of its own has last seen, for the health answers
    /// and for peers.
    record Health(boolean inRecovery, Timeline timeline, Lsn position) {}

    private final SimWorld world;
    private final Node node;
    private final SplittableRandom random;
    private final SimProcess process;
    private final SimPostgres postgres;
    private final WriteDeadline deadline = new WriteDeadline();
    private final ServerRequestSlot serverRequests = new ServerRequestSlot();
    private final FailsafeState failsafeState = new FailsafeState();
    private final SnapshotHolder snapshots = new SnapshotHolder();
    private final long startedAtNanos;
    private final boolean secondRun;
    private final SimFencingThread fencingThread;
    private final SimFencing fencing;
    private @Nullable HaLoop loop;
    private @Nullable Health probed;
    private long probedAtNanos;
    private long stallEndedAtNanos = -1;
    private WriteDeadline.@Nullable Term noticed;
    private @Nullable RuleId lastRule;
    private String lastBecause = "";
    private boolean seesPause;
    private boolean exitUnseen;

    SimAgent(SimWorld world, Node node, SplittableRandom random) {
        this.secondRun = node.instance().isRunning();
        this.world = world;
        this.node = node;
        this.random = random;
        this.startedAtNanos = world.nowNanos();
        this.process =
                new SimProcess(world.scheduler(), node.machine(), this::run, this::noticeDeadline);
        this.postgres = new SimPostgres(world, node, this, random.split());
        this.fencingThread = new SimFencingThread(world, node, this, deadline);
        this.fencing = new SimFencing(world, node, this, random.split());
        node.instance().onExit(this::serverExited);
    }

    void start() {
        process.start();
        if (world.mutation() != Mutation.NO_DEADMAN) {
            fencingThread.watch();
        }
        fencing.watch();
        probe();
    }

    private void run() {
        TimeSource time =
                new TimeSource() {
                    @Override
                    public Monotonic now() {
                        Monotonic now = node.clock().now();
                        stallMaybe();
                        return now;
                    }

                    @Override
                    public Duration untilWall(long epochMillis) {
                        return node.clock().untilWall(epochMillis);
                    }

                    @Override
                    public String wallTime() {
                        return node.clock().wallTime();
                    }
                };
        EtcdKv etcd = Mutants.kv(world, new SimEtcdKv(world, node, this, random.split()));
        ClusterStore store =
                Mutants.store(
                        world,
                        time,
                        new PatroniClusterStore(
                                etcd,
                                time,
                                SimWorld.NAMESPACE,
                                SimWorld.SCOPE,
                                new MemberName(node.name()),
                                warning -> world.trace().line(node.name(), "warning", warning)));
        HaLoop running =
                new HaLoop(
                        new HaLoop.LoopPorts(
                                store,
                                postgres,
                                Mutants.peers(world, node, new SimPeers(world, node, this)),
                                fencing,
                                new DcsOutagePorts(
                                        new SimFailsafe(world, node, this),
                                        failsafeState,
                                        new SimRecords(node, this, random.split()),
                                        json ->
                                                ClusterConfigCodec.decode(
                                                        Bytes.utf8(json), _ -> {})),
                                serverRequests,
                                new SimPoolers(node, this::wake),
                                new SimPrimaryLink(world, node, this),
                                time,
                                journal(),
                                new RegionInquiry(() -> {}),
                                () ->
                                        world.options().cluster().lone()
                                                ? Neighbors.NONE
                                                : Neighbors.SOME),
                        this::profile,
                        this::configured,
                        Objects.requireNonNull(
                                ClusterConfigCodec.decode(
                                        Bytes.utf8(world.bootstrapJson()), _ -> {})),
                        deadline,
                        snapshots);
        loop = running;
        while (running.exit() == null) {
            world.report().ticks++;

            Duration sleep = running.tick();

            node.maintenance().cycleEnds();
            process.sleep(Math.max(0, node.clock().trueNanosOf(sleep)));
        }
        Action.Exit exit = running.exit();
        world.trace().line(node.name(), "exit", String.valueOf(exit));
        node.agentExited(exit == null ? 0 : exit.code(), lastRule);
    }

    private MemberProfile profile() {
        String host = Node.host(node.index());
        return new MemberProfile(
                        new MemberName(node.name()),
                        "postgres://" + host + ":5432/postgres",
                        "http://" + host + ":8008/patroni",
                        "installation-" + node.index(),
                        "4.0.4",
                        Mutants.tags(world, node.tags()))
                .withSite(world.sites().of(node));
    }

    /// What the loop is told in the store, just when it hears it.
    private ClusterConfig configured(ClusterConfig config) {
        if (seesPause != config.pause()) {
            seesPause = config.pause();
            node.maintenance().seen(seesPause);
            fencingThread.checkSoon();
        }
        return config.withSites(world.sites().settings())
                .withPooling(ClusterPoolingSettings.OFF.withEnabled(node.index() % 2 == 1));
    }

    boolean seesPause() {
        return seesPause;
    }

    private LoopJournal journal() {
        return new LoopJournal() {
            @Override
            public void decided(Decision decision) {
                world.report().rules.put(decision.rule(), 1L);
                if (decision.rule() != lastRule || !decision.because().equals(lastBecause)) {
                    world.trace()
                            .line(
                                    node.name(),
                                    decision.rule().code(),
                                    decision.rule() + " " + decision.because());
                }
                if (decision.rule() == RuleId.SWITCHOVER_HANDS_OVER) {
                    world.switchovers().stepsDown(node);
                }
                lastRule = decision.rule();
                lastBecause = decision.because();
            }

            @Override
            public void timingChanged(LeaseTiming timing, ClusterConfig config) {
                world.trace().line(node.name(), "timing", timing.toString());
            }

            @Override
            public void fencing(@Nullable String missing) {
                world.trace().line(node.name(), "fencing", "missing: " + missing);
            }

            @Override
            public void failed(Action action, String reason) {
                world.trace()
                        .line(
                                node.name(),
                                "step failed",
                                action.getClass().getSimpleName() + ": " + reason);
            }
        };
    }

    /// The deadman reads the deadline whenever it looks, and so do the checkers.
    private void noticeDeadline() {
        WriteDeadline.Term now = deadline.current();
        if (!Objects.equals(now, noticed)) {
            noticed = now;
            world.touch();
            fencingThread.checkSoon();
        }
    }

    /// A step of the agent takes a moment, and now and then it gets no processor time in between.
    void step() {
        process.pass(moment());
        stallMaybe();
    }

    long moment() {
        return 10_000 + random.nextLong(150_000);
    }

    void stallMaybe() {
        int rate = world.weather().agentStall();
        if (rate > 0 && random.nextInt(PER_TEN_THOUSAND) < rate && Coroutine.isRunningOne()) {
            double share = random.nextDouble();
            long longest = world.options().cluster().timing().ttl().toNanos() * 3 / 2;
            long nanos = (long) (longest * share * share * share);
            world.trace().line(node.name(), "stall", Trace.seconds(nanos) + " s");
            process.pass(nanos);
            stallEndedAtNanos = world.nowNanos();
        }
    }

    /// When the loop was last scheduled again after a stall.
    long stallEndedAtNanos() {
        return stallEndedAtNanos;
    }

    private void probe() {
        if (process.isDead()) {
            return;
        }
        if (!process.isStopped()) {
            boolean wasPrimary = probed != null && !probed.inRecovery();
            probed = node.instance().health();
            probedAtNanos = world.nowNanos();
            if (wasPrimary != (probed != null && !probed.inRecovery())) {
                world.touch();
            }
        }
        node.machine().after(PROBE_INTERVAL_NANOS, this::probe);
    }

    /// What REST would tell a peer now.
    @Nullable Health health() {
        return world.nowNanos() < probedAtNanos + PROBE_IS_STALE_NANOS ? probed : null;
    }

    /// Whether `/primary` would be 200 now.
    boolean answersAsPrimary() {
        Health health = health();
        return health != null
                && !health.inRecovery()
                && !process.isDead()
                && !process.isStopped()
                && deadline.covers(node.clock().now());
    }

    /// The exit of the postmaster is seen at once, by the health answers as well.
    private void serverExited() {
        exitUnseen = process.isStopped();
        if (!process.isDead() && !process.isStopped()) {
            probed = null;
            postgres.serverExited();
            wake();
        }
    }

    void serverChanged() {
        fencingThread.checkSoon();
    }

    void wake() {
        if (!process.isDead()) {
            process.wake();
        }
    }

    /// Runs again after a pause. Its threads are overdue all at once, and either may be first.
    void unpause() {
        long latency = random.nextLong(5_000_000);
        process.unpause();
        if (exitUnseen) {
            serverExited();
        }
        node.machine().after(latency, fencingThread::checkAgain);
    }

    void requestShutdown() {
        HaLoop running = loop;
        if (running != null) {
            running.requestShutdown();
            wake();
        }
    }

    /// The revision of etcd at the last turn; zero before there was one.
    long seenRevision() {
        Snapshot latest = snapshots.latest();
        return latest == null || latest.view() == null ? 0 : latest.view().revision();
    }

    /// Whether the latest cycle has kept the server stopped for a restore or an upgrade.
    boolean isWaitingForRestore() {
        Snapshot latest = snapshots.latest();
        return latest != null && latest.decision().rule() == RuleId.RESTORE_WAITS;
    }

    /// The key that is released should this agent die now, and its server too.
    @Nullable LeaderKey keyToRelease() {
        Snapshot latest = snapshots.latest();
        return latest == null ? null : GuardRelease.key(latest);
    }

    SimProcess process() {
        return process;
    }

    ServerRequestSlot serverRequests() {
        return serverRequests;
    }

    FailsafeState failsafeState() {
        return failsafeState;
    }

    WriteDeadline deadline() {
        return deadline;
    }

    /// Whether another agent ran here before, whose server it may have to end.
    boolean isSecondRun() {
        return secondRun;
    }

    long startedAtNanos() {
        return startedAtNanos;
    }
}
