package io.tamada.features.insights;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The recent load of one member.
///
/// @param intervalSeconds the usual time between two samples.
/// @param error why the newest sample has no values from PostgreSQL.
/// @param samples the samples, oldest first.
record MetricHistory(
        String member, long intervalSeconds, @Nullable String error, List<MetricSample> samples) {}
