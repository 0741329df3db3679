package io.tamada.node;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.RecoveredEtcdRules;
import io.tamada.core.loop.MembershipLoop;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ControlStore;
import io.tamada.node.OperatorRequest.OperatorResponse;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Carries out `tamada node recover-etcd` on the thread of the membership loop, and tells the
/// operator the result and the next step.
///
/// @param self null if this node runs no PostgreSQL.
record MajorityRecovery(MembershipLoop loop, ControlStore store, @Nullable MemberName self) {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final String AFTER_EMPTY_ETCD =
            "The agent restores the dynamic configuration, and the server accepts writes within about a minute."
                    + " The secret store, the tokens and the events are lost; if the cluster has backups, run tamada backup setup again with the same repository and passphrase.";

    /// Makes the checks of a recovery, and changes nothing.
    OperatorResponse check(boolean forced) {
        String refusal = loop.whyNoRecovery(forced);
        if (refusal != null) {
            return new OperatorResponse(false, refusal);
        }
        return new OperatorResponse(
                true,
                loop.mayCreateEtcdAgain()
                        ? "An empty etcd would be created. " + AFTER_EMPTY_ETCD
                        : "etcd would restart with this node as its only member.");
    }

    /// @param forced whether to proceed even if the reachable voters form a majority or one of them
    ///     has a longer log.
    OperatorResponse standAlone(boolean forced) throws InterruptedException {
        boolean isEmpty = loop.mayCreateEtcdAgain();
        String refusal = loop.beginRecovery(forced);
        if (refusal != null) {
            return new OperatorResponse(false, refusal);
        }
        Deadline deadline = Deadline.after(RECOVERY_TIMEOUT);
        while (!deadline.hasPassed()) {
            if (loop.isRecovering()) {
                Duration _ = loop.tick();
            } else if (!loop.isOnlyMember()) {
                return new OperatorResponse(
                        false,
                        "the recovery was abandoned, because etcd continues on other nodes; this node rejoins them");
            } else if (store.read(REQUEST_TIMEOUT)
                    instanceof ControlStore.ClusterReadResult.Seen seen) {
                if (isEmpty) {
                    return new OperatorResponse(
                            true, "An empty etcd was created. " + AFTER_EMPTY_ETCD);
                }
                List<MemberName> remaining = new ArrayList<>(loop.reachableDataNodes());
                if (self != null) {
                    remaining.addFirst(self);
                }
                return new OperatorResponse(true, report(seen.view(), remaining));
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return new OperatorResponse(
                false,
                "etcd did not start as a single member in time; see the node's log for the reason."
                        + " The node keeps trying");
    }

    /// @param remaining the reachable members that have data.
    static String report(ClusterView view, List<MemberName> remaining) {
        String failover =
                "tamada failover --candidate "
                        + (remaining.size() == 1 ? remaining.getFirst() : "NAME");
        String obstacle = RecoveredEtcdRules.whyNoElection(view, remaining);
        String next;
        if (obstacle == null) {
            next =
                    "A leader is elected after about one ttl. If tamada list shows none by then, run: "
                            + failover;
        } else if (remaining.isEmpty()) {
            next = "No leader will be elected, because %s. Start such a node.".formatted(obstacle);
        } else {
            next =
                    "No leader will be elected: %s. To promote a standby nevertheless, wait until tamada list shows no leader, and run: %s"
                            .formatted(obstacle, failover);
        }
        return """
        etcd now runs with this node as its only member. The other nodes rejoin when they are started.
        Start them only while they can reach this node. Otherwise a former primary may accept writes again, which is a split brain.
        %s
        When the cluster has a leader again, remove each node that is permanently lost with: tamada node remove NAME\
        """
                .formatted(next);
    }
}
