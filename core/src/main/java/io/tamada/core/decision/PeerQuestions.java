package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.failover.EarlyRelease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.Operation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Whether the others must be asked before this member can decide: when there is no leader, and
/// when this one is asked to go, may not be promoted, or has lost its server.
public final class PeerQuestions {

    private PeerQuestions() {}

    /// A member that is asked for by name asks only whether another may still be a primary, unless
    /// it has to be compared with the others all the same: a doubted store does not overrule what
    /// they have, and a switchover in synchronous mode promises to lose nothing.
    ///
    /// @param dueIn as {@link Observation#requestDueIn}.
    /// @param pauseEndsIn as {@link Observation#pauseEndsIn}.
    public static boolean areNeeded(
            @Nullable ClusterView view,
            @Nullable Duration dueIn,
            @Nullable Duration pauseEndsIn,
            LocalPostgres postgres,
            MemberName self,
            LocalKnowledge.Doubt doubt) {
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
            // A member without data, or with a backup, must learn whether others have some.
            boolean mayCopy =
                    doubt.since() != null
                            && !(postgres.directory() instanceof DataDirectory.Ready data
                                    && data.backup() == DataDirectory.Backup.NONE);
            return view.leader() == null && (mayCopy || PauseEndRules.isOver(pauseEndsIn));
        }
        FailoverRequest request = SwitchoverRules.due(view, dueIn);
        if (view.leader() == null) {
            boolean byName = request != null && request.isCandidate(self) && postgres.isStandby();
            boolean compares =
                    request != null
                            && request.leader() != null
                            && (doubt.since() != null || view.sync() != null);
            return !byName || compares || mayAnotherRun(view, self);
        }
        // The winner of a race is promoted first, and looks at the request after that.
        ClusterConfig config = view.config();
        boolean promotes =
                postgres.isStandby()
                        && doubt.since() == null
                        && config != null
                        && !config.standbyCluster()
                        && !config.pause();
        return ((request != null && !promotes) || isVetoed(view, postgres))
                && view.leader().name().equals(self);
    }

    /// Whether the leader has to find out who could lead in its place without losing a commit.
    private static boolean isVetoed(ClusterView view, LocalPostgres postgres) {
        return view.sync() != null
                && postgres.operation() instanceof Operation.Failed(Operation.Kind kind, _, _, _)
                && kind == Operation.Kind.PRE_PROMOTE;
    }

    /// A former leader that has given its key away and comes back as a standby looks, by its
    /// record, like one whose key was deleted by hand while it is promoted: its own word tells.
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
