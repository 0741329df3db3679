package io.tamada.features.backup.changes;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.RecoveryWindow.RecoveryRange;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.changes.ChangeReport.ListedChange;
import io.tamada.features.backup.repository.ArchivedWal;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.wal.WalReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches the part of the recovery window that lies in a period, across timelines and versions.
///
/// @param currentTimeline the timeline of the primary, or [Catalog#newestTimeline].
/// @param chosenTimeline null for the timelines that the cluster was on during the period.
public record ChangeSearch(
        PgBackRest pgBackRest,
        Catalog catalog,
        int currentTimeline,
        @Nullable Integer chosenTimeline,
        LiveNames live) {

    /// Reading begins this long before the period, in order to see the beginning of long
    /// transactions, and the page images that follow a checkpoint.
    private static final Duration LEAD = Duration.ofMinutes(30);

    public ChangeReport run(Instant from, Instant to, long minRows)
            throws BackupException, InterruptedException {
        List<ListedChange> changes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        Instant examined = from;
        for (Catalog version : catalog.all()) {
            boolean isPresent = version.equals(catalog);
            int usual = isPresent ? currentTimeline : version.newestTimeline();
            var window =
                    RecoveryWindow.of(version, chosenTimeline == null ? usual : chosenTimeline);
            for (RecoveryRange range :
                    chosenTimeline == null
                            ? window.ranges()
                            : RecoveryWindow.rangesAlong(version, chosenTimeline)) {
                Instant start = Collections.max(List.of(from, range.from()));
                Instant end = Collections.min(List.of(to, range.to()));
                if (start.isAfter(end)) {
                    continue;
                }
                noteOmitted(examined, start, warnings);
                examined = end;
                // An upgrade does not preserve all OIDs.
                var finder =
                        new ChangeFinder(
                                start, end, LEAD, minRows, isPresent ? live : LiveNames.NONE);
                read(version, range, start.minus(LEAD), finder);
                finder.changes().forEach(it -> changes.add(listed(it, version, range.timeline())));
                warnings.addAll(finder.warnings());
            }
            for (RecoveryWindow.WalGap gap : window.gaps()) {
                boolean endsEarlier =
                        window.ranges().stream()
                                .anyMatch(it ->
                                        it.from().isAfter(gap.after()) && it.from().isBefore(from));
                if (gap.after().isBefore(to) && !endsEarlier) {
                    warnings.add(
                            "The archive lacks the WAL from %s to %s."
                                    .formatted(gap.first(), gap.last()));
                }
            }
        }
        noteOmitted(examined, to, warnings);
        return new ChangeReport(from, to, changes, warnings.stream().distinct().toList());
    }

    private static void noteOmitted(Instant from, Instant to, List<String> warnings) {
        if (from.isBefore(to)) {
            warnings.add(
                    "The time from %s to %s is outside the recovery window, and was not examined."
                            .formatted(RestoreTargets.shown(from), RestoreTargets.shown(to)));
        }
    }

    private void read(Catalog version, RecoveryRange range, Instant start, ChangeFinder finder)
            throws BackupException, InterruptedException {
        var wal = new ArchivedWal(pgBackRest, version.archiveDirectory());
        Ancestry ancestry = version.ancestry(range.timeline());
        long size = version.segmentSize();
        long last = range.endLsn().value() / size - 1;
        long oldest =
                version.archive().along(ancestry, size).stream()
                        .filter(run -> run.last() == last)
                        .findFirst()
                        .orElseThrow()
                        .first();
        long first =
                lastBefore(start, oldest, last, it -> wal.lastTime(ancestry.segment(it, size)));
        var reader = new WalReader(finder::accept);
        for (long number = first; number <= last && !finder.isFinished(); number++) {
            WalSegment segment = ancestry.segment(number, size);
            if (!wal.read(segment, reader)) {
                finder.warn(
                        "The WAL segment %s is missing or damaged. Its changes are not listed, and a restore cannot replay it."
                                .formatted(segment));
            }
        }
    }

    /// Supplies [ArchivedWal#lastTime] by the number of the segment.
    interface SegmentTimes {
        @Nullable Instant lastTime(long number) throws BackupException, InterruptedException;
    }

    /// Finds by bisection the last segment that is known to end before a time, or else the first.
    static long lastBefore(Instant start, long first, long last, SegmentTimes times)
            throws BackupException, InterruptedException {
        long low = first;
        for (long high = last; low < high; ) {
            long middle = (low + high + 1) / 2;
            Instant time = null;
            // A bulk load fills segments in which no record has a time.
            for (long step = 0; time == null && middle + step <= high; step = 2 * step + 1) {
                time = times.lastTime(middle + step);
            }
            if (time != null && time.isBefore(start)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// Asks the planner of the restore, so that the options are known to lead to this change.
    private ListedChange listed(DestructiveChange change, Catalog version, int timeline) {
        boolean isUsual = leadsTo(change, version, timeline, null);
        boolean isReachable = isUsual || leadsTo(change, version, timeline, timeline);
        boolean isCounted = change.kind() == DestructiveChange.ChangeKind.DELETE;
        return new ListedChange(
                change.committedAt(),
                change.kind().name().replace('_', ' '),
                change.database(),
                change.table(),
                isCounted ? change.rows() : null,
                isCounted ? null : change.rows(),
                isReachable ? change.before().text() : null,
                isReachable && !isUsual ? Integer.valueOf(timeline) : null);
    }

    private boolean leadsTo(
            DestructiveChange change, Catalog version, int timeline, @Nullable Integer option) {
        Lsn inCommit = new Lsn(change.commit().value() + 1);
        return RestorePlanner.plan(
                                RepositoryNumber.FIRST,
                                catalog,
                                change.before(),
                                currentTimeline,
                                option,
                                null)
                        instanceof RestorePlanner.RestoreChoice.Reachable(RestorePlan plan)
                && plan.catalog().equals(version)
                && plan.ancestry().timelineBefore(inCommit)
                        == version.ancestry(timeline).timelineBefore(inCommit);
    }
}
