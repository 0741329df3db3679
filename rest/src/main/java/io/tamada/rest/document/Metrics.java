package io.tamada.rest.document;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The Micrometer registry that answers one scrape. It is filled for each scrape, so that all of
/// the agent's values describe the same moment, and a series disappears with its subject.
final class Metrics {

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Set<String> names = new HashSet<>();

    /// Micrometer holds the state of a counter only by a weak reference.
    private final List<Number> counts = new ArrayList<>();

    Metrics(String scope, String member) {
        registry.config().commonTags("scope", scope, "name", member);
    }

    void gauge(String name, String help, boolean value) {
        gauge(name, help, value ? 1 : 0);
    }

    void gauge(String name, String help, double value) {
        gauge(name, help, Tags.empty(), value);
    }

    void gauge(String name, String help, Tags labels, double value) {
        names.add(name);
        // Micrometer drops the suffix `_info` unless the name ends in `.info`.
        Gauge.builder(name.replaceFirst("_info$", ".info"), () -> value)
                .description(help)
                .tags(labels)
                .register(registry);
    }

    void counter(String name, String help, Number value) {
        names.add(name);
        counts.add(value);
        FunctionCounter.builder(name, value, Number::doubleValue)
                .description(help)
                .register(registry);
    }

    /// Returns all metrics in the text format of Prometheus.
    ///
    /// @param ofFeatures the metrics that the features have delivered in time. One whose name is
    ///     taken is left out, because a duplicate would make Prometheus reject the whole scrape.
    String scrape(List<MetricSnapshot> ofFeatures) {
        Set<String> taken = new HashSet<>();
        names.forEach(name -> taken.add(name.replaceFirst("_(total|info)$", "")));
        var distinct =
                new MetricSnapshots(
                        ofFeatures.stream()
                                .filter(metric ->
                                        taken.add(metric.getMetadata().getPrometheusName()))
                                .toList());
        registry.getPrometheusRegistry().register((MultiCollector) () -> distinct);
        String text = PatroniMetricFormat.apply(registry.scrape(), names);
        counts.clear();
        return text;
    }
}
