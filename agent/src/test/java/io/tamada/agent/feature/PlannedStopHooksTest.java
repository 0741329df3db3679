package io.tamada.agent.feature;

import static io.tamada.features.api.AgentFixtures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.member.Member;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.Feature;
import io.tamada.features.api.PlannedStopHook;
import io.tamada.features.api.PlannedStopHook.PlannedStop;
import io.tamada.rest.status.FeatureReport.FeatureCheck;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The test's thread plays the HA loop.
@Timeout(60)
class PlannedStopHooksTest {

    private static final Monotonic OCCASION = new Monotonic(1);

    private final HostFixture fixture = new HostFixture();
    private final Semaphore wakeUps = new Semaphore(0);

    private record ScriptedHook(Consumer<PlannedStop> script) implements Feature, PlannedStopHook {
        @Override
        public void beforeStop(PlannedStop stop) {
            script.accept(stop);
        }

        @Override
        public String describeStop(Member stopped, Duration timeout) {
            return "\nClients of " + stopped.name() + " have waited.";
        }
    }

    @AfterEach
    void releaseBlockedCallbacks() {
        fixture.close();
    }

    private FeatureHost start(Consumer<PlannedStop> script) throws InterruptedException {
        fixture.add("hook", _ -> new ScriptedHook(script));
        FeatureHost host = fixture.start();
        await("the start", () -> host.find(ScriptedHook.class) != null);
        return host;
    }

    private PlannedStopHooks pause(FeatureHost host) {
        fixture.cycle(host);
        var hooks = new PlannedStopHooks(host, fixture.snapshots, fixture, wakeUps::release);
        hooks.pause(OCCASION, false);
        return hooks;
    }

    private PoolerPause resultAfterWakeUp(PlannedStopHooks hooks) throws InterruptedException {
        wakeUps.acquire();
        return Objects.requireNonNull(hooks.observe());
    }

    @Test
    void theLoopGetsTheAnswerWhileTheHookContinues() throws Exception {
        PlannedStopHooks hooks =
                pause(
                        start(stop -> {
                            stop.answer().accept("a long transaction");
                            fixture.block();
                        }));
        PoolerPause result = resultAfterWakeUp(hooks);
        assertThat(result.occasion()).isEqualTo(OCCASION);
        assertThat(result.refusal()).isEqualTo("a long transaction");
        assertThat(hooks.describe(ClusterScene.standby("a"), Duration.ZERO))
                .isEqualTo("\nClients of a have waited.");
    }

    @Test
    void theHookRunsOnceForEachOccasion() throws Exception {
        List<Monotonic> occasions = new CopyOnWriteArrayList<>();
        PlannedStopHooks hooks = pause(start(stop -> occasions.add(stop.occasion())));
        hooks.pause(OCCASION, false);
        resultAfterWakeUp(hooks);
        Monotonic retry = OCCASION.plus(Duration.ofSeconds(1));
        hooks.pause(retry, false);
        assertThat(resultAfterWakeUp(hooks).occasion()).isEqualTo(retry);
        assertThat(occasions).containsExactly(OCCASION, retry);
    }

    @Test
    void theStopProceedsImmediatelyIfTheHookThrows() throws Exception {
        PlannedStopHooks hooks =
                pause(
                        start(_ -> {
                            throw new AssertionError("expected by the test");
                        }));
        assertThat(resultAfterWakeUp(hooks).refusal()).isNull();
    }

    @Test
    void theStopProceedsImmediatelyIfTheFeatureIsNotRunning() throws Exception {
        fixture.add(
                "hook",
                _ -> {
                    fixture.block();
                    return new ScriptedHook(stop -> stop.answer().accept("refused"));
                });
        assertThat(resultAfterWakeUp(pause(fixture.start())).refusal()).isNull();
    }

    @Test
    void theStopProceedsAtTheDeadlineAndALateRefusalIsIgnored() throws Exception {
        List<PlannedStop> stops = new CopyOnWriteArrayList<>();
        FeatureHost host =
                start(stop -> {
                    stops.add(stop);
                    fixture.block();
                });
        PlannedStopHooks hooks = pause(host);
        fixture.awaitBlocked();
        fixture.skip(ClusterPoolingSettings.OFF.pauseBudget());
        assertThat(hooks.observe()).isNull();

        fixture.skip(PlannedStopHooks.GRACE);
        PoolerPause result = Objects.requireNonNull(hooks.observe());
        stops.getFirst().answer().accept("too late");

        assertThat(result.refusal()).isNull();
        assertThat(hooks.observe()).isEqualTo(result);
        assertThat(HostFixture.report(host, "hook").checks())
                .extracting(FeatureCheck::message)
                .containsExactly(
                        "thread beforeStop did not answer within 14000 ms, so the planned stop did not wait for it");
    }
}
