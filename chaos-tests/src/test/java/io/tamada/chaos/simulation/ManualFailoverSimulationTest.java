package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters whose setting `tamada.automatic_failover` is off.
@Tag("slow")
final class ManualFailoverSimulationTest {

    private static final int SEEDS = Boolean.getBoolean("tamada.thorough") ? 200 : 6;

    /// Long enough for leases and failsafe acknowledgements to expire, and for an election.
    private static final long STEP_NANOS = 150_000_000_000L;

    /// After these, an operator has to choose the next leader.
    private static final Set<FaultKind> NEED_AN_OPERATOR = Set.of(FaultKind.TAGS_CHANGED);

    static IntStream seeds() {
        return IntStream.rangeClosed(1, SEEDS);
    }

    /// The cluster becomes whole again without an operator, and no invariant is violated.
    @ParameterizedTest
    @MethodSource("seeds")
    void theClusterSurvivesAnyFaults(int seed) {
        Simulation.Result result =
                Simulation.runScripted(
                        seed,
                        options ->
                                options.withFaults(
                                        options.course().faults().stream()
                                                .filter(fault -> !NEED_AN_OPERATOR.contains(fault))
                                                .toList()),
                        world -> world.scheduler().after(STEP_NANOS / 5, () -> turnOff(world)));

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void standbysWaitForTheLeader(long seed) {
        List<String> observed = new ArrayList<>();
        Simulation.Result result =
                Simulation.runScripted(
                        seed,
                        Options::quiet,
                        world -> {
                            List<Node> first = new ArrayList<>();
                            Runnable observe = () -> observed.add(writer(world, first.getFirst()));
                            Runnable crash =
                                    () -> {
                                        world.report().fault(FaultKind.NODE_CRASH);
                                        first.getFirst().crash();
                                    };
                            List<Runnable> steps =
                                    List.of(
                                            () -> turnOff(world),
                                            () -> {
                                                world.nodes().stream()
                                                        .filter(it -> it.instance().acceptsWrites())
                                                        .forEach(first::add);
                                                crash.run();
                                            },
                                            () -> {
                                                observe.run();
                                                first.getFirst().boot();
                                            },
                                            observe);
                            for (int i = 0; i < steps.size(); i++) {
                                world.scheduler().after((i + 1) * STEP_NANOS, steps.get(i));
                            }
                        });

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        assertThat(observed).hasSize(2).startsWith("none").last().isNotEqualTo("none");
        assertThat(result.report().lostToFailover).isZero();
    }

    private static void turnOff(SimWorld world) {
        world.configure(world.settings().withoutAutomaticFailover());
    }

    private static String writer(SimWorld world, Node first) {
        return world.nodes().stream()
                .filter(node -> node.instance().acceptsWrites())
                .map(node -> node.equals(first) ? "the first leader" : "another member")
                .findFirst()
                .orElse("none");
    }
}
