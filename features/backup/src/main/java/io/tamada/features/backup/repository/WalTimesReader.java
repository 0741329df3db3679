package io.tamada.features.backup.repository;

import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.ArchiveIndex;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.catalog.WalTimes;
import io.tamada.features.backup.wal.WalReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the [WalTimes] of one archive. It fetches the last segment of each timeline, and the first
/// segments after each rollback. What the previous read has found is not fetched again.
final class WalTimesReader {

    /// After this many segments without a time, as in a bulk load, the search doubles its steps. It
    /// may then find a time that is not the latest, which only shortens the window.
    private static final int CONSECUTIVE_SEGMENTS = 4;

    private static final int MAX_SEGMENTS_AFTER_ROLLBACK = 32;

    private WalTimes known = WalTimes.NONE;

    WalTimes read(Catalog catalog, ArchivedWal wal) throws BackupException, InterruptedException {
        long size = catalog.segmentSize();
        var timelines = new TreeSet<>(catalog.histories().keySet());
        timelines.addAll(catalog.archive().timelines());
        Map<WalSegment, Instant> ends = new HashMap<>();
        Map<Integer, Instant> latest = new HashMap<>();
        for (int timeline : timelines) {
            Ancestry ancestry = catalog.ancestry(timeline);
            for (ArchiveIndex.SegmentRun run : catalog.archive().along(ancestry, size)) {
                WalSegment last = ancestry.segment(run.last(), size);
                Instant time = ends.getOrDefault(last, known.ends().get(last));
                time = time == null ? lastTime(wal, ancestry, run, size) : time;
                if (time != null) {
                    ends.put(last, time);
                    latest.put(timeline, time);
                }
            }
        }
        Map<Integer, Instant> resumptions = new HashMap<>();
        for (int timeline : timelines.reversed()) {
            Ancestry ancestry = catalog.ancestry(timeline);
            for (Ancestry.TimelineFork fork : ancestry.forks()) {
                int begun = ancestry.childOf(fork);
                Integer abandoned = catalog.abandonedFor(begun);
                if (fork.isRollback() && abandoned != null && !resumptions.containsKey(begun)) {
                    Instant after = latest.getOrDefault(abandoned, Instant.MIN);
                    Instant time = known.resumptions().get(begun);
                    if (time == null || !time.isAfter(after)) {
                        time = firstTime(wal, catalog, ancestry, fork, after);
                    }
                    if (time != null) {
                        resumptions.put(begun, time);
                    }
                }
            }
        }
        known = new WalTimes(ends, resumptions);
        return known;
    }

    private static @Nullable Instant lastTime(
            ArchivedWal wal, Ancestry ancestry, ArchiveIndex.SegmentRun run, long size)
            throws BackupException, InterruptedException {
        for (long back = 0;
                back <= run.last() - run.first();
                back += back < CONSECUTIVE_SEGMENTS ? 1 : back) {
            Instant time = wal.lastTime(ancestry.segment(run.last() - back, size));
            if (time != null) {
                return time;
            }
        }
        return null;
    }

    /// An in-place restore prepares its timeline while the former primary is still in service, so
    /// the first records after the fork are older than the end of the abandoned timeline.
    private static @Nullable Instant firstTime(
            ArchivedWal wal,
            Catalog catalog,
            Ancestry ancestry,
            Ancestry.TimelineFork fork,
            Instant after)
            throws BackupException, InterruptedException {
        List<Instant> found = new ArrayList<>();
        var reader =
                new WalReader(record -> {
                    Instant time = record.time();
                    if (found.isEmpty()
                            && time != null
                            && time.isAfter(after)
                            && !record.position().isBefore(fork.position())) {
                        found.add(time);
                    }
                });
        long first = fork.position().value() / catalog.segmentSize();
        for (int i = 0; i < MAX_SEGMENTS_AFTER_ROLLBACK && found.isEmpty(); i++) {
            WalSegment segment = ancestry.segment(first + i, catalog.segmentSize());
            boolean _ = catalog.archive().contains(segment) && wal.read(segment, reader);
        }
        return found.isEmpty() ? null : found.getFirst();
    }
}
