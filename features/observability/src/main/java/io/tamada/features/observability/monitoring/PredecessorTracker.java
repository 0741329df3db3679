package io.tamada.features.observability.monitoring;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChange.Predecessor;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.time.Monotonic;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.features.observability.events.EventLog;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers the previous leader, and whether it stepped down as planned. The request for a
/// switchover is removed from etcd before the standbys have reconnected.
final class PredecessorTracker {

    private record Election(String formerLeader, boolean planned, Monotonic at) {}

    private @Nullable LeaderKey lastKey;
    private boolean steppingDown;
    private @Nullable Monotonic leaderlessSince;
    private @Nullable Election election;

    /// The revision of the first view in which the change of leader was complete. A request may
    /// still be using an older view.
    private long completedRevision = Long.MAX_VALUE;

    /// Called for every view that the HA loop reads.
    synchronized void observed(ClusterView view, LeaderChange.Evidence evidence, Monotonic at) {
        LeaderKey key = view.leader();
        LeaderChange change = new LeaderChangeDetector(view, evidence).detect();
        boolean switchover =
                change != null && change.kind() == LeaderChange.LeaderChangeKind.SWITCHOVER;
        if (key == null) {
            boolean requested = view.failover() != null && view.failover().scheduledAt() == null;
            steppingDown = switchover || (steppingDown && !requested);
        } else if (lastKey != null && lastKey.createRevision() != key.createRevision()) {
            boolean requested =
                    view.failover() != null
                            && view.failover().isLeader(lastKey.name())
                            && view.member(lastKey.name()) != null;
            election = new Election(lastKey.name().value(), steppingDown || requested, at);
            steppingDown = false;
            completedRevision = Long.MAX_VALUE;
        } else {
            // A leader whose server is still down has not abandoned its shutdown.
            steppingDown =
                    change == null
                            ? steppingDown && !MemberHealth.leaderServes(view)
                            : change.phase() == LeaderChange.LeaderChangePhase.STEP_DOWN;
        }
        lastKey = key == null ? lastKey : key;
        leaderlessSince = key == null ? Objects.requireNonNullElse(leaderlessSince, at) : null;
        if (allMembersAreHealthy(view)) {
            completedRevision = Math.min(completedRevision, view.revision());
        }
    }

    private static boolean allMembersAreHealthy(ClusterView view) {
        return MemberHealth.leaderServes(view)
                && view.members().stream()
                        .allMatch(member -> MemberHealth.problem(view, member) == null);
    }

    synchronized boolean isElectionOverdue(Monotonic now) {
        return leaderlessSince != null
                && now.isAtOrAfter(leaderlessSince.plus(LeaderChangeDetector.ELECTION_TIMEOUT));
    }

    /// The holder of this key has reported that its agent is shutting down.
    synchronized void observedShutdown(LeaderKey key) {
        steppingDown |= lastKey != null && lastKey.createRevision() == key.createRevision();
    }

    /// The new leader's event, once it is recorded, is authoritative for the kind of change.
    synchronized @Nullable Predecessor predecessor(ClusterView view, EventLog log, Monotonic now) {
        LeaderKey key = view.leader();
        if (key == null) {
            return lastKey == null
                    ? null
                    : new Predecessor(lastKey.name().value(), steppingDown, null);
        }
        if (lastKey != null && key.createRevision() > lastKey.createRevision()) {
            // A request can use a view before it is observed, and the last election is not its own.
            return new Predecessor(lastKey.name().value(), steppingDown, Duration.ZERO);
        }
        if (election == null) {
            return null;
        }
        ClusterEvent event = log.newest(EventKind.FAILOVER, EventKind.SWITCHOVER);
        boolean planned =
                (event != null && event.episode() == key.createRevision())
                        ? event.hasKind(EventKind.SWITCHOVER)
                        : election.planned();
        // A standby that disconnects after the change is complete has a new problem.
        return new Predecessor(
                election.formerLeader(),
                planned,
                view.revision() >= completedRevision ? null : election.at().until(now));
    }
}
