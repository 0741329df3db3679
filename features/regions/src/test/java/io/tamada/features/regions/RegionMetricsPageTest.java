package io.tamada.features.regions;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.features.api.MetricsPage;
import io.tamada.features.regions.link.RegionStatus;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Checks the section of the [MetricsPage] that describes the other region.
class RegionMetricsPageTest {

    @Test
    void theSectionIsUpToDate() throws IOException {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        var gauges = new RegionGauges(registry);
        gauges.update(
                new RegionStatus(
                        "standby", "west", "east", "primary", true, null, 1L, true, 512L, null));
        assertThat(registry.scrape())
                .contains(
                        "tamada_region_primary 0",
                        "tamada_region_streaming 1",
                        "tamada_region_lag_bytes 512");
        MetricsPage.check("features/regions", registry.scrape());
        gauges.update(RegionStatus.NONE);
        assertThat(registry.scrape()).isEmpty();
    }
}
