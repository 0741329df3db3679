package io.tamada.features.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AncestryTest {

    private static final String FAILOVERS = "1\t0/3000100\tpromoted\n2\t0/5000100\tpromoted\n";

    @ParameterizedTest
    @CsvSource({"0/2000028, 1", "0/3000100, 1", "0/3000180, 2", "0/5000180, 4"})
    void namesTheTimelineOfTheTargetAsTheParent(String target, int parent) {
        String fork = "\t" + target + "\tbefore 2027-01-31 14:30:00+00\n";
        assertThat(Ancestry.withoutUnreachedTimelines(FAILOVERS + 4 + fork).lines())
                .containsExactlyElementsOf(
                        Stream.concat(FAILOVERS.lines().limit(parent - 1), (parent + fork).lines())
                                .toList());
    }
}
