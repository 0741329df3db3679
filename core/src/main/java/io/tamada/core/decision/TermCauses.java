package io.tamada.core.decision;

import io.tamada.core.cluster.LeaderTerm;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Defines which decisions can explain the start or the end of a leader's term. A member makes
/// other decisions at the same time, and those must not be presented as the cause.
public final class TermCauses {

    /// This value replaces the rule code if no decision of the member explains what happened.
    public static final String LEASE = "lease";

    public static final String LEASE_EXPIRED = "the leader lease expired before it was renewed";
    public static final String KEY_REMOVED = "the leader key was deleted, or its lease was revoked";
    public static final String DEPOSED =
            "a standby took over by fast failover, or the leader key was deleted";
    public static final String LOCK_LOST = "the leader lock was lost; the cause was not recorded";
    public static final String LOCK_ACQUIRED =
            "the leader lock was acquired; the deciding rule was not recorded";

    private static final Set<RuleId> STARTS =
            EnumSet.of(
                    RuleId.RACE_WON_BY_RIGHT,
                    RuleId.TAKEOVER_DEPOSES,
                    RuleId.RACE_PRIMARY_CONTINUES,
                    RuleId.RACE_CONSENT_ENDS,
                    RuleId.REQUESTED_TAKES_OVER,
                    RuleId.BOOTSTRAP_TAKE_LEASE,
                    RuleId.ADOPT_STOPPED_INSTANCE,
                    RuleId.PAUSED_PRIMARY_RECLAIMS,
                    RuleId.LEADER_ADOPTS_FORMER_LIFE);

    /// These rules release the leader lock, or stop the server because the term is ending.
    private static final Set<RuleId> ENDS =
            EnumSet.of(
                    RuleId.STORE_SILENT_DEADLINE_REACHED,
                    RuleId.TAKEOVER_SUSPECTED,
                    RuleId.STORE_SILENT_PRIMARY_WITHOUT_LEASE,
                    RuleId.PAUSED_LEADER_WITHOUT_PRIMARY,
                    RuleId.FOREIGN_SYSTEM,
                    RuleId.LEADER_HANDS_OVER,
                    RuleId.LEADER_WITHOUT_DATA,
                    RuleId.LEADER_CANNOT_PROMOTE,
                    RuleId.LEADER_LACKS_COMMITS,
                    RuleId.LEADER_TOO_LATE,
                    RuleId.LEADER_UNFENCED_STOPS,
                    RuleId.LEADER_UNFENCED_HANDS_OVER,
                    RuleId.LEADER_SHUT,
                    RuleId.LEADER_STORAGE_FAILS,
                    RuleId.LEADER_STORAGE_STOP_HANGS,
                    RuleId.LEADER_STORAGE_HANDS_OVER,
                    RuleId.SYNC_SERVER_DIED,
                    RuleId.LEADER_KEY_DOUBTED,
                    RuleId.SHUTDOWN_STOPS_SERVER,
                    RuleId.SHUTDOWN_STOP_HANGS,
                    RuleId.SHUTDOWN_HANDS_OVER,
                    RuleId.SHUTDOWN_IN_PAUSE,
                    RuleId.SWITCHOVER_HANDS_OVER);

    private static final Set<RuleId> DECLINES =
            EnumSet.of(
                    RuleId.RACE_NOT_OURS,
                    RuleId.RACE_PREFERS_COLLATION,
                    RuleId.RACE_PREFERS_SITE,
                    RuleId.RACE_FETCHES_WAL,
                    RuleId.RACE_SERVER_NOT_READY,
                    RuleId.RACE_UNFENCED,
                    RuleId.RACE_CONSENTED,
                    RuleId.RACE_STORE_DOUBTED,
                    RuleId.LEADER_KEY_DOUBTED,
                    RuleId.CLUSTER_RECORDED,
                    RuleId.REQUESTED_AWAITED);

    private TermCauses() {}

    public static boolean explainsStart(RuleId rule) {
        return STARTS.contains(rule);
    }

    public static boolean explainsEnd(RuleId rule) {
        return ENDS.contains(rule);
    }

    /// Returns whether this is the code of a rule by which a member declines to take a free leader
    /// lock.
    public static boolean declinesLock(String code) {
        return DECLINES.stream().anyMatch(rule -> rule.code().equals(code));
    }

    /// Returns whether the leader stepped down on request, or because its agent was shut down.
    public static boolean isPlanned(LeaderTerm.Transition end) {
        return end.rule().equals(RuleId.SWITCHOVER_HANDS_OVER.code())
                || end.rule().equals(RuleId.SHUTDOWN_HANDS_OVER.code());
    }

    /// Returns whether this is the code of a rule by which an agent shuts down and releases the
    /// leader lock.
    public static boolean isShutdown(String code) {
        return Stream.of(
                        RuleId.SHUTDOWN_STOPS_SERVER,
                        RuleId.SHUTDOWN_STOP_HANGS,
                        RuleId.SHUTDOWN_HANDS_OVER)
                .anyMatch(rule -> rule.code().equals(code));
    }

    /// Replaces an unrelated cause for display. Earlier releases stored the most recent decision as
    /// the cause, whatever it was about. A rule code of a later release is kept.
    public static LeaderTerm withoutUnrelated(LeaderTerm term) {
        LeaderTerm.Transition ended = term.ended();
        return new LeaderTerm(
                term.leader(),
                term.epoch(),
                term.timeline(),
                related(term.began(), TermCauses::explainsStart, LOCK_ACQUIRED),
                ended == null ? null : related(ended, TermCauses::concernsEnd, LOCK_LOST));
    }

    /// Returns whether a rule is related to the end of a term. A former leader may have recorded
    /// the decision by which it noticed its successor.
    private static boolean concernsEnd(RuleId rule) {
        return explainsEnd(rule) || rule == RuleId.DEPOSED_PRIMARY_STOPS;
    }

    private static LeaderTerm.Transition related(
            LeaderTerm.Transition transition, Predicate<RuleId> isRelated, String otherwise) {
        boolean unrelated =
                transition.rule().isEmpty()
                        || Stream.of(RuleId.values())
                                .anyMatch(rule ->
                                        rule.code().equals(transition.rule())
                                                && !isRelated.test(rule));
        return unrelated
                ? new LeaderTerm.Transition(transition.at(), LEASE, otherwise, "")
                : transition;
    }
}
