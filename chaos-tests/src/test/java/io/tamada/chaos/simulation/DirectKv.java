package io.tamada.chaos.simulation;

import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.KvResult.Answered;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;

/// The simulated etcd without a network in between: every call is answered in its instant.
record DirectKv(SimEtcd etcd) implements EtcdKv {

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        return new Answered<>(etcd.range(range));
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        return etcd.txn(txn);
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        return new Answered<>(etcd.grant(ttlSeconds));
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        return new Answered<>(etcd.keepAlive(leaseId));
    }
}
