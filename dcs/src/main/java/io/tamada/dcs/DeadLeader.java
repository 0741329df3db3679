package io.tamada.dcs;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KvReply;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import java.time.Duration;
import java.util.List;

/// Deletes the keys of a leader whose agent and server are dead, as the end of its lease would.
public final class DeadLeader {

    private DeadLeader() {}

    /// An agent that comes back writes the key anew before it starts a primary. So either its
    /// transaction fails or this one, however late it arrives.
    ///
    /// @param key as the dead agent has held it.
    /// @return whether it is known to be done.
    public static boolean release(EtcdKv kv, ClusterKeys keys, LeaderKey key, Duration timeout) {
        Txn release =
                new Txn(
                        List.of(
                                new Compare.ValueIs(keys.leader, Bytes.utf8(key.name().value())),
                                new Compare.CreateRevisionIs(keys.leader, key.createRevision()),
                                new Compare.ModRevisionIs(keys.leader, key.modRevision())),
                        List.of(new Op.Delete(keys.leader), new Op.Delete(keys.member(key.name()))),
                        List.of());
        return kv.txn(release, timeout) instanceof KvReply.Answered<EtcdKv.TxnAnswer>(var answer)
                && answer.succeeded();
    }
}
