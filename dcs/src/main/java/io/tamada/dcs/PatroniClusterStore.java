package io.tamada.dcs;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.ClusterStore.AcquireResult;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.port.ClusterStore.RenewResult;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.TimeSource;
import io.tamada.core.takeover.TakeoverWrite;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.codec.ClusterViewCodec;
import io.tamada.dcs.codec.HistoryCodec;
import io.tamada.dcs.codec.MemberCodec;
import io.tamada.dcs.codec.RequestCodec;
import io.tamada.dcs.codec.StatusCodec;
import io.tamada.dcs.codec.SyncCodec;
import io.tamada.dcs.codec.Warnings;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The cluster state in etcd, in Patroni's layout: the same keys, documents and leases, with
/// stricter conditions on writes.
///
/// This class has no thread and no clock of its own. It is called by one thread.
public class PatroniClusterStore implements ClusterStore {

    private static final WriteResult NOT_LEADER =
            new WriteResult.Refused("this agent does not hold the leader lock");

    private final EtcdKv kv;
    private final TimeSource clock;
    private final ClusterKeys keys;
    private final MemberName self;
    private final ClusterViewCodec codec;
    private final LeaseSession session;
    private final Leadership leadership;
    private final GuardedWrites writes;
    private final InitializationClaim claim;
    private final RebuildLock rebuild;
    private final TakeoverWrites takeovers;

    /// Our member key as it was last read or written; null when it was absent or is not known.
    private @Nullable Published memberShown;

    /// The status as it was last read or written; null when it was absent or is not known.
    private @Nullable Bytes statusShown;

    private record Published(Bytes value, long leaseId) {}

    public PatroniClusterStore(
            EtcdKv kv, TimeSource clock, String namespace, String scope, MemberName self) {
        this(
                kv,
                clock,
                namespace,
                scope,
                self,
                LoggerFactory.getLogger(PatroniClusterStore.class)::warn);
    }

    /// Creates an instance for one member.
    ///
    /// @param warnings receives the problems with values that other processes have written.
    public PatroniClusterStore(
            EtcdKv kv,
            TimeSource clock,
            String namespace,
            String scope,
            MemberName self,
            Warnings warnings) {
        this.kv = kv;
        this.clock = clock;
        keys = new ClusterKeys(namespace, scope);
        this.self = self;
        codec = new ClusterViewCodec(warnings);
        session = new LeaseSession(kv, clock);
        leadership = new Leadership(kv, keys, session, self);
        writes = new GuardedWrites(kv, session);
        claim = new InitializationClaim(writes, keys, session, leadership);
        rebuild = new RebuildLock(writes, keys, session, self);
        takeovers = new TakeoverWrites(writes, keys, session, leadership, self);
    }

    @Override
    public ReadResult read(Duration timeout) {
        return switch (kv.range(keys.all(), timeout)) {
            case KvResult.Answered<RangeResult>(RangeResult answer) -> view(answer);
            case KvResult.NotApplied<RangeResult>(_, String reason) ->
                    new ReadResult.Unreachable(reason);
            case KvResult.Unknown<RangeResult>(String reason) -> new ReadResult.Unreachable(reason);
        };
    }

    /// Whether this agent publishes itself as a witness instead of as a member.
    protected boolean isWitness() {
        return false;
    }

    private Bytes memberKey() {
        return isWitness() ? keys.witness(self) : keys.member(self);
    }

    private ReadResult view(RangeResult answer) {
        Map<String, KeyValue> byName = new HashMap<>();
        for (KeyValue key : answer.kvs()) {
            byName.put(keys.nameOf(key.key()), key);
        }
        KeyValue member = byName.get(keys.nameOf(memberKey()));
        memberShown = member == null ? null : new Published(member.value(), member.leaseId());
        KeyValue status = byName.get("status");
        statusShown = status == null ? null : status.value();
        rebuild.observe(byName.get("tamada/rebuild"));
        leadership.observeTimeline(byName.get("timeline"));
        ClusterView view = codec.decode(answer.header().revision(), byName);
        return new ReadResult.View(
                view,
                leadership.observe(byName.get("leader"), answer.header().raftTerm()),
                claim.observe(byName.get("initialize")));
    }

    @Override
    public WriteResult keepSession(Duration ttl, Duration timeout) {
        TimeBudget budget = TimeBudget.of(clock, timeout);
        return switch (session.keepOrGrant(ttl, budget)) {
            case LeaseSession.KeepAliveResult.Alive _ -> {
                WriteResult followed = claim.follow(budget);
                WriteResult turn = rebuild.follow(budget);
                yield turn instanceof WriteResult.Unknown ? turn : followed;
            }
            case LeaseSession.KeepAliveResult.Gone(String reason) ->
                    new WriteResult.Unknown(reason);
            case LeaseSession.KeepAliveResult.Unknown(String reason) ->
                    new WriteResult.Unknown(reason);
        };
    }

    @Override
    public RenewResult renewLeadership(Duration ttl, Duration timeout) {
        return leadership.renew(ttl, TimeBudget.of(clock, timeout));
    }

    @Override
    public AcquireResult acquireLeadership(ClusterView seen, Duration ttl, Duration timeout) {
        return leadership.acquire(seen, ttl, TimeBudget.of(clock, timeout));
    }

    @Override
    public AcquireResult adoptLeadership(ClusterView seen, Duration ttl, Duration timeout) {
        return leadership.adopt(seen, ttl, TimeBudget.of(clock, timeout));
    }

    @Override
    public WriteResult pinLeadership(Duration timeout) {
        return leadership.pin(TimeBudget.of(clock, timeout));
    }

    @Override
    public void resumePinnedLeadership() {
        leadership.resumePinned();
    }

    @Override
    public WriteResult deletePinnedLeadership(LeaderKey seen, Duration timeout) {
        return writes.send(
                List.of(
                        new Compare.ValueIs(keys.leader, Bytes.utf8(self.value())),
                        new Compare.ModRevisionIs(keys.leader, seen.modRevision()),
                        new Compare.LeaseIs(keys.leader, 0)),
                new Op.Delete(keys.leader),
                "the leader key has changed",
                TimeBudget.of(clock, timeout),
                _ -> {});
    }

    @Override
    public WriteResult releaseLeadership(Duration timeout) {
        return leadership.release(TimeBudget.of(clock, timeout));
    }

    @Override
    public WriteResult publishMember(Member member, Duration timeout) {
        long lease = session.leaseId();
        if (lease == 0) {
            return GuardedWrites.NO_SESSION;
        }
        Published wanted = new Published(MemberCodec.encode(member), lease);
        if (wanted.equals(memberShown)) {
            return new WriteResult.Done();
        }
        memberShown = null;
        return writes.send(
                List.of(),
                new Op.Put(memberKey(), wanted.value(), lease),
                "the member key was not written",
                TimeBudget.of(clock, timeout),
                _ -> memberShown = wanted);
    }

    @Override
    public WriteResult claimInitialization(Duration timeout) {
        return claim.claim(TimeBudget.of(clock, timeout));
    }

    @Override
    public WriteResult completeInitialization(SystemIdentifier system, Duration timeout) {
        return claim.complete(system, TimeBudget.of(clock, timeout));
    }

    @Override
    public WriteResult abandonInitialization(Duration timeout) {
        return claim.abandon(TimeBudget.of(clock, timeout));
    }

    @Override
    public WriteResult claimRebuild(Duration timeout) {
        return rebuild.claim(TimeBudget.of(clock, timeout));
    }

    @Override
    public WriteResult releaseRebuild(Duration timeout) {
        return rebuild.release(TimeBudget.of(clock, timeout));
    }

    @Override
    public WriteResult createConfig(String json, Duration timeout) {
        return writes.send(
                List.of(new Compare.CreateRevisionIs(keys.config, 0)),
                new Op.Put(keys.config, Bytes.utf8(json), 0),
                "the config key exists",
                TimeBudget.of(clock, timeout),
                _ -> {});
    }

    @Override
    public WriteResult endPause(PauseNote note, Duration timeout) {
        String now = clock.wallTime();
        long at = now == null ? 0 : OffsetDateTime.parse(now).toInstant().toEpochMilli();
        return new ConfigWriter(kv, keys, clock).endPause(note, at, timeout);
    }

    @Override
    public WriteResult writeStatus(ClusterStatus status, Duration timeout) {
        Bytes value = StatusCodec.encode(status);
        if (leadership.isHeld() && value.equals(statusShown)) {
            return new WriteResult.Done();
        }
        statusShown = null;
        return asLeader(keys.status, value, timeout, () -> statusShown = value);
    }

    @Override
    public WriteResult writeHistory(TimelineHistory history, Duration timeout) {
        return asLeader(keys.history, HistoryCodec.encode(history), timeout, () -> {});
    }

    @Override
    public WriteResult writeSync(SyncState wanted, long seenRevision, Duration timeout) {
        if (!leadership.isHeld()) {
            return NOT_LEADER;
        }
        List<Compare> guards =
                GuardedWrites.and(
                        leadership.guard(), new Compare.ModRevisionIs(keys.sync, seenRevision));
        Op write =
                wanted.leader() == null
                        ? new Op.Delete(keys.sync)
                        : new Op.Put(keys.sync, SyncCodec.encode(wanted), 0);
        return writes.send(
                guards,
                write,
                "the sync key has changed, or this member has lost the leader lock",
                TimeBudget.of(clock, timeout),
                _ -> {});
    }

    @Override
    public WriteResult clearFailover(long seenRevision, Duration timeout) {
        if (!leadership.isHeld()) {
            return NOT_LEADER;
        }
        return writes.send(
                GuardedWrites.and(
                        leadership.guard(), new Compare.ModRevisionIs(keys.failover, seenRevision)),
                new Op.Put(keys.failover, RequestCodec.NOTHING, 0),
                "the failover key has changed, or this member has lost the leader lock",
                TimeBudget.of(clock, timeout),
                _ -> {});
    }

    @Override
    public WriteResult writeFailsafe(
            SortedMap<String, String> urls, long seenRevision, Duration timeout) {
        if (!leadership.isHeld()) {
            return NOT_LEADER;
        }
        return writes.send(
                GuardedWrites.and(
                        leadership.guard(), new Compare.ModRevisionIs(keys.failsafe, seenRevision)),
                new Op.Put(keys.failsafe, RequestCodec.encodeFailsafe(urls), 0),
                "the failsafe key has changed, or this member has lost the leader lock",
                TimeBudget.of(clock, timeout),
                _ -> {});
    }

    @Override
    public WriteResult claimTimeline(Timeline timeline, Duration timeout) {
        return asLeader(keys.timeline, Bytes.utf8(timeline.toString()), timeout, () -> {});
    }

    @Override
    public WriteResult writeTakeover(TakeoverWrite write, ClusterView seen, Duration timeout) {
        return takeovers.write(write, seen, TimeBudget.of(clock, timeout));
    }

    @Override
    public AcquireResult takeOver(ClusterView seen, Duration ttl, Duration timeout) {
        return takeovers.takeOver(seen, ttl, TimeBudget.of(clock, timeout));
    }

    private WriteResult asLeader(Bytes key, Bytes value, Duration timeout, Runnable done) {
        if (!leadership.isHeld()) {
            return NOT_LEADER;
        }
        return writes.send(
                leadership.guard(),
                new Op.Put(key, value, 0),
                "this member has lost the leader lock",
                TimeBudget.of(clock, timeout),
                _ -> done.run());
    }
}
