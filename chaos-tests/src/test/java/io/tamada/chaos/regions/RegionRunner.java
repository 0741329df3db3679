package io.tamada.chaos.regions;

import io.tamada.core.time.Monotonic;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.OperationTransitions;
import io.tamada.features.operations.model.OperationTransitions.FollowUp;
import io.tamada.features.operations.model.OperationTransitions.StepTransition;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCalls;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// Runs the operations of one kind on one agent, with the real state machine and the real steps.
final class RegionRunner {

    private static final Duration IDLE_INTERVAL = Duration.ofMillis(500);

    /// The shortest intervals of the real steps would only slow the simulation down.
    private static final Duration MIN_INTERVAL = Duration.ofMillis(200);

    private final RegionWorld world;
    private final RegionCluster cluster;
    private final OperationKind kind;
    private final RegionThread thread;

    /// The step and the direction for which [#deadline] applies.
    private String timedStep = "";

    private Monotonic deadline;

    RegionRunner(RegionWorld world, RegionCluster cluster, OperationKind kind) {
        this.world = world;
        this.cluster = cluster;
        this.kind = kind;
        this.deadline = world.now();
        this.thread =
                new RegionThread(
                        world,
                        self -> {
                            while (true) {
                                self.pass(move());
                            }
                        });
    }

    void kill() {
        thread.kill();
        cluster.runners.remove(kind.name(), this);
    }

    /// Makes one check and the execution that it asks for, and returns the time until the next.
    private Duration move() {
        DurableOperation stored = cluster.active(kind.name());
        if (stored == null
                || !cluster.hasEtcd
                || !equals(cluster.runners.getOrDefault(kind.name(), this))) {
            return IDLE_INTERVAL;
        }
        OperationStep step = Objects.requireNonNull(stored.currentStep());
        StepAction forward = Objects.requireNonNull(kind.actions().get(step.action()));
        StepAction action = stored.state().isUndoing() ? forward.undo() : forward;
        if (!action.canRunHere(stored, step)) {
            cluster.runners.remove(kind.name(), this);
            return IDLE_INTERVAL;
        }
        cluster.runners.put(kind.name(), this);
        try {
            StepTransition next = check(stored, step, action);
            if (cluster.replace(stored, next.operation()) && next.followUp() == FollowUp.EXECUTE) {
                var _ =
                        cluster.replace(
                                next.operation(),
                                StepCalls.execute(action, next.operation()).operation());
            }
            return next.followUp() == FollowUp.CONTINUE
                    ? world.upTo(300)
                    : Collections.max(List.of(MIN_INTERVAL, kind.checkInterval(step)));
        } catch (InterruptedException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private StepTransition check(DurableOperation stored, OperationStep step, StepAction action)
            throws InterruptedException {
        String current = stored.id() + step.action() + stored.state();
        if (!current.equals(timedStep)) {
            timedStep = current;
            deadline = world.now().plus(step.timeout());
        }
        StepTransition checked =
                OperationTransitions.afterCheck(stored, StepCalls.check(action, stored));
        DurableOperation after = checked.operation();
        if (after.state() == stored.state()
                && after.currentIndex() == stored.currentIndex()
                && world.now().isAtOrAfter(deadline)) {
            timedStep = "";
            return OperationTransitions.afterTimeout(after);
        }
        return checked;
    }
}
