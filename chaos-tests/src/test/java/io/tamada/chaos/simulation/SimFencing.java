package io.tamada.chaos.simulation;

import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.fencing.FencingStatus.LayerState;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.port.Fencing;
import io.tamada.core.time.Monotonic;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The agent's end of the guard's socket. A message takes a moment and arrives, in the order of
/// sending, even when its sender is stopped or killed meanwhile; its answer may be waited for in
/// vain. A guard that
/// has died is started anew and hears of the last deadline.
final class SimFencing implements Fencing {

    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT_NANOS = 300 * MILLI;
    private static final long REPAIR_INTERVAL_NANOS = 500 * MILLI;

    private final SimWorld world;
    private final Node node;
    private final SimAgent agent;
    private final SplittableRandom random;
    private final FencingMode mode;
    private WriteDeadline.@Nullable Term last;
    private @Nullable Monotonic missingSince;
    private long repairs;
    private long lastArrivalNanos;

    SimFencing(SimWorld world, Node node, SimAgent agent, SplittableRandom random) {
        this.world = world;
        this.node = node;
        this.agent = agent;
        this.random = random;
        this.mode = world.options().cluster().guard();
    }

    /// Sees to it that there is a guard, from the agent's start on.
    void watch() {
        if (mode == FencingMode.OFF || agent.process().isDead()) {
            return;
        }
        if (!agent.process().isStopped()) {
            repair();
        }
        node.machine().after(REPAIR_INTERVAL_NANOS, this::watch);
    }

    private void repair() {
        if (guard() != null) {
            missingSince = null;
            return;
        }
        if (node.startGuard()) {
            repairs++;
            missingSince = null;
            WriteDeadline.Term known = last;
            if (known != null) {
                send(guard -> guard.hearDeadline(known), () -> {});
            }
            agent.wake();
        } else if (missingSince == null) {
            missingSince = node.clock().now();
            agent.wake();
        }
    }

    private @Nullable SimGuard guard() {
        SimGuard guard = node.guard();
        return guard != null && guard.isAlive() ? guard : null;
    }

    @Override
    public FencingStatus observe() {
        if (mode == FencingMode.OFF) {
            return FencingStatus.OFF;
        }
        SimGuard guard = guard();
        if (guard == null) {
            Monotonic since = missingSince == null ? node.clock().now() : missingSince;
            return new FencingStatus(
                    Layer.unavailable(mode, "the guard has ended", since), Layer.OFF);
        }
        LayerState state =
                guard.hasFired()
                        ? LayerState.FIRED
                        : guard.isArmed() ? LayerState.ARMED : LayerState.READY;
        return new FencingStatus(new Layer(mode, state, null, null, 0, repairs), Layer.OFF);
    }

    @Override
    public Armed arm(WriteDeadline.Term term) {
        if (mode == FencingMode.OFF) {
            return new Armed.Confirmed();
        }
        last = term;
        if (guard() == null) {
            return without("the guard has ended");
        }
        return confirmed(guard -> guard.hearDeadline(term))
                ? new Armed.Confirmed()
                : without("the guard has not answered");
    }

    private Armed without(String reason) {
        return mode == FencingMode.REQUIRED
                ? new Armed.Refused(reason)
                : new Armed.Incomplete(reason);
    }

    @Override
    public boolean disarm() {
        last = null;
        return mode == FencingMode.OFF || guard() == null || confirmed(SimGuard::standDown);
    }

    private boolean confirmed(Consumer<SimGuard> message) {
        agent.stallMaybe();
        SimProcess process = agent.process();
        boolean[] answered = new boolean[1];
        long token = process.beginWait();
        send(
                message,
                () -> {
                    answered[0] = true;
                    process.finish(token);
                });
        process.await(token, TIMEOUT_NANOS);
        agent.stallMaybe();
        return answered[0];
    }

    private void send(Consumer<SimGuard> message, Runnable answer) {
        SimGuard receiver = guard();
        long arrival = Math.max(world.nowNanos() + moment(), lastArrivalNanos);
        lastArrivalNanos = arrival;
        node.machine()
                .after(
                        arrival - world.nowNanos(),
                        () -> {
                            if (receiver != null && receiver.isAlive()) {
                                message.accept(receiver);
                                node.machine().after(moment(), answer);
                            }
                        });
    }

    private long moment() {
        return 20 * MICRO + random.nextLong(random.nextInt(20) == 0 ? 20 * MILLI : 300 * MICRO);
    }
}
