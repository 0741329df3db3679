package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.DcsWriteState;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.ClusterStore.AcquireResult;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.port.ClusterStore.RenewResult;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.Poolers;
import io.tamada.core.port.PostgresControl;
import io.tamada.core.port.PrimaryLink;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.quorum.SyncTransition.UnresolvedWrite;
import io.tamada.core.time.DurationFraction;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the steps of a plan in order, and stops at the first step that fails. Only this class,
/// [FailsafeCoordinator] and [PinCoordinator] change the [WriteDeadline].
final class PlanRunner {

    /// The minimum timeout of a primary's call, however close the deadline is.
    private static final Duration MIN_CALL_TIMEOUT = Duration.ofMillis(100);

    private static final String TOO_LATE = "the lease is not confirmed for the current time";

    private final ClusterStore store;
    private final PostgresControl postgres;
    private final Poolers poolers;
    private final PrimaryLink link;
    private final TimeSource time;
    private final WriteDeadline deadline;
    private final FencingCoordinator fence;
    private final FailsafeCoordinator failsafe;
    private final PinCoordinator pins;
    private final Supplier<String> firstConfigJson;

    private @Nullable Monotonic confirmedSentAt;
    private @Nullable Monotonic sessionKeptAt;
    private @Nullable Duration sessionTtl;
    private @Nullable Member published;
    private @Nullable Monotonic publishedAt;
    private @Nullable Monotonic statusWrittenAt;
    private int unconfirmedRenewals;
    private UnresolvedWrite pendingSyncWrite = UnresolvedWrite.EARLIER_WRITE_MAY_ARRIVE;
    private Action.@Nullable Exit exit;
    private boolean raceLost;

    PlanRunner(
            ClusterStore store,
            PostgresControl postgres,
            Poolers poolers,
            PrimaryLink link,
            TimeSource time,
            WriteDeadline deadline,
            FencingCoordinator fence,
            FailsafeCoordinator failsafe,
            PinCoordinator pins,
            Supplier<String> firstConfigJson) {
        this.store = store;
        this.postgres = postgres;
        this.poolers = poolers;
        this.link = link;
        this.time = time;
        this.deadline = deadline;
        this.fence = fence;
        this.failsafe = failsafe;
        this.pins = pins;
        this.firstConfigJson = firstConfigJson;
    }

    /// The information that the steps need in addition to their own fields.
    ///
    /// @param configuredTtl the `ttl` as it is configured, which a Patroni agent may use however
    ///     short it is.
    /// @param fallback the failsafe round that follows an unconfirmed request for the leader lock.
    record Context(
            ClusterView view,
            LeaseTiming timing,
            Duration configuredTtl,
            Action.@Nullable AskFailsafe fallback) {}

    /// The step of a plan that failed, and the reason.
    ///
    /// @param raceLost whether the only failure is that another member acquired the leader lock
    ///     first.
    record StepFailure(Action action, String reason, boolean raceLost) {}

    @Nullable StepFailure run(List<Action> plan, Context context) {
        raceLost = false;
        for (Action action : plan) {
            String reason = step(action, context);
            if (reason != null) {
                return new StepFailure(
                        action, reason, !(action instanceof Action.AdoptLease) && raceLost);
            }
        }
        return null;
    }

    /// Derives the state of the leader lease from a read of the DCS. This is the only place where
    /// the agent concludes that it is the leader.
    @SuppressWarnings("RefactorSwitch")
    LeaderLease lease(ReadResult read, MemberName self) {
        Monotonic now = time.now();
        WriteDeadline.Term term = deadline.current();
        switch (read) {
            case ReadResult.View(ClusterView view, boolean holdsLeaderKey, _) -> {
                if (holdsLeaderKey && pins.isPinned() && !view.hasPinnedLock()) {
                    // etcd was restored to a state before the key was pinned.
                    revoke();
                    return new LeaderLease.Held(now);
                }
                if (holdsLeaderKey) {
                    // This member holds the key, but it may not write until a renewal has been
                    // confirmed.
                    return new LeaderLease.Held(term == null ? now : term.mayWriteUntil());
                }
                if (view.leader() == null) {
                    if (term != null) {
                        lostKey();
                    }
                    return new LeaderLease.Vacant();
                }
                if (term != null) {
                    revoke();
                }
                return view.leader().name().equals(self)
                        ? new LeaderLease.PreviousRun()
                        : new LeaderLease.HeldByOther(view.leader().name());
            }
            case ReadResult.Unreachable _ -> {
                if (term != null && now.isBefore(term.mayWriteUntil())) {
                    return new LeaderLease.Unconfirmed(term.mayWriteUntil());
                }
                if (term != null) {
                    revoke();
                }
                return new LeaderLease.Unknown();
            }
        }
    }

    DcsWriteState writes() {
        return new DcsWriteState(
                unconfirmedRenewals, statusWrittenAt, pendingSyncWrite, deadline.isUnlimited());
    }

    /// Returns when the lease is due for renewal, or null if this member holds none.
    @Nullable Monotonic renewalDue(LeaseTiming timing) {
        Monotonic counted = FailsafeCoordinator.later(confirmedSentAt, failsafe.roundSentAt());
        return counted == null ? null : counted.plus(timing.loopWait());
    }

    /// Returns when the last confirmed renewal was sent, or null if this member holds no lease.
    @Nullable Monotonic confirmedSentAt() {
        return confirmedSentAt;
    }

    @Nullable Member published() {
        return published;
    }

    Action.@Nullable Exit exit() {
        return exit;
    }

    void forgetExit() {
        exit = null;
    }

    /// Handles the loss of the leader key. The write deadline then lasts only as long as the
    /// failsafe acknowledgements, if there are any. The next read of the DCS shows whether another
    /// member has become the leader in spite of them.
    void lostKey() {
        if (!failsafe.limit(time.now())) {
            revoke();
            return;
        }
        // The key is gone already, so it makes no difference whether every fencing layer confirms
        // the deadline.
        String _ = fence.limited();
    }

    /// Revokes the write deadline, because this member is known to be the leader no longer.
    void revoke() {
        deadline.revoke();
        failsafe.revoke();
        confirmedSentAt = null;
        unconfirmedRenewals = 0;
    }

    private @Nullable String step(Action action, Context context) {
        if (writesAsLeader(action) && !deadline.covers(time.now())) {
            // After a long freeze, a DCS that was restored from an old snapshot may show this
            // member's key again, although another leader has written since.
            return TOO_LATE;
        }
        Duration timeout = timeout(context.timing());
        return switch (action) {
            case Action.KeepSession() -> keepSession(context, timeout);
            case Action.RenewLease() -> keepLock(context, timeout);
            case Action.AcquireLease() -> {
                String refusal = mayNotClaim(context);
                yield refusal != null
                        ? refusal
                        : acquired(
                                store.acquireLeadership(
                                        context.view(), context.timing().ttl(), timeout),
                                context);
            }
            case Action.AdoptLease() -> {
                String foreign = pins.whyForeign(context.view(), postgres.observe());
                String refusal = foreign != null ? foreign : mayNotClaim(context);
                yield refusal != null
                        ? refusal
                        : acquired(
                                store.adoptLeadership(
                                        context.view(), context.timing().ttl(), timeout),
                                context);
            }
            case Action.ReleaseLease _ -> release(context, timeout);
            case Action.DeletePinnedLock(var key) -> {
                String foreign = pins.whyForeign(context.view(), postgres.observe());
                String refusal = foreign != null ? foreign : pins.whyRecordIsOutdated();
                yield refusal != null
                        ? refusal
                        : written(store.deletePinnedLeadership(key, timeout));
            }
            case Action.PublishMember(Member member) -> publish(member, context, timeout);
            case Action.ClaimInitialization() -> written(store.claimInitialization(timeout));
            case Action.CompleteInitialization(var system) ->
                    written(store.completeInitialization(system, timeout));
            case Action.AbandonInitialization() -> written(store.abandonInitialization(timeout));
            case Action.ClaimRebuild() -> written(store.claimRebuild(timeout));
            case Action.ReleaseRebuild() -> written(store.releaseRebuild(timeout));
            case Action.CreateConfig() -> createConfig(timeout);
            case Action.EndPause(var note) -> written(store.endPause(note, timeout));
            case Action.WriteStatus(var status) -> {
                String failure = written(store.writeStatus(status, timeout));
                statusWrittenAt = failure == null ? time.now() : null;
                yield failure;
            }
            case Action.WriteSync(var state) -> {
                WriteResult result = store.writeSync(state, context.view().syncRevision(), timeout);
                pendingSyncWrite =
                        switch (result) {
                            case WriteResult.Done _ -> UnresolvedWrite.NONE;
                            case WriteResult.Refused _ -> pendingSyncWrite;
                            case WriteResult.Unknown _ -> UnresolvedWrite.EARLIER_WRITE_MAY_ARRIVE;
                        };
                yield written(result);
            }
            case Action.WriteHistory(var history) ->
                    written(store.writeHistory(stamped(history), timeout));
            case Action.ClaimTimeline(var timeline) ->
                    written(store.claimTimeline(timeline, timeout));
            case Action.ClearFailover(long revision) ->
                    written(store.clearFailover(revision, timeout));
            case Action.WriteFailsafe(var urls) -> {
                long seen = context.view().failsafe().revision();
                failsafe.writing(urls, seen);
                yield written(store.writeFailsafe(urls, seen, timeout));
            }
            case Action.AskFailsafe round -> {
                boolean _ = askFailsafe(round, context, timeout(context.timing(), 1));
                yield null;
            }
            case Action.Instance(PostgresCommand command) -> instance(command);
            case Action.PausePoolers(Monotonic occasion, boolean abortTransactions) -> {
                poolers.pause(occasion, abortTransactions);
                yield null;
            }
            case Action.WriteTakeover(var write) ->
                    contested(store.writeTakeover(write, context.view(), timeout));
            case Action.TakeOver() -> takeOver(context, timeout);
            case Action.DetachStandby() -> {
                link.detach();
                yield null;
            }
            case Action.ReattachStandby() -> {
                link.reattach();
                yield null;
            }
            case Action.Exit wanted -> {
                exit = wanted;
                yield null;
            }
        };
    }

    /// @return whether every member has acknowledged this leader.
    private boolean askFailsafe(Action.AskFailsafe round, Context context, Duration timeout) {
        boolean acknowledged =
                failsafe.requestAcknowledgements(
                        round.call(),
                        round.others(),
                        context.timing(),
                        context.configuredTtl(),
                        timeout);
        if (acknowledged) {
            fence.extended(postgres.observe());
        }
        return acknowledged;
    }

    /// The round gets only a share of the remaining time, so that a member that is down leaves time
    /// for another renewal.
    ///
    /// @return the reason why the request has failed, together with the result of the round.
    private String fallBack(Context context, String reason) {
        Action.AskFailsafe round = context.fallback();
        if (round == null || !deadline.covers(time.now())) {
            return reason;
        }
        return askFailsafe(round, context, timeout(context.timing()))
                ? "%s; every member has acknowledged this leader in failsafe mode, so do not stop any of them [%s]"
                        .formatted(reason, RuleId.FAILSAFE_KEEPS.code())
                : "%s; the failsafe round has failed too: %s [%s]"
                        .formatted(reason, failsafe.refusal(), RuleId.FAILSAFE_ASKS.code());
    }

    private @Nullable String takeOver(Context context, Duration timeout) {
        String refusal = mayNotClaim(context);
        return refusal != null
                ? refusal
                : acquired(
                        store.takeOver(context.view(), context.timing().ttl(), timeout), context);
    }

    /// Several members may write at the same moment. The next cycle reads what the winner has
    /// written.
    private static @Nullable String contested(WriteResult result) {
        return result instanceof WriteResult.Refused ? null : written(result);
    }

    /// Returns whether the step writes a key that other members use to decide who may be the next
    /// leader.
    private static boolean writesAsLeader(Action action) {
        return action instanceof Action.WriteSync
                || action instanceof Action.WriteStatus
                || action instanceof Action.WriteHistory
                || action instanceof Action.WriteFailsafe;
    }

    /// Returns why the leader key must not be requested now, or null if it may be.
    private @Nullable String mayNotClaim(Context context) {
        String promised = failsafe.claim();
        if (promised != null) {
            return promised;
        }
        LocalPostgres server = postgres.observe();
        String recorded = pins.whyRecordIsOutdated();
        return recorded != null
                ? recorded
                : fence.beforeClaim(
                        server,
                        new WriteDeadline.Term(
                                time.now().plus(context.timing().ttl()), context.timing()));
    }

    /// Returns the timeout of a DCS call. No call may take so long that the HA loop misses the
    /// moment to stop the server. A call to an unreachable DCS must also leave time for a failsafe
    /// round.
    Duration timeout(LeaseTiming timing) {
        return timeout(timing, failsafe.canRequest() ? 2 : 1);
    }

    /// Returns a timeout that fits into the time until the server has to be stopped.
    ///
    /// @param shares the number of parts into which that time is divided. This call gets one part.
    private Duration timeout(LeaseTiming timing, int shares) {
        Duration usual = DurationFraction.half(timing.retryTimeout());
        if (failsafe.keeps(time.now()) && timing.loopWait().compareTo(usual) < 0) {
            // The sooner the next failsafe round begins, the more time an unreachable member has to
            // come back.
            usual = timing.loopWait();
        }
        WriteDeadline.Term term = deadline.current();
        if (term == null) {
            return usual;
        }
        Duration left =
                DurationFraction.of(
                        time.now().until(term.timing().demoteBy(term.mayWriteUntil())), shares);
        if (left.compareTo(MIN_CALL_TIMEOUT) < 0) {
            // Haste serves only to stop a primary. Afterward, it would keep a slow etcd from ever
            // confirming the lease.
            return postgres.observe().mayBePrimary() ? MIN_CALL_TIMEOUT : usual;
        }
        return left.compareTo(usual) < 0 ? left : usual;
    }

    private @Nullable String keepSession(Context context, Duration timeout) {
        Monotonic now = time.now();
        Duration ttl = context.timing().ttl();
        if (ttl.equals(sessionTtl) && isFresh(sessionKeptAt, now, context.timing())) {
            return null;
        }
        String failure = written(store.keepSession(ttl, timeout));
        sessionKeptAt = failure == null ? now : null;
        sessionTtl = ttl;
        return failure;
    }

    /// Keeps the leader lock, either pinned or on a lease.
    private @Nullable String keepLock(Context context, Duration timeout) {
        if (pins.staysPinned(context.timing())) {
            // Only the member key depends on the session now.
            String _ = keepSession(context, timeout);
            return null;
        }
        String recorded = context.view().hasPinnedLock() ? pins.whyRecordIsOutdated() : null;
        String failure = recorded != null ? recorded : renew(context, timeout);
        if (failure == null && pins.pin(timeout(context.timing()))) {
            confirmedSentAt = null;
        }
        return failure;
    }

    private @Nullable String renew(Context context, Duration timeout) {
        Duration wanted = context.timing().ttl();
        WriteDeadline.Term term = deadline.current();
        // The old lease expires according to its old `ttl`, even if the new timings call for less
        // frequent renewals.
        boolean sameTtl = term != null && term.timing().ttl().equals(wanted);
        if (sameTtl
                && unconfirmedRenewals == 0
                && isFresh(confirmedSentAt, time.now(), context.timing())) {
            return null;
        }
        if (term != null && wanted.compareTo(term.timing().ttl()) < 0) {
            deadline.limit(time.now().plus(wanted), context.timing());
            String unfenced = fence.limited();
            if (unfenced != null) {
                return unfenced;
            }
        }
        return switch (store.renewLeadership(wanted, timeout)) {
            case RenewResult.Renewed(Monotonic sentAt, Duration ttl) -> {
                confirmed(sentAt, ttl, context.timing());
                yield null;
            }
            case RenewResult.Lost(String reason) -> {
                lostKey();
                yield reason;
            }
            case RenewResult.Unknown(String reason) -> {
                unconfirmedRenewals++;
                yield fallBack(context, reason);
            }
        };
    }

    private @Nullable String acquired(AcquireResult result, Context context) {
        return switch (result) {
            case AcquireResult.Acquired(Monotonic sentAt, Duration ttl) -> {
                confirmed(sentAt, ttl, context.timing());
                yield null;
            }
            case AcquireResult.Refused(String reason) -> {
                raceLost = true;
                yield reason;
            }
            case AcquireResult.Unknown(String reason) -> fallBack(context, reason);
        };
    }

    private void confirmed(Monotonic sentAt, Duration ttl, LeaseTiming timing) {
        Duration good = ttl.compareTo(timing.ttl()) < 0 ? ttl : timing.ttl();
        deadline.extend(sentAt.plus(good), timing);
        confirmedSentAt = sentAt;
        sessionKeptAt = sentAt;
        sessionTtl = ttl;
        unconfirmedRenewals = 0;
        failsafe.renewed();
        fence.extended(postgres.observe());
    }

    /// Releases the leader lock, unless the server may accept writes. The rules never request a
    /// release in that state, and this check is a second safeguard.
    private @Nullable String release(Context context, Duration timeout) {
        if (postgres.observe().mayBePrimary()) {
            return "the server may still be a primary";
        }
        boolean wasPinned = pins.isPinned();
        revoke();
        pins.endIfRevoked(context.timing());
        String recorded = pins.whyRecordIsOutdated();
        if (wasPinned && recorded != null) {
            // The record is being cleared, and the next cycle releases the lock.
            return null;
        }
        return recorded != null ? recorded : written(store.releaseLeadership(timeout));
    }

    /// Publishes the member record. WAL positions change constantly, and every write wakes the
    /// other members, so a record in which only positions have changed waits for the next regular
    /// cycle. The record is always written if the DCS lacks it or shows it with another timeline.
    private @Nullable String publish(Member member, Context context, Duration timeout) {
        Monotonic now = time.now();
        Member shown = context.view().member(member.name());
        if (published != null
                && shown != null
                && Objects.equals(shown.timeline(), published.timeline())
                && withoutPositions(member).equals(withoutPositions(published))
                && isFresh(publishedAt, now, context.timing())) {
            return null;
        }
        String failure = written(store.publishMember(member, timeout));
        if (failure == null) {
            published = member;
            publishedAt = now;
        }
        return failure;
    }

    private static Member withoutPositions(Member member) {
        return member.with()
                .walLocation(null)
                .receivedLocation(null)
                .replayedLocation(null)
                .build();
    }

    /// Returns whether something that was done at the given instant need not be repeated yet. A
    /// wake-up between two regular cycles is no reason to repeat it.
    private static boolean isFresh(@Nullable Monotonic at, Monotonic now, LeaseTiming timing) {
        return at != null && now.isBefore(at.plus(DurationFraction.half(timing.loopWait())));
    }

    private @Nullable String createConfig(Duration timeout) {
        return switch (store.createConfig(firstConfigJson.get(), timeout)) {
            // A refusal means that another member wrote a configuration first, which is equally
            // valid.
            case WriteResult.Done _, WriteResult.Refused _ -> null;
            case WriteResult.Unknown(String reason) -> reason;
        };
    }

    private TimelineHistory stamped(TimelineHistory history) {
        List<TimelineHistory.Entry> entries = new ArrayList<>(history.entries());
        if (!entries.isEmpty() && entries.getLast().at() == null) {
            TimelineHistory.Entry last = entries.removeLast();
            entries.add(
                    new TimelineHistory.Entry(
                            last.timeline(),
                            last.switchPoint(),
                            last.reason(),
                            time.wallTime(),
                            last.newLeader()));
        }
        return new TimelineHistory(entries);
    }

    private @Nullable String instance(PostgresCommand command) {
        boolean needsLease =
                command instanceof PostgresCommand.Promote
                        || command instanceof PostgresCommand.StartAsPrimary;
        if (needsLease) {
            String refusal = whyNoPrimary();
            if (refusal != null) {
                return refusal;
            }
        }
        return switch (postgres.begin(command)) {
            case PostgresControl.SubmitResult.Accepted() -> null;
            case PostgresControl.SubmitResult.Refused(String reason) -> reason;
        };
    }

    /// Returns why a primary must not be started or promoted now, or null if it may be. The member
    /// must hold a valid lease and must have armed the fencing layers. Arming takes time, so the
    /// lease is checked again afterwards.
    private @Nullable String whyNoPrimary() {
        String promised = failsafe.claim();
        if (promised != null) {
            return promised;
        }
        String recorded = pins.whyRecordIsOutdated();
        if (recorded != null) {
            return recorded;
        }
        String unfenced = deadline.covers(time.now()) ? fence.beforePrimary() : null;
        if (unfenced != null) {
            return unfenced;
        }
        return deadline.covers(time.now()) ? null : TOO_LATE;
    }

    private static @Nullable String written(WriteResult result) {
        return switch (result) {
            case WriteResult.Done() -> null;
            case WriteResult.Refused(String reason) -> reason;
            case WriteResult.Unknown(String reason) -> reason;
        };
    }
}
