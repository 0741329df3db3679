package io.tamada.postgres.files;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;

/// The WAL segment files that make up one timeline history.
///
/// @param current the timeline to which the history leads. A history file does not show whether
///     the numbers before it were skipped.
/// @param size the value of `wal_segment_size` in bytes.
public record WalSegments(Timeline current, TimelineHistory history, long size) {

    /// Returns the position at which the segment with this file name begins.
    public Lsn startOf(String name) {
        return new Lsn(
                (Long.parseLong(name, 8, 16, 16) << 32) + Long.parseLong(name, 16, 24, 16) * size);
    }

    public Lsn startOf(Lsn position) {
        return new Lsn(position.value() - position.value() % size);
    }

    /// A segment in which a timeline ends is complete only in the file of the next timeline.
    public Timeline timelineOf(Lsn start) {
        Timeline timeline = current;
        for (TimelineHistory.Entry ended : history.entries().reversed()) {
            if (!startOf(ended.switchPoint()).isAfter(start)) {
                break;
            }
            timeline = ended.timeline();
        }
        return timeline;
    }

    public String nameOf(Lsn start) {
        return "%08X%08X%08X"
                .formatted(
                        timelineOf(start).id(),
                        start.value() >>> 32,
                        (start.value() & 0xFFFF_FFFFL) / size);
    }
}
