package io.tamada.command;

import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.time.Duration;

/// Abandons an [AgentInvocation] if a request to etcd fails. The response may only have been too
/// large for the agent.
record AbandoningKv(EtcdKv etcd, AgentInvocation invocation) implements EtcdKv {

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        return checked(etcd.range(range, timeout));
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        return checked(etcd.txn(txn, timeout));
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        return checked(etcd.leaseGrant(ttlSeconds, timeout));
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        return checked(etcd.leaseKeepAliveOnce(leaseId, timeout));
    }

    private <T> KvResult<T> checked(KvResult<T> result) {
        if (!(result instanceof KvResult.Answered<T>)) {
            invocation.abandon();
        }
        return result;
    }
}
