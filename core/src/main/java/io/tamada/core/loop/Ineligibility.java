package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.Observation;
import io.tamada.core.decision.RuleId;
import io.tamada.core.failover.FailsafeRaceRule;
import io.tamada.core.failover.LeaderRace;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import org.jspecify.annotations.Nullable;

/// Explains to operators why this member is not eligible to be the next leader, even while another
/// member is the leader. The result is informational only. In a leader race, [LeaderRace] decides
/// after the other members have been queried.
final class Ineligibility {

    private Ineligibility() {}

    /// Returns the reason why this member is not eligible.
    ///
    /// @param view the last state that was read from the DCS.
    /// @param rejoin the member's rejoin stage; null if it is not rejoining.
    /// @return null for the leader, and if no reason is known.
    static @Nullable String of(
            Observation seen, Decision decision, ClusterView view, @Nullable RejoinNote rejoin) {
        if (seen.lease() instanceof LeaderLease.Held) {
            return null;
        }
        if (seen.self().witness()) {
            return "it is a witness";
        }
        if (decision.rule() == RuleId.RESTORE_WAITS && view.awaitsRestoredPrimary()) {
            return "it stays stopped until the primary of the in-place restore has started on timeline "
                    + view.restore().minimumTimeline();
        }
        String barred = whyBarred(seen, decision, view);
        if (barred != null) {
            return barred;
        }
        String noServer = whyNoServer(seen.postgres(), rejoin);
        if (noServer != null) {
            return noServer;
        }
        ServerStatus status = seen.postgres().status();
        if (status == null || !status.inRecovery()) {
            return status != null && seen.lease() instanceof LeaderLease.HeldByOther
                    ? "its server is running as a primary although another member is the leader"
                    : null;
        }
        String outdated = view.restore().whyNotEligible(status.timeline());
        return outdated != null
                ? outdated
                : LeaderRace.whyTooFarBehind(
                        seen.config(), view, status, LeaderRace.LagLimit.BOUNDED);
    }

    private static @Nullable String whyBarred(
            Observation seen, Decision decision, ClusterView view) {
        String whyNot =
                switch (decision.rule()) {
                    case RACE_NOT_OURS,
                            RACE_FETCHES_WAL,
                            RACE_CONSENTED,
                            REQUESTED_AWAITED,
                            RACE_STORE_DOUBTED,
                            LEADER_KEY_DOUBTED ->
                            decision.because();
                    default ->
                            LeaderRace.whyMemberMayNotLead(seen.self().tags(), seen.config(), view);
                };
        if (whyNot == null) {
            whyNot = SyncRace.whyForbidden(seen.self().name(), seen.config(), view);
        }
        if (whyNot == null) {
            whyNot = FailsafeRaceRule.whyNotAsked(seen.self().name(), seen.config(), view);
        }
        if (whyNot == null) {
            whyNot = seen.fencing().whyMayNotLead();
        }
        return whyNot == null ? seen.postgres().storage().whyNoPrimary() : whyNot;
    }

    /// Returns why the state of the server makes this member ineligible, or null if it does not.
    /// Only a responding standby acquires a free leader lock. It may do so even if it does not
    /// stream, so the stream and restore stages are not reasons.
    private static @Nullable String whyNoServer(
            LocalPostgres postgres, @Nullable RejoinNote rejoin) {
        if (rejoin != null) {
            String way =
                    switch (rejoin.step()) {
                        case STREAM, RESTORE -> null;
                        case REWIND -> "it must be rewound first";
                        case RECLONE -> "it must be re-cloned first";
                        case STOPPED -> "it cannot rejoin the cluster";
                    };
            if (way != null) {
                return rejoin.reason().isEmpty() ? way : way + ": " + rejoin.reason();
            }
        }
        if (!(postgres.directory() instanceof DataDirectory.Ready)) {
            return "it has no data yet";
        }
        return switch (postgres.process()) {
            case ServerProcess.Answering _ -> null;
            case ServerProcess.NotAnswering(_, boolean stopping, _, _) ->
                    stopping ? "its server is stopping" : "its server is not responding yet";
            case ServerProcess.Down _ ->
                    postgres.task()
                                            instanceof
                                            ServerTask.Failed(
                                                    ServerTask.TaskKind kind,
                                                    _,
                                                    String reason,
                                                    _)
                                    && (kind == ServerTask.TaskKind.START_AS_STANDBY
                                            || kind == ServerTask.TaskKind.START_AS_PRIMARY)
                            ? "its server does not start: " + reason
                            : "its server is not running";
        };
    }
}
