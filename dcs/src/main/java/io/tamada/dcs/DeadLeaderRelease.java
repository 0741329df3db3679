package io.tamada.dcs;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import io.tamada.dcs.kv.Txn.Compare;
import io.tamada.dcs.kv.Txn.Op;
import io.tamada.platform.runtime.IsoTimestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Deletes the keys of a leader whose agent and server are dead, as the end of its lease would.
public final class DeadLeaderRelease {

    /// This stands in place of a rule code if the guard, and not the agent, has ended a term.
    public static final String GUARD = "guard";

    public static final String GUARD_RELEASED =
            "the agent and the server have died, and the guard has released the leader lock";

    private DeadLeaderRelease() {}

    /// Records in the leader's term that the guard has released the key. It makes one attempt.
    public static void recordRelease(PatroniControlStore store, LeaderKey key, Duration timeout) {
        PatroniControlStore.StoredTerms seen = store.leaderTerms(timeout);
        if (seen == null) {
            return;
        }
        long epoch = key.createRevision();
        var end =
                new LeaderTerm.Transition(
                        IsoTimestamp.utc(Instant.now()), GUARD, GUARD_RELEASED, "");
        List<LeaderTerm> terms = new ArrayList<>(seen.all());
        terms.replaceAll(term ->
                term.epoch() == epoch && term.leader().equals(key.name())
                        ? term.withEnded(end)
                        : term);
        if (!terms.equals(seen.all())) {
            var _ = store.writeLeaderTerms(terms, seen.revision(), epoch, timeout);
        }
    }

    /// Deletes the keys. A restarted agent rewrites the leader key before it starts a primary, so
    /// either its transaction or this one fails, however late this one arrives.
    ///
    /// @param key the key as the dead agent held it.
    /// @return whether the release is confirmed.
    public static boolean release(EtcdKv kv, ClusterKeys keys, LeaderKey key, Duration timeout) {
        Txn release =
                new Txn(
                        List.of(
                                new Compare.ValueIs(keys.leader, Bytes.utf8(key.name().value())),
                                new Compare.CreateRevisionIs(keys.leader, key.createRevision()),
                                new Compare.ModRevisionIs(keys.leader, key.modRevision())),
                        List.of(new Op.Delete(keys.leader), new Op.Delete(keys.member(key.name()))),
                        List.of());
        return kv.txn(release, timeout) instanceof KvResult.Answered<EtcdKv.TxnResult>(var answer)
                && answer.succeeded();
    }
}
