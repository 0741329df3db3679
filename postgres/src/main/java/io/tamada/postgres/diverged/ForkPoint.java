package io.tamada.postgres.diverged;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The position after which the local WAL is not part of the history of another server.
///
/// @param isExact false if the histories show only that the servers have diverged at this position
///     or later.
record ForkPoint(Lsn position, boolean isExact) {

    /// The WAL that a history has on one timeline.
    ///
    /// @param begin null for the oldest timeline that the history names.
    /// @param end null for the current timeline.
    private record TimelineSpan(Timeline timeline, @Nullable Lsn begin, @Nullable Lsn end) {

        /// Two promotions can take the same number, so the number alone does not suffice.
        boolean isSameTimelineAs(TimelineSpan other) {
            return timeline.equals(other.timeline)
                    && (begin == null || other.begin == null || begin.equals(other.begin));
        }
    }

    /// Returns null if the other server's history includes whatever the local timeline has.
    ///
    /// @param wasPrimary whether the local server has last run as a primary. The other server then
    ///     cannot be continuing the local timeline, even if it uses the same number.
    static @Nullable ForkPoint of(
            Timeline local,
            TimelineHistory localHistory,
            boolean wasPrimary,
            Timeline other,
            TimelineHistory otherHistory) {
        List<TimelineSpan> others = spans(other, otherHistory);
        for (TimelineSpan own : spans(local, localHistory).reversed()) {
            for (TimelineSpan shared : others) {
                if (!own.isSameTimelineAs(shared)) {
                    continue;
                }
                Lsn end = earlier(own.end(), shared.end());
                if (end != null) {
                    return new ForkPoint(end, true);
                }
                return wasPrimary
                        ? new ForkPoint(own.begin() == null ? Lsn.ZERO : own.begin(), false)
                        : null;
            }
        }
        return new ForkPoint(Lsn.ZERO, false);
    }

    private static List<TimelineSpan> spans(Timeline current, TimelineHistory history) {
        List<TimelineSpan> spans = new ArrayList<>();
        Lsn begin = null;
        for (TimelineHistory.Entry ended : history.entries()) {
            if (!history.isSkipped(ended.timeline())) {
                spans.add(new TimelineSpan(ended.timeline(), begin, ended.switchPoint()));
            }
            begin = ended.switchPoint();
        }
        spans.add(new TimelineSpan(current, begin, null));
        return spans;
    }

    private static @Nullable Lsn earlier(@Nullable Lsn a, @Nullable Lsn b) {
        return a == null || (b != null && b.isBefore(a)) ? b : a;
    }
}
