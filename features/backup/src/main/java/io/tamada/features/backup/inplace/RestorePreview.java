package io.tamada.features.backup.inplace;

import org.jspecify.annotations.Nullable;

/// Describes what an in-place restore on this member would do.
///
/// @param outsideWindow why the target cannot be reached; null if it can.
/// @param obstacle why the cluster cannot be restored now, whatever the target.
/// @param backup the label of the backup that would be restored.
/// @param timeline the timeline along which the backup would be recovered.
public record RestorePreview(
        @Nullable String outsideWindow,
        @Nullable String obstacle,
        @Nullable String backup,
        long databaseBytes,
        int timeline) {

    public static final String PATH = "/v1/backups/restore-preview";
}
