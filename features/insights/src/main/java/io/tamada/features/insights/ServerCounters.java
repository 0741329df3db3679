package io.tamada.features.insights;

import org.jspecify.annotations.Nullable;

/// The values of one sample that only a query can provide.
///
/// @param transactions the total since the statistics were last reset.
record ServerCounters(
        long transactions,
        long connections,
        long maxConnections,
        @Nullable Long databaseSizeBytes) {}
