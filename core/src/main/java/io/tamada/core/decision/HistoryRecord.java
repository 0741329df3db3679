package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes what the leader writes to the `history` key. The result is the timeline history of its
/// server, merged with the details that the existing entries in the DCS already carry.
final class HistoryRecord {

    /// The reason that is recorded for a skipped timeline. An interrupted promotion uses up a
    /// timeline number and leaves no other trace.
    private static final String SKIPPED = "no promotion to this timeline was completed";

    private HistoryRecord() {}

    /// Returns the history to write, or null if the DCS is up to date or the cluster is not
    /// initialized yet.
    static @Nullable TimelineHistory toWrite(Observation seen) {
        ClusterView view = seen.view();
        ServerStatus status = seen.postgres().status();
        if (view == null
                || status == null
                || !(view.initialization() instanceof Initialization.Done)
                || (status.inRecovery() && !seen.config().standbyCluster())) {
            return null;
        }
        List<TimelineHistory.Entry> own = complete(status.history(), status.timeline());
        if (own == null) {
            return null;
        }
        List<TimelineHistory.Entry> merged = new ArrayList<>();
        boolean changed = view.history().entries().size() != own.size();
        for (TimelineHistory.Entry entry : own) {
            TimelineHistory.Entry known = find(view.history(), entry);
            if (known == null) {
                changed = true;
                boolean newest = entry.equals(own.getLast());
                merged.add(
                        new TimelineHistory.Entry(
                                entry.timeline(),
                                entry.switchPoint(),
                                entry.reason(),
                                null,
                                newest ? seen.self().name().value() : null));
            } else {
                merged.add(known);
            }
        }
        int limit = seen.config().maxTimelinesHistory();
        if (limit > 0 && merged.size() > limit) {
            merged = merged.subList(merged.size() - limit, merged.size());
            changed = !merged.equals(view.history().entries());
        }
        return changed ? new TimelineHistory(merged) : null;
    }

    /// Returns the history up to the given timeline without gaps, or null if the history file has
    /// not been read yet.
    ///
    /// Readers assume that the cluster's timeline is that of the last entry plus one. PostgreSQL
    /// skips a number if a promotion was interrupted after it had taken that number. Every stopped
    /// member would then wait forever for a history that reaches the leader's timeline. A skipped
    /// timeline is therefore written as one that ended where it began.
    @SuppressWarnings("MixedMutabilityReturnType")
    static @Nullable List<TimelineHistory.Entry> complete(
            TimelineHistory history, Timeline timeline) {
        if (timeline.equals(Timeline.FIRST)) {
            return List.of();
        }
        if (history.entries().isEmpty() || history.current().isAfter(timeline)) {
            return null;
        }
        List<TimelineHistory.Entry> complete = new ArrayList<>();
        for (TimelineHistory.Entry entry : history.entries()) {
            fill(complete, entry.timeline());
            complete.add(entry);
        }
        fill(complete, timeline);
        return complete;
    }

    private static void fill(List<TimelineHistory.Entry> complete, Timeline next) {
        if (complete.isEmpty()) {
            return;
        }
        Lsn switchPoint = complete.getLast().switchPoint();
        for (int id = complete.getLast().timeline().id() + 1; id < next.id(); id++) {
            complete.add(
                    new TimelineHistory.Entry(new Timeline(id), switchPoint, SKIPPED, null, null));
        }
    }

    private static TimelineHistory.@Nullable Entry find(
            TimelineHistory history, TimelineHistory.Entry wanted) {
        for (TimelineHistory.Entry entry : history.entries()) {
            if (entry.timeline().equals(wanted.timeline())
                    && entry.switchPoint().equals(wanted.switchPoint())) {
                return entry;
            }
        }
        return null;
    }
}
