package io.tamada.features.operations;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.codec.SyncCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The HA loops of all members of a [ModelCluster], and the commits of its application. The loops
/// obey what an operation can write to etcd: the restore barrier, the version, and the dynamic
/// configuration.
final class ModelHaLoops {
    /// The cycles after which the leader has applied a change of `standby_cluster`.
    private static final int ROLE_DELAY = 3;

    private final ModelCluster cluster;
    private int roleDelay;
    private @Nullable SyncState publishedSync;

    ModelHaLoops(ModelCluster cluster) {
        this.cluster = cluster;
    }

    void cycle() {
        if (cluster.stored().restore().stoppedBy() != null) {
            stopOneServer();
            return;
        }
        List<ModelMember> managed = new ArrayList<>();
        for (ModelMember member : cluster.upMembers()) {
            if (cluster.parts.stream().noneMatch(part -> part.takesOver(member))) {
                managed.add(member);
                runLoop(member);
            }
        }
        ModelMember leader = cluster.runningLeader();
        if (leader == null) {
            return;
        }
        applyRole(leader);
        publishSynchronousStandbys(leader);
        for (ModelMember standby : managed) {
            if (standby.isRunning && !standby.lags && standby.recovery <= ModelMember.STREAMING) {
                standby.data = leader.data;
            }
        }
        if (!cluster.isInRecovery && cluster.parts.stream().allMatch(ModelPart::admitsClients)) {
            cluster.write(data -> data);
        }
    }

    /// With `synchronous_mode: on`, the last streaming standby is the synchronous one. A test
    /// that writes the key `sync` itself keeps control of it.
    private void publishSynchronousStandbys(ModelMember leader) {
        SynchronousMode mode = cluster.config().synchronous().mode();
        List<String> streaming =
                cluster.standbys().stream()
                        .filter(cluster::isStreaming)
                        .map(it -> it.name)
                        .toList();
        if (mode == SynchronousMode.OFF || cluster.isInRecovery || streaming.isEmpty()) {
            return;
        }
        List<String> names = mode == SynchronousMode.ON ? List.of(streaming.getLast()) : streaming;
        SyncState stored = cluster.stored().sync();
        var state = new SyncState(leader.name, names, names.size() - 1);
        if (Objects.equals(stored, publishedSync) && !state.equals(stored)) {
            cluster.put("sync", SyncCodec.encode(state).text());
            publishedSync = cluster.stored().sync();
        }
    }

    /// The standbys stop after the primary.
    private void stopOneServer() {
        for (ModelMember member : cluster.upMembers()) {
            member.isHeld = true;
            member.recovery = 0;
        }
        Stream.concat(Stream.ofNullable(cluster.runningLeader()), cluster.standbys().stream())
                .findFirst()
                .ifPresent(cluster::stop);
    }

    private void runLoop(ModelMember member) {
        boolean isLeader = member.equals(cluster.leader());
        member.recovery = isLeader && member.isRunning ? 0 : Math.max(0, member.recovery - 1);
        member.isHeld =
                member.data != null
                        && isExcluded(member.data.timeline())
                        && isExcluded(cluster.timeline());
        if (member.isHeld) {
            cluster.stop(member);
        } else if (!member.isRunning) {
            start(member);
        } else if (cluster.leader() == null && mayLead(member)) {
            elect(member);
        }
    }

    private boolean isExcluded(int timeline) {
        return cluster.stored().restore().excludes(new Timeline(timeline));
    }

    private void start(ModelMember member) {
        ModelMember source = cluster.runningLeader();
        if (member.data == null && source != null) {
            // A clone takes two cycles, and streams as soon as it is complete.
            member.hasGivenUp = member.cannotBeCloned;
            member.data = member.isCloning ? source.data : null;
            member.isCloning = !member.isCloning && !member.cannotBeCloned;
        }
        ModelData data = member.data;
        if (data != null && member.recovery <= ModelMember.ACCEPTING && !member.failsToStart) {
            member.isRunning = true;
            member.isCleanPrimary = false;
            member.starts++;
            if (member.equals(cluster.leader()) && data.timeline() != cluster.timeline()) {
                begin(data);
            }
        }
    }

    private boolean mayLead(ModelMember member) {
        ClusterConfig config = cluster.config();
        ModelData data = member.data;
        return data != null
                && !member.lags
                && !isExcluded(data.timeline())
                && data.commits() >= cluster.data().commits()
                && !config.pause()
                && config.automaticFailover();
    }

    void elect(ModelMember member) {
        cluster.setLeader(member);
        if (!cluster.isInRecovery) {
            promote(member);
        }
    }

    private void applyRole(ModelMember leader) {
        if (cluster.isInRecovery == cluster.config().standbyCluster()) {
            roleDelay = 0;
        } else if (++roleDelay >= ROLE_DELAY) {
            roleDelay = 0;
            cluster.isInRecovery = !cluster.isInRecovery;
            if (!cluster.isInRecovery) {
                promote(leader);
            }
        }
    }

    private void promote(ModelMember leader) {
        ModelData data = Objects.requireNonNull(leader.data);
        Timeline claimed = cluster.stored().claimedTimeline();
        int next = Math.max(data.timeline(), claimed == null ? 1 : claimed.id()) + 1;
        cluster.put("timeline", Integer.toString(next));
        begin(data.onTimeline(next));
    }

    private void begin(ModelData data) {
        cluster.receive(data);
        cluster.parts.forEach(part -> part.timelineBegun(data));
    }
}
