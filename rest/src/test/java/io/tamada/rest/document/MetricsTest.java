package io.tamada.rest.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Tags;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsTest {

    private final Metrics metrics = new Metrics("shop", "a");

    @Test
    void releasedMetricsKeepTheirSpelling() {
        metrics.gauge("patroni_version", "Version.", 40_103);
        metrics.gauge("patroni_primary", "Primary.", true);
        metrics.counter("patroni_xlog_location", "Position.", 123_456_789_012L);
        metrics.counter("tamada_ticks_total", "Cycles.", 100);
        metrics.gauge("tamada_rule_info", "Rule.", Tags.of("code", "F810"), 1);
        metrics.gauge("patroni_failover_count", "Failovers.", 0);
        metrics.gauge("lag_seconds", "Lag.", Double.NaN);
        metrics.gauge("retained", "WAL.", Tags.of("slot", "s", "active", "true"), 0.25);

        assertThat(metrics.scrape(List.of()).lines())
                .contains(
                        "patroni_version{scope=\"shop\",name=\"a\"} 040103",
                        "patroni_primary{scope=\"shop\",name=\"a\"} 1",
                        "# HELP patroni_xlog_location Position.",
                        "# TYPE patroni_xlog_location counter",
                        "patroni_xlog_location{scope=\"shop\",name=\"a\"} 123456789012",
                        "tamada_ticks_total{scope=\"shop\",name=\"a\"} 100",
                        "# HELP tamada_rule_info Rule.",
                        "# TYPE tamada_rule_info gauge",
                        "tamada_rule_info{scope=\"shop\",name=\"a\",code=\"F810\"} 1",
                        "patroni_failover_count{scope=\"shop\",name=\"a\"} 0",
                        "lag_seconds{scope=\"shop\",name=\"a\"} NaN",
                        "retained{scope=\"shop\",name=\"a\",slot=\"s\",active=\"true\"} 0.25");
    }

    @Test
    void aLabelValueStaysText() {
        metrics.gauge("lag", "Lag.", Tags.of("application_name", "x\",name=\"b\"} 1\n\\"), 2);

        assertThat(metrics.scrape(List.of()).lines())
                .contains(
                        "lag{scope=\"shop\",name=\"a\",application_name=\"x\\\",name=\\\"b\\\"} 1\\n\\\\\"} 2");
    }

    @Test
    void aFeatureCannotDuplicateAMetric() {
        metrics.gauge("patroni_primary", "Primary.", true);

        String text =
                metrics.scrape(
                        List.of(gauge("patroni_primary", 5), gauge("own", 6), gauge("own", 7)));

        assertThat(text.lines().filter(line -> !line.startsWith("#")))
                .containsExactlyInAnyOrder(
                        "patroni_primary{scope=\"shop\",name=\"a\"} 1", "own 6.0");
    }

    private static MetricSnapshot gauge(String name, double value) {
        return GaugeSnapshot.builder()
                .name(name)
                .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
                .build();
    }
}
