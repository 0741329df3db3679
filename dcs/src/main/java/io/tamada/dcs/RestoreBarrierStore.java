package io.tamada.dcs;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.codec.RestoreBarrierCodec;
import io.tamada.dcs.codec.StatusCodec;
import io.tamada.dcs.codec.SyncCodec;
import io.tamada.dcs.codec.VersionChangeCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Makes the changes in etcd that an in-place restore or upgrade needs. Each change is one
/// transaction, which is refused unless the keys that it depends on are still as the caller's view
/// shows them.
public final class RestoreBarrierStore {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final EtcdKv kv;
    private final ClusterKeys keys;

    public RestoreBarrierStore(EtcdKv kv, ClusterKeys keys) {
        this.kv = kv;
        this.keys = keys;
    }

    /// Reserves the number of the restored timeline, so that no promotion uses it.
    public WriteResult claimTimeline(ClusterView seen, Timeline timeline) {
        return send(noLeaderChange(seen), List.of(put(keys.timeline, text(timeline))));
    }

    /// Prepares the keys of an etcd that has been recovered from one member's copy.
    ///
    /// @param sync replaces the `sync` key; null leaves that key as it is.
    public WriteResult prepareRecovered(
            ClusterView seen, Timeline claim, @Nullable SyncState sync, boolean deletesLeaderLock) {
        List<Op> changes = new ArrayList<>(List.of(put(keys.timeline, text(claim))));
        if (sync != null) {
            changes.add(put(keys.sync, SyncCodec.encode(sync)));
        }
        if (deletesLeaderLock) {
            changes.add(new Op.Delete(keys.leader));
        }
        return send(noLeaderChange(seen), changes);
    }

    /// Makes every member stop its server. The `timeline` key is rewritten, because that defeats
    /// an attempt to acquire the leader lock that is based on an earlier read.
    public WriteResult stopServers(ClusterView seen, String operation) {
        Timeline claimed = seen.claimedTimeline();
        if (claimed == null) {
            return new WriteResult.Refused("no timeline is claimed");
        }
        return change(
                seen,
                noLeaderChange(seen),
                seen.restore().minimumTimeline(),
                operation,
                List.of(put(keys.timeline, text(claimed))));
    }

    /// Lets the members continue with the data that they have.
    public WriteResult releaseServers(ClusterView seen) {
        Timeline minimum = seen.restore().minimumTimeline();
        return minimum.equals(Timeline.FIRST)
                ? send(List.of(sameBarrier(seen)), List.of(new Op.Delete(keys.restore)))
                : change(seen, List.of(), minimum, null, List.of());
    }

    /// Makes the restored timeline the only one on which a member can become the leader. The keys
    /// `status` and `sync` describe the abandoned timeline, and are replaced at the same time.
    ///
    /// @param member the member that has the restored data.
    /// @param position the end of the restored WAL.
    public WriteResult switchTo(
            ClusterView seen, Timeline timeline, MemberName member, Lsn position) {
        List<Op> others = new ArrayList<>();
        var status = new ClusterStatus(position, new TreeMap<>(), List.of());
        others.add(put(keys.status, StatusCodec.encode(status)));
        if (seen.sync() != null) {
            others.add(put(keys.sync, SyncCodec.encode(SyncState.leaderOnly(member))));
        }
        return change(seen, List.of(), timeline, null, others);
    }

    /// Makes the data of another major version the data of the cluster, and releases the barrier.
    /// The keys that describe the former data are replaced at the same time.
    ///
    /// @param position the end of the WAL of the data that takes over.
    public WriteResult switchVersion(ClusterView seen, VersionChange change, Lsn position) {
        var status = new ClusterStatus(position, new TreeMap<>(), List.of());
        List<Op> changes =
                new ArrayList<>(
                        List.of(
                                put(keys.initialize, Bytes.utf8(change.system().value())),
                                put(keys.versionChange, VersionChangeCodec.encode(change)),
                                put(keys.status, StatusCodec.encode(status)),
                                put(keys.timeline, text(Timeline.FIRST)),
                                new Op.Delete(keys.history),
                                new Op.Delete(keys.failover),
                                new Op.Delete(keys.restore)));
        if (seen.sync() != null) {
            changes.add(put(keys.sync, SyncCodec.encode(SyncState.leaderOnly(change.source()))));
        }
        return send(GuardedWrites.and(noLeaderChange(seen), sameBarrier(seen)), changes);
    }

    /// Records that no member needs to keep the data of the former version.
    public WriteResult confirmVersion(VersionChange change) {
        return send(
                List.of(new Compare.ValueIs(keys.initialize, Bytes.utf8(change.system().value()))),
                List.of(
                        put(
                                keys.versionChange,
                                VersionChangeCodec.encode(change.withKeeper(null)))));
    }

    private WriteResult change(
            ClusterView seen,
            List<Compare> conditions,
            Timeline minimum,
            @Nullable String stoppedBy,
            List<Op> others) {
        if (!(seen.initialization() instanceof Initialization.Done(SystemIdentifier system))) {
            return new WriteResult.Refused("the cluster is not initialized");
        }
        List<Op> changes = new ArrayList<>(others);
        changes.add(put(keys.restore, RestoreBarrierCodec.encode(system, minimum, stoppedBy)));
        return send(GuardedWrites.and(conditions, sameBarrier(seen)), changes);
    }

    private Compare sameBarrier(ClusterView seen) {
        return new Compare.ModRevisionIs(keys.restore, seen.restore().revision());
    }

    private List<Compare> noLeaderChange(ClusterView seen) {
        LeaderKey leader = seen.leader();
        Timeline claimed = seen.claimedTimeline();
        return List.of(
                new Compare.CreateRevisionIs(
                        keys.leader, leader == null ? 0 : leader.createRevision()),
                claimed == null
                        ? new Compare.CreateRevisionIs(keys.timeline, 0)
                        : new Compare.ValueIs(keys.timeline, text(claimed)));
    }

    private static Op put(Bytes key, Bytes value) {
        return new Op.Put(key, value, 0);
    }

    private static Bytes text(Timeline timeline) {
        return Bytes.utf8(timeline.toString());
    }

    private WriteResult send(List<Compare> conditions, List<Op> changes) {
        return switch (kv.txn(new Txn(conditions, changes, List.of()), TIMEOUT)) {
            case KvResult.Answered<TxnResult>(TxnResult answer) ->
                    answer.succeeded()
                            ? new WriteResult.Done()
                            : new WriteResult.Refused("the cluster has changed since it was read");
            case KvResult.NotApplied<TxnResult>(_, String reason) ->
                    new WriteResult.Unknown(reason);
            case KvResult.Unknown<TxnResult>(String reason) -> new WriteResult.Unknown(reason);
        };
    }
}
