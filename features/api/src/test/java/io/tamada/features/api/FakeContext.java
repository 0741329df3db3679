package io.tamada.features.api;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.http.WebRequests;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.MonitoringState;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The context of one agent of a [FakeCluster]. A test overrides the methods for anything else that
/// its feature needs.
public class FakeContext implements FeatureContext, RunningFeatures {
    /// The objects that [#all] finds.
    public final List<Object> running = new ArrayList<>();

    private final FakeCluster cluster;
    private final AgentSettings settings;
    private final TimeSource clock;

    public FakeContext(FakeCluster cluster, AgentSettings settings, TimeSource clock) {
        this.cluster = cluster;
        this.settings = settings;
        this.clock = clock;
    }

    @Override
    public ClusterAccess cluster() {
        return cluster.access(settings.name().value());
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
    public @Nullable Snapshot snapshot() {
        var scene = new ClusterScene();
        scene.view = cluster.view.get();
        return scene.view.config() == null ? null : scene.snapshot();
    }

    @Override
    public TimeSource clock() {
        return clock;
    }

    @Override
    public Path stateDirectory() {
        return InstanceSettings.stateDirectoryOf(settings.postgresql().dataDirectory());
    }

    @Override
    public LocalInstance server() {
        throw new UnsupportedOperationException("The agent has no server.");
    }

    @Override
    public WebRequests http() {
        throw new UnsupportedOperationException("Use cluster().members().");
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
        return new PlainThreads();
    }

    @Override
    public FeatureHealthChecks healthChecks() {
        throw new UnsupportedOperationException("The agent has no REST API.");
    }

    @Override
    public MonitoringState monitoring() {
        return new MonitoringState();
    }

    @Override
    public RunningFeatures features() {
        return this;
    }

    @Override
    public <T> List<T> all(Class<T> type) {
        return running.stream().filter(type::isInstance).map(type::cast).toList();
    }
}
