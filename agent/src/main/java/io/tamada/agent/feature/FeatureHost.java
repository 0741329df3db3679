package io.tamada.agent.feature;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.tamada.agent.feature.FeatureMailbox.CloseDelivery;
import io.tamada.agent.feature.FeatureMailbox.Delivery;
import io.tamada.agent.feature.FeatureMailbox.StartDelivery;
import io.tamada.agent.feature.FeatureSupervisor.PendingCall;
import io.tamada.config.AgentSettings;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.AgentEvent;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.Feature.CloseReason;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.InstalledFeatures;
import io.tamada.features.api.RunningFeatures;
import io.tamada.platform.runtime.Deadline;
import io.tamada.rest.status.FeatureReport;
import io.tamada.rest.status.FeatureReport.CheckGrade;
import io.tamada.rest.status.FeatureReport.FeatureCheck;
import io.tamada.rest.status.FeatureReport.FeatureState;
import io.tamada.rest.status.FeatureReports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Runs all features of the agent. No method of this class executes code of a feature on the
/// calling thread. Only [#await], [#reports], [#metrics] and [#close] wait for the features, and
/// only for a limited time.
public final class FeatureHost implements RunningFeatures, FeatureReports {

    private static final Duration START_POLL_INTERVAL = Duration.ofMillis(20);

    private final List<HostedFeature> features;
    private final FeatureTimeouts timeouts;
    private final Supplier<AgentSettings> settings;
    private final SnapshotChanges changes = new SnapshotChanges();
    private final AtomicBoolean closed = new AtomicBoolean();

    /// Finds the providers on the class path. [#construct] must be called before [#start].
    public static FeatureHost load(AgentServices agent) {
        Map<String, Supplier<FeatureProvider>> providers = InstalledFeatures.discover();
        if (agent.settings().get().tamada().witness()) {
            providers
                    .keySet()
                    .retainAll(
                            InstalledFeatures.providers().stream()
                                    .filter(FeatureProvider::runsOnWitness)
                                    .map(it -> it.getClass().getName())
                                    .toList());
        }
        return new FeatureHost(providers, agent, FeatureTimeouts.DEFAULTS);
    }

    /// @param providers by the name of their class.
    static FeatureHost launch(
            Map<String, Supplier<FeatureProvider>> providers,
            AgentServices agent,
            FeatureTimeouts timeouts) {
        FeatureHost host = new FeatureHost(providers, agent, timeouts);
        host.construct();
        return host;
    }

    private FeatureHost(
            Map<String, Supplier<FeatureProvider>> providers,
            AgentServices agent,
            FeatureTimeouts timeouts) {
        List<HostedFeature> hosted = new ArrayList<>();
        providers.forEach((label, provider) ->
                hosted.add(new HostedFeature(label, provider, agent, this, timeouts)));
        this.features = List.copyOf(hosted);
        this.timeouts = timeouts;
        this.settings = agent.settings();
    }

    /// Constructs the features in the background.
    public void construct() {
        features.forEach(HostedFeature::launch);
    }

    /// Starts the features. The agent must have locked its state directory.
    public void start() {
        post(new StartDelivery());
    }

    /// @param etcd a connection that the HA loop does not use.
    public void connected(EtcdConnection etcd) {
        features.forEach(feature -> feature.context().connected(etcd));
    }

    /// Called by the HA loop after each cycle.
    public void publish(Snapshot snapshot) {
        boolean isSteady = changes.isSteady(snapshot, List.of(settings.get(), runningCount()));
        for (HostedFeature feature : features) {
            feature.offer(snapshot, isSteady);
            feature.supervisor().detectHangs();
        }
    }

    private int runningCount() {
        int count = 0;
        for (HostedFeature feature : features) {
            count += feature.state() == FeatureState.RUNNING ? 1 : 0;
        }
        return count;
    }

    public void publish(AgentEvent event) {
        features.forEach(feature -> feature.offer(event));
    }

    /// @param key null if the watch has started again, and may have missed changes.
    public void keyChanged(@Nullable Bytes key) {
        features.forEach(feature -> feature.context().keyChanged(key));
    }

    List<HostedFeature> hosted() {
        return features;
    }

    private void post(Delivery delivery) {
        features.forEach(feature -> feature.post(delivery));
    }

    @Override
    public <T> List<T> all(Class<T> type) {
        return features.stream()
                .map(HostedFeature::running)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /// Like [#find], but waits for a limited time while features are still starting.
    public <T> Optional<T> await(Class<T> type) throws InterruptedException {
        Deadline deadline = Deadline.after(timeouts.callback());
        while (find(type) == null
                && features.stream().anyMatch(it -> it.state() == FeatureState.STARTING)
                && !deadline.hasPassed()) {
            Thread.sleep(START_POLL_INTERVAL);
        }
        return Optional.ofNullable(find(type));
    }

    /// Asks all features concurrently for their checks and their status.
    @Override
    public List<FeatureReport> reports() {
        List<Supplier<FeatureReport>> pending = features.stream().map(FeatureHost::query).toList();
        return pending.stream()
                .map(Supplier::get)
                .sorted(Comparator.comparing(FeatureReport::name))
                .toList();
    }

    private static Supplier<FeatureReport> query(HostedFeature hosted) {
        Feature feature = hosted.running();
        if (feature == null) {
            return () -> report(hosted, null, null);
        }
        PendingCall<List<Diagnosis.DoctorFinding>> checks = hosted.queries().checks(feature);
        PendingCall<JsonNode> status = hosted.queries().status(feature);
        return () -> report(hosted, checks.await(), status.await());
    }

    private static FeatureReport report(
            HostedFeature hosted,
            @Nullable List<Diagnosis.DoctorFinding> checks,
            @Nullable JsonNode status) {
        Diagnosis all = new Diagnosis();
        hosted.supervisor().report(all);
        if (checks != null) {
            checks.forEach(all::add);
        }
        FeatureState state = hosted.state();
        return new FeatureReport(
                hosted.supervisor().name(),
                state,
                state == FeatureState.RUNNING && all.count(Diagnosis.Grade.FAIL) == 0,
                all.findings().stream().map(FeatureHost::check).toList(),
                status == null || status.isNull() ? null : status);
    }

    private static FeatureCheck check(Diagnosis.DoctorFinding finding) {
        return new FeatureCheck(
                CheckGrade.valueOf(finding.grade().name()),
                finding.about(),
                finding.text(),
                finding.hint());
    }

    /// Returns the features' metrics, without those of a feature that throws or hangs.
    public List<MetricSnapshot> metrics() {
        List<PendingCall<MetricSnapshots>> pending =
                features.stream()
                        .map(feature -> feature.queries().metrics())
                        .filter(Objects::nonNull)
                        .toList();
        return pending.stream()
                .map(PendingCall::await)
                .filter(Objects::nonNull)
                .flatMap(MetricSnapshots::stream)
                .toList();
    }

    /// Closes all features concurrently, after they have processed their queues. Only the first
    /// call has an effect.
    public void close(CloseReason reason) {
        if (closed.getAndSet(true)) {
            return;
        }
        post(new CloseDelivery(reason));
        Duration timeout =
                reason == CloseReason.SERVER_STOPPED
                        ? timeouts.closeAfterStop()
                        : timeouts.closeForRestart();
        Deadline deadline = Deadline.after(timeout);
        try {
            for (HostedFeature feature : features) {
                feature.awaitClose(deadline.remaining(), timeout);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
