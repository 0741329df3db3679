package io.tamada.features.observability;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.api.RunningFeatures;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.MonitoringState;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The context of an agent that has neither PostgreSQL nor a connection to etcd.
public final class StandaloneContext implements FeatureContext, FeatureThreads, AutoCloseable {

    public final ClusterScene scene = new ClusterScene();
    public volatile AgentSettings settings;

    private final Path directory;
    private final MonitoringState monitoring = new MonitoringState();
    private final List<Thread> started = new CopyOnWriteArrayList<>();
    private final List<Exception> failures = new CopyOnWriteArrayList<>();

    public StandaloneContext(Path directory) {
        this.directory = directory;
        this.settings = AgentFixtures.settings(AgentFixtures.SETTINGS, directory);
    }

    @Override
    public AgentSettings settings() {
        return settings;
    }

    @Override
    public RestServerSettings restSettings() {
        return SettingsMapping.rest(settings, "1.2.3");
    }

    @Override
    public Snapshot snapshot() {
        return scene.snapshot();
    }

    @Override
    public TimeSource clock() {
        return scene;
    }

    @Override
    public Path stateDirectory() {
        return directory;
    }

    @Override
    public LocalInstance server() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WebRequests http() {
        return new WebRequests();
    }

    @Override
    public @Nullable EtcdConnection etcd() {
        return null;
    }

    @Override
    public void onEtcdConnected(Consumer<EtcdConnection> action) {}

    @Override
    public void onKeyChange(Bytes keyPrefix, Runnable action) {}

    @Override
    public FeatureThreads threads() {
        return this;
    }

    @Override
    public FeatureHealthChecks healthChecks() {
        throw new UnsupportedOperationException();
    }

    @Override
    public MonitoringState monitoring() {
        return monitoring;
    }

    @Override
    public RunningFeatures features() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Thread start(String name, BackgroundTask task) {
        Thread thread =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try {
                                task.run();
                            } catch (InterruptedException _) {
                                // The test has ended.
                            } catch (Exception failure) {
                                failures.add(failure);
                            }
                        });
        started.add(thread);
        return thread;
    }

    @Override
    public Thread repeat(String name, Duration interval, BackgroundTask task) {
        return start(
                name,
                () -> {
                    while (true) {
                        task.run();
                        Thread.sleep(interval);
                    }
                });
    }

    @Override
    public void close() {
        started.forEach(Thread::interrupt);
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.getFirst());
        }
    }
}
