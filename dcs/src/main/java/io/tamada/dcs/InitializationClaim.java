package io.tamada.dcs;

import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.EtcdKv.TxnResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `initialize` key, which holds first the right to run initdb and then the cluster's system
/// identifier. The claim is an empty value on this agent's lease, so it expires if the agent fails.
final class InitializationClaim {

    static final Bytes UNFINISHED = Bytes.utf8("");

    private final GuardedWrites writes;
    private final ClusterKeys keys;
    private final LeaseSession session;
    private final Leadership leadership;

    /// Create revision of our claim; zero when there is none.
    private long claimed;

    private long claimLease;

    InitializationClaim(
            GuardedWrites writes, ClusterKeys keys, LeaseSession session, Leadership leadership) {
        this.writes = writes;
        this.keys = keys;
        this.session = session;
        this.leadership = leadership;
    }

    /// Takes note of a reading of the `initialize` key.
    ///
    /// @return whether it is our unfinished claim.
    boolean observe(@Nullable KeyValue key) {
        boolean ours = key != null && key.value().equals(UNFINISHED) && session.owns(key.leaseId());
        claimed = key != null && ours ? key.createRevision() : 0;
        claimLease = key != null && ours ? key.leaseId() : 0;
        return ours;
    }

    WriteResult claim(TimeBudget budget) {
        long lease = session.leaseId();
        if (lease == 0) {
            return GuardedWrites.NO_SESSION;
        }
        return writes.send(
                List.of(new Compare.CreateRevisionIs(keys.initialize, 0)),
                new Op.Put(keys.initialize, UNFINISHED, lease),
                "another member is initializing the cluster, or has already done so",
                budget,
                answer -> {
                    claimed = answer.header().revision();
                    claimLease = lease;
                });
    }

    /// Moves the claim to the session's current lease if the lease has changed.
    WriteResult follow(TimeBudget budget) {
        long lease = session.leaseId();
        if (claimed == 0 || claimLease == lease) {
            return new WriteResult.Done();
        }
        return writes.send(
                stillOurs(),
                new Op.Put(keys.initialize, UNFINISHED, lease),
                "the claim on the initialize key was lost",
                budget,
                _ -> claimLease = lease);
    }

    WriteResult complete(SystemIdentifier system, TimeBudget budget) {
        Bytes value = Bytes.utf8(system.value());
        Op put = new Op.Put(keys.initialize, value, 0);
        if (claimed != 0) {
            return writes.sendOrFind(
                    stillOurs(),
                    put,
                    new ExpectedKey(keys.initialize, value, claimed),
                    "the claim on the initialize key was lost",
                    budget,
                    _ -> forget());
        }
        if (!leadership.isHeld()) {
            return new WriteResult.Refused(
                    "this member holds neither the claim on the initialize key nor the leader lock");
        }
        return writes.send(
                GuardedWrites.and(
                        leadership.guard(), new Compare.CreateRevisionIs(keys.initialize, 0)),
                put,
                "the initialize key exists, or this member has lost the leader lock",
                budget,
                _ -> {});
    }

    WriteResult abandon(TimeBudget budget) {
        if (claimed == 0) {
            return new WriteResult.Refused("the initialize key is not claimed by this process");
        }
        return writes.send(
                stillOurs(),
                new Op.Delete(keys.initialize),
                "the claim on the initialize key was lost",
                budget,
                _ -> forget());
    }

    private List<Compare> stillOurs() {
        return List.of(
                new Compare.CreateRevisionIs(keys.initialize, claimed),
                new Compare.ValueIs(keys.initialize, UNFINISHED));
    }

    private void forget() {
        claimed = 0;
        claimLease = 0;
    }

    /// A key as it looks when an earlier, unanswered attempt of ours has succeeded.
    record ExpectedKey(Bytes key, Bytes value, long createRevision) {

        Op read() {
            return new Op.Get(new KeyRange.Key(key));
        }

        boolean isIn(TxnResult answer) {
            return answer.responses().getFirst() instanceof Txn.Response.Got(List<KeyValue> kvs)
                    && !kvs.isEmpty()
                    && kvs.getFirst().value().equals(value)
                    && kvs.getFirst().createRevision() == createRevision;
        }
    }
}
