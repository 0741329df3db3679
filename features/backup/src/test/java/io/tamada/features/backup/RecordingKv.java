package io.tamada.features.backup;

import io.micronaut.http.annotation.Header;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Stores single keys, and counts the requests.
public final class RecordingKv implements EtcdKv {

    private static final Header HEADER = new Header(1, 1, 1, 1);

    private final Map<Bytes, Bytes> values = new HashMap<>();
    public int requests;
    public boolean isDown;

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        Bytes key = ((KeyRange.Key) range).key();
        Bytes value = values.get(key);
        return answer(
                new RangeResult(
                        HEADER,
                        value == null ? List.of() : List.of(new KeyValue(key, value, 1, 1, 0))));
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        if (!isDown && txn.then().getFirst() instanceof Txn.Op.Put(var key, var value, _)) {
            values.put(key, value);
        }
        return answer(new TxnResult(HEADER, true, List.of()));
    }

    private <T> KvResult<T> answer(T result) {
        requests++;
        return isDown ? new KvResult.Unknown<>("timeout") : new KvResult.Answered<>(result);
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
