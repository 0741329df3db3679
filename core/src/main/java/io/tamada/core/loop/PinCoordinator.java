package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.PinRule;
import io.tamada.core.lease.PinRule.PinChoice;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Pins and unpins the leader lock as [PinRule] chooses, in the order that keeps two invariants:
///
/// - The write deadline is unlimited only while the lock in etcd has no lease.
/// - While the server is a primary, the record on disk says "pinned" only if that is true as well.
///   A new agent can therefore rely on the record when etcd is unreachable.
final class PinCoordinator {

    private static final String STILL_RECORDED =
            "the cluster record on disk still says that the leader lock is pinned";

    private final ClusterStore store;
    private final TimeSource time;
    private final Supplier<Neighbors> neighbors;
    private final WriteDeadline deadline;
    private final FencingCoordinator fence;
    private final ClusterRecorder records;

    private PinChoice choice = PinChoice.KEEP;
    private boolean hasStarted;

    PinCoordinator(
            ClusterStore store,
            TimeSource time,
            Supplier<Neighbors> neighbors,
            WriteDeadline deadline,
            FencingCoordinator fence,
            ClusterRecorder records) {
        this.store = store;
        this.time = time;
        this.neighbors = neighbors;
        this.deadline = deadline;
        this.fence = fence;
        this.records = records;
    }

    /// Before the first read of etcd, takes over the pinned lock of a primary that has survived the
    /// previous agent.
    void resume(LocalPostgres postgres, LeaseTiming timing) {
        ClusterRecord record = records.record();
        if (!hasStarted && record != null && record.pinned() && postgres.mayBePrimary()) {
            store.resumePinnedLeadership();
            deadline.lift(time.now(), timing);
        }
        hasStarted = true;
    }

    /// @param view null if etcd is unreachable.
    void observed(MemberName self, @Nullable ClusterView view, ClusterConfig config) {
        if (view != null) {
            choice = PinRule.choose(self, view, config, neighbors.get());
        }
        boolean _ = records.recordPinned(deadline.isUnlimited() && choice != PinChoice.UNPIN);
    }

    /// Pins the lock if this member is alone. The lease must have been confirmed. If the request
    /// fails, the deadline of that lease stays in force.
    ///
    /// @return whether the lock is pinned now.
    boolean pin(LocalPostgres postgres, LeaseTiming timing, Duration timeout) {
        if (choice != PinChoice.PIN
                || !(store.pinLeadership(timeout) instanceof ClusterStore.WriteResult.Done)) {
            return false;
        }
        deadline.lift(time.now(), timing);
        boolean _ = records.recordPinned(true);
        fence.extended(postgres);
        return true;
    }

    /// Prepares the return to a lease if this member is no longer alone: the record is cleared, and
    /// then every fencing layer gets a deadline. The caller renews the lease afterward.
    ///
    /// @return whether the lock has to stay pinned in this cycle.
    boolean staysPinned(LocalPostgres postgres, LeaseTiming timing) {
        if (!deadline.isUnlimited()) {
            return false;
        }
        if (choice != PinChoice.UNPIN || !records.recordPinned(false)) {
            return true;
        }
        deadline.limit(time.now().plus(timing.ttl()), timing);
        if (fence.limited() != null) {
            deadline.lift(time.now(), timing);
            fence.extended(postgres);
            return true;
        }
        return false;
    }

    /// Returns why the server must not be a primary under a lease now, or null if it may.
    @Nullable String whyNoLeasedPrimary() {
        return deadline.isUnlimited() || records.recordPinned(false) ? null : STILL_RECORDED;
    }

    /// Returns why a leader key with this member's name must be left alone, or null. A new node can
    /// have the name of a leader whose agent is down, and whose primary runs without a deadline.
    @Nullable String whyForeign(ClusterView view, LocalPostgres postgres) {
        LeaderKey key = view.leader();
        return key != null
                        && key.isPinned()
                        && !(postgres.directory() instanceof DataDirectory.Ready)
                        && neighbors.get() == Neighbors.SOME
                ? "another node with this name has pinned the leader lock; start its agent"
                : null;
    }
}
