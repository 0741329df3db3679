package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The simulation of the quick stage. It uses one processor, so it can run beside a real cluster.
final class ShortSimulationTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void aClusterKeepsItsPromisesAndHeals(long seed) {
        Simulation.Result result = Simulation.run(seed);

        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        assertThat(result.report().leaderChanges).isPositive();
    }
}
