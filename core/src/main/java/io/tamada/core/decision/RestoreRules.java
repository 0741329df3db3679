package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The rules that keep a server stopped during an in-place restore or a major upgrade. They take
/// precedence over a pause, and none of their plans acquires the leader lock or starts a server.
///
/// After the restored primary has started, the other rules apply again, and
/// [RestoreBarrier#whyNotEligible] keeps members with earlier data out of the leader race.
final class RestoreRules {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private RestoreRules() {}

    /// Returns why the local server must stay stopped, or null if the other rules apply.
    static @Nullable String whyStopped(Observation seen, ClusterView view) {
        RestoreBarrier barrier = view.restore();
        DataDirectory directory = seen.postgres().directory();
        if (directory.equals(DataDirectory.Interrupted.RESTORE)) {
            return "the restored data is being moved into the data directory";
        } else if (directory.equals(DataDirectory.Interrupted.UPGRADE)) {
            return "the data directory is being changed to another major version";
        } else if (directory instanceof DataDirectory.Unusable) {
            return null;
        } else if (barrier.stoppedBy() != null) {
            return "operation " + barrier.stoppedBy();
        } else if (isSuperseded(seen, view)) {
            return "this member still has the data from before the change of the major version";
        }
        // The restored primary writes the history key as soon as it runs, and reports its state
        // just afterward. A standby that started in between would serve the abandoned data.
        Timeline own = timeline(seen.postgres());
        Member leader = view.leaderMember();
        boolean isPending =
                view.awaitsRestoredPrimary()
                        || (seen.lease() instanceof LeaderLease.HeldByOther
                                && seen.postgres().isDown()
                                && leader != null
                                && leader.state() == MemberState.STARTING
                                && barrier.excludes(own));

        return isPending && (own == null || barrier.excludes(own))
                ? "the restored primary has not started on timeline %s yet"
                        .formatted(barrier.minimumTimeline())
                : null;
    }

    static Decision decide(Observation seen, ClusterView view, String because) {
        LocalPostgres postgres = seen.postgres();
        if (seen.lease() instanceof LeaderLease.PreviousRun) {
            return LeaseHolderRules.previousRun(seen, view);
        } else if (postgres.task() instanceof ServerTask.Running running
                && running.kind() == ServerTask.TaskKind.STOP) {
            return ServerTaskRules.decide(seen, running);
        }
        boolean leads = seen.lease() instanceof LeaderLease.Held;
        boolean isRunning = !postgres.isDown() || postgres.task() instanceof ServerTask.Running;
        if (isRunning && !leads && postgres.mayBePrimary()) {
            return new Decision(
                    RuleId.RESTORE_STOPS_SERVER,
                    because,
                    Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE))),
                    Plans.SOON);
        } else if (isRunning && (leads || !isPrimaryStillRunning(view))) {
            return Plans.stop(seen, RuleId.RESTORE_STOPS_SERVER, because);
        } else if (leads && postgres.directory() instanceof DataDirectory.Empty empty) {
            return BootstrapRules.withoutData(seen, view, empty);
        } else if (leads && blocksSourceMember(seen, view)) {
            return new Decision(
                    RuleId.RESTORE_WAITS,
                    because,
                    Plans.stepDown(seen, "another member has the data of the present version"),
                    Plans.NO_DELAY);
        }
        return new Decision(
                RuleId.RESTORE_WAITS,
                because,
                Plans.alive(seen),
                Plans.shorter(Plans.loopWait(seen), POLL_INTERVAL));
    }

    /// Whether this member has the data from before the change of the major version. Its WAL
    /// positions say nothing about the present data.
    static boolean isSuperseded(Observation seen, ClusterView view) {
        VersionChange change = view.versionChange();
        ControlData control = seen.postgres().control();
        return change != null && control != null && change.formerSystem().equals(control.system());
    }

    /// Whether this member's leader lock would keep the only member with valid data from starting.
    private static boolean blocksSourceMember(Observation seen, ClusterView view) {
        VersionChange change = view.versionChange();
        return change != null
                && isSuperseded(seen, view)
                && !change.source().equals(seen.self().name());
    }

    /// The standbys stop after the primary, so that they have all of its WAL. If the restore is
    /// undone because the leader has failed, one of them then takes over without a loss.
    private static boolean isPrimaryStillRunning(ClusterView view) {
        Member leader = view.leaderMember();
        return view.restore().stoppedBy() != null
                && leader != null
                && (leader.state() == MemberState.RUNNING
                        || leader.state() == MemberState.STOPPING);
    }

    /// Returns null if the member has no usable data.
    private static @Nullable Timeline timeline(LocalPostgres postgres) {
        ServerStatus status = postgres.status();
        ControlData control = postgres.control();
        return status != null
                ? status.timeline()
                : control == null ? null : control.newestTimeline();
    }
}
