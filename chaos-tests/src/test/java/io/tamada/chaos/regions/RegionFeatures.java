package io.tamada.chaos.regions;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.features.regions.change.PromoteOperation;
import io.tamada.features.regions.change.SwitchOperation;
import io.tamada.features.regions.link.ArchiveFetch;
import io.tamada.features.regions.link.LeaderServer;
import io.tamada.features.regions.link.LocalRegion;
import io.tamada.features.regions.link.RegionConfig;
import io.tamada.features.regions.link.RegionHost;
import io.tamada.features.regions.link.RegionKeeper;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The features `regions` and `operations` of one agent, and what they need from that agent.
final class RegionFeatures implements ClusterAccess, RegionHost {

    private static final Duration UNTIL_WOKEN = Duration.ofDays(1);

    final LocalRegion region;

    private final RegionWorld world;
    private final RegionNode node;
    private final RegionAgent agent;
    private final RegionKeeper keeper;
    private final RegionThread keeperThread;
    private final List<RegionRunner> runners;

    private @Nullable ClusterConfig observed;
    private boolean wasAsking;

    RegionFeatures(RegionWorld world, RegionNode node, RegionAgent agent) {
        this.world = world;
        this.node = node;
        this.agent = agent;
        this.region =
                new LocalRegion(
                        this,
                        this,
                        world,
                        world.mistake == RegionMistake.STOPS_ONLY_WITH_ETCD
                                ? new RegionInquiry(() -> {})
                                : agent.inquiry);
        this.keeper = new RegionKeeper(region, world, agent.inquiry);
        this.keeperThread =
                new RegionThread(
                        world,
                        thread -> {
                            while (true) {
                                thread.sleep(
                                        Objects.requireNonNullElse(keeper.pass(), UNTIL_WOKEN));
                            }
                        });
        this.runners =
                Stream.of(
                                new SwitchOperation(region),
                                new PromoteOperation(region, world::wallClock))
                        .map(kind -> new RegionRunner(world, node.cluster, kind))
                        .toList();
    }

    /// Wakes the keeper as `RegionsFeature` does.
    void observe(Snapshot snapshot) {
        boolean isAsking = agent.inquiry.isOpen(snapshot.at());
        if (!snapshot.config().equals(observed) || (isAsking && !wasAsking)) {
            observed = snapshot.config();
            keeperThread.wake();
        }
        wasAsking = isAsking;
    }

    void kill() {
        keeperThread.kill();
        runners.forEach(RegionRunner::kill);
    }

    RegionStatus status() {
        return keeper.status(applied());
    }

    private ClusterConfig applied() {
        Snapshot snapshot = agent.snapshot();
        return snapshot == null ? ClusterConfig.DEFAULTS : snapshot.config();
    }

    @Override
    public Member self() {
        return Member.at(new MemberName(node.name), node.apiUrl());
    }

    @Override
    public ClusterKeys keys() {
        return RegionCluster.KEYS;
    }

    @Override
    public ClusterView view() throws UnavailableException {
        ClusterView view = node.cluster.view();
        if (view == null) {
            throw UnavailableException.ofEtcd("timeout");
        }
        return view;
    }

    @Override
    public ClusterView lastView() {
        Snapshot snapshot = agent.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        return view == null ? ClusterView.EMPTY : view;
    }

    @Override
    public boolean isPrimaryLeader() {
        return agent.isPrimary();
    }

    @Override
    public EtcdKv kv() {
        return node.cluster;
    }

    @Override
    public MemberClient members() {
        return new MemberClient(new RegionRequests(world, node), "Basic agent");
    }

    @Override
    public void record(EventKind kind, String member, String text, String actor) {
        world.trace.line(node.name, "event", text);
        if (kind == EventKind.PROMOTION_FORCED) {
            world.invariants.forced(node.cluster);
        }
    }

    @Override
    public @Nullable LeaderServer leaderServer() {
        Snapshot snapshot = agent.snapshot();
        if (snapshot == null || !(snapshot.lease() instanceof LeaderLease.Held)) {
            return null;
        }
        RegionServer server = node.server;
        RegionLink link = RegionLink.of(snapshot.config());
        boolean hasStepped =
                link != null
                        && link.role(snapshot.config().standbyCluster()) == RegionRole.STEPPING_DOWN
                        && server.isShutDownAsPrimary();
        if (!server.isRunning() && !hasStepped) {
            return null;
        }
        List<TimelineHistory.Entry> history = server.wal.history.entries();
        long copied = server.standbys().stream().mapToLong(it -> it.wal.end).max().orElse(0);
        return new LeaderServer(
                node.name,
                node.apiUrl(),
                node.name,
                5432,
                server.isPrimary(),
                server.wal.timeline.id(),
                hasStepped ? server.wal.end - RegionWal.RECORD_BYTES + 1 : server.wal.end,
                server.isStreaming(),
                !server.isPrimary() && !server.isStreaming(),
                lastView().members().size() > 1 ? Long.valueOf(copied) : null,
                history.isEmpty() ? 0 : history.getLast().switchPoint().value(),
                "",
                null);
    }

    @Override
    public RegionConfig appliedConfig() {
        return RegionConfig.parse(applied().json());
    }

    @Override
    public boolean isEtcdUnreachable() {
        Snapshot snapshot = agent.snapshot();
        return snapshot != null && snapshot.storeFailure() != null;
    }

    // The model has no checkpoints, backups or secrets.

    @Override
    public void checkpoint() {}

    @Override
    public ArchiveFetch fetchArchivedWal() {
        return new ArchiveFetch.Failed("the simulator has no repository");
    }

    @Override
    public List<String> activeOperations() {
        return List.of();
    }

    @Override
    public void cancelRoutineWork() {}

    @Override
    public Map<String, String> exportSecrets(List<String> names) {
        return Map.of();
    }

    @Override
    public void importSecrets(Map<String, String> exported) {}
}
