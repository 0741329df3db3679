package io.tamada.dcs;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.AcquireResult;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.takeover.TakeoverWrite;
import io.tamada.dcs.codec.SyncCodec;
import io.tamada.dcs.codec.TakeoverCodec;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/// The transactions of fast failover. Each one applies only to the state that was read.
record TakeoverWrites(
        GuardedWrites writes,
        ClusterKeys keys,
        LeaseSession session,
        Leadership leadership,
        MemberName self) {

    private static final String OUTDATED =
            "the takeover proposal has been closed, or another member has taken over";

    WriteResult write(TakeoverWrite write, ClusterView seen, TimeBudget budget) {
        Op put =
                switch (write) {
                    case TakeoverWrite.SetPhase(var phase, String detail) ->
                            new Op.Put(keys.takeover, TakeoverCodec.encode(phase, detail), 0);
                    case TakeoverWrite.PublishPledge(var pledge) ->
                            new Op.Put(
                                    keys.pledge(self),
                                    TakeoverCodec.encode(pledge),
                                    session.leaseId());
                };
        return writes.send(unchanged(seen), put, OUTDATED, budget, _ -> {});
    }

    /// The leader key is deleted and created in two transactions, because its create revision
    /// identifies a term, and etcd keeps that revision when a key is replaced. The first
    /// transaction leaves the keys as an expired lease does, except that only this member may be
    /// elected.
    AcquireResult takeOver(ClusterView seen, Duration ttl, TimeBudget budget) {
        List<Op> depose =
                List.of(
                        new Op.Delete(keys.leader),
                        new Op.Delete(keys.member(Objects.requireNonNull(seen.leader()).name())),
                        new Op.Put(keys.sync, SyncCodec.encode(SyncState.leaderOnly(self)), 0));
        var revision = new AtomicLong();
        return switch (writes.send(
                unchanged(seen),
                depose,
                OUTDATED,
                budget,
                answer -> revision.set(answer.header().revision()))) {
            case WriteResult.Done() ->
                    leadership.acquire(seen.withSyncRevision(revision.get()), ttl, budget);
            case WriteResult.Refused(String reason) -> new AcquireResult.Refused(reason);
            case WriteResult.Unknown(String reason) -> new AcquireResult.Unknown(reason);
        };
    }

    /// A write of any of these keys closes a proposal, and releases the standbys from their
    /// pledges.
    private List<Compare> unchanged(ClusterView seen) {
        return List.of(
                new Compare.ModRevisionIs(keys.takeover, seen.takeover().revision()),
                new Compare.ModRevisionIs(
                        keys.leader, Objects.requireNonNull(seen.leader()).modRevision()),
                new Compare.LeaseIs(keys.leader, Objects.requireNonNull(seen.leader()).leaseId()),
                new Compare.ModRevisionIs(keys.sync, seen.syncRevision()),
                new Compare.ModRevisionIs(keys.config, seen.takeover().configRevision()));
    }
}
