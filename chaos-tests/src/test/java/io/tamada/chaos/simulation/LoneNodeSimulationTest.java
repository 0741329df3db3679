package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.decision.RuleId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Leaders that pin their lock while they are alone, and unpin it when another node appears.
@Isolated("it uses all processors")
@Tag("slow")
final class LoneNodeSimulationTest {

    private static final long SEEDS = 30;

    private static final List<FaultKind> HARMLESS_TO_POSTGRES =
            List.of(
                    FaultKind.AGENT_CRASH,
                    FaultKind.AGENT_PAUSE,
                    FaultKind.NODE_PAUSE,
                    FaultKind.CUT_FROM_ETCD,
                    FaultKind.ETCD_DOWN,
                    FaultKind.ETCD_SLOW,
                    FaultKind.GUARD_CRASH);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noFaultBreaksAnInvariant(int nodes) throws InterruptedException {
        Sweep sweep = Sweep.run(1, SEEDS, Simulation.Manner.USUAL.withLoneNodes(nodes));

        for (Simulation.Result failure : sweep.failures()) {
            assertThat(failure.violation()).as(() -> SimMain.describe(failure)).isNull();
        }
        assertThat(sweep.total().rules)
                .containsKeys(RuleId.STORE_SILENT_ONLY_NODE, RuleId.STORE_SILENT_ONLY_NODE_STARTS);
    }

    @Test
    void theOnlyServerIsStartedOnceAndNeverStopped() {
        assertThat(promotions(true)).containsOnly(1L);
        assertThat(promotions(false)).as("with a lease").anyMatch(count -> count > 1);
    }

    private static List<Long> promotions(boolean isLone) {
        return LongStream.rangeClosed(1, 10)
                .mapToObj(seed -> Simulation.runWith(seed, drawn -> oneNode(drawn, isLone)))
                .map(result -> result.report().promotions)
                .toList();
    }

    private static Options oneNode(Options drawn, boolean isLone) {
        Options calm = drawn.quiet().withLoneNodes(1).withFaults(HARMLESS_TO_POSTGRES);
        return new Options(
                calm.cluster().withLone(isLone).withTagging(Tagging.NONE),
                calm.pace(),
                calm.course(),
                calm.weather(),
                false,
                false,
                false);
    }
}
