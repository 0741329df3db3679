package io.tamada.dcs;

import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.NodeRecords;
import io.tamada.core.port.TimeSource;
import io.tamada.dcs.codec.NodeRecordCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.GrantResult;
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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The node records below `tamada/nodes/`, and the membership lock in `tamada/turn`. Patroni
/// ignores both. Calls come from one thread at a time.
public final class EtcdNodeRecords implements NodeRecords {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdNodeRecords.class);

    /// The records are in this namespace, whichever one the cluster's other keys are in.
    static final String NAMESPACE = "service";

    private final EtcdKv kv;
    private final ClusterKeys keys;
    private final ClusterKeys clusterKeys;
    private final EtcdDepartures departures;
    private final TimeSource clock;

    /// The records that were reported as unreadable, by key and revision.
    private final Set<String> warned = new HashSet<>();

    /// The node that has requested the membership lock; null before the first request.
    private @Nullable Bytes self;

    public EtcdNodeRecords(EtcdKv kv, TimeSource clock, String namespace, String scope) {
        this.kv = kv;
        this.clock = clock;
        this.keys = new ClusterKeys(NAMESPACE, scope);
        this.clusterKeys = new ClusterKeys(namespace, scope);
        this.departures = new EtcdDepartures(kv, namespace, scope);
    }

    @Override
    public EtcdResult<List<NodeRecord>> read(Duration timeout) {
        return result(
                kv.range(new KeyRange.Prefix(keys.nodes), timeout),
                answer -> {
                    List<NodeRecord> records = new ArrayList<>();
                    for (KeyValue key : answer.kvs()) {
                        NodeRecord record =
                                NodeRecordCodec.decode(keys.nodeOf(key.key()), key.value());
                        if (record != null) {
                            records.add(record);
                        } else if (warned.add(key.key() + "@" + key.modRevision())) {
                            LOG.warn(
                                    "ignoring the key {}, which is not a valid node record: {}",
                                    key.key(),
                                    key.value());
                        }
                    }
                    return new EtcdResult.Done<>(List.copyOf(records));
                });
    }

    @Override
    public EtcdResult<Boolean> write(NodeRecord record, Duration timeout) {
        Op put = new Op.Put(keys.node(record.id()), NodeRecordCodec.encode(record), 0);
        Compare notRemoved =
                new Compare.CreateRevisionIs(clusterKeys.removed(record.id().value()), 0);
        return departures.send(List.of(notRemoved), List.of(put), timeout);
    }

    /// The member key goes only if no other node has that name by now: one that came back with an
    /// empty disk has another id and the same name. The replaced node must then never rejoin.
    @Override
    public EtcdResult<Boolean> forget(NodeRecord record, Duration timeout) {
        TimeBudget budget = TimeBudget.of(clock, timeout);
        return switch (kv.range(new KeyRange.Prefix(keys.nodes), budget.left())) {
            case KvResult.Answered<RangeResult>(RangeResult answer) ->
                    forget(record, answer.kvs(), answer.header().revision(), budget);
            case KvResult<RangeResult> none -> result(none, _ -> new EtcdResult.Done<>(false));
        };
    }

    private EtcdResult<Boolean> forget(
            NodeRecord record, List<KeyValue> nodes, long revision, TimeBudget budget) {
        Bytes own = keys.node(record.id());
        List<Compare> unchanged = new ArrayList<>();
        boolean nameIsTaken = false;
        for (KeyValue node : nodes) {
            NodeRecord other = NodeRecordCodec.decode(keys.nodeOf(node.key()), node.value());
            nameIsTaken |=
                    !node.key().equals(own)
                            && (other == null || other.name().equals(record.name()));
            unchanged.add(new Compare.CreateRevisionIs(node.key(), node.createRevision()));
        }
        if (nodes.stream().noneMatch(node -> node.key().equals(own))) {
            return new EtcdResult.Done<>(false);
        }
        Op delete = new Op.Delete(own);
        EtcdResult<Boolean> response =
                nameIsTaken
                        ? departures.send(
                                unchanged,
                                List.of(delete, departures.ban(record.id().value(), record.name())),
                                budget.left())
                        : departures.depart(
                                record.name(),
                                unchanged,
                                List.of(delete, new Op.Delete(clusterKeys.member(record.name()))),
                                budget.left());
        return response instanceof EtcdResult.Done<Boolean>(Boolean done) && !done
                ? new EtcdResult.Refused<>(
                        "the node records have changed since revision " + revision)
                : response;
    }

    /// Acquires the lock on a new lease each time, which is valid for its full length from the time
    /// of the request. A grant goes through Raft, whereas a renewal that a deposed etcd leader has
    /// answered would prove nothing. The former lease expires.
    @Override
    public EtcdResult<Boolean> holdLock(NodeId node, Duration ttl, Duration timeout) {
        TimeBudget budget = TimeBudget.of(clock, timeout);
        Bytes holder = Bytes.utf8(node.value());
        self = holder;
        return switch (kv.range(new KeyRange.Key(keys.membershipLock), budget.left())) {
            case KvResult.Answered<RangeResult>(RangeResult answer) -> {
                KeyValue turn = answer.kvs().isEmpty() ? null : answer.kvs().getFirst();
                if (turn != null && !turn.value().equals(holder)) {
                    yield new EtcdResult.Done<>(false);
                }
                yield take(holder, turn == null ? 0 : turn.modRevision(), ttl, budget);
            }
            case KvResult<RangeResult> none -> result(none, _ -> new EtcdResult.Done<>(false));
        };
    }

    private EtcdResult<Boolean> take(
            Bytes holder, long seenRevision, Duration ttl, TimeBudget budget) {
        long seconds = ttl.plusNanos(999_999_999).toSeconds();
        return switch (kv.leaseGrant(seconds, budget.left())) {
            case KvResult.Answered<GrantResult>(GrantResult granted) ->
                    result(
                            kv.txn(
                                    new Txn(
                                            List.of(
                                                    new Compare.ModRevisionIs(
                                                            keys.membershipLock, seenRevision)),
                                            List.of(
                                                    new Op.Put(
                                                            keys.membershipLock,
                                                            holder,
                                                            granted.leaseId())),
                                            List.of()),
                                    budget.left()),
                            answer -> new EtcdResult.Done<>(answer.succeeded()));
            case KvResult<GrantResult> none -> result(none, _ -> new EtcdResult.Done<>(false));
        };
    }

    @Override
    public void releaseLock(Duration timeout) {
        Bytes holder = self;
        if (holder == null) {
            return;
        }
        TimeBudget budget = TimeBudget.of(clock, timeout);
        if (kv.range(new KeyRange.Key(keys.membershipLock), budget.left())
                        instanceof KvResult.Answered<RangeResult>(RangeResult answer)
                && !answer.kvs().isEmpty()
                && answer.kvs().getFirst().value().equals(holder)) {
            // The delete is conditional on the revision, so that it cannot release a later lock if
            // it arrives late.
            long revision = answer.kvs().getFirst().modRevision();
            KvResult<TxnResult> _ =
                    kv.txn(
                            new Txn(
                                    List.of(
                                            new Compare.ModRevisionIs(
                                                    keys.membershipLock, revision)),
                                    List.of(new Op.Delete(keys.membershipLock)),
                                    List.of()),
                            budget.left());
        }
    }

    static <A, T> EtcdResult<T> result(KvResult<A> response, Function<A, EtcdResult<T>> answered) {
        return switch (response) {
            case KvResult.Answered<A>(A answer) -> answered.apply(answer);
            case KvResult.NotApplied<A>(var cause, String reason) ->
                    cause == KvResult.NotAppliedCause.REJECTED
                            ? new EtcdResult.Refused<>(reason)
                            : new EtcdResult.Unknown<>(reason);
            case KvResult.Unknown<A>(String reason) -> new EtcdResult.Unknown<>(reason);
        };
    }
}
