package io.tamada.features.backup.catalog;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The WAL segments in the repository. Consecutive segments are stored as one run, so the size of
/// the index does not depend on the size of the archive.
public final class ArchiveIndex {

    /// Consecutive segments of one timeline.
    public record SegmentRun(long first, long last) {}

    private final Map<Integer, NavigableMap<Long, SegmentRun>> runs = new HashMap<>();

    /// Adds a segment while the index is being built. The order does not matter.
    public void add(WalSegment segment) {
        if (contains(segment)) {
            return;
        }
        NavigableMap<Long, SegmentRun> ofTimeline =
                runs.computeIfAbsent(segment.timeline(), _ -> new TreeMap<>());
        long number = segment.number();
        SegmentRun before = run(new WalSegment(segment.timeline(), number - 1, segment.size()));
        SegmentRun after = ofTimeline.remove(number + 1);
        long first = before == null ? number : before.first();
        ofTimeline.put(first, new SegmentRun(first, after == null ? number : after.last()));
    }

    public boolean contains(WalSegment segment) {
        return run(segment) != null;
    }

    /// Returns the run that contains the segment, or null if the segment is missing.
    public @Nullable SegmentRun run(WalSegment segment) {
        NavigableMap<Long, SegmentRun> ofTimeline = runs.get(segment.timeline());
        var entry = ofTimeline == null ? null : ofTimeline.floorEntry(segment.number());
        return entry != null && entry.getValue().last() >= segment.number()
                ? entry.getValue()
                : null;
    }

    /// Returns a copy in which the segment's timeline ends at the first missing segment that is not
    /// earlier than this one.
    ArchiveIndex endingAtGapFrom(WalSegment segment) {
        SegmentRun run = run(segment);
        long missing = run == null ? segment.number() : run.last() + 1;
        var copy = new ArchiveIndex();
        runs.forEach((timeline, all) -> {
            var kept = timeline == segment.timeline() ? all.headMap(missing, false) : all;
            if (!kept.isEmpty()) {
                copy.runs.put(timeline, new TreeMap<>(kept));
            }
        });
        return copy;
    }

    /// Returns a copy that also has these segments.
    ArchiveIndex plus(List<WalSegment> segments) {
        var copy = new ArchiveIndex();
        runs.forEach((timeline, all) -> copy.runs.put(timeline, new TreeMap<>(all)));
        segments.forEach(copy::add);
        return copy;
    }

    /// Returns the timelines that have at least one segment.
    public NavigableSet<Integer> timelines() {
        return new TreeSet<>(runs.keySet());
    }

    /// Returns the segments that a recovery along this history can read, in order. Runs that
    /// continue across a fork are joined, so there is a gap between any two of the results.
    public List<SegmentRun> along(Ancestry ancestry, long size) {
        List<SegmentRun> joined = new ArrayList<>();
        long from = 0;
        for (Ancestry.TimelineFork fork : ancestry.forks()) {
            long until = fork.position().value() / size;
            append(joined, fork.parent(), from, until);
            from = until;
        }
        append(joined, ancestry.timeline(), from, Long.MAX_VALUE);
        return joined;
    }

    private void append(List<SegmentRun> joined, int timeline, long from, long until) {
        for (SegmentRun run : runs.getOrDefault(timeline, new TreeMap<>()).values()) {
            long first = Math.max(run.first(), from);
            long last = Math.min(run.last(), until - 1);
            if (first > last) {
                continue;
            }
            if (!joined.isEmpty() && joined.getLast().last() + 1 == first) {
                first = joined.removeLast().first();
            }
            joined.add(new SegmentRun(first, last));
        }
    }
}
