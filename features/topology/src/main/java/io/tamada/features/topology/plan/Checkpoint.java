package io.tamada.features.topology.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is needed to reverse an expansion that has succeeded.
///
/// @param stage the stage before the expansion.
/// @param backup describes the backup that was taken first; null if none was.
/// @param first restores the settings that were changed before the nodes were added.
/// @param last restores the settings that were changed afterward.
public record Checkpoint(
        int stage,
        Instant takenAt,
        @Nullable String backup,
        List<String> addedNodes,
        SettingsEdit first,
        SettingsEdit last,
        Instant availableUntil) {

    /// Later, the cluster may have come to depend on the expansion, so only `shrink` reverses it.
    public static final Duration LIFETIME = Duration.ofMinutes(30);
}
