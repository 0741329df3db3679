package io.tamada.features.insights;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The load of a member at one time. A value is absent if it was not measured.
///
/// @param transactionsPerSecond the commits and rollbacks in all databases, including the agent's.
/// @param connections the client connections, including the agent's.
/// @param databaseSizeBytes the size of all databases.
/// @param walBytesPerSecond the WAL that a primary has written, or that a standby has received.
/// @param replicationLagBytes the replay lag of each running standby, by name.
/// @param diskUsedBytes the space on the data directory's file system that is used or reserved.
record MetricSample(
        Instant time,
        @Nullable Double transactionsPerSecond,
        @Nullable Long connections,
        @Nullable Long maxConnections,
        @Nullable Long databaseSizeBytes,
        @Nullable Long walBytesPerSecond,
        Map<String, Long> replicationLagBytes,
        @Nullable Long diskUsedBytes,
        @Nullable Long diskFreeBytes,
        @Nullable Long diskTotalBytes) {}
