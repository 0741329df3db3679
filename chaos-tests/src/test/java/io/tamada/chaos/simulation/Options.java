package io.tamada.chaos.simulation;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.MemberTags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// What one run is like, drawn from its seed: the cluster, how fast things are, and what goes
/// wrong. Leaving out some faults altogether lets the others go deeper.
record Options(
        Cluster cluster,
        SimTimings pace,
        Course course,
        FaultRates weather,
        boolean fastFailover,
        boolean sites,
        boolean promotions) {

    private static final long SECOND = 1_000_000_000;
    private static final long QUIET_BETWEEN_FAULTS = 120 * SECOND;

    /// The rules pause up to a minute after failures in a row.
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(60);

    private static final List<FaultKind> TAKE_THE_KEY =
            List.of(FaultKind.ETCD_WIPED, FaultKind.ETCD_RESTORED, FaultKind.LEADER_KEY_DELETED);

    private static final int[] NODE_COUNTS = {3, 3, 3, 5, 2};
    private static final double[] DRIFTS = {0, 50, 500, 5_000};
    private static final long[] MAXIMUM_LAGS = {1 << 20, 1 << 14, 1 << 12};
    private static final SynchronousMode[] MODES = {
        SynchronousMode.OFF, SynchronousMode.OFF, SynchronousMode.ON, SynchronousMode.QUORUM
    };
    private static final long[] START_TIMEOUTS = {300, 300, 10, 0};
    private static final Tagging[] TAGGINGS = {
        Tagging.NONE, Tagging.CASCADE, Tagging.CLONE_SOURCE, Tagging.MIXED, Tagging.MIXED
    };
    private static final Archive.Kind[] ARCHIVES = {
        Archive.Kind.NONE, Archive.Kind.NEAR, Archive.Kind.LAGGING
    };
    private static final FencingStatus.FencingMode[] GUARDS = {
        FencingStatus.FencingMode.AUTOMATIC,
        FencingStatus.FencingMode.AUTOMATIC,
        FencingStatus.FencingMode.REQUIRED,
        FencingStatus.FencingMode.OFF
    };

    /// What is to be run, and how it is set up.
    ///
    /// @param syncNodes zero if the number of confirming standbys follows the membership.
    /// @param lone whether every node believes that etcd has no other node on record.
    @RecordBuilder
    public record Cluster(
            int nodes,
            LeaseTiming timing,
            Tagging tagging,
            long tagSeed,
            FencingStatus.FencingMode guard,
            double driftPartsPerMillion,
            long maximumLag,
            boolean checkTimeline,
            boolean removeOnRewindFailure,
            long primaryStartTimeoutSeconds,
            SynchronousMode synchronousMode,
            boolean strict,
            int syncNodes,
            boolean failsafe,
            Archive.Kind archive,
            boolean useSlots,
            boolean lone)
            implements OptionsClusterBuilder.With {

        MemberTags tags(int node) {
            return tagging.of(node, nodes, tagSeed);
        }

        boolean isGuarded() {
            return guard != FencingStatus.FencingMode.OFF;
        }

        JsonSettings settings() {
            return new JsonSettings(
                    timing,
                    maximumLag,
                    primaryStartTimeoutSeconds,
                    checkTimeline,
                    removeOnRewindFailure,
                    new ClusterConfig.SyncSettings(
                            synchronousMode, strict, Math.max(1, syncNodes), -1, syncNodes == 0),
                    JsonSettings.Pause.NONE,
                    failsafe,
                    useSlots,
                    true);
        }
    }

    /// How long it goes on, and which faults there are.
    ///
    /// @param lulls how often everything is mended meanwhile, for the cluster to become whole.
    record Course(long lastsNanos, long faultEveryNanos, List<FaultKind> faults, int lulls) {
        Course {
            faults = List.copyOf(faults);
        }
    }

    /// How faults follow each other: so close that they strike while the last one is not yet
    /// overcome, or with time in between in which slow things can go wrong.
    private enum Pattern {
        STORM(1, 60 * SECOND, 3 * SECOND),
        STORM_AT_LEISURE(4, 240 * SECOND, 12 * SECOND),
        LONG_SERVICE(8, 2_400 * SECOND, 18 * SECOND);

        final long writeSlowness;
        final long lastsNanos;
        final long faultEveryNanos;

        Pattern(long writeSlowness, long lastsNanos, long faultEveryNanos) {
            this.writeSlowness = writeSlowness;
            this.lastsNanos = lastsNanos;
            this.faultEveryNanos = faultEveryNanos;
        }
    }

    static Options draw(SplittableRandom random) {
        Pattern pattern = Pattern.values()[random.nextInt(Pattern.values().length)];
        return new Options(
                cluster(random.split(), pattern),
                SimTimings.draw(random.split(), pattern.writeSlowness),
                course(random.split(), pattern),
                FaultRates.draw(random.split()),
                false,
                false,
                false);
    }

    private static Cluster cluster(SplittableRandom random, Pattern pattern) {
        return new Cluster(
                NODE_COUNTS[random.nextInt(NODE_COUNTS.length)],
                pattern == Pattern.STORM ? seconds(5, 1, 2) : seconds(30, 10, 10),
                TAGGINGS[random.nextInt(TAGGINGS.length)],
                random.nextLong(),
                GUARDS[random.nextInt(GUARDS.length)],
                DRIFTS[random.nextInt(DRIFTS.length)],
                MAXIMUM_LAGS[random.nextInt(MAXIMUM_LAGS.length)],
                random.nextBoolean(),
                random.nextBoolean(),
                START_TIMEOUTS[random.nextInt(START_TIMEOUTS.length)],
                MODES[random.nextInt(MODES.length)],
                random.nextInt(4) == 0,
                random.nextInt(3) == 0 ? 2 : 1,
                random.nextInt(3) == 0,
                ARCHIVES[random.nextInt(ARCHIVES.length)],
                random.nextInt(3) > 0,
                /* lone= */ false);
    }

    private static Course course(SplittableRandom random, Pattern pattern) {
        List<FaultKind> faults = new ArrayList<>();
        for (FaultKind kind : FaultKind.values()) {
            if (random.nextInt(5) < 3) {
                faults.add(kind);
            }
        }
        if (faults.isEmpty()) {
            faults.add(FaultKind.NODE_CRASH);
        }
        return new Course(
                pattern.lastsNanos + random.nextLong(pattern.lastsNanos),
                pattern.faultEveryNanos + random.nextLong(4 * pattern.faultEveryNanos),
                faults,
                random.nextInt(3));
    }

    private static LeaseTiming seconds(long ttl, long loopWait, long retryTimeout) {
        return new LeaseTiming(
                Duration.ofSeconds(ttl),
                Duration.ofSeconds(loopWait),
                Duration.ofSeconds(retryTimeout));
    }

    /// A cluster to which nothing happens.
    Options quiet() {
        return only(List.of());
    }

    /// A cluster to which only this happens, with time to recover in between.
    Options only(FaultKind fault) {
        return only(List.of(fault));
    }

    /// The same, with failsafe mode on.
    Options failsafe() {
        return with(cluster.synchronousMode, true, fastFailover);
    }

    /// Turns fast failover on. An asynchronous cluster gets one of the two synchronous modes.
    Options withFastFailover() {
        SynchronousMode other = cluster.checkTimeline ? SynchronousMode.ON : SynchronousMode.QUORUM;
        return with(
                cluster.synchronousMode == SynchronousMode.OFF ? other : cluster.synchronousMode,
                cluster.failsafe,
                true);
    }

    /// Spreads the members over sites. Every second cluster is strictly synchronous and has no
    /// fault that ends the promise of two sites, so that [SimSites] can judge all of its commits.
    Options withSites() {
        if (cluster.tagSeed % 2 == 0) {
            return new Options(cluster, pace, course, weather, fastFailover, true, promotions);
        }
        SynchronousMode mode = cluster.checkTimeline ? SynchronousMode.ON : SynchronousMode.QUORUM;
        Cluster strict =
                cluster.with().tagging(Tagging.NONE).synchronousMode(mode).strict(true).build();
        return new Options(strict, pace, course, weather, fastFailover, true, promotions)
                .withFaults(
                        course.faults.stream()
                                .filter(it -> !SimSites.END_THE_PROMISE.contains(it))
                                .toList());
    }

    /// Adds an operator who promotes servers, and drills. The cluster has two to seven nodes, and
    /// three of four clusters are synchronous.
    Options withPromotions() {
        var random = new SplittableRandom(cluster.tagSeed);
        Cluster sized = cluster.withNodes(random.nextInt(2, 8));
        if (sized.synchronousMode == SynchronousMode.OFF && random.nextBoolean()) {
            sized = sized.withSynchronousMode(SynchronousMode.QUORUM);
        }
        if (sized.nodes >= 4 && sized.syncNodes == 1 && random.nextBoolean()) {
            sized = sized.withSyncNodes(0).withTagging(Tagging.NONE);
        }
        var shorter =
                new Course(
                        Math.min(course.lastsNanos, 40 * course.faultEveryNanos),
                        course.faultEveryNanos,
                        course.faults,
                        course.lulls);
        return new Options(sized, pace, shorter, weather, fastFailover, sites, true);
    }

    /// Each node takes itself for the only one whenever it sees no other member. That is harder on
    /// the leader than a real removal, because the other node returns at any moment, with its data.
    ///
    /// With several nodes, the faults that take the leader key away are left out. A pinned key
    /// relies on etcd keeping it until a second node has been admitted.
    Options withLoneNodes(int nodes) {
        return new Options(
                        cluster.withNodes(nodes).withLone(true),
                        pace,
                        course,
                        weather,
                        fastFailover,
                        sites,
                        promotions)
                .withFaults(
                        course.faults.stream()
                                .filter(it -> nodes == 1 || !TAKE_THE_KEY.contains(it))
                                .toList());
    }

    private Options with(SynchronousMode mode, boolean failsafe, boolean fast) {
        return new Options(
                cluster.withSynchronousMode(mode).withFailsafe(failsafe),
                pace,
                course,
                weather,
                fast,
                sites,
                promotions);
    }

    /// The same at the same pace, but with these faults only.
    Options withFaults(List<FaultKind> faults) {
        return new Options(
                cluster,
                pace,
                new Course(course.lastsNanos, course.faultEveryNanos, faults, course.lulls),
                weather,
                fastFailover,
                sites,
                promotions);
    }

    private Options only(List<FaultKind> faults) {
        return new Options(
                cluster,
                pace,
                new Course(10 * QUIET_BETWEEN_FAULTS, QUIET_BETWEEN_FAULTS, faults, 0),
                FaultRates.CALM,
                fastFailover,
                sites,
                promotions);
    }

    long ttlNanos() {
        return cluster.timing.ttl().toNanos();
    }

    /// From healing to one primary with everybody streaming from it.
    Duration livenessBound() {
        return cluster.timing
                .ttl()
                .multipliedBy(10)
                .plus(MAX_RETRY_DELAY)
                .plus(JsonSettings.TIMEOUT);
    }

    /// One option a line, for the head of a failure.
    List<String> block() {
        return List.of(
                toString()
                        .replaceAll("Options\\[|(cluster|pace|course|weather)=[A-Z][a-z]+\\[", "")
                        .split(", (?=[a-z]+[A-Za-z]*=)"));
    }
}
