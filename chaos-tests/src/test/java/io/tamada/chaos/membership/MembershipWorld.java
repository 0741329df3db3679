package io.tamada.chaos.membership;

import io.tamada.chaos.simulation.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Time, chance, the network, and who is where.
final class MembershipWorld {

    static final long SECOND = 1_000_000_000L;
    static final long MINUTE = 60 * SECOND;
    static final long HOUR = 60 * MINUTE;

    private static final int LINES = 80;

    final Scheduler scheduler = new Scheduler();
    final SplittableRandom random;
    final MembershipMutation error;

    /// Whether the nodes are in sites, and some are witnesses.
    final boolean hasSites;

    final List<SimNode> nodes = new ArrayList<>();
    final List<SimNode> gone = new ArrayList<>();
    final Map<String, SimNode> places = new HashMap<>();
    final SimEtcdCluster etcd = new SimEtcdCluster(this);
    final SimDiscovery locations = new SimDiscovery(this);
    private final Deque<String> lines = new ArrayDeque<>();
    private final boolean echo;

    /// The node that runs the primary; null while that is somebody who is in nobody's way.
    @Nullable SimNode primary;

    /// Of a hundred messages so many are lost.
    int lossPercent;

    /// Quiet hours that were leapt over; every clock has gone on meanwhile.
    private long leapt;

    long ticks;
    long faults;
    private int hosts;

    MembershipWorld(long seed, MembershipMutation error, boolean hasSites, boolean echo) {
        this.hasSites = hasSites;
        this.random = new SplittableRandom(seed);
        this.error = error;
        this.echo = echo;
    }

    long now() {
        return scheduler.nowNanos() + leapt;
    }

    void leap(long nanos) {
        leapt += nanos;
    }

    boolean happens(int percent) {
        return percent > 0 && random.nextInt(100) < percent;
    }

    boolean isLost() {
        return happens(lossPercent);
    }

    long between(long least, long most) {
        return random.nextLong(least, most + 1);
    }

    boolean areLinked(SimNode a, SimNode b) {
        return a == b || (a.isUp() && b.isUp() && a.side == b.side);
    }

    @Nullable SimNode at(String host) {
        SimNode node = places.get(host);
        return node != null && node.isUp() ? node : null;
    }

    String newHost() {
        return "10.0.0." + hosts++;
    }

    void runFor(long nanos) {
        long until = scheduler.nowNanos() + nanos;
        while (scheduler.step(until)) {
            // Everything happens there.
        }
    }

    void log(String line) {
        String text = String.format("%9.3f h  %s", now() / (double) HOUR, line);
        if (echo) {
            System.out.println(text);
        }
        lines.add(text);
        if (lines.size() > LINES) {
            lines.removeFirst();
        }
    }

    void fault(String line) {
        faults++;
        log("* " + line);
    }

    List<String> lastLines() {
        return List.copyOf(lines);
    }
}
