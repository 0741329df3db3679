package io.tamada.agent.feature;

import io.tamada.agent.feature.FeatureMailbox.ActionDelivery;
import io.tamada.config.AgentSettings;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.api.RunningFeatures;
import io.tamada.node.NodeSecret;
import io.tamada.node.NodeServices;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.MonitoringState;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.health.FeatureHealthChecks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The context of one feature. It turns notifications from etcd into deliveries for the feature's
/// thread, so that the thread of the connection never runs code of the feature.
final class HostedContext implements FeatureContext {

    private record KeySubscription(Bytes prefix, ActionDelivery delivery) {}

    /// The feature's thread asks for [#dueEtcdActions] before every delivery, including this one.
    private static final ActionDelivery WAKE_UP = new ActionDelivery("wake-up", () -> {});

    private final AgentServices agent;
    private final FeatureThreads threads;
    private final RunningFeatures features;
    private final Consumer<ActionDelivery> mailbox;
    private final List<KeySubscription> subscriptions = new CopyOnWriteArrayList<>();
    private final Queue<Consumer<EtcdConnection>> awaitingEtcd = new ConcurrentLinkedQueue<>();
    private volatile @Nullable EtcdConnection etcd;

    HostedContext(
            AgentServices agent,
            FeatureThreads threads,
            RunningFeatures features,
            Consumer<ActionDelivery> mailbox) {
        this.agent = agent;
        this.threads = threads;
        this.features = features;
        this.mailbox = mailbox;
    }

    void connected(EtcdConnection connection) {
        etcd = connection;
        mailbox.accept(WAKE_UP);
    }

    /// Removes and returns the actions that have waited for etcd, if it is connected.
    List<ActionDelivery> dueEtcdActions() {
        EtcdConnection connection = etcd;
        List<ActionDelivery> due = new ArrayList<>();
        while (connection != null && !awaitingEtcd.isEmpty()) {
            Consumer<EtcdConnection> action = awaitingEtcd.remove();
            due.add(new ActionDelivery("onEtcdConnected", () -> action.accept(connection)));
        }
        return due;
    }

    /// @param key null if any key may have changed.
    void keyChanged(@Nullable Bytes key) {
        for (KeySubscription subscription : subscriptions) {
            if (key == null || key.startsWith(subscription.prefix())) {
                mailbox.accept(subscription.delivery());
            }
        }
    }

    @Override
    public void onEtcdConnected(Consumer<EtcdConnection> action) {
        awaitingEtcd.add(action);
        if (etcd != null) {
            mailbox.accept(WAKE_UP);
        }
    }

    @Override
    public void onKeyChange(Bytes keyPrefix, Runnable action) {
        subscriptions.add(
                new KeySubscription(
                        Objects.requireNonNull(keyPrefix),
                        new ActionDelivery("onKeyChange", action)));
    }

    @Override
    public AgentSettings settings() {
        return agent.settings().get();
    }

    @Override
    public RestServerSettings restSettings() {
        return agent.restSettings().get();
    }

    @Override
    public @Nullable Snapshot snapshot() {
        return agent.snapshots().latest();
    }

    @Override
    public TimeSource clock() {
        return agent.clock();
    }

    @Override
    public Path stateDirectory() {
        return agent.server().settings().stateDirectory();
    }

    @Override
    public LocalInstance server() {
        return agent.server();
    }

    @Override
    public WebRequests http() {
        return agent.http();
    }

    @Override
    public @Nullable EtcdConnection etcd() {
        return etcd;
    }

    @Override
    public FeatureThreads threads() {
        return threads;
    }

    @Override
    public FeatureHealthChecks healthChecks() {
        return agent.healthChecks();
    }

    @Override
    public MonitoringState monitoring() {
        return agent.monitoring();
    }

    @Override
    public RegionInquiry regionInquiry() {
        return agent.regionInquiry();
    }

    @Override
    public @Nullable NodeServices node() {
        return agent.node();
    }

    @Override
    public @Nullable Path agentConfigFile() {
        return agent.configFile();
    }

    @Override
    public @Nullable NodeSecret clusterSecret() {
        return agent.clusterSecret();
    }

    @Override
    public RunningFeatures features() {
        return features;
    }
}
