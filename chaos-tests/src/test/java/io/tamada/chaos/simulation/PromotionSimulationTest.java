package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.decision.RuleId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("it uses all processors")
final class PromotionSimulationTest {

    private static final long SEEDS = 60;

    /// These seeds have failed once.
    private static final long[] REMEMBERED = {436, 491, 843, 891, 1643, 1713};

    @Test
    @Tag("slow")
    void noCommitIsLostWithoutAWarningAndTheStatedToleranceIsReal() throws InterruptedException {
        Simulation.Manner manner = Simulation.Manner.USUAL.withPromotions();
        Sweep sweep = Sweep.run(1, SEEDS, manner);
        for (long seed : REMEMBERED) {
            sweep = sweep.and(Sweep.run(seed, 1, manner));
        }

        for (Simulation.Result failure : sweep.failures()) {
            assertThat(failure.violation()).as(() -> SimMain.describe(failure)).isNull();
        }
        RunReport total = sweep.total();
        assertThat(List.of(total.warnedFailovers, total.demotions, total.drills))
                .allMatch(count -> count > SEEDS);
        assertThat(total.losslessFailovers).isPositive();
        assertThat(total.rules)
                .containsKeys(
                        RuleId.RACE_FETCHES_WAL,
                        RuleId.LEADER_FETCHES_WAL,
                        RuleId.SYNC_AWAITS_RETURN);
    }
}
