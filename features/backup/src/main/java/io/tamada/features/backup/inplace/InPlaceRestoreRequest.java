package io.tamada.features.backup.inplace;

import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The parameters of the operation `restore-in-place`.
///
/// @param at the target, in the form of [RestoreTarget#text].
/// @param timeline the timeline to recover along; null to derive it from the target.
public record InPlaceRestoreRequest(@Nullable String at, @Nullable Integer timeline) {

    /// Returns what is wrong with the request, or null if it is valid.
    public @Nullable String problem() {
        RestoreTarget target = at == null ? null : RestoreTargets.parseAbsolute(at);
        if (target == null || target instanceof RestoreTarget.Latest) {
            // A recovery without a target ends successfully at the first damaged segment.
            return "at: found %s, expected a time with an offset, an LSN or the label of a backup"
                    .formatted(at == null ? "nothing" : "'%.80s'".formatted(at));
        }
        return timeline != null && timeline < 1
                ? "timeline: found %d, expected a number of at least 1".formatted(timeline)
                : null;
    }

    /// Returns the target of a valid request.
    public RestoreTarget target() {
        return Objects.requireNonNull(RestoreTargets.parseAbsolute(Objects.requireNonNull(at)));
    }

    /// Returns the target of a valid request for a message.
    public String shown() {
        return switch (target()) {
            case RestoreTarget.AtTime(Instant time) -> RestoreTargets.shown(time);
            case RestoreTarget.AtBackup(String label) -> "the end of the backup " + label;
            case RestoreTarget other -> other.text();
        };
    }
}
