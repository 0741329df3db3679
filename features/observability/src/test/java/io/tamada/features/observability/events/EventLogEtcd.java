package io.tamada.features.observability.events;

import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;
import java.util.List;

/// An etcd that contains only the event log.
final class EventLogEtcd implements EtcdKv {

    private String json = "";
    private long revision;
    boolean writable;

    void store(String next) {
        json = next;
        revision++;
    }

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        KeyValue key = new KeyValue(Bytes.utf8("events"), Bytes.utf8(json), 1, revision, 0);
        return new KvResult.Answered<>(
                new RangeResult(new Header(1, 1, revision, 1), List.of(key)));
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        if (!writable) {
            return new KvResult.NotApplied<>(KvResult.NotAppliedCause.REJECTED, "read-only");
        }
        store(((Txn.Op.Put) txn.then().getFirst()).value().text());
        return new KvResult.Answered<>(
                new TxnResult(new Header(1, 1, revision, 1), true, List.of()));
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        throw new UnsupportedOperationException();
    }
}
