package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.failover.LeaderRace;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.quorum.SyncCandidates;
import io.tamada.core.switchover.SlotReadiness;
import io.tamada.core.switchover.SwitchoverCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rules for a switchover or failover that was requested through the `failover` key.
///
/// The leader first writes a checkpoint while clients continue to work, so that the shutdown is
/// short. It then stops its server, publishes its final WAL position, and releases the leader lock.
/// The DCS watch wakes the candidate.
final class SwitchoverRules {

    /// The leader waits at most this long for the checkpoint.
    private static final Duration CHECKPOINT_LIMIT = Duration.ofSeconds(60);

    /// A scheduled request is stale once it is overdue by this many halves of `loop_wait`.
    private static final int STALE_AFTER_HALVES = 3;

    /// The leader waits this long for a candidate to stream. A standby reconnects after five
    /// seconds by default (`wal_retrieve_retry_interval`).
    private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(10);

    /// The leader waits this long for a candidate to respond. Each of its status queries has a
    /// short timeout, so a busy member gets several attempts.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private SwitchoverRules() {}

    /// Returns the request that is due now, or null if there is none or it is scheduled for later.
    static @Nullable FailoverRequest due(Observation seen, ClusterView view) {
        return due(view, seen.requestDueIn());
    }

    static @Nullable FailoverRequest due(ClusterView view, @Nullable Duration dueIn) {
        FailoverRequest request = view.failover();
        boolean isScheduled = request != null && request.scheduledEpochMillis() != null;
        return isScheduled && (dueIn == null || dueIn.isPositive()) ? null : request;
    }

    /// Returns how long an idle leader may sleep without missing a scheduled request.
    static Duration untilDue(Observation seen, Duration usual) {
        Duration dueIn = seen.requestDueIn();
        return dueIn == null || !dueIn.isPositive() ? usual : Plans.shorter(dueIn, usual);
    }

    /// Returns the next step that a leader with a running primary takes for a request, or null if
    /// no request is due.
    static @Nullable Decision leader(Observation seen, ClusterView view, ServerStatus status) {
        FailoverRequest request = due(seen, view);
        if (request == null) {
            return null;
        }
        SwitchoverProgress begun = progress(seen, request);
        String impossible = whyImpossible(seen, view, request, status);
        if (impossible != null && begun != null && isPostponed(seen, view, request, begun)) {
            // The candidate may be restarting in order to copy a slot, or may be lagging briefly.
            return PostponedStop.waiting(
                    seen,
                    begun.at(),
                    RuleId.SWITCHOVER_PREPARES,
                    request + ": waiting for a candidate");
        }
        boolean mayAnswerYet =
                whyWrong(seen, request) == null
                        && SwitchoverCheck.isAnyUnreachable(request, seen.peers())
                        && (begun == null || !Plans.passed(seen, begun.at(), RESPONSE_TIMEOUT));
        if (impossible != null && !mayAnswerYet) {
            return cleared(seen, request, impossible);
        }
        if (begun == null) {
            return new Decision(
                            RuleId.SWITCHOVER_PREPARES,
                            request.toString(),
                            Plans.alive(seen, Plans.instance(new PostgresCommand.Checkpoint())),
                            POLL_INTERVAL)
                    .remembering(
                            new MemoryUpdate.SwitchoverStep(
                                    new SwitchoverProgress(
                                            request.revision(),
                                            seen.now(),
                                            status.position(),
                                            false)));
        }
        if (impossible != null && !begun.stopping()) {
            return new Decision(
                    RuleId.SWITCHOVER_PREPARES,
                    request + ": " + impossible,
                    Plans.alive(seen),
                    POLL_INTERVAL);
        }
        ControlData control = seen.postgres().control();
        boolean written = control != null && !control.checkpoint().isBefore(begun.from());
        if (!begun.stopping() && !written && !Plans.passed(seen, begun.at(), CHECKPOINT_LIMIT)) {
            return new Decision(
                    RuleId.SWITCHOVER_PREPARES,
                    request.toString(),
                    Plans.alive(seen),
                    POLL_INTERVAL);
        }
        if (!begun.stopping()
                && !Plans.passed(seen, begun.at(), STREAM_TIMEOUT)
                && !streams(seen, view, request, status)) {
            return new Decision(
                    RuleId.SWITCHOVER_PREPARES,
                    request + ", which is not streaming yet",
                    Plans.alive(seen),
                    POLL_INTERVAL);
        }
        String slots = begun.stopping() ? null : whySlotsNotReady(seen, view, request);
        if (slots != null) {
            return isPostponed(seen, view, request, begun)
                    ? PostponedStop.waiting(
                            seen,
                            begun.at(),
                            RuleId.SWITCHOVER_PREPARES,
                            request + ": " + slots + " yet")
                    : cleared(seen, request, slots + "; --allow-slot-loss overrides this check");
        }
        return stop(seen, request, begun);
    }

    /// Returns whether a switchover that cannot proceed now still has time to wait.
    private static boolean isPostponed(
            Observation seen, ClusterView view, FailoverRequest request, SwitchoverProgress begun) {
        if (begun.stopping() || request.leader() == null || whyWrong(seen, request) != null) {
            return false;
        }
        return !Plans.passed(seen, begun.at(), request.options().stop().waitTime())
                || (!Plans.passed(seen, begun.at(), SlotReadiness.TIMEOUT)
                        && whySlotsNotReady(seen, view, request) != null);
    }

    /// Returns why the candidates' slots are not ready, or null if they are. A failover request,
    /// which names no leader, does not wait for slots.
    private static @Nullable String whySlotsNotReady(
            Observation seen, ClusterView view, FailoverRequest request) {
        return request.leader() == null || request.options().allowSlotLoss()
                ? null
                : SlotReadiness.whyNotReady(
                        Plans.self(seen), SwitchoverCheck.meant(request, seen.config(), view));
    }

    private static Decision stop(
            Observation seen, FailoverRequest request, SwitchoverProgress begun) {
        // A failover request, which names no leader, does not wait for any transaction.
        StopOptions options =
                request.leader() == null ? StopOptions.UNCONDITIONAL : request.options().stop();
        Decision pause = PoolerRules.pause(seen, begun.at(), options, RuleId.SWITCHOVER_PREPARES);
        if (pause != null) {
            return pause;
        }
        String refusal = PoolerRules.refusal(seen, begun.at(), options);
        if (refusal != null) {
            return cleared(seen, request, refusal);
        }
        return new Decision(
                        RuleId.SWITCHOVER_STOPS,
                        request.toString(),
                        Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(StopMode.FAST))),
                        Plans.SOON)
                .remembering(new MemoryUpdate.SwitchoverStep(begun.whileStopping()));
    }

    /// Clears a request that is complete or impossible, and reports which of the two applies.
    static Decision cleared(Observation seen, FailoverRequest request, String impossible) {
        MemberName self = seen.self().name();
        boolean done =
                request.isCandidate(self)
                        || (request.candidate() == null
                                && request.leader() != null
                                && !request.isLeader(self));
        return new Decision(
                RuleId.SWITCHOVER_CLEARED,
                done
                        ? "completed: %s is the leader (%s)".formatted(self, request)
                        : "%s: not possible: %s".formatted(request, impossible),
                Plans.alive(seen, new Action.ClearFailover(request.revision())),
                Plans.NO_DELAY);
    }

    /// Returns whether a candidate is streaming. The shutdown waits until connected standbys have
    /// received all WAL. A standby that is between two connections, for example after a restart of
    /// the primary, would lack the last acknowledged commits. For a cascading standby, the member
    /// record shows whether it streams.
    private static boolean streams(
            Observation seen, ClusterView view, FailoverRequest request, ServerStatus status) {
        for (Member member : view.members()) {
            boolean meant =
                    request.candidate() == null
                            ? !member.name().equals(seen.self().name())
                                    && request.allows(member.name(), view)
                                    && !member.tags().neverLeads()
                            : request.isCandidate(member.name());
            boolean cascaded = member.tags().replicateFrom() != null && member.isStreaming();
            if (meant
                    && (cascaded
                            || SyncCandidates.flushed(status, member.name().value()) != null)) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable SwitchoverProgress progress(
            Observation seen, FailoverRequest request) {
        SwitchoverProgress begun = seen.memory().switchover();
        return begun != null && begun.revision() == request.revision() ? begun : null;
    }

    /// Returns why the leader cannot step down for this request, or null if it can.
    static @Nullable String whyImpossible(
            Observation seen, ClusterView view, FailoverRequest request, ServerStatus status) {
        String wrong = whyWrong(seen, request);
        return wrong == null
                ? SwitchoverCheck.whyNobody(
                        request,
                        seen.config(),
                        view,
                        new SwitchoverCheck.Leader(status.timeline(), status.position()),
                        seen.peers())
                : wrong;
    }

    /// Returns why the request itself is invalid, regardless of the candidates, or null if it is
    /// valid.
    private static @Nullable String whyWrong(Observation seen, FailoverRequest request) {
        MemberName self = seen.self().name();
        if (request.scheduledAt() != null && request.scheduledEpochMillis() == null) {
            return "the scheduled time is invalid; expected ISO 8601 with a time zone";
        }
        Duration dueIn = seen.requestDueIn();
        if (dueIn != null
                && progress(seen, request) == null
                && dueIn.plus(Plans.loopWait(seen).multipliedBy(STALE_AFTER_HALVES).dividedBy(2))
                        .isNegative()) {
            return "the scheduled time has passed";
        }
        if (request.leader() != null && !request.isLeader(self)) {
            return self + " is the leader, not " + request.leader();
        }
        if (request.isCandidate(self)) {
            return self + " is already the leader";
        }
        ClusterView view = seen.view();
        if (view != null && request.isSpent(view)) {
            return self + " has become the leader since the failover was requested";
        }
        return seen.config().pause() && request.candidate() == null
                ? "a candidate must be named while the cluster is paused"
                : null;
    }

    /// Releases the leader lock after the server was shut down cleanly for a request. Returns null
    /// if the server is down for another reason.
    static @Nullable Decision stopped(Observation seen, ClusterView view) {
        FailoverRequest request = due(seen, view);
        SwitchoverProgress begun = request == null ? null : progress(seen, request);
        ControlData control = seen.postgres().control();
        boolean inOrder = control != null && control.state() == ControlState.SHUT_DOWN;
        if (request == null || begun == null || !begun.stopping() || !inOrder) {
            return null;
        }
        return new Decision(
                RuleId.SWITCHOVER_HANDS_OVER,
                request.toString(),
                Plans.stepDown(seen, "switchover " + request),
                Plans.NO_DELAY);
    }

    /// Returns whether the leader's server has failed to start, and an operator has requested a
    /// failover to a running member. The candidate itself checks whether it may take over.
    static boolean isFailoverAwaited(Observation seen, ClusterView view) {
        FailoverRequest request = due(seen, view);
        return request != null
                && request.leader() == null
                && seen.postgres().task() instanceof ServerTask.Failed
                && whyWrong(seen, request) == null
                && view.members().stream()
                        .anyMatch(it ->
                                request.isCandidate(it.name())
                                        && it.state() == MemberState.RUNNING
                                        && !it.tags().neverLeads());
    }

    /// Returns how a running standby handles a request while there is no leader, or null if the
    /// normal leader race decides.
    static @Nullable Decision race(Observation seen, ClusterView view, ServerStatus status) {
        FailoverRequest request = due(seen, view);
        boolean doubted =
                seen.knowledge().suspicion().since() != null
                        || view.initialization() instanceof Initialization.Absent;
        if (request == null || request.isSpent(view) || (doubted && !request.acceptsLoss())) {
            // Only a manual failover that accepts the loss of commits overrides a stale DCS.
            return null;
        }
        MemberName self = seen.self().name();
        if (request.isCandidate(self)) {
            // The operator can override a stale DCS, but not the lease of a primary that may still
            // be running.
            String unsafe = LeaderlessRules.whyTooEarly(seen);
            if (unsafe != null) {
                return awaits(seen, request, unsafe);
            }
            unsafe = whyUnsafe(seen, view, status, request);
            if (unsafe != null) {
                Decision fetches =
                        seen.self().tags().neverLeads()
                                ? null
                                : WalFetchRules.asCandidate(
                                        seen,
                                        view,
                                        status,
                                        /* isRequested= */ true,
                                        then -> whyUnsafe(seen, view, then, request) == null);
                return fetches == null ? awaits(seen, request, unsafe) : fetches;
            }
            return seen.self().tags().neverLeads()
                    ? null
                    : LeaderlessRules.acquire(
                            seen, RuleId.REQUESTED_TAKES_OVER, request.toString());
        }
        // The requested candidate may be unable to take over, so the other members wait for at most
        // one `ttl`.
        if (seen.memory().leaderlessSince() == null
                || Plans.passed(seen, seen.memory().leaderlessSince(), seen.timing().ttl())) {
            return null;
        }
        for (PeerReport peer : seen.peers()) {
            boolean asked =
                    request.candidate() == null
                            ? request.isLeader(self)
                            : request.isCandidate(peer.name());
            if (asked && SwitchoverCheck.isReady(peer)) {
                return awaits(seen, request, peer.name() + " is the requested candidate");
            }
        }
        long lackedBytes = view.status().optime().bytesSince(status.position());
        if (lackedBytes > 0) {
            // A running leader stops for either kind of request only after its connected standbys
            // have received all WAL, so one of them gets the first chance.
            return awaits(
                    seen,
                    request,
                    "it lacks the last %d bytes of WAL that %s wrote"
                            .formatted(
                                    lackedBytes, Objects.toString(request.leader(), "the leader")));
        }
        if (seen.config().pause()) {
            return null;
        }
        String whyNot =
                LeaderRace.whyStandbyMayNotLead(
                        self,
                        seen.self().tags(),
                        seen.config(),
                        view,
                        status,
                        withoutLeader(seen, request),
                        LeaderRace.LagLimit.ANY);
        return whyNot == null ? null : awaits(seen, request, whyNot);
    }

    /// Returns why the candidate could lose commits, or null if it may take over. A switchover in
    /// synchronous mode guarantees that no commit is lost, but a leader that crashed during the
    /// switchover may have acknowledged more than the candidate has. A failover that names only a
    /// candidate is checked only if the operator has not accepted the loss of commits.
    private static @Nullable String whyUnsafe(
            Observation seen, ClusterView view, ServerStatus status, FailoverRequest request) {
        if (request.leader() == null) {
            PromotionVerdict verdict = NewLeaderRules.verdict(seen, view, status);
            return request.acceptsLoss() || verdict.isSafe() ? null : verdict.reasons();
        }
        return SyncRace.active(seen.config(), view) != null
                ? LeaderRace.whyStandbyMayNotLead(
                        seen.self().name(),
                        seen.self().tags(),
                        seen.config(),
                        view,
                        status,
                        withoutLeader(seen, request),
                        LeaderRace.LagLimit.ANY)
                : null;
    }

    /// Returns the peers without the leader that was asked to step down, which does not compete in
    /// the race.
    private static List<PeerReport> withoutLeader(Observation seen, FailoverRequest request) {
        List<PeerReport> peers = new ArrayList<>();
        for (PeerReport peer : seen.peers()) {
            if (!request.isLeader(peer.name())) {
                peers.add(peer);
            }
        }
        return peers;
    }

    private static Decision awaits(Observation seen, FailoverRequest request, String because) {
        return new Decision(
                RuleId.REQUESTED_AWAITED,
                request + ": " + because,
                Plans.alive(seen),
                Plans.shorter(Plans.loopWait(seen), Duration.ofMillis(500)));
    }
}
