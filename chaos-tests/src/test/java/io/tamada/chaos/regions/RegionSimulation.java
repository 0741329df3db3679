package io.tamada.chaos.regions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the simulation of regions and followers. `--seeds N` runs the seeds from 1 or from
/// `--from`, `--seed S` repeats one, and `-v` prints everything that happens.
public final class RegionSimulation {

    private static final String USAGE =
            "usage: ./tamada sim --regions [--seeds N [--from S] | --seed S] [-v]";
    private static final int DEFAULT_SEEDS = 100;

    private static final Duration START_TIME = Duration.ofSeconds(25);
    private static final Duration FAULT_TIME = Duration.ofMinutes(3);
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(6);
    private static final int SETTLED_SECONDS = 20;

    /// The agents would log every change of a role. The reference keeps the level in effect.
    private static final Logger AGENT_LOG = Logger.getLogger("io.tamada.features.regions");

    /// @param violation null if every invariant has held.
    record RegionResult(
            long seed,
            @Nullable String violation,
            List<String> lastLines,
            long traceHash,
            SortedMap<String, Long> counts) {

        String report() {
            return "%s%nseed %d: %s%nreplay with: ./tamada sim --regions --seed %2$d -v"
                    .formatted(String.join("\n", lastLines), seed, violation);
        }
    }

    private RegionSimulation() {}

    static RegionResult run(long seed, @Nullable RegionMistake mistake, boolean echo) {
        AGENT_LOG.setLevel(Level.OFF);
        var world = new RegionWorld(seed, mistake, echo);
        try {
            run(world);
        } catch (RuntimeException failure) {
            world.invariants.fail(
                    "EXCEPTION",
                    failure + " at " + Stream.of(failure.getStackTrace()).limit(3).toList());
        }
        String violation = world.invariants.violation;
        return new RegionResult(
                seed,
                violation,
                violation == null ? List.of() : world.trace.lastLines(),
                world.trace.hash(),
                world.counts);
    }

    private static void run(RegionWorld world) {
        var faults = new RegionFaults(world);
        var operator = new RegionOperator(world, faults);
        world.start();
        advance(world, START_TIME);
        faults.begin();
        var _ =
                new RegionThread(
                        world,
                        world.hasFollower
                                ? new FollowerOperator(world, faults)::work
                                : operator::work);
        advance(world, FAULT_TIME);
        faults.end();
        operator.beCareful();
        int settled = 0;
        for (int i = 0; i < SETTLE_TIMEOUT.toSeconds() && settled < SETTLED_SECONDS; i++) {
            advance(world, Duration.ofSeconds(1));
            settled = world.invariants.isSettled() ? settled + 1 : 0;
        }
        if (settled < SETTLED_SECONDS) {
            world.invariants.fail(
                    "NOT_SETTLED",
                    "the primaries are "
                            + world.nodes()
                                    .filter(it -> it.server.isPrimary())
                                    .map(it -> it.name)
                                    .toList());
        }
        world.invariants.checkCommits();
    }

    private static void advance(RegionWorld world, Duration time) {
        long until = world.scheduler.nowNanos() + time.toNanos();
        boolean hasMore = true;
        while (hasMore && world.invariants.violation == null) {
            hasMore = world.scheduler.step(until);
        }
    }

    static SortedMap<String, Long> total(List<RegionResult> results) {
        SortedMap<String, Long> total = new TreeMap<>();
        results.forEach(it -> it.counts().forEach((what, n) -> total.merge(what, n, Long::sum)));
        return total;
    }

    public static void main(String[] arguments) {
        long seeds = DEFAULT_SEEDS;
        long from = 1;
        boolean echo = false;
        try {
            for (int i = 0; i < arguments.length; i++) {
                switch (arguments[i]) {
                    case "--seeds" -> seeds = Long.parseLong(arguments[++i]);
                    case "--from" -> from = Long.parseLong(arguments[++i]);
                    case "--seed" -> {
                        from = Long.parseLong(arguments[++i]);
                        seeds = 1;
                    }
                    case "-v" -> echo = true;
                    default -> throw new IllegalArgumentException(arguments[i]);
                }
            }
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException _) {
            System.err.println("An argument is unknown, or has no valid value; " + USAGE);
            System.exit(2);
        }
        List<RegionResult> results = new ArrayList<>();
        for (long seed = from; seed < from + seeds; seed++) {
            RegionResult result = run(seed, /* mistake= */ null, echo);
            results.add(result);
            if (result.violation() != null) {
                System.out.println("seed " + seed + ": " + result.violation());
            }
        }
        total(results).forEach((what, n) -> System.out.printf("%10d  %s%n", n, what));
        List<RegionResult> failures =
                results.stream().filter(it -> it.violation() != null).toList();
        System.out.printf("%d of %d seeds have failed.%n", failures.size(), results.size());
        if (!failures.isEmpty()) {
            System.out.println(failures.getFirst().report());
            System.exit(1);
        }
    }
}
