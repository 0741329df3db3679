package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The rules for a request to restart or reinitialize this member. Once the server is down, the
/// other rules take over. A restarted server therefore starts like any other, with client
/// connections blocked at first where that is required.
final class ServerRequestRules {

    private static final Duration CHECKPOINT_LIMIT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private ServerRequestRules() {}

    /// Returns the next step of a restart of the leader's running server, or null if there is
    /// nothing to do. A checkpoint is written first while clients continue to work, so that the
    /// shutdown is short.
    static @Nullable Decision leader(Observation seen) {
        ServerRequestProgress requestProgress = restart(seen);
        if (requestProgress == null) {
            return null;
        }
        ControlData control = seen.postgres().control();
        return switch (requestProgress.stage()) {
            case REQUESTED ->
                    // A standby leader accepts no writes, so it needs no checkpoint to shorten the
                    // outage.
                    seen.postgres().isStandby()
                            ? stop(seen, requestProgress, RuleId.RESTART_STOPS, StopMode.FAST)
                            : prepare(seen, requestProgress);
            case PREPARING ->
                    (control != null && !control.checkpoint().isBefore(requestProgress.from()))
                                    || Plans.passed(seen, requestProgress.since(), CHECKPOINT_LIMIT)
                            ? stop(seen, requestProgress, RuleId.RESTART_STOPS, StopMode.FAST)
                            : new Decision(
                                    RuleId.RESTART_PREPARES, "", Plans.alive(seen), POLL_INTERVAL);
            case STOPPING -> stop(seen, requestProgress, RuleId.RESTART_STOPS, StopMode.FAST);
            case STOPPED, COPYING -> null;
        };
    }

    /// Returns the next step of a request on a member that is not the leader, or null if the other
    /// rules apply.
    static @Nullable Decision standby(Observation seen, ClusterView view) {
        ServerRequestProgress requestProgress = seen.requestProgress();
        if (requestProgress == null) {
            return null;
        }
        boolean down = seen.postgres().process() instanceof ServerProcess.Down;
        return switch (requestProgress.request()) {
            case ServerRequest.Restart _ ->
                    down || requestProgress.stage() == ServerRequestProgress.RequestStage.STOPPED
                            ? null
                            : stop(seen, requestProgress, RuleId.RESTART_STOPS, StopMode.FAST);
            case ServerRequest.Reinitialize(boolean fromLeader) ->
                    down
                            ? reinitialize(seen, view, fromLeader)
                            : stop(
                                    seen,
                                    requestProgress,
                                    RuleId.REINITIALIZE_STOPS,
                                    StopMode.IMMEDIATE);
        };
    }

    private static @Nullable Decision reinitialize(
            Observation seen, ClusterView view, boolean fromLeader) {
        Member leader = view.leaderMember();
        if (leader == null
                || !seen.postgres().directory().holdsData()
                || !(view.initialization() instanceof Initialization.Done)) {
            // While a cluster is being bootstrapped, it is unknown whose data the copy would
            // contain.
            return null;
        }
        return ClonePlan.replace(
                seen,
                view,
                leader,
                fromLeader ? leader : ClonePlan.source(seen, view, leader),
                RuleId.REINITIALIZES,
                "");
    }

    /// Returns the next step of a request during a pause, or null if there is none. The other rules
    /// do nothing during a pause, so this method also starts the server again.
    static @Nullable Decision paused(Observation seen, ClusterView view) {
        ServerRequestProgress requestProgress = seen.requestProgress();
        if (requestProgress == null) {
            return null;
        }
        if (seen.postgres().task() instanceof ServerTask.Running) {
            return new Decision(
                    RuleId.PAUSED_MEMBER,
                    "a restart or reinitialize request is in progress",
                    Plans.alive(seen),
                    POLL_INTERVAL);
        }
        boolean led = seen.lease() instanceof LeaderLease.Held;
        boolean primary = seen.postgres().mayBePrimary();
        if (!seen.postgres().isDown()) {
            if (led && primary) {
                return leader(seen);
            }
            return led || primary ? null : standby(seen, view);
        }
        if (requestProgress.request() instanceof ServerRequest.Reinitialize) {
            return led ? null : standby(seen, view);
        }
        return start(seen, view, requestProgress, led);
    }

    private static @Nullable Decision start(
            Observation seen,
            ClusterView view,
            ServerRequestProgress requestProgress,
            boolean led) {
        if (!(seen.postgres().directory() instanceof DataDirectory.Ready)
                || requestProgress.stage() != ServerRequestProgress.RequestStage.STOPPED) {
            return null;
        }
        if (!requestProgress.wasPrimary()) {
            return starting(seen, new PostgresCommand.StartAsStandby(requestProgress.upstream()));
        }
        if (!led) {
            return null;
        }
        Decision synchronous = SynchronousRules.beforeStart(seen, view);
        return synchronous == null
                ? starting(seen, new PostgresCommand.StartAsPrimary())
                : synchronous;
    }

    private static Decision starting(Observation seen, PostgresCommand command) {
        return new Decision(
                RuleId.RESTART_STARTS, "", Plans.alive(seen, Plans.instance(command)), Plans.SOON);
    }

    /// Returns how long the leader's server may be unavailable before another member may take over.
    static Duration startTimeout(Observation seen) {
        ServerRequestProgress requestProgress = restart(seen);
        Duration usual = seen.config().primaryStartTimeout();
        if (requestProgress == null) {
            return usual;
        }
        Duration own = ((ServerRequest.Restart) requestProgress.request()).timeout();
        if (own != null) {
            return own;
        }
        // A timeout of zero means an immediate failover after a crash, but this server was stopped
        // on request.
        return usual.isZero() ? seen.timing().ttl() : usual;
    }

    private static @Nullable ServerRequestProgress restart(Observation seen) {
        ServerRequestProgress requestProgress = seen.requestProgress();
        return requestProgress != null && requestProgress.request() instanceof ServerRequest.Restart
                ? requestProgress
                : null;
    }

    private static Decision prepare(Observation seen, ServerRequestProgress progress) {
        ServerStatus status = seen.postgres().status();
        Lsn position = status == null ? Lsn.ZERO : status.position();
        return new Decision(
                        RuleId.RESTART_PREPARES,
                        "",
                        Plans.alive(seen, Plans.instance(new PostgresCommand.Checkpoint())),
                        POLL_INTERVAL)
                .remembering(
                        new MemoryUpdate.ServerRequestStep(
                                progress.at(
                                        ServerRequestProgress.RequestStage.PREPARING,
                                        position,
                                        seen.now())));
    }

    private static Decision stop(
            Observation seen, ServerRequestProgress progress, RuleId rule, StopMode mode) {
        boolean serves = rule == RuleId.RESTART_STOPS && seen.postgres().status() != null;
        StopOptions options =
                seen.postgres().isPrimary()
                                && progress.request() instanceof ServerRequest.Restart restart
                        ? restart.options()
                        : StopOptions.UNCONDITIONAL;
        Decision pause =
                serves
                        ? PoolerRules.pause(
                                seen, progress.ticket().at(), options, RuleId.RESTART_PREPARES)
                        : null;
        if (pause != null) {
            return pause;
        }
        String refusal = PoolerRules.refusal(seen, progress.ticket().at(), options);
        if (refusal != null) {
            return new Decision(RuleId.RESTART_REFUSED, refusal, Plans.alive(seen), Plans.NO_DELAY)
                    .remembering(
                            new MemoryUpdate.ServerRequestStep(
                                    progress.ended(
                                            new ServerRequestSlot.ServerRequestResult.Failed(
                                                    refusal))));
        }
        Decision stop =
                new Decision(
                        rule,
                        "",
                        Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(mode))),
                        POLL_INTERVAL);
        return progress.stage() == ServerRequestProgress.RequestStage.STOPPING
                ? stop
                : stop.remembering(
                        new MemoryUpdate.ServerRequestStep(
                                progress.at(
                                        ServerRequestProgress.RequestStage.STOPPING, seen.now())));
    }
}
