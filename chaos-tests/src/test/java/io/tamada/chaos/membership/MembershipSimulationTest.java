package io.tamada.chaos.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.membership.MembershipSimulation.Layout;
import io.tamada.chaos.membership.MembershipSimulation.Result;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Isolated("it keeps the processors busy")
class MembershipSimulationTest {

    private static final int SEEDS = 16;
    private static final int DAYS = 200;

    /// They have failed once.
    private static final List<Long> REMEMBERED =
            List.of(120L, 197L, 223L, 687L, 1031L, 1220L, 1459L, 1508L);

    /// A mistake that so many clusters survive would not be found in the field's first year either.
    private static final int SEEDS_FOR_A_MISTAKE = 40;

    @Test
    void noListNoNetworkAndNoDiskBreaksTheClusterUp() {
        List<Result> results =
                Stream.concat(REMEMBERED.stream(), LongStream.rangeClosed(1, SEEDS).boxed())
                        .parallel()
                        .map(seed ->
                                MembershipSimulation.run(
                                        seed, DAYS, MembershipMutation.NONE, false))
                        .toList();

        System.out.println(MembershipSimulation.text(results));
        for (Result result : results) {
            assertThat(result.violation())
                    .as(
                            "seed %d; replay with: ./tamada sim --membership --seed %d -v%n%s",
                            result.seed(), result.seed(), String.join("\n", result.lastLines()))
                    .isNull();
        }
        assertThat(results.stream().mapToDouble(Result::days).sum()).isGreaterThan(3000);
        assertThat(results.stream().mapToLong(Result::faults).sum()).isGreaterThan(1000);
    }

    /// The seeds above 6 have failed once.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 571, 628, 949, 1070})
    void noSiteKeepsAMajorityOfTheVotes(long seed) {
        Result result =
                MembershipSimulation.run(
                        seed, DAYS, MembershipMutation.NONE, Layout.SITES, /* echo= */ false);

        assertThat(result.violation())
                .as(
                        "replay with: ./tamada sim --membership --sites --seed %d -v%n%s",
                        seed, String.join("\n", result.lastLines()))
                .isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aTemporaryNodeVotesOnlyWhileItIsNeeded(long seed) {
        Result result =
                MembershipSimulation.run(
                        seed,
                        DAYS,
                        MembershipMutation.NONE,
                        Layout.TEMPORARY_NODES,
                        /* echo= */ false);

        assertThat(result.violation())
                .as(
                        "replay with: ./tamada sim --membership --temporary --seed %d -v%n%s",
                        seed, String.join("\n", result.lastLines()))
                .isNull();
    }

    @Test
    void theSameSeedGivesTheSameLife() {
        Result first = MembershipSimulation.run(3, 20, MembershipMutation.NONE, false);

        assertThat(MembershipSimulation.run(3, 20, MembershipMutation.NONE, false))
                .isEqualTo(first);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aPlantedMistakeIsFound(MembershipMutation error) {
        Result found = null;
        for (long seed = 1; seed <= SEEDS_FOR_A_MISTAKE && found == null; seed++) {
            Result result = MembershipSimulation.run(seed, DAYS, error, false);
            found = result.violation() == null ? null : result;
        }

        assertThat(found).as("%s was not found", error).isNotNull();
        Objects.requireNonNull(found);
        System.out.printf("%s: seed %d: %s%n", error, found.seed(), found.violation());
        assertThat(found.violation()).containsPattern(error.harm());
    }
}
