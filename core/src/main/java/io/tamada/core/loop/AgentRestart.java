package io.tamada.core.loop;

import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.postgres.Operation;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Whether an agent may end and leave its running server to a successor.
///
/// To the cluster that is an agent that was killed and comes back, at the best moment for it: the
/// lease has just been renewed, and the guard knows the deadline.
public final class AgentRestart {

    /// The least that a successor gets to start and prove the lease.
    private static final Duration SUCCESSOR_NEEDS = Duration.ofSeconds(12);

    /// What it gets under [#timing], which is enough on an overloaded machine.
    public static final Duration AMPLE = Duration.ofSeconds(30);

    private AgentRestart() {}

    /// @param last the turn that has just ended.
    /// @param term the lease of this member; null when it has none.
    /// @return null when nothing speaks against it.
    public static @Nullable String whyNot(
            Snapshot last, WriteDeadline.@Nullable Term term, Monotonic now) {
        if (last.storeFailure() != null) {
            return "etcd does not answer";
        }
        if (last.postgres().operation() instanceof Operation.Running) {
            return "an operation on the server is under way";
        }
        if (!last.postgres().mayBePrimary() || last.config().pause()) {
            return null;
        }
        if (last.fencing().guard().state() != FencingStatus.State.ARMED
                && last.fencing().watchdog().state() != FencingStatus.State.ARMED) {
            return "neither guard nor watchdog would end this primary if no agent came back";
        }
        return term == null
                        || term.timing()
                                .quitBy(term.mayWriteUntil())
                                .isBefore(now.plus(SUCCESSOR_NEEDS))
                ? "the lease leaves a successor too little time; `tamada restart-agent` makes it longer for a moment"
                : null;
    }

    /// Times that leave a successor [#AMPLE] even just before a renewal.
    public static LeaseTiming timing(LeaseTiming usual) {
        return new LeaseTiming(
                usual.ttl().plus(AMPLE.multipliedBy(2)),
                usual.loopWait(),
                usual.retryTimeout().plus(AMPLE));
    }
}
