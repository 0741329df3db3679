package io.tamada.agent;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.tamada.agent.feature.FeatureHost;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.observability.Observability;
import io.tamada.features.observability.events.EventLog;
import io.tamada.rest.Monitoring;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Connects `/metrics` and `/primary` to the observability feature, which may not be running.
final class FeatureMonitoring implements Monitoring {

    private final FeatureHost features;

    FeatureMonitoring(FeatureHost features) {
        this.features = features;
    }

    @Override
    public @Nullable ClusterPast past() {
        Observability feature = features.find(Observability.class);
        if (feature == null || !feature.events().hasRead()) {
            return null;
        }
        EventLog log = feature.events().log();
        return new ClusterPast(log.count(EventKind.FAILOVER), log.told().members().keySet());
    }

    @Override
    public List<MetricSnapshot> meters() {
        return features.metrics();
    }

    @Override
    public void checkedBy(InetAddress proxy, String state) {
        Observability feature = features.find(Observability.class);
        if (feature != null) {
            feature.monitoring().checkedBy(proxy, state);
        }
    }
}
