package io.tamada.chaos.simulation;

import io.tamada.dcs.codec.TakeoverCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.GrantResult;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.LeaseRenewal;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plants the mistakes of fast failover between one agent and etcd.
final class TakeoverMutants implements EtcdKv {

    private final Mutation mutation;
    private final EtcdKv real;

    private long ignoredProposal;
    private @Nullable KeyValue lastSync;
    private @Nullable KeyValue ownLeaderKey;
    private long ownLease;

    TakeoverMutants(Mutation mutation, EtcdKv real) {
        this.mutation = mutation;
        this.real = real;
    }

    private static boolean is(Bytes key, String name) {
        return key.text().endsWith("/" + name);
    }

    @Override
    public KvResult<RangeResult> range(KeyRange range, Duration timeout) {
        KvResult<RangeResult> result = real.range(range, timeout);
        if (!(result instanceof KvResult.Answered<RangeResult>(RangeResult answer))) {
            return result;
        }
        boolean isProposed =
                answer.kvs().stream().anyMatch(it -> it.value().text().startsWith("PROPOSED"));
        return new KvResult.Answered<>(
                new RangeResult(
                        answer.header(),
                        answer.kvs().stream().map(it -> shown(it, isProposed)).toList()));
    }

    private KeyValue shown(KeyValue key, boolean isProposed) {
        lastSync = is(key.key(), "sync") ? key : lastSync;
        if (mutation == Mutation.LEADER_KEY_RENEWED_BLINDLY && is(key.key(), "leader")) {
            ownLeaderKey = key.leaseId() == ownLease ? key : ownLeaderKey;
            return ownLeaderKey != null && ownLeaderKey.leaseId() == ownLease ? ownLeaderKey : key;
        }
        String text = key.value().text();
        String wrong =
                switch (mutation) {
                    case ONE_PLEDGE_TOO_FEW ->
                            isProposed ? text.replace("\"quorum\":1", "\"quorum\":0") : text;
                    case CANDIDATE_NOT_THE_MOST_ADVANCED ->
                            key.key().text().contains(TakeoverCodec.PLEDGE_PREFIX)
                                    ? text.replaceFirst("[0-9]+$", "1")
                                    : text;
                    default -> key.modRevision() == ignoredProposal ? "VOID " : text;
                };
        return new KeyValue(
                key.key(),
                Bytes.utf8(wrong),
                key.createRevision(),
                key.modRevision(),
                key.leaseId());
    }

    @Override
    public KvResult<TxnResult> txn(Txn txn, Duration timeout) {
        if (txn.compares().isEmpty()
                || !(txn.compares().getFirst()
                        instanceof Txn.Compare.ModRevisionIs(Bytes key, long proposal))
                || !is(key, TakeoverCodec.STATE_KEY)) {
            return real.txn(txn, timeout);
        }
        if (txn.then().getFirst() instanceof Txn.Op.Put put) {
            if (mutation == Mutation.PLEDGE_WITHDRAWN_WITHOUT_A_WRITE
                    && put.value().text().startsWith("VOID")) {
                ignoredProposal = proposal;
                return real.txn(new Txn(List.of(), List.of(), List.of()), timeout);
            }
            return real.txn(txn, timeout);
        }
        String omitted =
                switch (mutation) {
                    case PROPOSAL_NOT_COMPARED -> TakeoverCodec.STATE_KEY;
                    case SYNC_NOT_COMPARED -> "sync";
                    case CONFIG_NOT_COMPARED -> "config";
                    default -> "nothing";
                };
        List<Txn.Op> writes = new ArrayList<>(txn.then());
        if (mutation == Mutation.LEADER_KEY_REPLACED
                && writes.getFirst() instanceof Txn.Op.Delete(Bytes leader)
                && writes.getLast() instanceof Txn.Op.Put sync) {
            String self = ApiJson.parse(sync.value().text()).path("leader").asString("");
            writes.set(0, new Txn.Op.Put(leader, Bytes.utf8(self), ownLease));
        }
        if (mutation == Mutation.SYNC_NOT_REPLACED && lastSync != null) {
            writes.set(writes.size() - 1, new Txn.Op.Put(lastSync.key(), lastSync.value(), 0));
        }
        return real.txn(
                new Txn(
                        txn.compares().stream().filter(it -> !is(it.key(), omitted)).toList(),
                        writes,
                        txn.otherwise()),
                timeout);
    }

    @Override
    public KvResult<GrantResult> leaseGrant(long ttlSeconds, Duration timeout) {
        return real.leaseGrant(ttlSeconds, timeout);
    }

    @Override
    public KvResult<LeaseRenewal> leaseKeepAliveOnce(long leaseId, Duration timeout) {
        ownLease = leaseId;
        return real.leaseKeepAliveOnce(leaseId, timeout);
    }
}
