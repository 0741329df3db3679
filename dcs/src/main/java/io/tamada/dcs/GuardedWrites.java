package io.tamada.dcs;

import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes under a condition. Only a condition that did not hold is a refusal; whatever else goes
/// wrong leaves the outcome unknown, and the loop reads again.
final class GuardedWrites {

    static final WriteResult NO_SESSION = new WriteResult.Unknown("the agent has no lease in etcd");

    private final EtcdKv kv;
    private final LeaseSession session;

    GuardedWrites(EtcdKv kv, LeaseSession session) {
        this.kv = kv;
        this.session = session;
    }

    static List<Compare> and(List<Compare> guards, Compare last) {
        List<Compare> all = new ArrayList<>(guards);
        all.add(last);
        return all;
    }

    /// @param refusal why, when the guards do not hold.
    /// @param done told of the answer when the write was made.
    WriteResult send(
            List<Compare> guards,
            Op write,
            String refusal,
            TimeBudget budget,
            Consumer<TxnResult> done) {
        return send(guards, List.of(write), refusal, budget, done);
    }

    WriteResult send(
            List<Compare> guards,
            List<Op> all,
            String refusal,
            TimeBudget budget,
            Consumer<TxnResult> done) {
        return run(new Txn(guards, all, List.of()), null, refusal, budget, done);
    }

    /// As {@link #send}, and done as well when the key already is as it was wanted: then an
    /// earlier attempt has succeeded without our knowing.
    WriteResult sendOrFind(
            List<Compare> guards,
            Op write,
            InitializationClaim.ExpectedKey wanted,
            String refusal,
            TimeBudget budget,
            Consumer<TxnResult> done) {
        Txn txn = new Txn(guards, List.of(write), List.of(wanted.read()));
        return run(txn, wanted, refusal, budget, done);
    }

    private WriteResult run(
            Txn txn,
            InitializationClaim.@Nullable ExpectedKey wanted,
            String refusal,
            TimeBudget budget,
            Consumer<TxnResult> done) {
        return switch (kv.txn(txn, budget.left())) {
            case KvResult.Answered<TxnResult>(TxnResult answer) -> {
                if (answer.succeeded() || (wanted != null && wanted.isIn(answer))) {
                    done.accept(answer);
                    yield new WriteResult.Done();
                }
                yield new WriteResult.Refused(refusal);
            }
            case KvResult.NotApplied<TxnResult>(var cause, String reason) -> {
                if (cause == KvResult.NotAppliedCause.LEASE_NOT_FOUND) {
                    session.forgetLease();
                }
                yield new WriteResult.Unknown(reason);
            }
            case KvResult.Unknown<TxnResult>(String reason) -> new WriteResult.Unknown(reason);
        };
    }
}
