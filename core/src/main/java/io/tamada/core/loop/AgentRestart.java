package io.tamada.core.loop;

import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides whether an agent may exit for a hot restart and leave its running server to the new
/// agent process.
///
/// To the cluster, this looks like an agent that is killed and restarted at the most favorable
/// moment: the lease has just been renewed, and the guard knows the deadline.
public final class AgentRestart {

    /// The minimum time that the new agent gets to start and confirm the lease.
    private static final Duration SUCCESSOR_NEEDS = Duration.ofSeconds(12);

    /// The time that the new agent gets under [#timing], which is enough on an overloaded machine.
    public static final Duration AMPLE = Duration.ofSeconds(30);

    /// The name under which the history of the configuration records the changes for [#timing].
    public static final String COMMAND = "restart-agent";

    private AgentRestart() {}

    /// Returns why a hot restart is not possible now.
    ///
    /// @param last the snapshot of the cycle that has just ended.
    /// @param term this member's lease; null if it holds none.
    /// @return null if the agent may restart.
    public static @Nullable String whyNot(
            Snapshot last, WriteDeadline.@Nullable Term term, Monotonic now) {
        if (last.storeFailure() != null) {
            return "etcd is unreachable";
        }
        if (last.postgres().task() instanceof ServerTask.Running) {
            return "an operation on the server is in progress";
        }
        if (!last.postgres().mayBePrimary()
                || last.config().pause()
                || (term != null && term.unlimited())) {
            return null;
        }
        if (last.fencing().guard().state() != FencingStatus.LayerState.ARMED
                && last.fencing().watchdog().state() != FencingStatus.LayerState.ARMED) {
            return "neither the guard nor the watchdog would fence this primary if the new"
                    + " agent failed to start";
        }
        return term == null
                        || term.timing()
                                .quitBy(term.mayWriteUntil())
                                .isBefore(now.plus(SUCCESSOR_NEEDS))
                ? "the lease leaves the new agent too little time; use `tamada"
                        + " node restart-agent`, which extends the lease temporarily"
                : null;
    }

    /// Returns lease timings that leave the new agent [#AMPLE] time, even just before a renewal.
    public static LeaseTiming timing(LeaseTiming usual) {
        return new LeaseTiming(
                usual.ttl().plus(AMPLE.multipliedBy(2)),
                usual.loopWait(),
                usual.retryTimeout().plus(AMPLE));
    }
}
