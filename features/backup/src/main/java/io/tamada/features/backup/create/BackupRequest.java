package io.tamada.features.backup.create;

import org.jspecify.annotations.Nullable;

/// The parameters of the operation `backup`.
///
/// @param full whether all files are copied, instead of those changed since the last full backup.
/// @param keep whether the backup is exempt from the retention period. It is then a full backup.
public record BackupRequest(boolean full, boolean keep, @Nullable String note) {

    static final int MAX_NOTE_LENGTH = 200;

    /// Returns what is wrong, or null if nothing is.
    @Nullable String problem() {
        if (note != null && note.length() > MAX_NOTE_LENGTH) {
            return "note: found %d characters, expected at most %d"
                    .formatted(note.length(), MAX_NOTE_LENGTH);
        }
        return note != null && note.chars().anyMatch(Character::isISOControl)
                ? "note: found a line break or another control character, expected one line"
                : null;
    }
}
