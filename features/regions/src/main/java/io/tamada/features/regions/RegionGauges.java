package io.tamada.features.regions;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.tamada.features.api.link.RegionRole;
import io.tamada.features.regions.link.RegionStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Defines the metrics of the link. A series is absent while its value is unknown.
record RegionGauges(MultiGauge primary, MultiGauge streaming, MultiGauge lag) {

    RegionGauges(MeterRegistry registry) {
        this(
                MultiGauge.builder("tamada_region_primary")
                        .description("1 if this is the primary region, 0 otherwise.")
                        .register(registry),
                MultiGauge.builder("tamada_region_streaming")
                        .description(
                                "1 if the other region responds and the standby region is streaming, 0 otherwise.")
                        .register(registry),
                MultiGauge.builder("tamada_region_lag_bytes")
                        .description(
                                "WAL that the standby region had not replayed at the latest response, in bytes.")
                        .register(registry));
    }

    void update(RegionStatus status) {
        RegionRole role = status.knownRole();
        set(primary, role == null ? null : role == RegionRole.PRIMARY ? 1 : 0);
        set(streaming, role == null ? null : status.streaming() ? 1 : 0);
        set(lag, status.lagBytes());
    }

    private static void set(MultiGauge gauge, @Nullable Number value) {
        gauge.register(
                value == null ? List.of() : List.of(MultiGauge.Row.of(Tags.empty(), value)), true);
    }
}
