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

    /// The etcd cluster of the highest generation.
    SimEtcdCluster etcd = new SimEtcdCluster(this);

    /// The clusters that a recovery has replaced, as long as a node has their data.
    final List<SimEtcdCluster> replaced = new ArrayList<>();

    final RecoveryInvariants recoveries = new RecoveryInvariants(this);
    final SimDiscovery locations = new SimDiscovery(this);
    private final Deque<String> lines = new ArrayDeque<>();
    private final boolean echo;

    /// The node that runs the primary; null while that is somebody who is in nobody's way.
    @Nullable SimNode primary;

    boolean primaryIsPinned;

    /// Whether every etcd member takes as long as it may to start and to catch up.
    boolean isEtcdSlow;

    /// Whether about half of the nodes that are created from now on are temporary.
    boolean hasTemporaryNodes;

    /// Of a hundred messages so many are lost.
    int lossPercent;

    /// Quiet hours that were leapt over; every clock has gone on meanwhile.
    private long leapt;

    long lastFaultAt = Long.MIN_VALUE;

    /// When the node whose request etcd is handling began to check the other members.
    long checkedAt;

    long ticks;
    long faults;
    private int hosts;
    private long memberIds;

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

    long etcdDelay(long least, long most) {
        return isEtcdSlow ? most : between(least, most);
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

    long newMemberId() {
        return ++memberIds;
    }

    void addRecovered(SimEtcdCluster recovered) {
        boolean isNewest = recovered.raftTerm() > etcd.raftTerm();
        replaced.add(isNewest ? etcd : recovered);
        etcd = isNewest ? recovered : etcd;
    }

    /// Returns the cluster that a client reaches first through these URLs. A real client rejects a
    /// lower Raft term than it has seen, but a new one has seen none.
    @Nullable SimEtcdCluster serving(SimNode client, List<String> urls) {
        if (replaced.isEmpty()) {
            return etcd.serves(client, urls) ? etcd : null;
        }
        for (String url : urls) {
            for (SimNode node : nodes) {
                SimNode.Data data = node.data();
                if (data != null
                        && node.clientUrl().equals(url)
                        && data.cluster().serves(client, List.of(url))) {
                    return data.cluster();
                }
            }
        }
        return null;
    }

    void forgetUnusedClusters() {
        replaced.removeIf(cluster -> nodes.stream().allMatch(node -> cluster != node.cluster()));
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
        lastFaultAt = now();
        log("* " + line);
    }

    List<String> lastLines() {
        return List.copyOf(lines);
    }
}
