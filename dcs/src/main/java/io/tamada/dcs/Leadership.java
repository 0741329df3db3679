package io.tamada.dcs;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.AcquireResult;
import io.tamada.core.port.ClusterStore.RenewResult;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.dcs.LeaseSession.KeepAliveResult;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Acquires, confirms, moves and releases the leader lock.
///
/// The create revision of the acquired key is the epoch of this leadership. etcd's terms only
/// increase. If two linearizable reads show the same term, no other member was etcd's leader
/// between them, and a keepalive that was answered between them is valid. If both reads show this
/// agent's key with its epoch, the agent held the lock the whole time.
final class Leadership {

    /// No key has this create revision.
    private static final long NO_EPOCH = -1;

    /// How often one renewal tries again because etcd changed its leader under it.
    private static final int RENEWAL_ROUNDS = 2;

    /// How often one acquisition tries again because its lease was gone.
    private static final int ACQUISITION_ROUNDS = 2;

    private final EtcdKv kv;
    private final ClusterKeys keys;
    private final LeaseSession session;
    private final Bytes self;

    /// The key as it was last shown to be ours; null when none is.
    private @Nullable OwnKey own;

    /// Whether a transaction on the leader key has ended without an answer since the last
    /// reading.
    private boolean unsettled;

    /// Whether such a transaction may still arrive and find the key as it expects. The next renewal
    /// writes the key, so that the condition of the delayed transaction fails. A late delete would
    /// free a lock that this agent relies on, and a late put would move the key to a lease that is
    /// not renewed.
    private boolean stragglers;

    /// Whether this process has pinned the key, or has sent a request to do so.
    private boolean mayBePinned;

    /// @param raftTerm of the linearizable answer that showed the key.
    private record OwnKey(long createRevision, long modRevision, long leaseId, long raftTerm) {}

    private @Nullable KeyValue timelineShown;

    Leadership(EtcdKv kv, ClusterKeys keys, LeaseSession session, MemberName self) {
        this.kv = kv;
        this.keys = keys;
        this.session = session;
        this.self = Bytes.utf8(self.value());
    }

    /// Takes note of the `timeline` key as a reading has shown it.
    void observeTimeline(@Nullable KeyValue key) {
        timelineShown = key;
    }

    /// Takes note of a linearizable reading of the leader key.
    ///
    /// @return whether the key is the one that this process has won.
    boolean observe(@Nullable KeyValue key, long raftTerm) {
        unsettled = false;
        if (key == null || !key.value().equals(self) || !isOwn(key.leaseId())) {
            own = null;
            return false;
        }
        if (own != null && own.createRevision() != key.createRevision()) {
            // The key was gone in between, and a late transaction of ours has won it again. The
            // old epoch has to be seen as lost first.
            own = null;
            return false;
        }
        own = new OwnKey(key.createRevision(), key.modRevision(), key.leaseId(), raftTerm);
        return true;
    }

    private boolean isOwn(long leaseId) {
        return leaseId == 0 ? mayBePinned : session.owns(leaseId);
    }

    boolean isHeld() {
        return own != null;
    }

    /// Compares that hold only while the key of our epoch is there.
    List<Compare> guard() {
        return List.of(
                new Compare.ValueIs(keys.leader, self),
                new Compare.CreateRevisionIs(
                        keys.leader, own == null ? NO_EPOCH : own.createRevision()));
    }

    /// For changes of the key itself: it must be exactly as it was last seen. The lease is compared
    /// too, because revisions repeat after etcd was wiped.
    private List<Compare> unchanged(OwnKey key) {
        return GuardedWrites.and(
                GuardedWrites.and(
                        guard(), new Compare.ModRevisionIs(keys.leader, key.modRevision())),
                new Compare.LeaseIs(keys.leader, key.leaseId()));
    }

    /// Renews and confirms the lease, or moves the key to a new lease. The read that last showed
    /// the key serves as the read before the keepalive, however old it is, because terms only
    /// increase.
    RenewResult renew(Duration ttl, TimeBudget budget) {
        if (unsettled && read(budget) instanceof LeaderKeyReading.NoAnswer(String reason)) {
            return new RenewResult.Unknown(reason);
        }
        OwnKey key = own;
        if (key == null) {
            return new RenewResult.Lost("this agent does not hold the leader lock");
        }
        if (stragglers || !session.fits(ttl) || key.leaseId() != session.leaseId()) {
            return move(key, ttl, budget);
        }
        for (int round = 0; round < RENEWAL_ROUNDS; round++) {
            switch (session.keepAlive(budget)) {
                case KeepAliveResult.Gone _ -> {
                    return move(key, ttl, budget);
                }
                case KeepAliveResult.Unknown(String reason) -> {
                    return new RenewResult.Unknown(reason);
                }
                case KeepAliveResult.Alive alive -> {
                    switch (read(budget)) {
                        case LeaderKeyReading.NoAnswer(String reason) -> {
                            return new RenewResult.Unknown(reason);
                        }
                        case LeaderKeyReading.NotOurs(String reason) -> {
                            return new RenewResult.Lost(reason);
                        }
                        case LeaderKeyReading.Ours(OwnKey now) -> {
                            if (key.raftTerm() == alive.raftTerm()
                                    && now.raftTerm() == alive.raftTerm()
                                    && now.leaseId() == session.leaseId()) {
                                return new RenewResult.Renewed(alive.sentAt(), alive.ttl());
                            }
                            key = now;
                        }
                    }
                }
            }
        }
        return new RenewResult.Unknown(
                "etcd is electing a new leader, so the lease renewal is not confirmed");
    }

    /// Moves the key to a new lease, provided that it still has this agent's epoch. The key is
    /// never recreated here. Once it was gone, another member may have been the leader, and only an
    /// acquisition checks for that.
    private RenewResult move(OwnKey key, Duration ttl, TimeBudget budget) {
        return switch (session.grant(ttl, budget)) {
            case KeepAliveResult.Unknown(String reason) -> new RenewResult.Unknown(reason);
            case KeepAliveResult.Gone(String reason) -> new RenewResult.Unknown(reason);
            case KeepAliveResult.Alive granted ->
                    switch (send(unchanged(key), putLeader(), budget)) {
                        case KvResult.Answered<TxnResult>(TxnResult answer) -> {
                            if (answer.succeeded()) {
                                written(key.createRevision(), answer);
                                yield new RenewResult.Renewed(granted.sentAt(), granted.ttl());
                            }
                            KeyValue found = leaderIn(answer);
                            yield observe(found, answer.header().raftTerm())
                                    ? new RenewResult.Unknown(
                                            "the leader key has just moved to another lease")
                                    : new RenewResult.Lost(describe(found));
                        }
                        case KvResult.NotApplied<TxnResult>(_, String reason) ->
                                new RenewResult.Unknown(reason);
                        case KvResult.Unknown<TxnResult>(String reason) ->
                                new RenewResult.Unknown(reason);
                    };
        };
    }

    AcquireResult acquire(ClusterView seen, Duration ttl, TimeBudget budget) {
        List<Compare> guards = new ArrayList<>();
        guards.add(new Compare.CreateRevisionIs(keys.leader, 0));
        guards.add(new Compare.ModRevisionIs(keys.history, seen.historyRevision()));
        guards.add(new Compare.ModRevisionIs(keys.sync, seen.syncRevision()));
        guards.add(new Compare.ModRevisionIs(keys.failsafe, seen.failsafe().revision()));
        switch (seen.initialization()) {
            case Initialization.Absent() ->
                    guards.add(new Compare.CreateRevisionIs(keys.initialize, 0));
            case Initialization.InProgress(long revision) -> {
                guards.add(new Compare.CreateRevisionIs(keys.initialize, revision));
                guards.add(new Compare.ValueIs(keys.initialize, InitializationClaim.UNFINISHED));
            }
            case Initialization.Done(var system) ->
                    guards.add(new Compare.ValueIs(keys.initialize, Bytes.utf8(system.value())));
        }
        guards.add(
                new Compare.ModRevisionIs(
                        keys.timeline, timelineShown == null ? 0 : timelineShown.modRevision()));
        return take(guards, List.of(countRace(seen)), 0, ttl, budget);
    }

    /// Rewrites the `timeline` key unchanged, so that its revision advances with the leader key.
    /// Another member's race may still be in progress, based on older positions. A primary that
    /// reacquires the lock changes nothing else that such a race depends on. If the leader key were
    /// then deleted manually, a standby would be promoted while the primary runs, without the
    /// commits that were acknowledged in the meantime.
    private Op countRace(ClusterView seen) {
        KeyValue shown = timelineShown;
        return new Op.Put(
                keys.timeline,
                shown == null ? Bytes.utf8(seen.history().current().toString()) : shown.value(),
                0);
    }

    AcquireResult adopt(ClusterView seen, Duration ttl, TimeBudget budget) {
        LeaderKey key = seen.leader();
        if (key == null || !key.name().value().equals(self.text())) {
            return new AcquireResult.Refused("the leader key does not name this member");
        }
        List<Compare> guards =
                List.of(
                        new Compare.ValueIs(keys.leader, self),
                        new Compare.ModRevisionIs(keys.leader, key.modRevision()));
        return take(guards, List.of(), key.createRevision(), ttl, budget);
    }

    /// @param createRevision of the key when it exists already, zero when it is to be created.
    private AcquireResult take(
            List<Compare> guards,
            List<Op> besides,
            long createRevision,
            Duration ttl,
            TimeBudget budget) {
        String reason = "";
        for (int round = 0; round < ACQUISITION_ROUNDS; round++) {
            KeepAliveResult pulse = session.keepOrGrant(ttl, budget);
            if (!(pulse instanceof KeepAliveResult.Alive alive)) {
                return new AcquireResult.Unknown(describe(pulse));
            }
            List<Op> then = new ArrayList<>();
            then.add(putLeader());
            then.addAll(besides);
            switch (send(guards, then, budget)) {
                case KvResult.Answered<TxnResult>(TxnResult answer) -> {
                    return answer.succeeded()
                            ? taken(answer, createRevision, alive)
                            : notTaken(answer);
                }
                case KvResult.NotApplied<TxnResult>(var cause, String why) -> {
                    if (cause != KvResult.NotAppliedCause.LEASE_NOT_FOUND) {
                        return new AcquireResult.Unknown(why);
                    }
                    reason = why;
                }
                case KvResult.Unknown<TxnResult>(String why) -> {
                    return new AcquireResult.Unknown(why);
                }
            }
        }
        return new AcquireResult.Unknown(reason);
    }

    private AcquireResult taken(
            TxnResult answer, long createRevision, KeepAliveResult.Alive alive) {
        long term = answer.header().raftTerm();
        written(createRevision == 0 ? answer.header().revision() : createRevision, answer);
        if (alive.origin() == LeaseSession.LeaseOrigin.KEEPALIVE && alive.raftTerm() != term) {
            return new AcquireResult.Unknown(
                    "the leader lock was acquired, but etcd elected a new leader, so"
                            + " the lease is not confirmed");
        }
        return new AcquireResult.Acquired(alive.sentAt(), alive.ttl());
    }

    /// Our transaction has just put the key on our lease.
    private void written(long createRevision, TxnResult answer) {
        long revision = answer.header().revision();
        own = new OwnKey(createRevision, revision, session.leaseId(), answer.header().raftTerm());
        stragglers = false;
        mayBePinned = false;
    }

    /// The key is written even if it has no lease already, so that a delayed transaction that would
    /// put it on one fails.
    WriteResult pin(TimeBudget budget) {
        OwnKey key = own;
        if (key == null) {
            return new WriteResult.Refused("this agent does not hold the leader lock");
        }
        mayBePinned = true;
        return switch (send(unchanged(key), new Op.Put(keys.leader, self, 0), budget)) {
            case KvResult.Answered<TxnResult>(TxnResult answer) -> {
                if (!answer.succeeded()) {
                    yield new WriteResult.Refused("the leader key has changed");
                }
                own =
                        new OwnKey(
                                key.createRevision(),
                                answer.header().revision(),
                                0,
                                answer.header().raftTerm());
                stragglers = false;
                yield new WriteResult.Done();
            }
            case KvResult.NotApplied<TxnResult>(_, String reason) ->
                    new WriteResult.Unknown(reason);
            case KvResult.Unknown<TxnResult>(String reason) -> new WriteResult.Unknown(reason);
        };
    }

    void resumePinned() {
        mayBePinned = true;
    }

    private AcquireResult notTaken(TxnResult answer) {
        KeyValue key = leaderIn(answer);
        if (observe(key, answer.header().raftTerm())) {
            return new AcquireResult.Unknown(
                    "an earlier attempt of this agent has acquired the leader lock");
        }
        return new AcquireResult.Refused(
                key == null
                        ? "the history, sync, failsafe or initialize key has changed"
                                + " since it was read, or another member has been the leader"
                        : describe(key));
    }

    WriteResult release(TimeBudget budget) {
        if (unsettled && read(budget) instanceof LeaderKeyReading.NoAnswer(String reason)) {
            return new WriteResult.Unknown(reason);
        }
        OwnKey key = own;
        if (key == null) {
            return new WriteResult.Refused("this agent does not hold the leader lock");
        }
        return switch (send(unchanged(key), new Op.Delete(keys.leader), budget)) {
            case KvResult.Answered<TxnResult>(TxnResult answer) -> {
                if (answer.succeeded()) {
                    own = null;
                    yield new WriteResult.Done();
                }
                KeyValue found = leaderIn(answer);
                yield observe(found, answer.header().raftTerm())
                        ? new WriteResult.Unknown("the leader key has just moved to another lease")
                        : new WriteResult.Refused(describe(found));
            }
            case KvResult.NotApplied<TxnResult>(_, String reason) ->
                    new WriteResult.Unknown(reason);
            case KvResult.Unknown<TxnResult>(String reason) -> new WriteResult.Unknown(reason);
        };
    }

    private Op putLeader() {
        return new Op.Put(keys.leader, self, session.leaseId());
    }

    /// Sends one transaction on the leader key, and takes note when its end is not known.
    private KvResult<TxnResult> send(List<Compare> guards, Op then, TimeBudget budget) {
        return send(guards, List.of(then), budget);
    }

    private KvResult<TxnResult> send(List<Compare> guards, List<Op> then, TimeBudget budget) {
        Op read = new Op.Get(new KeyRange.Key(keys.leader));
        KvResult<TxnResult> response = kv.txn(new Txn(guards, then, List.of(read)), budget.left());
        if (response instanceof KvResult.Unknown<TxnResult>) {
            unsettled = true;
            stragglers = true;
        }
        if (response instanceof KvResult.NotApplied<TxnResult>(var cause, _)
                && cause == KvResult.NotAppliedCause.LEASE_NOT_FOUND) {
            session.forgetLease();
        }
        return response;
    }

    /// What a reading of the leader key alone has shown.
    private sealed interface LeaderKeyReading {
        record Ours(OwnKey key) implements LeaderKeyReading {}

        record NotOurs(String reason) implements LeaderKeyReading {}

        record NoAnswer(String reason) implements LeaderKeyReading {}
    }

    private LeaderKeyReading read(TimeBudget budget) {
        return switch (kv.range(new KeyRange.Key(keys.leader), budget.left())) {
            case KvResult.Answered<RangeResult>(RangeResult answer) -> {
                KeyValue key = answer.kvs().isEmpty() ? null : answer.kvs().getFirst();
                yield observe(key, answer.header().raftTerm()) && own != null
                        ? new LeaderKeyReading.Ours(own)
                        : new LeaderKeyReading.NotOurs(describe(key));
            }
            case KvResult.NotApplied<RangeResult>(_, String reason) ->
                    new LeaderKeyReading.NoAnswer(reason);
            case KvResult.Unknown<RangeResult>(String reason) ->
                    new LeaderKeyReading.NoAnswer(reason);
        };
    }

    private static @Nullable KeyValue leaderIn(TxnResult answer) {
        return answer.responses().getFirst() instanceof Txn.Response.Got(List<KeyValue> kvs)
                        && !kvs.isEmpty()
                ? kvs.getFirst()
                : null;
    }

    private String describe(@Nullable KeyValue key) {
        if (key == null) {
            return "the leader key does not exist";
        }
        return key.value().equals(self)
                ? "the leader key names this member, but belongs to another lease or"
                        + " another leader term"
                : "the leader is " + key.value().text();
    }

    private static String describe(KeepAliveResult pulse) {
        return switch (pulse) {
            case KeepAliveResult.Gone(String reason) -> reason;
            case KeepAliveResult.Unknown(String reason) -> reason;
            case KeepAliveResult.Alive _ -> "the lease is alive";
        };
    }
}
