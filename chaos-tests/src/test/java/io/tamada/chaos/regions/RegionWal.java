package io.tamada.chaos.regions;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The last record of a server's WAL. Servers share the records that they have in common.
final class RegionWal {

    static final long RECORD_BYTES = 100;

    final @Nullable RegionWal previous;
    final Timeline timeline;
    final TimelineHistory history;
    final long end;

    /// The end of the last record that a promotion has written after a warning; zero if there is
    /// none.
    final long warnedAt;

    private RegionWal(
            @Nullable RegionWal previous,
            Timeline timeline,
            TimelineHistory history,
            boolean isWarned) {
        this.previous = previous;
        this.timeline = timeline;
        this.history = history;
        this.end = (previous == null ? 0 : previous.end) + RECORD_BYTES;
        this.warnedAt = isWarned ? end : previous == null ? 0 : previous.warnedAt;
    }

    static RegionWal first() {
        return new RegionWal(null, Timeline.FIRST, TimelineHistory.EMPTY, false).next();
    }

    RegionWal next() {
        return new RegionWal(this, timeline, history, false);
    }

    /// @param isWarned whether a command has warned that this promotion may lose commits.
    RegionWal promoted(Timeline next, boolean isWarned) {
        List<TimelineHistory.Entry> entries = new ArrayList<>(history.entries());
        entries.add(new TimelineHistory.Entry(timeline, new Lsn(end), "promotion", null, null));
        return new RegionWal(this, next, new TimelineHistory(entries), isWarned);
    }

    /// Returns the end of the last record that both have.
    long sharedWith(RegionWal other) {
        RegionWal own = this;
        RegionWal theirs = other;
        while (own != null && theirs != null && !own.equals(theirs)) {
            if (own.end > theirs.end) {
                own = own.previous;
            } else {
                theirs = theirs.previous;
            }
        }
        return own == null || theirs == null ? 0 : own.end;
    }

    /// Whether the first promotion after this position has followed a warning.
    boolean hasLeftAfterWarning(long position) {
        boolean isWarned = false;
        for (RegionWal it = this; it.end > position && it.previous != null; it = it.previous) {
            if (!it.timeline.equals(it.previous.timeline)) {
                isWarned = it.warnedAt == it.end;
            }
        }
        return isWarned;
    }

    boolean contains(RegionWal other) {
        return sharedWith(other) == other.end;
    }

    @Override
    public String toString() {
        return timeline + "/" + end;
    }
}
