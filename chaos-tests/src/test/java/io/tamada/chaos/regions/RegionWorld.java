package io.tamada.chaos.regions;

import io.tamada.chaos.simulation.Scheduler;
import io.tamada.chaos.simulation.Trace;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.regions.link.RegionConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Two clusters, the network between them, and the virtual time of one run.
final class RegionWorld implements TimeSource {

    private static final Duration WAL_INTERVAL = Duration.ofMillis(200);

    final Scheduler scheduler = new Scheduler();
    final SplittableRandom random;
    final Trace trace;
    final RegionInvariants invariants;
    final RegionCluster east;
    final RegionCluster west;

    /// Whether `west` is a follower of `east` instead of its standby region.
    final boolean hasFollower;

    /// Whether the primary often fails during a switch, which random faults would seldom achieve.
    final boolean attacksSwitches;

    /// Whether the regions often lose their contact during a switch, so that both are then promoted
    /// by force in the same term.
    final boolean splitsSwitches;

    final @Nullable RegionMistake mistake;

    /// How often each command, outcome and rule has occurred.
    final SortedMap<String, Long> counts = new TreeMap<>();

    /// The nodes that receive no WAL, although their other connections work.
    final Set<RegionNode> withoutWal = new HashSet<>();

    boolean isPartitioned;
    boolean isLossy;

    /// The thread that has been resumed last.
    @Nullable RegionThread running;

    RegionWorld(long seed, @Nullable RegionMistake mistake, boolean echo) {
        this.random = new SplittableRandom(seed);
        this.mistake = mistake;
        this.splitsSwitches = seed % 6 == 2;
        this.attacksSwitches = seed % 3 == 0;
        this.hasFollower = random.nextInt(5) == 0;
        this.trace = new Trace(scheduler, echo ? Trace.Echo.ALL : Trace.Echo.NONE);
        this.invariants = new RegionInvariants(this);
        RegionWal wal = RegionWal.first();
        this.east = new RegionCluster(this, "east", 1 + random.nextInt(2), wal);
        this.west = new RegionCluster(this, "west", 1 + random.nextInt(2), wal);
    }

    void start() {
        boolean isFast = random.nextBoolean();
        RegionConfig source =
                RegionConfig.parse(
                        """
                        {"ttl": %d, "loop_wait": %d, "retry_timeout": %d, "failsafe_mode": %b, "synchronous_mode": "quorum",
                         "check_timeline": true, "postgresql": {"use_pg_rewind": true, "use_slots": false}}\
                        """
                                .formatted(
                                        isFast ? 5 : 12,
                                        isFast ? 1 : 3,
                                        isFast ? 2 : 3,
                                        random.nextBoolean()));
        trace.line("setup", hasFollower ? "follower" : "regions", source.json().toString());
        RegionConfig standby = source.copy();
        if (hasFollower) {
            standby.streamFrom(
                    east.nodes.stream().map(it -> it.name).collect(Collectors.joining(",")), 5432);
        } else {
            source.setLink(link(east, west));
            standby.setLink(link(west, east));
            standby.streamFrom(east.nodes.getFirst().name, 5432);
        }
        east.store(source);
        west.store(standby);
        nodes().forEach(RegionNode::boot);
        advanceServers();
    }

    private RegionLink link(RegionCluster own, RegionCluster other) {
        return new RegionLink(
                "link",
                own.name,
                other.name,
                other.nodes.stream().map(RegionNode::apiUrl).toList(),
                1,
                east.name,
                "",
                false);
    }

    private void advanceServers() {
        invariants.observe();
        nodes().forEach(it -> it.server.advance());
        after(WAL_INTERVAL, this::advanceServers);
    }

    Stream<RegionNode> nodes() {
        return Stream.concat(east.nodes.stream(), west.nodes.stream());
    }

    RegionNode node(String name) {
        RegionCluster cluster = name.startsWith(east.name) ? east : west;
        return cluster.nodes.get(name.charAt(name.length() - 1) - '1');
    }

    RegionCluster other(RegionCluster cluster) {
        return cluster.equals(east) ? west : east;
    }

    RegionCluster anyCluster() {
        return random.nextBoolean() ? east : west;
    }

    boolean connects(RegionNode from, RegionNode to) {
        return from.agent != null
                && to.agent != null
                && (!isPartitioned || from.cluster.equals(to.cluster));
    }

    boolean carriesWal(RegionNode from, RegionNode to) {
        return connects(from, to) && !withoutWal.contains(to);
    }

    void after(Duration delay, Runnable action) {
        scheduler.after(delay.toNanos(), action);
    }

    /// Returns a random time of at least a millisecond.
    Duration upTo(int millis) {
        return Duration.ofMillis(1L + random.nextInt(millis));
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    @Override
    public Monotonic now() {
        return new Monotonic(scheduler.nowNanos());
    }

    Instant wallClock() {
        return Instant.EPOCH.plusNanos(scheduler.nowNanos());
    }
}
