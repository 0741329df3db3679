package io.tamada.agent;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.tamada.agent.feature.FeatureHost;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.observability.Observability;
import io.tamada.features.observability.events.EventLog;
import io.tamada.rest.AgentFacts;
import io.tamada.rest.Monitoring;
import io.tamada.rest.api.ApiJson;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Answers the REST API's questions from the observability feature, which may not be running.
final class FeatureMonitoring implements Monitoring {

    private final FeatureHost features;
    private final Shared shared;

    FeatureMonitoring(FeatureHost features, Shared shared) {
        this.features = features;
        this.shared = shared;
    }

    private <T> T ask(Function<Observability, T> question, T fallback) {
        Observability feature = features.find(Observability.class);
        return feature == null ? fallback : question.apply(feature);
    }

    List<String> journal(int limit) {
        return ask(feature -> feature.journal().latest(limit), List.of());
    }

    AgentFacts.Why why() {
        return new AgentFacts.Why(
                InstantSource.system(),
                () -> {
                    Observability feature = features.find(Observability.class);
                    Snapshot snapshot = shared.snapshots.latest();
                    return feature == null || snapshot == null ? null : feature.ruleSince(snapshot);
                },
                () -> ask(Observability::terms, List.of()));
    }

    @Override
    public List<Event> storedEvents() {
        return ask(
                feature ->
                        feature.events().log().events().stream()
                                .map(event -> new Event(event.seq(), event.json()))
                                .toList(),
                List.of());
    }

    @Override
    public boolean eventsAreCurrent() {
        return ask(feature -> feature.events().isCurrent(), false);
    }

    @Override
    public @Nullable Past past() {
        Observability feature = features.find(Observability.class);
        if (feature == null || !feature.events().hasRead()) {
            return null;
        }
        EventLog log = feature.events().log();
        return new Past(log.count(EventKind.FAILOVER), log.told().members().keySet());
    }

    @Override
    public List<MetricSnapshot> meters() {
        return features.metrics();
    }

    @Override
    public String overview(Snapshot snapshot, byte[] cluster) {
        return ApiJson.text(
                features.get(Observability.class)
                        .monitoring()
                        .overview(
                                snapshot,
                                ApiJson.parse(new String(cluster, StandardCharsets.UTF_8))));
    }

    @Override
    public void checkedBy(InetAddress proxy, String state) {
        Observability feature = features.find(Observability.class);
        if (feature != null) {
            feature.monitoring().checkedBy(proxy, state);
        }
    }
}
