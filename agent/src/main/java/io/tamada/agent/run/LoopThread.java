package io.tamada.agent.run;

import io.tamada.core.decision.Action;
import io.tamada.core.loop.HaLoop;
import io.tamada.platform.runtime.Waker;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the HA loop on the calling thread until a decision makes the agent exit.
///
/// An exception in a cycle is a bug. A failed cycle does not renew the lease, so the fencing thread
/// limits the damage. The loop continues in the meantime, because most causes are transient and
/// stopping a healthy primary for a bug in its agent is costly. A JVM error, such as running out of
/// memory or a failed assertion, terminates the process.
public final class LoopThread {

    private static final Logger LOG = LoggerFactory.getLogger(LoopThread.class);

    private static final Duration DELAY_AFTER_BUG = Duration.ofSeconds(1);

    private final HaLoop loop;
    private final Waker waker;
    private final Supplier<Action.@Nullable Exit> otherEnd;

    /// @param otherEnd supplies a reason to exit from outside the loop; polled after every cycle.
    public LoopThread(HaLoop loop, Waker waker, Supplier<Action.@Nullable Exit> otherEnd) {
        this.loop = loop;
        this.waker = waker;
        this.otherEnd = otherEnd;
    }

    /// Returns the reason why the agent exits.
    public Action.Exit run() throws InterruptedException {
        while (true) {
            Duration sleep;
            try {
                sleep = loop.tick();
            } catch (RuntimeException bug) {
                LOG.error("a cycle of the HA loop has failed, which is a bug; continuing", bug);
                sleep = DELAY_AFTER_BUG;
            }
            Action.Exit exit = loop.exit() == null ? otherEnd.get() : loop.exit();
            if (exit != null) {
                return exit;
            }
            boolean _ = waker.sleep(sleep);
        }
    }
}
