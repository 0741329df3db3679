package io.tamada.features.pooler;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.features.api.MetricsPage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Checks the pooler's section of the [MetricsPage].
class PoolerMetricsPageTest {

    @Test
    void theSectionIsUpToDate() throws IOException {
        var statistics = PoolStatus.statistics(List.of(Map.of("database", "app")), List.of());
        var status =
                new PoolStatus(
                        PoolStatus.PoolState.SERVING, 6432, "db1", "", "", List.of(), statistics);
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new PoolerMeters(registry, _ -> status).refresh();

        MetricsPage.check("features/pooler", registry.scrape());
    }
}
