package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.postgres.LoginFailure;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StopMode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The rules for a server that is running while every new login fails. These rules only shut the
/// server down cleanly. The other rules then restart it or release the leader lock.
final class LoginFailureRules {

    /// Logins must have failed for this long before existing sessions are terminated.
    private static final Duration RESTART_AFTER = Duration.ofSeconds(5);

    private LoginFailureRules() {}

    /// Returns the decision for a leader, or null if the other rules apply.
    static @Nullable Decision leader(Observation seen, ClusterView view) {
        LoginFailure failure = lasting(seen);
        if (failure == null) {
            return null;
        }
        return switch (failure.remedy()) {
            case RESTART -> stop(seen, RuleId.LEADER_SHUT, failure);
            case FAILOVER ->
                    Plans.passed(seen, failure.since(), seen.timing().ttl())
                                    && LeaseHolderRules.canAnyoneTakeOver(seen, view)
                            ? stop(seen, RuleId.LEADER_SHUT, failure)
                                    .remembering(new MemoryUpdate.Yielded())
                            : null;
            case NONE -> null;
        };
    }

    /// Returns the decision for a standby, or null if the other rules apply. A standby whose replay
    /// an operator has paused is not restarted, because a restart would resume the replay.
    static @Nullable Decision standby(Observation seen) {
        LoginFailure failure = lasting(seen);
        ServerStatus status = seen.postgres().status();
        boolean isPaused = status != null && status.replayWait() == ServerStatus.ReplayWait.PAUSE;
        return failure != null && failure.remedy() == LoginFailure.Remedy.RESTART && !isPaused
                ? stop(seen, RuleId.STANDBY_LOGINS_FAIL, failure)
                : null;
    }

    private static @Nullable LoginFailure lasting(Observation seen) {
        LoginFailure failure = seen.postgres().loginFailure();
        return failure != null
                        && !seen.postgres().isDown()
                        && Plans.passed(seen, failure.since(), RESTART_AFTER)
                ? failure
                : null;
    }

    private static Decision stop(Observation seen, RuleId rule, LoginFailure failure) {
        return new Decision(
                rule,
                "every login fails with: " + failure.reason(),
                Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(StopMode.FAST))),
                Plans.SOON);
    }
}
