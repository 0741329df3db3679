package io.tamada.chaos.simulation;

import io.tamada.core.postgres.Upstream;
import java.time.Duration;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A standby's connection to its upstream. It is told when there is news and fetches it a moment
/// later, so that a quiet stream costs nothing; a heartbeat finds connections that have died
/// without a word.
final class WalReceiver {

    /// PostgreSQL's `wal_retrieve_retry_interval`.
    static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private static final long HEARTBEAT_NANOS = 1_000_000_000;

    /// An answer is lost on the way now and then, and sent again.
    private static final int LATE_ONE_IN = 4;

    private static final long LATE_NANOS = 5_000_000_000L;

    private final SimInstance standby;
    private final SimWorld world;
    private final SplittableRandom random;
    private @Nullable Upstream upstream;
    private @Nullable SimInstance source;
    private long sourceRun;
    private long lastContactNanos;

    /// Each start and each new upstream is another turn; what belongs to an older one is void.
    private long generation;

    private boolean walExpected;

    /// Whether the marker of a pledge is on the disk.
    private boolean detached;

    /// Whether the upstream has said that it has no more of this timeline.
    private boolean ending;

    WalReceiver(SimInstance standby, SimWorld world, SplittableRandom random) {
        this.standby = standby;
        this.world = world;
        this.random = random;
    }

    @Nullable Upstream upstream() {
        return upstream;
    }

    boolean isDetached() {
        return detached;
    }

    void setDetached(boolean value) {
        detached = value;
    }

    boolean isConnected() {
        return source != null;
    }

    /// Whether it is connected to this server, in this server's present life.
    boolean isConnectedTo(SimInstance other) {
        return source == other && sourceRun == other.run();
    }

    long idleNanos() {
        return world.nowNanos() - lastContactNanos;
    }

    void stop() {
        generation++;
        upstream = null;
        source = null;
        ending = false;
        walExpected = false;
    }

    void follow(@Nullable Upstream target) {
        stop();
        upstream = detached ? null : target;
        if (target != null || world.archive().exists()) {
            long now = generation;
            standby.machine().after(moment(), () -> attempt(now));
        }
    }

    /// The upstream has something to send, or has ended.
    void expectWal() {
        if (!walExpected) {
            walExpected = true;
            long now = generation;
            standby.machine().after(moment(), () -> fetch(now));
        }
    }

    private long moment() {
        long usual = world.options().pace().stream();
        return usual / 2 + random.nextLong(usual);
    }

    private void attempt(long ofTurn) {
        Upstream target = upstream;
        if (ofTurn != generation || source != null) {
            return;
        }
        world.archive().restore(standby);
        SimInstance from = target == null ? null : world.instanceAt(target);
        if (from == null || !reaches(from) || !from.admits(standby)) {
            tryAgainLater();
            return;
        }
        if (world.options().fastFailover()) {
            world.touch();
        }
        source = from;
        sourceRun = from.run();
        lastContactNanos = world.nowNanos();
        standby.loseWalMaybe(from);
        take(from);
        if (source != null) {
            world.trace()
                    .line(
                            standby.name.value(),
                            "streams",
                            "from " + from.name + " " + standby.branch());
            long now = generation;
            standby.machine().after(HEARTBEAT_NANOS, () -> heartbeat(now));
        }
    }

    private void tryAgainLater() {
        long now = ++generation;
        standby.machine().after(RETRY_INTERVAL.toNanos(), () -> attempt(now));
    }

    private void heartbeat(long ofTurn) {
        if (ofTurn == generation && source != null) {
            poll();
            standby.machine().after(HEARTBEAT_NANOS, () -> heartbeat(ofTurn));
        }
    }

    private void fetch(long ofTurn) {
        if (ofTurn == generation) {
            walExpected = false;
            poll();
        }
    }

    private void poll() {
        SimInstance from = source;
        if (from == null) {
            return;
        }
        if (!reaches(from)) {
            if (idleNanos() > world.options().pace().walReceiverTimeout()) {
                disconnect("no contact");
            }
        } else if (sourceRun != from.run() || !from.sendsWal()) {
            disconnect("the upstream has gone");
        } else {
            lastContactNanos = world.nowNanos();
            take(from);
        }
    }

    private boolean reaches(SimInstance from) {
        return world.network().isOpenBothWays(standby.node, from.node)
                && from.machine().isUp()
                && !from.machine().isFrozen()
                && !from.isStopped();
    }

    private void take(SimInstance from) {
        String refusal = standby.takeWalFrom(from);
        if (refusal != null) {
            disconnect(refusal);
        } else if (standby.isBeyondTheForkOf(from) && !ending) {
            // The upstream sends the end of the timeline, and both close the stream.
            ending = true;
            from.synchronous().release();
            long now = generation;
            boolean late = random.nextInt(LATE_ONE_IN) == 0;
            standby.machine().after(late ? random.nextLong(LATE_NANOS) : moment(), () -> end(now));
        }
    }

    private void end(long ofTurn) {
        if (ofTurn == generation && source != null) {
            disconnect("the timeline has ended before the own WAL does");
        }
    }

    void disconnect(String why) {
        world.trace().line(standby.name.value(), "unstreams", why);
        source = null;
        ending = false;
        walExpected = false;
        tryAgainLater();
    }
}
