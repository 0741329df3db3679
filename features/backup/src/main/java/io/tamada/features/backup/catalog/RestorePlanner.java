package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses the backup and the timeline for a restore, or refuses a target that cannot be reached.
public final class RestorePlanner {

    /// The result of planning.
    public sealed interface RestoreChoice {

        record Reachable(RestorePlan plan) implements RestoreChoice {}

        /// @param reason whole sentences, which include what can be restored instead.
        record Unreachable(String reason) implements RestoreChoice {}

        /// Returns the plan, or throws the exception that `refusal` creates from the reason.
        default <E extends Exception> RestorePlan orElseThrow(Function<String, E> refusal)
                throws E {
            return switch (this) {
                case Reachable(RestorePlan plan) -> plan;
                case Unreachable(String reason) -> throw refusal.apply(reason);
            };
        }
    }

    private RestorePlanner() {}

    /// @param number the repository of the catalog, for the commands that a refusal suggests.
    /// @param currentTimeline the timeline of the primary, or [Catalog#newestTimeline].
    /// @param chosenTimeline the timeline that the user has asked for; null to derive it.
    /// @param marker extends the window to its time if its segment is archived; may be null.
    public static RestoreChoice plan(
            RepositoryNumber number,
            Catalog catalog,
            RestoreTarget target,
            int currentTimeline,
            @Nullable Integer chosenTimeline,
            @Nullable WalMarker marker) {
        List<String> periods = new ArrayList<>();
        for (Catalog version : catalog.all().reversed()) {
            boolean isPresent = version.equals(catalog);
            int usual = isPresent ? currentTimeline : version.newestTimeline();
            int timeline = chosenTimeline == null ? usual : chosenTimeline;
            WalMarker own = isPresent ? marker : null;
            RecoveryWindow window = RecoveryWindow.of(version, timeline);
            List<RecoveryWindow.RecoveryRange> along =
                    extended(RecoveryWindow.rangesAlong(version, timeline), own);
            List<RecoveryWindow.RecoveryRange> byTime =
                    chosenTimeline == null ? extended(window.ranges(), own) : along;
            RestoreChoice choice =
                    switch (target) {
                        case RestoreTarget.AtTime(Instant time) ->
                                newest(
                                        version,
                                        byTime,
                                        range ->
                                                !time.isBefore(range.from())
                                                        && !time.isAfter(range.to()),
                                        backup -> !backup.consistentAt().isAfter(time),
                                        target);
                        case RestoreTarget.AtLsn(Lsn position) ->
                                newest(
                                        version,
                                        along,
                                        range -> position.isBefore(range.endLsn()),
                                        backup -> !backup.stopLsn().isAfter(position),
                                        target);
                        case RestoreTarget.Latest() ->
                                newest(
                                        version,
                                        along,
                                        _ -> isPresent && window.reachesEnd(),
                                        _ -> true,
                                        target);
                        case RestoreTarget.AtBackup(String label) -> ofBackup(version, label);
                        case RestoreTarget.EndOfDivergedWal _ ->
                                throw new IllegalArgumentException(
                                        "the archive alone does not reach " + target);
                    };
            if (choice != null) {
                return choice;
            }
            String suffix = isPresent ? "" : " (PostgreSQL %d)".formatted(version.postgresMajor());
            periods.addAll(
                    0,
                    (target instanceof RestoreTarget.AtLsn ? along : byTime)
                            .stream().map(range -> period(range, target) + suffix).toList());
        }
        RecoveryWindow window =
                RecoveryWindow.of(
                        catalog, chosenTimeline == null ? currentTimeline : chosenTimeline);
        return new RestoreChoice.Unreachable(refusal(number, target, periods, window));
    }

    /// Refuses a target before a major upgrade, for the forms of restore that produce a cluster of
    /// the present version.
    public static RestoreChoice inPresentVersion(
            RepositoryNumber number, RestoreChoice choice, Catalog catalog) {
        return choice instanceof RestoreChoice.Reachable(RestorePlan plan)
                        && !plan.catalog().equals(catalog)
                ? new RestoreChoice.Unreachable(
                        "The target is before the latest change of the major version, when the cluster ran PostgreSQL %d. Restore it with %s --to-dir or with tamada setup --restore-from."
                                .formatted(
                                        plan.catalog().postgresMajor(), number.command("restore")))
                : choice;
    }

    /// Restricts a choice to the base backup that the operator has named.
    ///
    /// @param label null to leave the choice as it is.
    public static RestoreChoice startingFrom(RestoreChoice choice, @Nullable String label) {
        if (label == null || !(choice instanceof RestoreChoice.Reachable(RestorePlan plan))) {
            return choice;
        }
        List<String> labels = plan.backups().stream().map(BackupEntry::label).toList();
        return labels.contains(label)
                ? new RestoreChoice.Reachable(plan.only(plan.backups().get(labels.indexOf(label))))
                : new RestoreChoice.Unreachable(
                        "--base-backup: found %s, expected a backup from which the target can be reached: %s"
                                .formatted(label, String.join(", ", labels)));
    }

    private static List<RecoveryWindow.RecoveryRange> extended(
            List<RecoveryWindow.RecoveryRange> ranges, @Nullable WalMarker marker) {
        List<RecoveryWindow.RecoveryRange> result = new ArrayList<>(ranges);
        if (marker != null && !ranges.isEmpty()) {
            RecoveryWindow.RecoveryRange last = ranges.getLast();
            if (last.timeline() == marker.segment().timeline()
                    && !marker.position().isAfter(last.endLsn())
                    && marker.time().isAfter(last.to())) {
                result.set(ranges.size() - 1, last.between(last.from(), marker.time()));
            }
        }
        return result;
    }

    private static @Nullable RestoreChoice newest(
            Catalog catalog,
            List<RecoveryWindow.RecoveryRange> ranges,
            Predicate<RecoveryWindow.RecoveryRange> covers,
            Predicate<BackupEntry> precedes,
            RestoreTarget target) {
        for (RecoveryWindow.RecoveryRange range : ranges.reversed()) {
            List<BackupEntry> bases = range.backups().reversed().stream().filter(precedes).toList();
            if (covers.test(range) && !bases.isEmpty()) {
                return new RestoreChoice.Reachable(
                        new RestorePlan(catalog, bases, range.timeline(), target, range.endLsn()));
            }
        }
        return null;
    }

    private static @Nullable RestoreChoice ofBackup(Catalog catalog, String label) {
        BackupEntry backup = catalog.backup(label);
        if (backup == null) {
            return null;
        }
        ArchiveIndex.SegmentRun run = catalog.archive().run(backup.firstSegment());
        if (run == null || run.last() < backup.lastSegment().number()) {
            return new RestoreChoice.Unreachable(
                    "The backup %s cannot be restored, because the archive lacks some of the WAL from %s to %s."
                            .formatted(label, backup.firstSegment(), backup.lastSegment()));
        }
        return new RestoreChoice.Reachable(
                new RestorePlan(
                        catalog,
                        List.of(backup),
                        backup.timeline(),
                        new RestoreTarget.AtBackup(label),
                        backup.lastSegment().end()));
    }

    private static String period(RecoveryWindow.RecoveryRange range, RestoreTarget target) {
        return target instanceof RestoreTarget.AtLsn
                ? "from %s to %s".formatted(range.backups().getFirst().stopLsn(), range.endLsn())
                : "from %s to %s"
                        .formatted(
                                RestoreTargets.shown(range.from()),
                                RestoreTargets.shown(range.to()));
    }

    private static String refusal(
            RepositoryNumber number,
            RestoreTarget target,
            List<String> periods,
            RecoveryWindow window) {
        if (target instanceof RestoreTarget.AtBackup(String label)) {
            return "The repository has no backup %s. See %s."
                    .formatted(label, number.command("backup list"));
        }
        List<RecoveryWindow.WalGap> gaps = window.gaps();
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
        if (target instanceof RestoreTarget.Latest
                && !gaps.isEmpty()
                && !window.ranges().isEmpty()) {
            text.append(
                    " This is expected if the primary was lost while it was archiving several segments at once. The target %s restores everything before the missing WAL."
                            .formatted(
                                    new RestoreTarget.AtTime(window.ranges().getLast().to())
                                            .text()));
        }
        if (target instanceof RestoreTarget.AtTime(Instant time)
                && window.reachesEnd()
                && window.ranges().stream().allMatch(range -> time.isAfter(range.to()))) {
            text.append(
                    " The archive does not show what was committed later. The target latest restores all of it.");
        }
        return text.toString();
    }
}
