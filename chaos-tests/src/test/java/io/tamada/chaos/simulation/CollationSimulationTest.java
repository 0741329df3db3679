package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.CollationVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Clusters whose members have different collation versions.
@Tag("slow")
final class CollationSimulationTest {

    private static final int SEEDS =
            Integer.getInteger("tamada.seeds", Boolean.getBoolean("tamada.thorough") ? 200 : 6);

    private static final long SECOND = 1_000_000_000;

    private static final CollationVersions OLD = new CollationVersions("2.36", "153.120");
    private static final CollationVersions NEW = new CollationVersions("2.41", "153.128");

    /// Patroni and earlier releases publish no versions.
    private static final List<CollationVersions> VERSIONS =
            List.of(
                    OLD,
                    OLD,
                    NEW,
                    new CollationVersions("2.36", "153.128"),
                    CollationVersions.UNKNOWN);

    static IntStream seeds() {
        return IntStream.rangeClosed(1, SEEDS);
    }

    /// The packages change during the run. The cluster always finds a leader, and no invariant is
    /// violated.
    @ParameterizedTest
    @MethodSource("seeds")
    void theClusterSurvivesAnyFaults(int seed) {
        var random = new SplittableRandom(seed);
        Simulation.Result result =
                Simulation.runScripted(
                        seed,
                        options -> seed % 3 == 0 ? options.withFastFailover() : options,
                        world -> {
                            Runnable update =
                                    () ->
                                            world.instances()
                                                    .forEach(it ->
                                                            it.install(
                                                                    VERSIONS.get(
                                                                            random.nextInt(
                                                                                    VERSIONS
                                                                                            .size()))));
                            update.run();
                            for (long at = 30; at < 2_400; at *= 2) {
                                world.scheduler().after(at * SECOND, update);
                            }
                        });

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
    }

    /// The seeds of asynchronous clusters with five equal members.
    static LongStream equalStandbys() {
        return LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> {
                    Options.Cluster drawn =
                            Options.draw(new SplittableRandom(seed).split()).cluster();
                    return drawn.nodes() == 5
                            && drawn.tagging() == Tagging.NONE
                            && drawn.synchronousMode() == SynchronousMode.OFF;
                })
                .limit(3);
    }

    /// A switchover leaves all standbys at the same position, and only one of them matches.
    @ParameterizedTest
    @MethodSource("equalStandbys")
    void aSwitchoverChoosesTheMatchingStandby(long seed) {
        List<Node> expected = new ArrayList<>();
        List<Node> chosen = new ArrayList<>();
        Simulation.Result result =
                Simulation.runScripted(
                        seed,
                        Options::quiet,
                        world -> {
                            world.instances().forEach(it -> it.install(OLD));
                            world.scheduler()
                                    .after(
                                            150 * SECOND,
                                            () -> {
                                                List<Node> standbys =
                                                        new ArrayList<>(world.nodes());
                                                standbys.remove(primary(world));
                                                expected.add(standbys.removeLast());
                                                for (Node node : standbys) {
                                                    node.instance().install(NEW);
                                                    world.report().fault(FaultKind.NODE_CRASH);
                                                    node.crash();
                                                    world.scheduler().after(SECOND, node::boot);
                                                }
                                            });
                            world.scheduler()
                                    .after(
                                            450 * SECOND,
                                            () ->
                                                    world.request(
                                                            "{\"leader\":\"%s\",\"tamada\":{\"abort_transactions\":true}}"
                                                                    .formatted(
                                                                            primary(world)
                                                                                    .name())));
                            world.scheduler().after(600 * SECOND, () -> chosen.add(primary(world)));
                        });

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        assertThat(chosen).hasSize(1).isEqualTo(expected);
        assertThat(result.report().rules).containsKey(RuleId.RACE_PREFERS_COLLATION);
    }

    private static Node primary(SimWorld world) {
        return world.nodes().stream()
                .filter(it -> it.instance().acceptsWrites())
                .findFirst()
                .orElseThrow();
    }
}
