package io.tamada.chaos.regions;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.failsafe.FailsafeResponse;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.loop.DcsOutagePorts;
import io.tamada.core.loop.HaLoop;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberProfile;
import io.tamada.core.member.MemberTags;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.Fencing;
import io.tamada.core.port.LoopJournal;
import io.tamada.core.port.Poolers;
import io.tamada.core.port.PrimaryLink;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.HeartbeatState;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.PatroniClusterStore;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// One run of a node's agent, with the real HA loop.
final class RegionAgent implements LoopJournal, PrimaryLink, Poolers {

    final RegionInquiry inquiry = new RegionInquiry(this::wake);

    /// Null until the features have loaded, which the HA loop does not wait for.
    @Nullable RegionFeatures features;

    private final RegionWorld world;
    private final RegionNode node;
    private final FailsafeState failsafe = new FailsafeState();
    private final WriteDeadline deadline = new WriteDeadline();
    private final SnapshotHolder snapshots = new SnapshotHolder(this::observed);
    private final RegionThread loop;
    private final RegionThread loader;

    private @Nullable RuleId lastRule;

    RegionAgent(RegionWorld world, RegionNode node) {
        this.world = world;
        this.node = node;
        this.loop = new RegionThread(world, this::run);
        this.loader =
                new RegionThread(
                        world,
                        thread -> {
                            thread.pass(world.upTo(world.random.nextInt(5) == 0 ? 20_000 : 2000));
                            features = new RegionFeatures(world, node, this);
                        });
    }

    private void run(RegionThread thread) {
        var name = new MemberName(node.name);
        var profile =
                new MemberProfile(
                        name,
                        "postgres://%s:5432/postgres".formatted(name),
                        node.apiUrl(),
                        node.name,
                        "4.0.4",
                        MemberTags.NONE);
        var ports =
                new HaLoop.LoopPorts(
                        new PatroniClusterStore(
                                node.cluster,
                                world,
                                RegionCluster.NAMESPACE,
                                RegionCluster.SCOPE,
                                name,
                                _ -> {}),
                        node.server,
                        this::query,
                        Fencing.NONE,
                        new DcsOutagePorts(
                                this::requestAcknowledgements,
                                failsafe,
                                node,
                                json -> ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {})),
                        new ServerRequestSlot(),
                        this,
                        this,
                        world,
                        this,
                        inquiry,
                        () -> Neighbors.SOME);
        var cycles =
                new HaLoop(
                        ports,
                        () -> profile,
                        config ->
                                config.withHasOtherRegion(
                                        config.hasOtherRegion()
                                                && world.mistake
                                                        != RegionMistake.STARTS_WITHOUT_ASKING),
                        ClusterConfig.DEFAULTS,
                        deadline,
                        snapshots);
        while (cycles.exit() == null) {
            thread.sleep(cycles.tick().plusMillis(1));
        }
        throw new IllegalStateException(node.name + " has exited: " + cycles.exit());
    }

    private void observed(Snapshot snapshot) {
        if (features != null) {
            features.observe(snapshot);
        }
    }

    @Nullable Snapshot snapshot() {
        return snapshots.latest();
    }

    /// Whether `GET /primary` succeeds.
    boolean isPrimary() {
        return node.server.isPrimary() && deadline.covers(world.now());
    }

    void wake() {
        loop.wake();
    }

    void kill() {
        loop.kill();
        loader.kill();
        if (features != null) {
            features.kill();
        }
    }

    private List<PeerReport> query(List<Member> members, Duration timeout) {
        return members.stream()
                .<PeerReport>map(member -> {
                    RegionServer server = world.node(member.name().value()).server;
                    return server.isRunning()
                            ? new PeerReport.Answered(
                                    member.name(),
                                    server.isPrimary() || server.isPromoting(),
                                    server.wal.timeline,
                                    new Lsn(server.wal.end),
                                    MemberTags.NONE,
                                    false)
                            : new PeerReport.Unreachable(member.name(), "timeout");
                })
                .toList();
    }

    private List<FailsafeResponse> requestAcknowledgements(
            FailsafeRequest call, SortedMap<String, String> members, Duration timeout) {
        return members.keySet().stream()
                .<FailsafeResponse>map(member -> {
                    RegionAgent peer = world.node(member).agent;
                    return peer != null
                                    && peer.failsafe.requestAcknowledgement(
                                                    call.leader(), world.now())
                                            instanceof
                                            FailsafeState.AcknowledgementResult.Accepted(
                                                    Duration ttl)
                            ? new FailsafeResponse.Accepted(member, ttl)
                            : new FailsafeResponse.Missing(member, "no acknowledgement");
                })
                .toList();
    }

    @Override
    public void decided(Decision decision) {
        if (decision.rule() != lastRule) {
            lastRule = decision.rule();
            world.trace.line(node.name, lastRule.code(), lastRule + " " + decision.because());
            if (lastRule.name().startsWith("REGION_")) {
                world.count("rule " + lastRule.code());
            }
        }
    }

    @Override
    public void timingChanged(LeaseTiming effective, ClusterConfig wanted) {}

    @Override
    public void fencing(@Nullable String missing) {}

    @Override
    public void failed(Action action, String reason) {
        world.trace.line(
                node.name, "step failed", action.getClass().getSimpleName() + ": " + reason);
    }

    // Fast failover and pooling are off.

    @Override
    public @Nullable HeartbeatState watch(@Nullable Upstream primary) {
        return null;
    }

    @Override
    public void detach() {}

    @Override
    public void reattach() {}

    @Override
    public Detachment detachment() {
        return Detachment.NONE;
    }

    @Override
    public void pause(Monotonic occasion, boolean abortTransactions) {}

    @Override
    public @Nullable PoolerPause observe() {
        return null;
    }
}
