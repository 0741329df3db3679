package io.tamada.features.databases.report;

import org.jspecify.annotations.Nullable;

/// Asks for a database to be disabled and dropped.
///
/// @param delay how long the database stays disabled before it is dropped, such as `0` or `7d`; by
///     default 24 hours.
/// @param backup whether a backup must succeed first if the cluster has backups; by default true.
public record DropRequest(@Nullable String delay, @Nullable Boolean backup) {}
