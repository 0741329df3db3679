package io.tamada.agent.feature;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.LocalInstance;
import io.tamada.platform.http.WebRequests;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.rest.MonitoringState;
import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.status.FeatureReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/// A host with test features, and a clock that a test can advance past a timeout.
final class HostFixture implements TimeSource, AutoCloseable {

    /// A test that expects a hang in a query waits this long, and a loaded machine must not exceed
    /// it for a query that does not hang.
    private static final Duration WAIT = Duration.ofSeconds(2);

    private static final FeatureTimeouts TIMEOUTS =
            new FeatureTimeouts(Duration.ofMinutes(1), WAIT, WAIT, WAIT);

    final ClusterScene scene = new ClusterScene();
    final SnapshotHolder snapshots = new SnapshotHolder();
    final AgentSettings settings = AgentFixtures.settings(AgentFixtures.SETTINGS, Path.of("/none"));
    private final Map<String, Supplier<FeatureProvider>> providers = new TreeMap<>();
    private final Semaphore blocked = new Semaphore(0);
    private final AtomicLong skippedNanos = new AtomicLong();

    private record NamedProvider(String name, Function<FeatureContext, Feature> constructor)
            implements FeatureProvider {
        @Override
        public Feature create(FeatureContext context) {
            return constructor.apply(context);
        }
    }

    void add(String name, Function<FeatureContext, Feature> constructor) {
        providers.put(name, () -> new NamedProvider(name, constructor));
    }

    void addProvider(String name, Supplier<FeatureProvider> provider) {
        providers.put(name, provider);
    }

    FeatureHost start() {
        PooledServer server = AgentFixtures.pooledServer(() -> settings);
        FeatureHost host =
                FeatureHost.launch(
                        providers,
                        new AgentServices(
                                () -> settings,
                                () -> SettingsMapping.rest(settings, "test"),
                                snapshots,
                                this,
                                new LocalInstance(
                                        server.settings(),
                                        server.sessions(),
                                        new InstanceProcesses(server.settings().dataDirectory()),
                                        () -> {}),
                                new WebRequests(),
                                new FeatureHealthChecks(),
                                new MonitoringState(),
                                new RegionInquiry(() -> {}),
                                null,
                                null,
                                null),
                        TIMEOUTS);
        host.start();
        return host;
    }

    /// Publishes a snapshot that is one second later than the previous one.
    Snapshot cycle(FeatureHost host) {
        scene.pass(1);
        Snapshot snapshot = scene.snapshot();
        snapshots.publish(snapshot);
        host.publish(snapshot);
        return snapshot;
    }

    static FeatureReport report(FeatureHost host, String name) {
        return host.reports().stream()
                .filter(report -> report.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// Blocks until [#close], and ignores interrupts.
    void block() {
        blocked.acquireUninterruptibly();
        blocked.release();
    }

    void awaitBlocked() throws InterruptedException {
        AgentFixtures.await("a blocked callback", blocked::hasQueuedThreads);
    }

    int blockedThreads() {
        return blocked.getQueueLength();
    }

    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    @Override
    public Monotonic now() {
        return new Monotonic(System.nanoTime() + skippedNanos.get());
    }

    /// Releases the callbacks that are blocked.
    @Override
    public void close() {
        blocked.release();
    }
}
