package io.tamada.chaos.simulation;

import io.tamada.core.fencing.FencingWatch;
import io.tamada.core.lease.WriteDeadline;
import java.time.Duration;

/// The thread beside the loop that ends the server when the lease is about to run out, whatever
/// the loop is doing: the rules of the agent's own deadman, on simulated ports. It lives in the
/// agent: it stops when the agent is stopped and dies with it.
final class SimFencingThread {

    private static final long POLL_INTERVAL_NANOS = 50_000_000;

    /// By the settings that hold until the store has been read.
    private static final Duration GRACE_AT_START = Duration.ofSeconds(12);

    private final SimWorld world;
    private final Node node;
    private final SimAgent agent;
    private final WriteDeadline deadline;
    private final long phaseNanos;
    private boolean watching;
    private long nextCheckNanos = Long.MAX_VALUE;
    private FencingWatch known = FencingWatch.atStart(GRACE_AT_START);

    SimFencingThread(SimWorld world, Node node, SimAgent agent, WriteDeadline deadline) {
        this.world = world;
        this.node = node;
        this.agent = agent;
        this.deadline = deadline;
        this.phaseNanos = world.nowNanos();
    }

    void watch() {
        watching = true;
        checkAgain();
    }

    /// The agent has been stopped and runs again: the thread's sleep is over, too.
    void checkAgain() {
        if (watching && !agent.process().isDead() && !agent.process().isStopped()) {
            nextCheckNanos = Long.MAX_VALUE;
            check();
            checkNext();
        }
    }

    /// Something has changed; the next of the regular looks sees it. Those that would see nothing
    /// new are left out.
    void checkSoon() {
        if (watching) {
            checkBy(world.nowNanos());
        }
    }

    private void checkNext() {
        if (agent.seesPause() || !node.instance().mayBePrimary()) {
            return;
        }
        WriteDeadline.Term term = deadline.current();
        checkBy(
                term == null
                        ? world.nowNanos()
                        : node.clock().trueNanosOf(term.timing().quitBy(term.mayWriteUntil())));
    }

    /// At the first regular look after this moment.
    private void checkBy(long nanos) {
        long now = world.nowNanos();
        long after = Math.max(nanos, now) - phaseNanos;
        long at = phaseNanos + (after / POLL_INTERVAL_NANOS + 1) * POLL_INTERVAL_NANOS;
        if (at < nextCheckNanos) {
            nextCheckNanos = at;
            node.machine()
                    .after(
                            at - now,
                            () -> {
                                if (at == nextCheckNanos) {
                                    checkAgain();
                                }
                            });
        }
    }

    private void check() {
        if (agent.seesPause()) {
            known = known.paused();
            return;
        }
        if (!node.instance().mayBePrimary()) {
            known = known.noPrimary();
            return;
        }
        FencingWatch.FencingCheck look = known.primary(node.clock().now(), deadline.current());
        known = look.next();
        switch (look.action()) {
            case LET_RUN -> {}
            case QUIT -> quit();
            case KILL -> kill();
        }
    }

    private void quit() {
        world.report().fencingThreadQuits++;
        world.trace().line(node.name(), "deadman", "quit");
        node.instance().quit(() -> {});
    }

    private void kill() {
        if (node.instance().isKillPending()) {
            return;
        }
        world.report().fencingThreadKills++;
        world.trace().line(node.name(), "deadman", "kill");
        node.instance().kill(() -> {});
    }
}
