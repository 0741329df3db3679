package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.failover.EarlyRelease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.takeover.TakeoverCheck;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides whether the other members must be queried before this member can make its decision. That
/// is necessary when there is no leader, and when this member is the leader and is asked to step
/// down, may not be promoted, or has lost its server.
public final class PeerPolling {

    private PeerPolling() {}

    /// Returns whether the other members must be queried in this cycle.
    ///
    /// A named candidate normally queries them only to learn whether another member may still be a
    /// primary. It must also be compared with them in two cases: a stale DCS does not override what
    /// they have, and a switchover in synchronous mode guarantees that no commit is lost.
    ///
    /// @param dueIn see [Observation#requestDueIn].
    /// @param pauseEndsIn see [Observation#pauseEndsIn].
    public static boolean areNeeded(
            @Nullable ClusterView view,
            @Nullable Duration dueIn,
            @Nullable Duration pauseEndsIn,
            LocalPostgres postgres,
            MemberName self,
            LocalKnowledge.StaleDcsSuspicion suspicion) {
        if (view == null) {
            return false;
        }
        if (view.leader() != null
                && view.leader().name().equals(self)
                && view.config() != null
                && postgres.hasDied()) {
            return EarlyRelease.applies(view.config(), view, self, postgres.process());
        }
        if (postgres.status() == null) {
            // A member that has no data, or only a backup, must learn whether other members have
            // data.
            boolean mayCopy =
                    suspicion.since() != null
                            && !(postgres.directory() instanceof DataDirectory.Ready data
                                    && data.backup() == DataDirectory.Backup.NONE);
            return view.leader() == null && (mayCopy || PauseEndRules.isOver(pauseEndsIn));
        }
        FailoverRequest request = SwitchoverRules.due(view, dueIn);
        if (view.leader() == null) {
            boolean byName = request != null && request.isCandidate(self) && postgres.isStandby();
            boolean compares =
                    request != null
                            && (request.leader() == null
                                    ? !request.acceptsLoss() || request.isSpent(view)
                                    : suspicion.since() != null || view.sync() != null);
            return !byName || compares || mayAnotherRun(view, self);
        }
        // The winner of a leader race is promoted first and handles the request afterwards.
        ClusterConfig config = view.config();
        boolean promotes =
                postgres.isStandby()
                        && suspicion.since() == null
                        && config != null
                        && !config.standbyCluster()
                        && !config.pause();
        return ((request != null && !promotes) || isVetoed(view, postgres))
                && view.leader().name().equals(self);
    }

    /// Returns whether the leader has to query the other members before its promotion.
    public static boolean isProofNeeded(
            ClusterConfig config,
            @Nullable ClusterView view,
            LocalPostgres postgres,
            MemberName self,
            LoopMemory memory) {
        ServerStatus status = postgres.status();
        return view != null
                && view.leader() != null
                && view.leader().name().equals(self)
                && status != null
                && status.inRecovery()
                && NewLeaderRules.lacksProof(self, status, config, view, memory.candidate());
    }

    /// Returns whether the queries are skipped because another member is taking over. A query would
    /// wait for the unreachable former primary, and delay the switch to the new one.
    public static boolean awaitsTakeover(
            ClusterConfig config,
            @Nullable ClusterView view,
            LocalPostgres postgres,
            MemberName self,
            LocalKnowledge.StaleDcsSuspicion suspicion) {
        return view != null
                && !postgres.mayBePrimary()
                && suspicion.since() == null
                && TakeoverCheck.isOtherTakingOver(config, view, self);
    }

    /// Returns whether the `pre_promote` script has failed in synchronous mode. The leader must
    /// then find out which members could replace it without losing a commit.
    private static boolean isVetoed(ClusterView view, LocalPostgres postgres) {
        return view.sync() != null
                && postgres.task() instanceof ServerTask.Failed(ServerTask.TaskKind kind, _, _, _)
                && kind == ServerTask.TaskKind.PRE_PROMOTE;
    }

    /// Returns whether another member's record shows a server that may be running. A former leader
    /// that released the leader lock and returns as a standby has the same record as a member whose
    /// key was deleted manually during its promotion. Only the member itself can tell the
    /// difference.
    private static boolean mayAnotherRun(ClusterView view, MemberName self) {
        for (Member member : view.members()) {
            if (!member.name().equals(self)) {
                switch (member.state()) {
                    case RUNNING, STARTING, STOPPING -> {
                        return true;
                    }
                    default -> {}
                }
            }
        }
        return false;
    }
}
