package io.tamada.rest;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.tamada.rest.health.FeatureHealthChecks;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The facts about the agent's process that documents and metrics report. The suppliers of numbers
/// are called for every request, so they must be as cheap as reading a field.
///
/// @param dcsLastSeenEpochSeconds when the store last answered, in seconds since 1970; zero when
///     it never did.
/// @param logQueueSize records that wait to be written to the log.
/// @param logRecordsLost records that were dropped because that queue was full.
/// @param featureMetrics returns the features' own metrics for `/metrics`. It runs no code of a
///     feature on the calling thread, and omits a feature that fails or does not answer in time.
public record AgentFacts(
        LongSupplier dcsLastSeenEpochSeconds,
        LongSupplier logQueueSize,
        LongSupplier logRecordsLost,
        MonitoringState monitoring,
        Supplier<List<MetricSnapshot>> featureMetrics,
        FeatureHealthChecks featureHealth) {}
