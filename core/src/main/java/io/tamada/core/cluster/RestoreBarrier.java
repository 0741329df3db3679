package io.tamada.core.cluster;

import io.tamada.core.wal.Timeline;
import org.jspecify.annotations.Nullable;

/// The key `tamada/restore`, with which an in-place restore controls the HA loops.
///
/// A restore rolls the cluster back, so the member with the most WAL is the wrong one to elect. The
/// key stays after the restore, because a member that was down can return at any time.
///
/// @param system the cluster to which the barrier applies. A cluster with another system
///     identifier, such as the result of pg_upgrade, numbers its timelines from the beginning.
/// @param minimumTimeline the timeline that the latest restore has begun. Data on an earlier
///     timeline is never promoted.
/// @param stoppedBy the operation that keeps all servers stopped; null if there is none.
/// @param revision the modification revision of the key; zero if the key is absent.
public record RestoreBarrier(
        @Nullable SystemIdentifier system,
        Timeline minimumTimeline,
        @Nullable String stoppedBy,
        long revision) {

    public static final RestoreBarrier NONE = new RestoreBarrier(null, Timeline.FIRST, null, 0);

    /// Whether data on this timeline predates the latest restore.
    public boolean excludes(@Nullable Timeline timeline) {
        return timeline != null && timeline.isBefore(minimumTimeline);
    }

    /// Returns why a server on this timeline must not be promoted, or null if it may be.
    public @Nullable String whyNotEligible(Timeline timeline) {
        return excludes(timeline)
                ? "the cluster was restored to timeline %s, and this member still has the data of timeline %s"
                        .formatted(minimumTimeline, timeline)
                : null;
    }
}
