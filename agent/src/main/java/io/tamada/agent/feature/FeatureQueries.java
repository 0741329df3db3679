package io.tamada.agent.feature;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.tamada.agent.feature.FeatureSupervisor.PendingCall;
import io.tamada.config.AgentSettings;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Asks one feature for its status, its checks and its metrics. Each query runs on a thread of the
/// feature, including the serialization of its result, because getters and gauges are code of the
/// feature too.
final class FeatureQueries {

    private final FeatureSupervisor supervisor;
    private final Supplier<AgentSettings> settings;
    private final FeatureTimeouts timeouts;
    private final SharedQuery<JsonNode> status = new SharedQuery<>("status");
    private final SharedQuery<List<Diagnosis.DoctorFinding>> checks = new SharedQuery<>("check");
    private final SharedQuery<MetricSnapshots> metrics = new SharedQuery<>("metrics");
    private volatile @Nullable Callable<MetricSnapshots> scrape;

    FeatureQueries(
            FeatureSupervisor supervisor,
            Supplier<AgentSettings> settings,
            FeatureTimeouts timeouts) {
        this.supervisor = supervisor;
        this.settings = settings;
        this.timeouts = timeouts;
    }

    PendingCall<JsonNode> status(Feature feature) {
        return status.submit(() -> ApiJson.MAPPER.valueToTree(feature.status()));
    }

    PendingCall<List<Diagnosis.DoctorFinding>> checks(Feature feature) {
        return checks.submit(() -> {
            Diagnosis diagnosis = new Diagnosis();
            feature.check(diagnosis);
            return diagnosis.findings();
        });
    }

    /// Loads Micrometer on another thread, so that the feature's next snapshot is not delayed.
    void bindMetrics(Feature feature) {
        var _ = supervisor.submit("bindMetrics", timeouts.callback(), () -> bind(feature));
    }

    /// The feature's meters are read on a supervised thread, and only their values reach the
    /// registry that answers the scrape. A gauge that hangs therefore cannot block other metrics.
    private boolean bind(Feature feature) {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        registry.config()
                .commonTags("scope", settings.get().scope(), "name", settings.get().name().value());
        feature.bindMetrics(registry);
        scrape =
                () -> {
                    feature.refreshMetrics();
                    return registry.getPrometheusRegistry().scrape();
                };
        return true;
    }

    /// Returns null until the metrics have been bound.
    @Nullable PendingCall<MetricSnapshots> metrics() {
        Callable<MetricSnapshots> bound = scrape;
        return bound == null ? null : metrics.submit(bound);
    }

    /// Callers share the call that is running. A hung feature therefore occupies one thread for
    /// each kind of query, and only the first caller waits for the whole timeout.
    private final class SharedQuery<T> {

        private final String activity;
        private @Nullable PendingCall<T> latest;

        SharedQuery(String activity) {
            this.activity = activity;
        }

        synchronized PendingCall<T> submit(Callable<T> query) {
            if (latest == null || latest.isDone()) {
                latest = supervisor.submit(activity, timeouts.query(), query);
            }
            return latest;
        }
    }
}
