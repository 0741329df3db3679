package io.tamada.core.decision;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.slot.SlotCopying;
import io.tamada.core.slot.SlotMemory;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state that the HA loop carries from one cycle to the next because it cannot be observed.
///
/// The state changes twice per cycle. Before the decision, [#seen] applies the observed facts.
/// After the plan has run, [#after] applies what the matching rule asked to remember.
///
/// @param startedAt when this agent started.
/// @param everRead whether this agent has ever read the DCS successfully.
/// @param primaryDownSince since when this member has held the leader lock without a responding
///     server; null otherwise.
/// @param uninitializedSince since when the DCS has had no `initialize` key; null otherwise.
/// @param leaderlessSince since when the DCS has shown no leader; null otherwise.
/// @param storageProblemSeenAt since when every cycle has observed a storage problem; null if the
///     last cycle observed none.
/// @param raceBarredUntil the instant until which this member stays out of leader races because it
///     has just stepped down, for example after a failed promotion or start.
/// @param divergedFrom the leader's timeline from which the running server was seen to have
///     diverged; null if it has not diverged or has been repaired since.
/// @param slots the remembered state of the replication slots.
/// @param synchronous the leader's remembered state of synchronous replication.
/// @param candidate what this member knows as a candidate for promotion.
/// @param standbyReturn whether the leader waits for its standbys after a restart.
/// @param rejoinState what has been tried in order to rejoin the cluster.
/// @param switchover this leader's progress with a switchover or failover request; null if there is
///     none.
/// @param serverRequest this member's progress with a restart or reinitialize request; null if
///     there is none.
/// @param hasTriedRelease whether the plan of the previous cycle was to release the leader lock.
@RecordBuilder
public record LoopMemory(
        Monotonic startedAt,
        boolean everRead,
        @Nullable Monotonic primaryDownSince,
        @Nullable Monotonic uninitializedSince,
        @Nullable Monotonic leaderlessSince,
        @Nullable Monotonic storageProblemSeenAt,
        @Nullable Monotonic raceBarredUntil,
        @Nullable Timeline divergedFrom,
        SlotMemory slots,
        SynchronousMemory synchronous,
        CandidateMemory candidate,
        StandbyReturn standbyReturn,
        RejoinState rejoinState,
        @Nullable SwitchoverProgress switchover,
        @Nullable ServerRequestProgress serverRequest,
        boolean hasTriedRelease)
        implements LoopMemoryBuilder.With {

    public static LoopMemory fresh(Monotonic startedAt) {
        return LoopMemoryBuilder.builder()
                .startedAt(startedAt)
                .slots(SlotMemory.NONE)
                .synchronous(SynchronousMemory.FRESH)
                .candidate(CandidateMemory.NONE)
                .standbyReturn(StandbyReturn.STARTING)
                .rejoinState(RejoinState.NONE)
                .build();
    }

    /// Returns this memory updated with the facts of the current cycle.
    ///
    /// @param facts the observation of the current cycle, which still contains this memory.
    public LoopMemory seen(Observation facts) {
        ClusterView view = facts.view();
        LocalPostgres postgres = facts.postgres();
        Monotonic now = facts.now();
        boolean withoutServer =
                facts.lease() instanceof LeaderLease.Held
                        && !(postgres.process() instanceof ServerProcess.Answering)
                        && !postgres.isRefusing();
        LoopMemoryBuilder next =
                with().primaryDownSince(since(withoutServer, primaryDownSince, now))
                        .storageProblemSeenAt(
                                since(
                                        postgres.storage().problem() != null,
                                        storageProblemSeenAt,
                                        now))
                        .divergedFrom(isRepaired(postgres) ? null : divergedFrom)
                        .synchronous(
                                synchronous.seen(
                                        facts.self().name(),
                                        view == null ? null : view.sync(),
                                        postgres.status()))
                        .rejoinState(
                                RejoinTracker.seen(
                                        rejoinState,
                                        view,
                                        postgres,
                                        facts.config().rejoin().rebuildLagBytes(),
                                        now))
                        .candidate(candidate.seen(facts))
                        .standbyReturn(standbyReturn.seen(facts))
                        .switchover(SwitchoverProgress.seen(switchover, view))
                        .serverRequest(
                                ServerRequestProgress.seen(
                                        serverRequest, facts.ticket(), postgres, now));
        if (facts.lease() instanceof LeaderLease.HeldByOther) {
            // Another member has taken over, so this member no longer has to stay out of the race.
            next.raceBarredUntil(null);
        }
        if (view != null) {
            boolean isAbsent = view.initialization() instanceof Initialization.Absent;
            next.everRead(true)
                    .uninitializedSince(since(isAbsent, uninitializedSince, now))
                    .leaderlessSince(since(view.leader() == null, leaderlessSince, now))
                    .slots(slots(facts, view));
        }
        return next.build();
    }

    private static @Nullable Monotonic since(
            boolean holds, @Nullable Monotonic before, Monotonic now) {
        return !holds ? null : before == null ? now : before;
    }

    /// Returns whether an earlier divergence no longer applies. Besides a rewind or a clone,
    /// streaming on the leader's timeline proves this, whatever was observed before.
    private boolean isRepaired(LocalPostgres postgres) {
        ServerStatus status = postgres.status();
        return (postgres.task() instanceof ServerTask.Succeeded(ServerTask.TaskKind kind, _)
                        && (kind == ServerTask.TaskKind.REWIND
                                || kind == ServerTask.TaskKind.CLONE))
                || (status != null && status.streaming() && status.timeline().equals(divergedFrom));
    }

    private SlotMemory slots(Observation facts, ClusterView view) {
        LocalPostgres postgres = facts.postgres();
        ClusterConfig config = facts.config();
        return slots.next(
                        view,
                        postgres.status(),
                        facts.lease() instanceof LeaderLease.Held && postgres.isPrimary(),
                        config.slots(),
                        facts.now())
                .compared(
                        view,
                        postgres.status(),
                        config.slots(),
                        postgres.leaderSlots(),
                        SlotCopying.slotOnLeader(facts.self().name(), facts.self().tags(), view),
                        facts.now());
    }

    /// Returns this memory updated with what the decision asked to remember.
    ///
    /// @param done whether every step of the plan succeeded.
    /// @param at when the plan ended.
    public LoopMemory after(Decision decision, boolean done, Monotonic at, Duration ttl) {
        LoopMemoryBuilder next = with().synchronous(synchronous.planned(decision.plan(), at));
        next.hasTriedRelease(
                decision.plan().stream().anyMatch(Action.ReleaseLease.class::isInstance));
        RejoinState rejoin = rejoinState.withNote(null);
        CandidateMemory standing = candidate;
        for (MemoryUpdate what : decision.remember()) {
            switch (what) {
                case MemoryUpdate.Diverged(Timeline leaders) -> next.divergedFrom(leaders);
                case MemoryUpdate.SwitchoverStep(SwitchoverProgress begun) ->
                        next.switchover(begun);
                case MemoryUpdate.ServerRequestStep(ServerRequestProgress progress) ->
                        next.serverRequest(progress);
                case MemoryUpdate.Candidate(CandidateMemory known) -> standing = known;
                case MemoryUpdate.Rejoin(RejoinNote note) -> rejoin = rejoin.withNote(note);
                case MemoryUpdate.Cancelled() -> rejoin = done ? rejoin.cancelled() : rejoin;
                case MemoryUpdate.Unrecoverable(String reason) ->
                        rejoin = done ? rejoin.withUnrecoverable(reason) : rejoin;
                case MemoryUpdate.Yielded() ->
                        next.raceBarredUntil(done ? at.plus(ttl) : raceBarredUntil);
            }
        }
        return next.rejoinState(rejoin).candidate(standing.planned(decision.plan(), done)).build();
    }
}
