package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore.ClusterReadResult;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.RestoreBarrierStore;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Models an upgrade in place, which is started again until it succeeds. The transactions in etcd
/// and the HA loops are real. The steps of the operation and the work on the files are simulated.
final class SimUpgrade {

    private static final long POLL_NANOS = 200_000_000L;
    private static final long STOP_TIMEOUT_NANOS = 60_000_000_000L;
    private static final long PG_UPGRADE_NANOS = 8_000_000_000L;
    private static final SystemIdentifier UPGRADED = new SystemIdentifier("8000000000000000000");

    private record Attempt(Node source, Timeline timeline, long beganAtNanos) {}

    private final SimWorld world;
    private final PatroniControlStore store;
    private final RestoreBarrierStore barrier;

    private @Nullable Attempt attempt;

    /// The shutdown checkpoint of the source; null until its data is marked for `pg_upgrade`.
    private @Nullable ControlData former;

    private long markedAtNanos;
    private int attempts;

    SimUpgrade(SimWorld world) {
        this.world = world;
        var kv = new DirectKv(world.etcd());
        store = new PatroniControlStore(kv, SimWorld.NAMESPACE, SimWorld.SCOPE);
        barrier = new RestoreBarrierStore(kv, new ClusterKeys(SimWorld.NAMESPACE, SimWorld.SCOPE));
    }

    int attempts() {
        return attempts;
    }

    boolean isComplete() {
        return world.instances().stream().allMatch(it -> UPGRADED.equals(systemOf(it)));
    }

    void poll() {
        if (world.etcd().hasLeader()
                && store.read(Duration.ZERO) instanceof ClusterReadResult.Seen seen) {
            ClusterView view = seen.view();
            VersionChange change = view.versionChange();
            if (change != null) {
                world.nodes().forEach(node -> reconcile(node, change, view));
            } else if (attempt != null) {
                proceed(attempt, view);
            } else {
                begin(view);
            }
        }
        if (!isComplete()) {
            world.scheduler().after(POLL_NANOS, this::poll);
        }
    }

    private void begin(ClusterView view) {
        Member primary = view.runningPrimary();
        Timeline claimed = view.claimedTimeline();
        if (primary == null) {
            return;
        }
        Node source = world.node(primary.name());
        if (!isResponsive(source) || !source.instance().acceptsWrites()) {
            return;
        } else if (claimed == null) {
            var _ = barrier.claimTimeline(view, view.history().current());
        } else if (barrier.stopServers(view, "upgrade") instanceof WriteResult.Done) {
            attempt = new Attempt(source, claimed, world.nowNanos());
            attempts++;
            world.report().fault(FaultKind.RESTART_ORDERED);
            world.trace().line(source.name(), "upgrade", "stopping the servers");
        }
    }

    private void proceed(Attempt current, ClusterView view) {
        Node source = current.source();
        if (source.agent() == null
                || !current.timeline().equals(view.claimedTimeline())
                || world.nowNanos() - current.beganAtNanos() > STOP_TIMEOUT_NANOS) {
            undo(source, view);
        } else if (!isKeptStopped(source)) {
            return;
        } else if (former == null) {
            if (source.instance().asDataDirectory() instanceof DataDirectory.Ready ready
                    && ready.control().state() == ControlState.SHUT_DOWN) {
                former = ready.control();
                markedAtNanos = world.nowNanos();
                source.instance().interrupted(DataDirectory.Interrupted.UPGRADE.operation());
            } else {
                undo(source, view);
            }
        } else if (world.nowNanos() - markedAtNanos > PG_UPGRADE_NANOS) {
            Lsn end = former.checkpoint();
            var change =
                    new VersionChange(
                            UPGRADED,
                            18,
                            source.instance().name,
                            former.system(),
                            17,
                            end,
                            null,
                            0);
            world.trace().line(source.name(), "upgrade", "switching the version");
            var _ = barrier.switchVersion(view, change, end);
        }
    }

    private void undo(Node source, ClusterView view) {
        if (barrier.releaseServers(view) instanceof WriteResult.Done) {
            world.trace().line(source.name(), "upgrade", "undone");
            if (former != null) {
                source.instance().unmark();
            }
            former = null;
            attempt = null;
        }
    }

    private void reconcile(Node node, VersionChange change, ClusterView view) {
        SimInstance instance = node.instance();
        boolean isFormer = change.formerSystem().equals(systemOf(instance));
        // A writer without the leader lock is left to the general invariants and their exceptions.
        boolean leads = view.leader() != null && view.leader().name().equals(instance.name);
        if (isFormer && leads && instance.acceptsWrites()) {
            world.violation(
                    Violation.Kind.FORMER_VERSION_WRITES,
                    node.name() + " accepts writes with the data of the former version");
        } else if (isFormer && node.hasRefusedData()) {
            world.violation(
                    Violation.Kind.FORMER_VERSION_REFUSED,
                    node.name()
                            + " takes the data of the former version for that of another cluster");
        } else if (!isKeptStopped(node)) {
            return;
        } else if (instance.name.equals(change.source()) && former != null) {
            instance.upgrade(UPGRADED);
            former = null;
        } else if (isFormer && view.runningPrimary() != null) {
            instance.wipe();
        }
    }

    private static @Nullable SystemIdentifier systemOf(SimInstance instance) {
        return instance.asDataDirectory() instanceof DataDirectory.Ready ready
                ? ready.control().system()
                : null;
    }

    private boolean isResponsive(Node node) {
        SimAgent agent = node.agent();
        return agent != null
                && !agent.process().isStopped()
                && world.network().isOpenBothWays(node.index(), world.network().etcd());
    }

    private boolean isKeptStopped(Node node) {
        return isResponsive(node)
                && Objects.requireNonNull(node.agent()).isWaitingForRestore()
                && !node.instance().isRunning();
    }
}
