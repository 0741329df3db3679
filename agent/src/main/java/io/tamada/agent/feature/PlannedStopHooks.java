package io.tamada.agent.feature;

import io.tamada.agent.feature.FeatureSupervisor.PendingCall;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.Member;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.port.Poolers;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.PlannedStopHook;
import io.tamada.features.api.PlannedStopHook.PlannedStop;
import io.tamada.rest.control.PlannedStopReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Connects the HA loop to the features that implement [PlannedStopHook]. The loop starts an
/// attempt and polls for its result in every cycle. It compares the deadline itself, so no thread
/// of a feature has to work for the stop to proceed.
public final class PlannedStopHooks implements Poolers, PlannedStopReport {

    /// The deadline is `tamada.pooling.pause_budget` plus this time. It exceeds the sum of the
    /// pooler's own timeouts, so that a slow refusal is not mistaken for a hang.
    static final Duration GRACE = Duration.ofSeconds(12);

    /// A pooler waits up to 22 seconds for its clients to resume before it describes the stop.
    private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(25);

    private static final String BEFORE_STOP = "beforeStop";

    private final FeatureHost host;
    private final SnapshotHolder snapshots;
    private final TimeSource clock;
    private final Runnable wakeLoop;

    // Only the HA loop's thread uses these two fields.
    private @Nullable PauseAttempt attempt;
    private @Nullable PoolerPause result;

    public PlannedStopHooks(
            FeatureHost host, SnapshotHolder snapshots, TimeSource clock, Runnable wakeLoop) {
        this.host = host;
        this.snapshots = snapshots;
        this.clock = clock;
        this.wakeLoop = wakeLoop;
    }

    private record PauseAttempt(
            Monotonic occasion, Duration timeout, Monotonic deadline, List<HookCall> calls) {}

    @Override
    public void pause(Monotonic occasion, boolean abortTransactions) {
        Snapshot now = snapshots.latest();
        if (now == null
                || now.view() == null
                || (attempt != null && attempt.occasion().equals(occasion))) {
            return;
        }
        Duration timeout = now.config().pooling().pauseBudget().plus(GRACE);
        List<HookCall> calls = new ArrayList<>();
        for (HostedFeature feature : host.hosted()) {
            if (feature.running() instanceof PlannedStopHook hook) {
                HookCall call = new HookCall(feature.supervisor());
                call.start(hook, new PlannedStop(occasion, abortTransactions, now, call::answer));
                calls.add(call);
            }
        }
        attempt = new PauseAttempt(occasion, timeout, clock.now().plus(timeout), calls);
        if (calls.isEmpty()) {
            wakeLoop.run();
        }
    }

    @Override
    public @Nullable PoolerPause observe() {
        PauseAttempt current = attempt;
        if (current == null || (result != null && result.occasion().equals(current.occasion()))) {
            return result;
        }
        Monotonic now = clock.now();
        if (now.isAtOrAfter(current.deadline())) {
            current.calls().forEach(call -> call.abandon(current.timeout()));
        }
        String refusal = null;
        for (HookCall call : current.calls()) {
            HookResult answer = call.answer.get();
            if (answer == null) {
                return result;
            }
            refusal = refusal == null ? answer.refusal() : refusal;
        }
        result = new PoolerPause(current.occasion(), now, refusal);
        return result;
    }

    @Override
    public String describe(Member stopped, Duration timeout) {
        List<PendingCall<String>> calls = new ArrayList<>();
        for (HostedFeature feature : host.hosted()) {
            if (feature.running() instanceof PlannedStopHook hook) {
                calls.add(
                        feature.supervisor()
                                .submit(
                                        "describeStop",
                                        DESCRIBE_TIMEOUT,
                                        () -> hook.describeStop(stopped, timeout)));
            }
        }
        return calls.stream()
                .map(PendingCall::await)
                .filter(Objects::nonNull)
                .collect(Collectors.joining());
    }

    private record HookResult(@Nullable String refusal) {}

    /// One hook's part of an attempt. Only its first answer is used.
    private final class HookCall {

        private final FeatureSupervisor supervisor;
        private final AtomicReference<@Nullable HookResult> answer = new AtomicReference<>();
        private @Nullable Thread thread;

        HookCall(FeatureSupervisor supervisor) {
            this.supervisor = supervisor;
        }

        void start(PlannedStopHook hook, PlannedStop stop) {
            thread =
                    supervisor.start(
                            BEFORE_STOP,
                            () -> {
                                try {
                                    hook.beforeStop(stop);
                                } finally {
                                    answer(null);
                                }
                            });
        }

        void answer(@Nullable String refusal) {
            if (answer.compareAndSet(null, new HookResult(refusal))) {
                wakeLoop.run();
            }
        }

        void abandon(Duration timeout) {
            if (answer.compareAndSet(null, new HookResult(null))) {
                supervisor.problem(
                        "thread " + BEFORE_STOP,
                        "did not answer within %d ms, so the planned stop did not wait for it"
                                .formatted(timeout.toMillis()));
                // An interrupt closes the channel in which a thread is blocked, which can block
                // too.
                Thread hung = Objects.requireNonNull(thread);
                supervisor.start("interrupt", hung::interrupt);
            }
        }
    }
}
