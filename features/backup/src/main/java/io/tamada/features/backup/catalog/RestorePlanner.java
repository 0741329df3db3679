package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses the backup and the timeline for a restore, or refuses a target that cannot be reached.
public final class RestorePlanner {

    /// The result of planning.
    public sealed interface RestoreChoice {

        record Reachable(RestorePlan plan, BackupEntry backup) implements RestoreChoice {}

        /// @param reason whole sentences, which include what can be restored instead.
        record Unreachable(String reason) implements RestoreChoice {}
    }

    private RestorePlanner() {}

    /// @param currentTimeline the timeline of the primary, or [Catalog#newestTimeline].
    /// @param chosenTimeline the timeline that the user has asked for; null to derive it.
    /// @param marker extends the window to its time if its segment is archived; may be null.
    public static RestoreChoice plan(
            Catalog catalog,
            RestoreTarget target,
            int currentTimeline,
            @Nullable Integer chosenTimeline,
            @Nullable WalMarker marker) {
        int timeline = chosenTimeline == null ? currentTimeline : chosenTimeline;
        List<RecoveryWindow.RecoveryRange> along =
                extended(RecoveryWindow.rangesAlong(catalog, timeline), marker);
        RecoveryWindow window = RecoveryWindow.of(catalog, timeline);
        List<RecoveryWindow.RecoveryRange> byTime =
                chosenTimeline == null ? extended(window.ranges(), marker) : along;
        RestoreChoice choice =
                switch (target) {
                    case RestoreTarget.AtTime(Instant time) ->
                            newest(
                                    byTime,
                                    range ->
                                            !time.isBefore(range.from())
                                                    && !time.isAfter(range.to()),
                                    backup -> !backup.consistentAt().isAfter(time),
                                    target);
                    case RestoreTarget.AtLsn(Lsn position) ->
                            newest(
                                    along,
                                    range -> position.isBefore(range.endLsn()),
                                    backup -> !backup.stopLsn().isAfter(position),
                                    target);
                    case RestoreTarget.Latest() ->
                            newest(along, _ -> window.reachesEnd(), _ -> true, target);
                    case RestoreTarget.AtBackup(String label) -> ofBackup(catalog, label);
                };
        return choice != null
                ? choice
                : new RestoreChoice.Unreachable(refusal(target, byTime, along, window.gaps()));
    }

    private static List<RecoveryWindow.RecoveryRange> extended(
            List<RecoveryWindow.RecoveryRange> ranges, @Nullable WalMarker marker) {
        List<RecoveryWindow.RecoveryRange> result = new ArrayList<>(ranges);
        if (marker != null && !ranges.isEmpty()) {
            RecoveryWindow.RecoveryRange last = ranges.getLast();
            if (last.timeline() == marker.segment().timeline()
                    && !marker.position().isAfter(last.endLsn())) {
                result.set(ranges.size() - 1, last.between(last.from(), marker.time()));
            }
        }
        return result;
    }

    private static @Nullable RestoreChoice newest(
            List<RecoveryWindow.RecoveryRange> ranges,
            Predicate<RecoveryWindow.RecoveryRange> covers,
            Predicate<BackupEntry> precedes,
            RestoreTarget target) {
        for (RecoveryWindow.RecoveryRange range : ranges.reversed()) {
            for (BackupEntry backup : range.backups().reversed()) {
                if (covers.test(range) && precedes.test(backup)) {
                    return new RestoreChoice.Reachable(
                            new RestorePlan(backup.label(), range.timeline(), target), backup);
                }
            }
        }
        return null;
    }

    private static RestoreChoice ofBackup(Catalog catalog, String label) {
        BackupEntry backup = catalog.backup(label);
        if (backup == null) {
            return new RestoreChoice.Unreachable(
                    "The repository has no backup %s. See tamada backup list.".formatted(label));
        }
        ArchiveIndex.SegmentRun run = catalog.archive().run(backup.firstSegment());
        if (run == null || run.last() < backup.lastSegment().number()) {
            return new RestoreChoice.Unreachable(
                    "The backup %s cannot be restored, because the archive lacks some of the WAL from %s to %s."
                            .formatted(label, backup.firstSegment(), backup.lastSegment()));
        }
        return new RestoreChoice.Reachable(
                new RestorePlan(label, backup.timeline(), new RestoreTarget.AtBackup(label)),
                backup);
    }

    private static String refusal(
            RestoreTarget target,
            List<RecoveryWindow.RecoveryRange> byTime,
            List<RecoveryWindow.RecoveryRange> along,
            List<RecoveryWindow.WalGap> gaps) {
        List<String> periods = new ArrayList<>();
        if (target instanceof RestoreTarget.AtLsn) {
            along.forEach(
                    range ->
                            periods.add(
                                    "from %s to %s"
                                            .formatted(
                                                    range.backups().getFirst().stopLsn(),
                                                    range.endLsn())));
        } else {
            byTime.forEach(
                    range ->
                            periods.add(
                                    "from %s to %s"
                                            .formatted(
                                                    RestoreTargets.shown(range.from()),
                                                    RestoreTargets.shown(range.to()))));
        }
        StringBuilder text =
                new StringBuilder("The target ")
                        .append(
                                target instanceof RestoreTarget.AtTime(Instant time)
                                        ? RestoreTargets.shown(time)
                                        : target.text())
                        .append(" is outside the recovery window. ")
                        .append(
                                periods.isEmpty()
                                        ? "The repository has no backup that can be restored."
                                        : "The cluster can be restored "
                                                + String.join(", and ", periods)
                                                + ".");
        if (!gaps.isEmpty()) {
            text.append(
                    " The archive lacks the WAL from %s to %s."
                            .formatted(gaps.getLast().first(), gaps.getLast().last()));
        }
        return text.toString();
    }
}
