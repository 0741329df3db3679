package io.tamada.agent.feature;

import static io.tamada.features.api.AgentFixtures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.Feature.CloseReason;
import io.tamada.features.api.FeatureContext;
import io.tamada.rest.status.FeatureReport;
import io.tamada.rest.status.FeatureReport.FeatureCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One feature throws or hangs in each of its callbacks in turn. The test's thread plays the HA
/// loop and the REST API, so the test times out if the host lets the feature block either of them.
@Timeout(60)
@Tag("slow")
class FeatureIsolationTest {

    private static final Bytes KEY = Bytes.utf8("/service/shop/key");

    private final HostFixture fixture = new HostFixture();
    private final HealthyFeature healthy = new HealthyFeature();

    private static final class HealthyFeature implements Feature {

        volatile @Nullable Snapshot latest;
        volatile boolean closed;

        @Override
        public void observe(Snapshot snapshot) {
            latest = snapshot;
        }

        @Override
        public void bindMetrics(MeterRegistry registry) {
            Gauge.builder("healthy.gauge", () -> 7).register(registry);
        }

        @Override
        public Object status() {
            return Map.of("answer", 42);
        }

        @Override
        public void close(CloseReason reason) {
            closed = true;
        }
    }

    /// Calls `reached` with the name of each place in which code of a feature can run.
    private static final class FaultyFeature implements Feature {

        private final FeatureContext context;
        private final Consumer<String> reached;

        FaultyFeature(FeatureContext context, Consumer<String> reached) {
            this.context = context;
            this.reached = reached;
            reached.accept("create");
        }

        @Override
        public void start() {
            reached.accept("start");
            context.onKeyChange(KEY, () -> reached.accept("onKeyChange"));
            context.threads().start("task", () -> reached.accept("task"));
            context.threads().repeat("timer", Duration.ofHours(1), () -> reached.accept("timer"));
            Thread.ofPlatform().name("own").start(() -> reached.accept("own"));
        }

        @Override
        public void observe(Snapshot snapshot) {
            reached.accept("observe");
        }

        @Override
        public void handle(AgentEvent event) {
            reached.accept("handle");
        }

        @Override
        public void bindMetrics(MeterRegistry registry) {
            reached.accept("bindMetrics");
            Gauge.builder(
                            "faulty.gauge",
                            () -> {
                                reached.accept("gauge");
                                return 1;
                            })
                    .register(registry);
        }

        @Override
        public void refreshMetrics() {
            reached.accept("refreshMetrics");
        }

        @Override
        public void check(Diagnosis diagnosis) {
            reached.accept("check");
        }

        @Override
        public Object status() {
            reached.accept("status");
            return "ok";
        }

        @Override
        public void close(CloseReason reason) {
            reached.accept("close");
        }
    }

    @AfterEach
    void releaseBlockedCallbacks() {
        fixture.close();
    }

    private FeatureHost start(String place, Runnable fault) {
        fixture.add("healthy", _ -> healthy);
        fixture.add(
                "faulty",
                context ->
                        new FaultyFeature(
                                context,
                                reached -> {
                                    if (reached.equals(place)) {
                                        fault.run();
                                    }
                                }));
        return fixture.start();
    }

    /// Does everything that the agent does with the host, until the problem is reported.
    private List<FeatureCheck> awaitProblem(FeatureHost host) throws InterruptedException {
        await(
                "a problem",
                () -> {
                    fixture.cycle(host);
                    host.publish(new AgentEvent.StoreRead(Duration.ZERO));
                    host.keyChanged(KEY);
                    var _ = host.metrics();
                    return !HostFixture.report(host, "faulty").checks().isEmpty();
                });
        FeatureReport report = HostFixture.report(host, "faulty");
        assertThat(report.healthy()).isFalse();
        return report.checks();
    }

    private void assertOtherFeatureWorks(FeatureHost host) throws InterruptedException {
        Snapshot next = fixture.cycle(host);
        await("the next snapshot", () -> next.equals(healthy.latest));
        await("the metric", () -> hasHealthyGauge(host.metrics()));
        assertThat(String.valueOf(HostFixture.report(host, "healthy").status()))
                .isEqualTo("{\"answer\":42}");
    }

    @ParameterizedTest
    @CsvSource({
        "create, create",
        "start, start",
        "observe, observe",
        "handle, handle",
        "onKeyChange, onKeyChange",
        "bindMetrics, bindMetrics",
        "refreshMetrics, metrics",
        "check, check",
        "status, status",
        "task, thread task",
        "timer, thread timer",
        "own, thread own"
    })
    void anErrorIsReportedWithoutItsMessage(String place, String activity) throws Exception {
        FeatureHost host =
                start(
                        place,
                        () -> {
                            throw new StackOverflowError("password=secret");
                        });

        FeatureCheck problem = awaitProblem(host).getFirst();

        assertThat(problem.grade()).isEqualTo(FeatureReport.CheckGrade.FAIL);
        assertThat(problem.subject()).isEqualTo("feature faulty");
        assertThat(problem.message())
                .startsWith(activity + " failed with java.lang.StackOverflowError")
                .doesNotContain("secret");
        assertOtherFeatureWorks(host);
        host.close(CloseReason.SERVER_STOPPED);
        assertThat(healthy.closed).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "start", "observe", "handle", "bindMetrics"})
    void aHangOnTheFeaturesThreadIsReportedAfterTheTimeout(String place) throws Exception {
        FeatureHost host = start(place, fixture::block);
        host.publish(new AgentEvent.StoreRead(Duration.ZERO));
        fixture.cycle(host);
        fixture.awaitBlocked();
        assertOtherFeatureWorks(host);
        assertThat(HostFixture.report(host, "faulty").checks()).isEmpty();

        fixture.skip(Duration.ofMinutes(1));

        assertThat(HostFixture.report(host, "faulty").checks())
                .extracting(FeatureCheck::message)
                .containsExactly(place + " did not return within 60000 ms");
    }

    @ParameterizedTest
    @CsvSource({"gauge, metrics", "check, check", "status, status"})
    void aHungQueryIsAbandonedAndNotRepeated(String place, String activity) throws Exception {
        FeatureHost host = start(place, fixture::block);

        assertThat(awaitProblem(host))
                .extracting(FeatureCheck::message)
                .containsExactly(activity + " did not return within 2000 ms");
        assertOtherFeatureWorks(host);
        assertThat(fixture.blockedThreads()).isOne();
    }

    @Test
    void aFeatureThatHangsInCloseDoesNotPreventTheExit() throws Exception {
        FeatureHost host = start("close", fixture::block);
        assertOtherFeatureWorks(host);

        host.close(CloseReason.SERVER_UNCHANGED);

        assertThat(healthy.closed).isTrue();
        assertThat(HostFixture.report(host, "faulty").checks())
                .extracting(FeatureCheck::message)
                .containsExactly("shutdown did not finish within 2000 ms");
    }

    @Test
    void aProviderThatCannotBeInstantiatedIsReportedUnderTheNameOfItsClass() throws Exception {
        fixture.addProvider(
                "com.example.Broken",
                () -> {
                    throw new NoClassDefFoundError();
                });
        FeatureHost host = start("", () -> {});

        await(
                "the failure",
                () ->
                        HostFixture.report(host, "com.example.Broken").state()
                                == FeatureReport.FeatureState.FAILED);
        assertOtherFeatureWorks(host);
    }

    private static boolean hasHealthyGauge(List<MetricSnapshot> metrics) {
        return metrics.stream()
                .anyMatch(metric ->
                        metric instanceof GaugeSnapshot gauge
                                && gauge.getMetadata().getPrometheusName().equals("healthy_gauge")
                                && gauge.getDataPoints()
                                        .getFirst()
                                        .getLabels()
                                        .equals(Labels.of("name", "b", "scope", "shop"))
                                && gauge.getDataPoints().getFirst().getValue() == 7);
    }
}
