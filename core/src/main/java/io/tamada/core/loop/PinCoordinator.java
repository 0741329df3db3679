package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.fencing.PinRule;
import io.tamada.core.fencing.PinRule.PinChoice;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Pins and unpins the leader lock as [PinRule] chooses. Each of these facts implies the next one,
/// wherever the agent crashes:
///
/// 1. The write deadline, or that of a fencing layer, is unlimited.
/// 2. The cluster record on disk says that the lock is pinned.
/// 3. The lock exists in etcd, and has no lease.
///
/// A new agent can therefore rely on the record when etcd is unreachable.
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

    /// Whether etcd has confirmed the pin, and nothing has been sent that could undo it.
    private boolean isPinned;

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

    /// Before the first read of etcd, takes over the lock that the previous agent has left pinned.
    void resume(LocalPostgres postgres, LeaseTiming timing) {
        ClusterRecord record = records.record();
        if (!hasStarted && record != null && record.pinned() && isRecorded(postgres, record)) {
            store.resumePinnedLeadership();
            isPinned = true;
            deadline.lift(time.now(), timing);
        }
        hasStarted = true;
    }

    private static boolean isRecorded(LocalPostgres postgres, ClusterRecord record) {
        return postgres.mayBePrimary()
                || (postgres.directory() instanceof DataDirectory.Ready data
                        && record.knows(data.control().system()));
    }

    boolean isPinned() {
        return isPinned;
    }

    /// @param view null if etcd is unreachable.
    void observed(
            MemberName self,
            @Nullable ClusterView view,
            ClusterConfig config,
            LocalPostgres postgres,
            LeaseTiming timing) {
        if (view != null) {
            choice = PinRule.choose(self, view, config, neighbors.get(), postgres);
        }
        endIfRevoked(timing);
        if (!isPinned) {
            boolean _ = records.recordPinned(false);
        } else if (choice != PinChoice.UNPIN
                && records.recordPinned(true)
                && !deadline.isUnlimited()) {
            deadline.lift(time.now(), timing);
            fence.extended(postgres);
        }
    }

    /// Ends the pin if the lock is being released, or was removed from etcd.
    void endIfRevoked(LeaseTiming timing) {
        if (isPinned && deadline.current() == null) {
            isPinned = false;
            fence.pinLost(new WriteDeadline.Term(time.now().plus(timing.ttl()), timing));
        }
    }

    /// Pins the lock if this member is alone. The lease must have been confirmed, and its deadline
    /// stays in force until the pin is on record.
    ///
    /// @return whether the lock is pinned now.
    boolean pin(Duration timeout) {
        isPinned =
                choice == PinChoice.PIN
                        && store.pinLeadership(timeout) instanceof ClusterStore.WriteResult.Done;
        if (isPinned) {
            boolean _ = records.recordPinned(true);
        }
        return isPinned;
    }

    /// Takes the place of a renewal while the lock is pinned. During a transition, the deadline is
    /// one `ttl` away. If this member is no longer alone, every fencing layer gets that deadline,
    /// and then the record is cleared.
    ///
    /// @return false if the caller has to renew the lease, which puts the lock back on it.
    boolean staysPinned(LeaseTiming timing) {
        if (!isPinned || deadline.current() == null) {
            return false;
        }
        if (choice != PinChoice.UNPIN && deadline.isUnlimited()) {
            return true;
        }
        Monotonic until = time.now().plus(timing.ttl());
        deadline.limit(until, timing);
        deadline.extend(until, timing);
        boolean isFenced = fence.limited() == null;
        isPinned = !(choice == PinChoice.UNPIN && isFenced && records.recordPinned(false));
        return isPinned;
    }

    /// Returns why this member must not delete the leader key, put it on a lease or start a primary
    /// now, or null if it may. The next agent would rely on a record that no longer holds.
    @Nullable String whyRecordIsOutdated() {
        return isPinned || records.recordPinned(false) ? null : STILL_RECORDED;
    }

    /// Returns why a leader key with this member's name must be left alone, or null. A new node can
    /// have the name of a leader whose agent is down, and whose primary runs without a deadline.
    @Nullable String whyForeign(ClusterView view, LocalPostgres postgres) {
        return view.hasPinnedLock()
                        && !(postgres.directory() instanceof DataDirectory.Ready)
                        && neighbors.get() == Neighbors.SOME
                ? "another node with this name has pinned the leader lock; start its agent"
                : null;
    }
}
