package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.WalSource;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a standby remembers from its election until its promotion.
///
/// @param proof the state of etcd in which this member was found to have every acknowledged commit;
///     null if it was not.
/// @param sources the members that had more WAL at the election, and have not failed to send it.
/// @param fetch the progress with these sources; null before the first attempt.
/// @param usesNoSlot whether the server was last pointed at a source, from which it streams without
///     a replication slot.
public record CandidateMemory(
        @Nullable Proof proof, List<WalSource> sources, @Nullable Fetch fetch, boolean usesNoSlot) {

    static final CandidateMemory NONE = new CandidateMemory(null, List.of(), null, false);

    /// etcd grants the leader lock only if no other member has held it since the election's
    /// reading, so no commit can have been acknowledged in between.
    public record Proof(@Nullable SyncState sync) {}

    /// @param advancedAt when the server last advanced, or was pointed at the present source.
    public record Fetch(
            Monotonic startedAt, Monotonic advancedAt, Lsn position, @Nullable Lsn replayed) {}

    public CandidateMemory {
        sources = List.copyOf(sources);
    }

    boolean proves(ClusterView view) {
        return new Proof(view.sync()).equals(proof);
    }

    CandidateMemory elected(@Nullable Proof found, List<WalSource> ahead) {
        return new CandidateMemory(found, ahead, null, usesNoSlot);
    }

    CandidateMemory fetching(List<WalSource> left, Fetch progress) {
        return new CandidateMemory(proof, left, progress, usesNoSlot);
    }

    CandidateMemory seen(Observation facts) {
        if (facts.postgres().isPrimary() || facts.postgres().isDown()) {
            return NONE;
        }
        return facts.lease() instanceof LeaderLease.HeldByOther ? elected(null, List.of()) : this;
    }

    /// @param done whether every step of the plan succeeded.
    CandidateMemory planned(List<Action> plan, boolean done) {
        boolean next = usesNoSlot;
        for (Action action : plan) {
            if (action instanceof Action.Instance(PostgresCommand command)) {
                next |= command instanceof PostgresCommand.FetchWal;
                next &= !(done && command instanceof PostgresCommand.Follow);
            }
        }
        return new CandidateMemory(proof, sources, fetch, next);
    }
}
