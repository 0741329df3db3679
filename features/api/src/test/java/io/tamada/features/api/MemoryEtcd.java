package io.tamada.features.api;

import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.GrantResult;
import io.tamada.dcs.kv.EtcdKv.Header;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.LeaseRenewal;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// An etcd in memory, whose leases expire when the test says so. `OperationStoreTest` runs against
/// this class and against a real etcd.
public final class MemoryEtcd implements EtcdKv {

    private final SortedMap<Bytes, KeyValue> keys = new TreeMap<>();
    private final Set<Long> leases = new HashSet<>();
    private long revision = 1;
    private long lastLease;
    private int requests;

    /// Runs before and after each transaction that contains a write. It may throw.
    public Runnable aroundWrite = () -> {};

    /// Whether every request times out without an effect.
    public volatile boolean isDown;

    /// Writes a key as another client would.
    public synchronized void put(Bytes key, String value) {
        revision++;
        var _ = apply(new Op.Put(key, Bytes.utf8(value), 0));
    }

    public synchronized void remove(Bytes key) {
        revision++;
        keys.remove(key);
    }

    public synchronized long revision() {
        return revision;
    }

    public synchronized void expireLeases() {
        leases.clear();
        keys.values().removeIf(key -> key.leaseId() != 0);
        revision++;
    }

    public synchronized int requests() {
        return requests;
    }

    @Override
    public synchronized KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        requests++;
        return isDown
                ? new KvResult.Unknown<>("timeout")
                : new KvResult.Answered<>(new RangeResult(header(), get(range)));
    }

    @Override
    public synchronized KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        requests++;
        if (isDown) {
            return new KvResult.Unknown<>("timeout");
        } else if (txn.then().stream().allMatch(Op.Get.class::isInstance)) {
            return new KvResult.Answered<>(apply(txn));
        }
        aroundWrite.run();
        revision++;
        TxnResult answer = apply(txn);
        aroundWrite.run();
        return new KvResult.Answered<>(answer);
    }

    private TxnResult apply(Txn txn) {
        boolean holds = txn.compares().stream().allMatch(this::holds);
        return new TxnResult(
                header(),
                holds,
                (holds ? txn.then() : txn.otherwise()).stream().map(this::apply).toList());
    }

    private boolean holds(Compare compare) {
        KeyValue key = keys.get(compare.key());
        return switch (compare) {
            case Compare.CreateRevisionIs is ->
                    is.revision() == (key == null ? 0 : key.createRevision());
            case Compare.ModRevisionIs is -> is.revision() == (key == null ? 0 : key.modRevision());
            case Compare.LeaseIs is -> is.leaseId() == (key == null ? 0 : key.leaseId());
            case Compare.NoneCreatedAfter(Bytes prefix, long last) ->
                    get(new KeyRange.Prefix(prefix)).stream()
                            .allMatch(it -> it.createRevision() <= last);
            case Compare.ValueIs is -> key != null && key.value().equals(is.value());
        };
    }

    private Txn.Response apply(Op op) {
        return switch (op) {
            case Op.Get(KeyRange range) -> new Txn.Response.Got(get(range));
            case Op.Delete(Bytes key) -> new Txn.Response.Deleted(keys.remove(key) == null ? 0 : 1);
            case Op.Put(Bytes key, Bytes value, long lease) -> {
                KeyValue old = keys.get(key);
                keys.put(
                        key,
                        new KeyValue(
                                key,
                                value,
                                old == null ? revision : old.createRevision(),
                                revision,
                                lease));
                yield new Txn.Response.PutDone();
            }
            case Op.Nested _ -> throw new UnsupportedOperationException();
        };
    }

    synchronized List<KeyValue> get(KeyRange range) {
        return keys.values().stream()
                .filter(entry ->
                        switch (range) {
                            case KeyRange.Key(Bytes key) -> entry.key().equals(key);
                            case KeyRange.Prefix(Bytes prefix) -> entry.key().startsWith(prefix);
                        })
                .toList();
    }

    @Override
    public synchronized KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        leases.add(++lastLease);
        return new KvResult.Answered<>(new GrantResult(header(), lastLease, ttlSeconds));
    }

    @Override
    public synchronized KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        return new KvResult.Answered<>(
                new LeaseRenewal(header(), leases.contains(leaseId) ? 1 : 0));
    }

    private Header header() {
        return new Header(1, 1, revision, 1);
    }
}
