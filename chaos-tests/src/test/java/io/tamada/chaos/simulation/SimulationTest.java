package io.tamada.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated("it uses all processors")
@Tag("slow")
final class SimulationTest {

    private static final long SEEDS = 200;

    /// The rarest planted mistake shows in one run of five hundred.
    private static final long SEEDS_FOR_A_MISTAKE = 3_000;

    /// So many are tried at a time, until it is found.
    private static final long SEEDS_AT_A_TIME = 25;

    @Test
    void fortyClustersKeepTheirPromisesAndHeal() throws InterruptedException {
        Sweep sweep = Sweep.run(SEEDS + 1, 40, Simulation.Manner.USUAL);

        for (Simulation.Result failure : sweep.failures()) {
            assertThat(failure.violation()).as(() -> SimMain.describe(failure)).isNull();
        }
        assertThat(sweep.total().leaderChanges).isGreaterThan(80);
    }

    @Test
    void twoHundredClustersKeepTheirPromisesAndHeal() throws InterruptedException {
        Sweep first = Sweep.run(1, SEEDS / 2, Simulation.Manner.USUAL);
        // Compiling takes most of a short sweep's time: the speed is that of the second half.
        Sweep warm = Sweep.run(SEEDS / 2 + 1, SEEDS / 2, Simulation.Manner.USUAL);
        Sweep sweep = first.and(warm);

        for (Simulation.Result failure : sweep.failures()) {
            assertThat(failure.violation()).as(() -> SimMain.describe(failure)).isNull();
        }
        RunReport total = sweep.total();
        System.out.print(total.text());
        System.out.print(warm.speed());
        assertThat(total.faultsAMinute()).as("faults a virtual minute").isGreaterThan(1);
        assertThat(warm.virtualHoursAMinuteOnTwoProcessors())
                .as("slower than any machine: one and the same build made 124 and 949")
                .isGreaterThan(25);
        assertThat(total.leaderChanges).as("idle hours prove nothing").isGreaterThan(2 * SEEDS);
        assertThat(total.restored).as("WAL that an archive has given").isPositive();
        assertThat(total.switchovers).as("planned switchovers").isPositive();
        assertThat(total.lulls).as("clusters that became whole in the middle").isPositive();
        assertThat(total.neverInjected()).as("faults that never happened").isEmpty();
        assertThat(total.neverReached())
                .as(
                        "rules that no run has reached; make a run reach it, or say in"
                                + " unreached-rules.txt why none does")
                .isSubsetOf(Lists.rulesThatNeedNotBeReached());
    }

    static List<Long> seedsThatFailedOnce() {
        return Lists.seedsThatFailedOnce();
    }

    @ParameterizedTest
    @MethodSource("seedsThatFailedOnce")
    void aSeedThatFailedOnceFailsNoMore(long seed) {
        Simulation.Result result = Simulation.run(seed);
        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 17, 42})
    void aSeedReplaysToTheLetter(long seed) {
        Simulation.Result once = Simulation.run(seed);
        Simulation.Result again = Simulation.run(seed);
        assertThat(again.traceHash()).isEqualTo(once.traceHash());
        assertThat(again.lastLines()).isEqualTo(once.lastLines());
        assertThat(again.report().events).isEqualTo(once.report().events);
    }

    @ParameterizedTest
    @MethodSource("mistakesThatFaultsShow")
    void aMistakeIsFound(Mutation mutation) throws InterruptedException {
        Simulation.Manner manner = Simulation.Manner.with(mutation);
        Long known = Lists.seedThatShowed(mutation);
        if (known != null && shows(Simulation.run(known, manner), mutation)) {
            assertThat(Simulation.run(known, manner.mistaken(Mutation.NONE)).violation())
                    .as("the same seed without the mistake")
                    .isNull();
            return;
        }
        Set<Violation.Kind> found = EnumSet.noneOf(Violation.Kind.class);
        for (long from = 1; from <= SEEDS_FOR_A_MISTAKE; from += SEEDS_AT_A_TIME) {
            for (Simulation.Result failure : Sweep.run(from, SEEDS_AT_A_TIME, manner).failures()) {
                if (shows(failure, mutation)) {
                    System.out.printf("For mutation-seeds.txt: %s %d%n", mutation, failure.seed());
                    return;
                }
                found.add(Objects.requireNonNull(failure.violation()).kind());
            }
        }
        assertThat(found)
                .as("what the checkers say of %s", mutation)
                .containsAnyElementsOf(mutation.symptoms());
    }

    /// `SiteSimulationTest` finds the others, which show only in an undisturbed switchover.
    static Stream<Mutation> mistakesThatFaultsShow() {
        return Stream.of(Mutation.values())
                .filter(it ->
                        it != Mutation.NONE
                                && !it.symptoms().contains(Violation.Kind.LEADER_IN_WORSE_SITE));
    }

    private static boolean shows(Simulation.Result result, Mutation mutation) {
        Violation violation = result.violation();
        return violation != null && mutation.symptoms().contains(violation.kind());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aClusterToWhichNothingHappensKeepsItsLeaderAndEveryTransaction(long seed) {
        Simulation.Result result = Simulation.runWith(seed, Options::quiet);
        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        assertThat(result.report().leaderChanges).isEqualTo(1);
        assertThat(result.report().promotions).isEqualTo(1);
        assertThat(result.report().acknowledged).isGreaterThan(100);
        assertThat(result.report().lostToFailover).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void anOrderlyShutdownOfTheLeaderLosesNothing(long seed) {
        Simulation.Result result =
                Simulation.runWith(seed, options -> options.only(FaultKind.AGENT_SHUTDOWN));
        assertThat(result.violation()).as(() -> SimMain.describe(result)).isNull();
        assertThat(result.report().faultCount()).isPositive();
        assertThat(result.report().leaderChanges).isGreaterThan(1);
        assertThat(result.report().lostToFailover).isZero();
    }
}
