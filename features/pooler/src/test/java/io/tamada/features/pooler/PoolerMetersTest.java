package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PoolerMetersTest {

    private static final PoolStatus OFF = PoolStatus.without(PoolStatus.PoolState.OFF, 6432, "");

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private PoolStatus readWrite = OFF;
    private final PoolerMeters meters =
            new PoolerMeters(
                    registry, access -> access == PoolerAccess.READ_WRITE ? readWrite : OFF);

    private List<String> samples() {
        meters.refresh();
        return registry.scrape().lines().filter(line -> !line.startsWith("#")).toList();
    }

    @Test
    void poolerMetricsExistOnlyWhilePoolingIsOn() {
        readWrite =
                Objects.requireNonNull(
                        PoolStatus.parse(
                                "{\"state\": \"paused\", \"databases\": {\"app\": {\"pools_client_waiting\": 4}}}"));
        assertThat(samples())
                .containsExactlyInAnyOrder(
                        "tamada_pooler_up{pooler=\"read-write\"} 1.0",
                        "tamada_pooler_paused{pooler=\"read-write\"} 1.0",
                        "pgbouncer_pools_client_waiting{database=\"app\",pooler=\"read-write\"} 4.0");
        readWrite = OFF;
        assertThat(samples()).isEmpty();
    }
}
