package io.tamada.dcs;

import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `tamada/rebuild` key, which names the one member that may re-clone its data. The key is on
/// the agent's lease, so the lock expires if its holder fails. Patroni ignores the key.
final class RebuildLock {

    private final GuardedWrites writes;
    private final ClusterKeys keys;
    private final LeaseSession session;
    private final Bytes self;

    /// The lease on which this member's lock was last seen; zero if this member does not hold it.
    private long heldOn;

    RebuildLock(GuardedWrites writes, ClusterKeys keys, LeaseSession session, MemberName self) {
        this.writes = writes;
        this.keys = keys;
        this.session = session;
        this.self = Bytes.utf8(self.value());
    }

    void observe(@Nullable KeyValue key) {
        heldOn = key != null && key.value().equals(self) ? key.leaseId() : 0;
    }

    WriteResult claim(TimeBudget budget) {
        if (session.leaseId() == 0) {
            return GuardedWrites.NO_SESSION;
        }
        WriteResult created = put(new Compare.CreateRevisionIs(keys.rebuild, 0), budget);
        // This member may hold the lock already, for example from a previous run of the agent.
        return created instanceof WriteResult.Refused
                ? put(new Compare.ValueIs(keys.rebuild, self), budget)
                : created;
    }

    /// Moves the lock to the session's current lease if the lease has changed.
    WriteResult follow(TimeBudget budget) {
        return heldOn == 0 || heldOn == session.leaseId()
                ? new WriteResult.Done()
                : put(new Compare.ValueIs(keys.rebuild, self), budget);
    }

    WriteResult release(TimeBudget budget) {
        return writes.send(
                List.of(new Compare.ValueIs(keys.rebuild, self)),
                new Op.Delete(keys.rebuild),
                "this member does not hold the rebuild lock",
                budget,
                _ -> heldOn = 0);
    }

    private WriteResult put(Compare guard, TimeBudget budget) {
        long lease = session.leaseId();
        return writes.send(
                List.of(guard),
                new Op.Put(keys.rebuild, self, lease),
                "another member holds the rebuild lock",
                budget,
                _ -> heldOn = lease);
    }
}
