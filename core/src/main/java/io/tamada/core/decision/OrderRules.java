package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.order.Order;
import io.tamada.core.order.OrderBoard;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.Operation;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The rules for a request to restart or reinitialize this member. Once the server is down, the
/// other rules take over. A restarted server therefore starts like any other, with client
/// connections blocked at first where that is required.
final class OrderRules {

    private static final Duration CHECKPOINT_LIMIT = Duration.ofSeconds(60);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    private OrderRules() {}

    /// Returns the next step of a restart of the leader's running server, or null if there is
    /// nothing to do. A checkpoint is written first while clients continue to work, so that the
    /// shutdown is short.
    static @Nullable Decision leader(Observation seen) {
        OrderProgress orderProgress = restart(seen);
        if (orderProgress == null) {
            return null;
        }
        ControlData control = seen.postgres().control();
        return switch (orderProgress.stage()) {
            case ASKED ->
                    // A standby leader accepts no writes, so it needs no checkpoint to shorten the
                    // outage.
                    seen.postgres().isStandby()
                            ? stop(seen, orderProgress, RuleId.RESTART_STOPS, StopMode.FAST)
                            : prepare(seen, orderProgress);
            case PREPARING ->
                    (control != null && !control.checkpoint().isBefore(orderProgress.from()))
                                    || Plans.passed(seen, orderProgress.since(), CHECKPOINT_LIMIT)
                            ? stop(seen, orderProgress, RuleId.RESTART_STOPS, StopMode.FAST)
                            : new Decision(
                                    RuleId.RESTART_PREPARES, "", Plans.alive(seen), LOOK_AGAIN);
            case STOPPING -> stop(seen, orderProgress, RuleId.RESTART_STOPS, StopMode.FAST);
            case STOPPED, COPYING -> null;
        };
    }

    /// Returns the next step of a request on a member that is not the leader, or null if the other
    /// rules apply.
    static @Nullable Decision standby(Observation seen, ClusterView view) {
        OrderProgress orderProgress = seen.orderProgress();
        if (orderProgress == null) {
            return null;
        }
        boolean down = seen.postgres().process() instanceof ServerProcess.Down;
        return switch (orderProgress.order()) {
            case Order.Restart _ ->
                    down || orderProgress.stage() == OrderProgress.Stage.STOPPED
                            ? null
                            : stop(seen, orderProgress, RuleId.RESTART_STOPS, StopMode.FAST);
            case Order.Reinitialize(boolean fromLeader) ->
                    down
                            ? copy(seen, view, fromLeader)
                            : stop(
                                    seen,
                                    orderProgress,
                                    RuleId.REINITIALIZE_STOPS,
                                    StopMode.IMMEDIATE);
        };
    }

    private static @Nullable Decision copy(Observation seen, ClusterView view, boolean fromLeader) {
        Member leader = view.leaderMember();
        if (leader == null
                || !(seen.postgres().directory() instanceof DataDirectory.Ready)
                || !(view.initialization() instanceof Initialization.Done)) {
            // While a cluster is being bootstrapped, it is unknown whose data the copy would
            // contain.
            return null;
        }
        return CopyPlan.replace(
                seen,
                view,
                leader,
                fromLeader ? leader : CopyPlan.source(seen, view, leader),
                RuleId.REINITIALIZES,
                "");
    }

    /// Returns the next step of a request during a pause, or null if there is none. The other rules
    /// do nothing during a pause, so this method also starts the server again.
    static @Nullable Decision paused(Observation seen, ClusterView view) {
        OrderProgress orderProgress = seen.orderProgress();
        if (orderProgress == null) {
            return null;
        }
        if (seen.postgres().operation() instanceof Operation.Running) {
            return new Decision(
                    RuleId.PAUSED_MEMBER, "an order is carried out", Plans.alive(seen), LOOK_AGAIN);
        }
        boolean led = seen.lease() instanceof LeaderLease.Held;
        boolean primary = seen.postgres().mayBePrimary();
        if (!seen.postgres().isDown()) {
            if (led && primary) {
                return leader(seen);
            }
            return led || primary ? null : standby(seen, view);
        }
        if (orderProgress.order() instanceof Order.Reinitialize) {
            return led ? null : standby(seen, view);
        }
        return start(seen, view, orderProgress, led);
    }

    private static @Nullable Decision start(
            Observation seen, ClusterView view, OrderProgress orderProgress, boolean led) {
        if (!(seen.postgres().directory() instanceof DataDirectory.Ready)
                || orderProgress.stage() != OrderProgress.Stage.STOPPED) {
            return null;
        }
        if (!orderProgress.wasPrimary()) {
            return starting(seen, new PostgresCommand.StartAsStandby(orderProgress.upstream()));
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
    static Duration startPatience(Observation seen) {
        OrderProgress orderProgress = restart(seen);
        Duration usual = seen.config().primaryStartTimeout();
        if (orderProgress == null) {
            return usual;
        }
        Duration own = ((Order.Restart) orderProgress.order()).patience();
        if (own != null) {
            return own;
        }
        // A timeout of zero means an immediate failover after a crash, but this server was stopped
        // on request.
        return usual.isZero() ? seen.timing().ttl() : usual;
    }

    private static @Nullable OrderProgress restart(Observation seen) {
        OrderProgress orderProgress = seen.orderProgress();
        return orderProgress != null && orderProgress.order() instanceof Order.Restart
                ? orderProgress
                : null;
    }

    private static Decision prepare(Observation seen, OrderProgress order) {
        ServerStatus status = seen.postgres().status();
        Lsn position = status == null ? Lsn.ZERO : status.position();
        return new Decision(
                        RuleId.RESTART_PREPARES,
                        "",
                        Plans.alive(seen, Plans.instance(new PostgresCommand.Checkpoint())),
                        LOOK_AGAIN)
                .remembering(
                        new Remember.Order(
                                order.at(OrderProgress.Stage.PREPARING, position, seen.now())));
    }

    private static Decision stop(
            Observation seen, OrderProgress order, RuleId rule, StopMode mode) {
        boolean serves = rule == RuleId.RESTART_STOPS && seen.postgres().status() != null;
        StopOptions options =
                seen.postgres().isPrimary() && order.order() instanceof Order.Restart restart
                        ? restart.options()
                        : StopOptions.UNCONDITIONAL;
        Decision pause =
                serves
                        ? PoolerRules.pause(
                                seen, order.ticket().at(), options, RuleId.RESTART_PREPARES)
                        : null;
        if (pause != null) {
            return pause;
        }
        String refusal = PoolerRules.refusal(seen, order.ticket().at(), options);
        if (refusal != null) {
            return new Decision(RuleId.RESTART_REFUSED, refusal, Plans.alive(seen), Plans.AT_ONCE)
                    .remembering(
                            new Remember.Order(
                                    order.ended(new OrderBoard.Outcome.Failed(refusal))));
        }
        Decision stop =
                new Decision(
                        rule,
                        "",
                        Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(mode))),
                        LOOK_AGAIN);
        return order.stage() == OrderProgress.Stage.STOPPING
                ? stop
                : stop.remembering(
                        new Remember.Order(order.at(OrderProgress.Stage.STOPPING, seen.now())));
    }
}
