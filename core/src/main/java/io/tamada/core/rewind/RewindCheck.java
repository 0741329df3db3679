package io.tamada.core.rewind;

import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import org.jspecify.annotations.Nullable;

/// Whether an instance still lies on the leader's line of history.
///
/// Intuition: a timeline that the leader has left behind ended at its switch point. Whoever wrote
/// past that point on that timeline has WAL that nobody else shares, and must be rewound before
/// it can follow. Invariant: `ON_LINE` is answered only when every byte of local WAL is known to
/// be part of the leader's history.
public enum RewindCheck {
    /// Can follow as it is.
    ON_LINE,
    /// Has WAL of its own past the point where the leader's timeline branched off.
    DIVERGED,
    /// Was primary on the very timeline on which another leads now: two promotions from one point
    /// have taken the same number, as the later one had not seen the first. pg_rewind compares
    /// numbers and would find nothing to do, and streaming would mix the two histories.
    FORKED,
    /// Cannot be told from what is known: the end of the local WAL, or the leader's history, is
    /// missing.
    UNKNOWN;

    private static final Lsn NEVER_SHARED = Lsn.ZERO;

    /// For an instance that is down and whose leader is another member.
    ///
    /// @param leaderTimeline what the leader says of itself; its history leads to the same
    ///     timeline only once it has been published.
    public static RewindCheck ofStopped(
            DataDirectory.Ready data, Timeline leaderTimeline, TimelineHistory history) {
        ControlData control = data.control();
        Timeline timeline = control.timeline();
        if (control.minRecoveryTimeline() != null
                && control.minRecoveryTimeline().isAfter(timeline)) {
            timeline = control.minRecoveryTimeline();
        }
        if (timeline.equals(leaderTimeline)) {
            // A copy made by hand or by pg_basebackup carries its source's control file; what this
            // agent itself has run without standby.signal was a primary here.
            return data.wasPrimaryHere() && data.knownHere() ? FORKED : ON_LINE;
        }
        if (timeline.isAfter(leaderTimeline)) {
            return beyond(timeline, history);
        }
        Lsn switchPoint = switchPoint(timeline, leaderTimeline, history);
        if (switchPoint == null) {
            return UNKNOWN;
        }
        if (control.wasPrimary()) {
            // The checkpoint record of a clean shutdown is the last of its WAL: if it begins
            // before the switch point, the new leader has it. After a crash more WAL may follow
            // it.
            if (!control.checkpoint().isBefore(switchPoint)) {
                return DIVERGED;
            }
            return control.state() == ControlState.SHUT_DOWN ? ON_LINE : UNKNOWN;
        }
        Lsn reached =
                control.minRecoveryPoint() == null
                        ? control.checkpoint()
                        : Lsn.max(control.minRecoveryPoint(), control.checkpoint());
        return reached.isAfter(switchPoint) ? DIVERGED : ON_LINE;
    }

    /// For a running standby.
    public static RewindCheck ofStandby(
            ServerStatus status, Timeline leaderTimeline, TimelineHistory history) {
        if (status.timeline().equals(leaderTimeline)) {
            return ON_LINE;
        }
        if (status.timeline().isAfter(leaderTimeline)) {
            return beyond(status.timeline(), history);
        }
        Lsn switchPoint = switchPoint(status.timeline(), leaderTimeline, history);
        if (switchPoint == null) {
            return UNKNOWN;
        }
        Lsn replayed = status.replayed();
        if (status.position().isAfter(switchPoint)
                && (replayed == null || replayed.isAfter(switchPoint))) {
            return DIVERGED;
        }
        return switch (status.replay()) {
            case OWN -> UNKNOWN;
            // WAL received beyond the switch point may be half a record, which every server
            // forgets. A standby whose replay is held back has not applied that WAL, and keeps its
            // data until it has.
            case UNDER_WAY, HELD_BACK -> status.position().isAfter(switchPoint) ? UNKNOWN : ON_LINE;
            case COMPLETE -> ON_LINE;
        };
    }

    /// Whether a running standby has received more than the leader's line shares, be it half a
    /// record only. PostgreSQL may want the rest of that from a leader that does not have it.
    public static boolean isBeyond(
            ServerStatus status, Timeline leaderTimeline, TimelineHistory history) {
        Lsn switchPoint = switchPoint(status.timeline(), leaderTimeline, history);
        return switchPoint != null && status.position().isAfter(switchPoint);
    }

    /// A history that has come as far as we have is newer than what the leader says of itself, and
    /// may be its own: pg_rewind would find nothing to do, and leave a record of its own in the
    /// middle of the leader's line.
    private static RewindCheck beyond(Timeline own, TimelineHistory history) {
        return history.current().isBefore(own) ? DIVERGED : UNKNOWN;
    }

    private static @Nullable Lsn switchPoint(
            Timeline timeline, Timeline leaderTimeline, TimelineHistory history) {
        if (!history.current().equals(leaderTimeline)) {
            return null;
        }
        // A member on a skipped timeline has left the leader's line, however little it has
        // written there.
        return history.isSkipped(timeline) ? NEVER_SHARED : history.switchPointOf(timeline);
    }
}
