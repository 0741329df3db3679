package io.tamada.features.insights;

import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MemberRouter;
import java.time.Duration;
import java.time.Instant;

/// Records the metric history. Everything else in this feature runs only during a request.
final class InsightsFeature implements Feature {

    private final FeatureContext context;
    private final MetricSeries series = new MetricSeries();
    private final ServerSampler sampler;

    /// Public requests have their own limit, so that they cannot displace authenticated ones.
    private final MemberRouter publicRouter;

    private final MemberRouter router;

    InsightsFeature(FeatureContext context) {
        this.context = context;
        this.sampler = new ServerSampler(context, series);
        this.publicRouter = new MemberRouter(context);
        this.router = new MemberRouter(context);
    }

    @Override
    public void observe(Snapshot snapshot) {
        if (!sampler.isRunning() && series.isDue(snapshot.at())) {
            series.add(snapshot.at(), snapshot, null);
        }
    }

    @Override
    public Duration observationInterval() {
        return MetricSeries.MIN_INTERVAL;
    }

    MetricHistory metricHistory(Duration period) {
        sampler.keepRunning();
        return new MetricHistory(
                context.settings().name().value(),
                MetricSeries.INTERVAL.toSeconds(),
                sampler.hasFailed()
                        ? "PostgreSQL is not answering, so transactions, connections and size are unknown."
                        : null,
                series.samples(period, context.clock().now(), Instant.now()));
    }

    FeatureContext context() {
        return context;
    }

    MemberRouter publicRouter() {
        return publicRouter;
    }

    MemberRouter router() {
        return router;
    }
}
