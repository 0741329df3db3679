package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules that end a pause at the wall-clock time given by `tamada.pause_until`.
///
/// The leader ends the pause. If the leader is not a Tamada agent, or if there is no leader, any
/// member ends it one minute later. The delay keeps a clock that is slightly ahead from ending an
/// operator's work early, and the fallback keeps such a cluster from staying paused forever.
///
/// Without a leader, ending the pause causes a failover. An agent that was stopped during the pause
/// leaves its server running without any fencing, so the agent of the last leader must respond
/// first.
final class PauseEndRules {

    static final Duration LEFT_TO_THE_LEADER = Duration.ofMinutes(1);

    private PauseEndRules() {}

    /// Returns the decision to end the pause, or null if the pause continues.
    static @Nullable Decision decide(Observation seen, ClusterView view) {
        Duration left = left(seen);
        if (left == null || left.isPositive() || whyUnattended(seen, view) != null) {
            return null;
        }
        PauseNote note = seen.config().pauseNote();
        return new Decision(
                RuleId.PAUSE_ENDS,
                note.text(),
                Plans.alive(seen, new Action.EndPause(note)),
                Plans.NO_DELAY);
    }

    /// Adjusts the decision of a paused member, so that the member wakes when the pause is due to
    /// end and reports why an overdue pause cannot be ended.
    static Decision until(Observation seen, ClusterView view, Decision paused) {
        Duration left = left(seen);
        if (left == null) {
            return paused;
        }
        if (left.isPositive()) {
            return paused.nextTickWithin(left);
        }
        String unattended = whyUnattended(seen, view);
        return unattended != null && paused.rule() == RuleId.PAUSED_MEMBER
                ? paused.with()
                        .rule(RuleId.PAUSE_OUTLASTS_ITS_TIME)
                        .because(unattended)
                        .nextTick(Plans.shorter(paused.nextTick(), StandbyRules.UNSETTLED))
                        .build()
                : paused;
    }

    /// Returns the step by which the leader removes the reason and end time of a pause that is
    /// already over. They remain if the pause was ended by a tool that does not know them, such as
    /// `patronictl`.
    static List<Action> leftover(Observation seen) {
        PauseNote note = seen.config().pauseNote();
        return seen.config().pause() || note.equals(PauseNote.NONE)
                ? List.of()
                : List.of(new Action.EndPause(note));
    }

    /// Returns whether it is time for a member other than the leader to end the pause.
    static boolean isOver(@Nullable Duration pauseEndsIn) {
        return pauseEndsIn != null && !pauseEndsIn.plus(LEFT_TO_THE_LEADER).isPositive();
    }

    /// Returns the time until this member ends the pause, or null if the pause must be ended
    /// manually.
    private static @Nullable Duration left(Observation seen) {
        Duration left = seen.pauseEndsIn();
        return left == null || seen.lease() instanceof LeaderLease.Held
                ? left
                : left.plus(LEFT_TO_THE_LEADER);
    }

    /// Returns why a primary may be running without an agent. Returns null if there is a leader, or
    /// if the agent of the last leader is running.
    private static @Nullable String whyUnattended(Observation seen, ClusterView view) {
        ClusterRecord record = seen.knowledge().record();
        MemberName last = record == null ? null : record.leader();
        if (view.leader() != null || last == null || last.equals(seen.self().name())) {
            return null;
        }
        for (PeerReport peer : seen.peers()) {
            if (peer.name().equals(last) && !(peer instanceof PeerReport.Unreachable)) {
                return null;
            }
        }
        return ("there is no leader, and the agent of the last leader %s is unreachable, so its"
                        + " server may still accept writes; start that agent, or make sure that its"
                        + " server is down and run tamada cluster resume")
                .formatted(last);
    }
}
