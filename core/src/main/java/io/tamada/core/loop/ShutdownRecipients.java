package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.switchover.WalRecipients;

/// Derives from the HA loop's decisions which standbys a shutdown of the local server waits for.
public final class ShutdownRecipients {

    private ShutdownRecipients() {}

    /// Returns the standbys to wait for after the given cycle.
    ///
    /// @param previous the result for the previous cycle. It stays valid while a stop is running,
    ///     because only the decision that began the stop shows its purpose.
    public static WalRecipients after(WalRecipients previous, Snapshot cycle, MemberName self) {
        RuleId rule = cycle.decision().rule();
        ClusterView view = cycle.view();
        if (rule == RuleId.RESTART_STOPS || cycle.postgres().isStandby()) {
            return WalRecipients.NONE;
        }
        boolean stopping =
                cycle.postgres().task() instanceof ServerTask.Running running
                        && running.kind() == ServerTask.TaskKind.STOP;
        // After a demotion is cancelled, a slow link to the other cluster must not delay the
        // restart.
        boolean isCancelled = previous.unknownSuccessor() && !cycle.config().standbyCluster();
        if (view == null || (stopping && rule != RuleId.SWITCHOVER_STOPS && !isCancelled)) {
            return previous;
        }
        FailoverRequest request = rule == RuleId.SWITCHOVER_STOPS ? view.failover() : null;
        return WalRecipients.of(
                self, request == null ? null : request.candidate(), cycle.config(), view);
    }
}
