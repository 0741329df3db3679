package io.tamada.dcs.secret;

import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.Header;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;
import java.util.List;

/// An etcd that contains only the key of the secret store.
final class SingleKeyEtcd implements EtcdKv {

    private String text = "";
    private long revision;
    private Runnable beforeWrite = () -> {};

    String text() {
        return text;
    }

    long revision() {
        return revision;
    }

    void store(String next) {
        text = next;
        revision++;
    }

    /// Runs the action between the read and the write of every change, as another writer might.
    void beforeEachWrite(Runnable action) {
        beforeWrite = action;
    }

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        var stored = new KeyValue(Bytes.utf8("secrets"), Bytes.utf8(text), 1, revision, 0);
        return new KvResult.Answered<>(
                new RangeResult(header(), revision == 0 ? List.of() : List.of(stored)));
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        beforeWrite.run();
        var put = (Txn.Op.Put) txn.then().getFirst();
        boolean holds =
                txn.compares().equals(List.of(new Txn.Compare.ModRevisionIs(put.key(), revision)));
        if (holds) {
            store(put.value().text());
        }
        return new KvResult.Answered<>(new TxnResult(header(), holds, List.of()));
    }

    private Header header() {
        return new Header(1, 1, revision, 1);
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
