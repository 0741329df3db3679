package io.tamada.chaos.regions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.regions.RegionSimulation.RegionResult;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Isolated("it keeps a processor busy")
class RegionSimulationTest {

    private static final int SEEDS = 40;

    /// These seeds have failed once.
    private static final long[] REMEMBERED = {346, 1946, 1980};

    private static RegionResult run(long seed) {
        return RegionSimulation.run(seed, /* mistake= */ null, /* echo= */ false);
    }

    @Test
    void everyInvariantHolds() {
        List<RegionResult> results =
                LongStream.concat(LongStream.of(REMEMBERED), LongStream.rangeClosed(1, SEEDS))
                        .mapToObj(RegionSimulationTest::run)
                        .toList();

        for (RegionResult result : results) {
            assertThat(result.violation()).withFailMessage(result::report).isNull();
        }
        assertThat(RegionSimulation.total(results))
                .containsKeys(
                        "region-switch succeeded",
                        "region-switch cancelled",
                        "region-switch failed",
                        "region-promote succeeded",
                        "region-follow",
                        "region-remove",
                        "unfollow",
                        "commits lost",
                        "rule Y1360");
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        assertThat(run(3).traceHash()).isEqualTo(run(3).traceHash());
    }

    @ParameterizedTest
    @EnumSource
    void aPlantedMistakeIsFound(RegionMistake mistake) {
        assertThat(
                        LongStream.concat(
                                        LongStream.of(mistake.seed), LongStream.rangeClosed(1, 300))
                                .mapToObj(seed ->
                                        RegionSimulation.run(seed, mistake, /* echo= */ false))
                                .map(RegionResult::violation)
                                .anyMatch(it -> it != null && it.startsWith(mistake.symptom)))
                .isTrue();
    }
}
