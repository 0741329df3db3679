package io.tamada.features.backup.inplace;

import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.recovery.RecoveryChoices;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The parameters of the operation `restore-in-place`.
///
/// @param at the target, in the form of [RestoreTarget#text].
/// @param timeline the timeline to recover along; null to derive it from the target.
/// @param baseBackup see [RecoveryChoices].
/// @param settings see [RecoveryChoices].
public record InPlaceRestoreRequest(
        @Nullable String at,
        @Nullable Integer timeline,
        @Nullable String baseBackup,
        @Nullable Map<String, String> settings) {

    public RecoveryChoices choices() {
        return RecoveryChoices.of(baseBackup, settings);
    }

    /// Chooses the backup for a valid request. See [RestorePlanner#plan].
    RestorePlanner.RestoreChoice plan(
            RepositoryNumber number,
            Catalog catalog,
            int currentTimeline,
            @Nullable WalMarker marker) {
        var choice =
                RestorePlanner.plan(number, catalog, target(), currentTimeline, timeline, marker);
        return RestorePlanner.startingFrom(
                RestorePlanner.inPresentVersion(number, choice, catalog), baseBackup);
    }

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
                : choices().problem("base_backup", "settings");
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
