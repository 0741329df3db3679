package io.tamada.chaos.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FaultShareTest {

    private static final int SHARES = 12;

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 12, 50})
    void theSharesContainEachRepeatOnceAndHaveTheSameSize(int repeats) {
        for (int scenario = 0; scenario < SHARES; scenario++) {
            int index = scenario;
            assertThat(
                            IntStream.rangeClosed(1, SHARES)
                                    .flatMap(k -> new FaultShare(k, SHARES).repeats(index, repeats))
                                    .sorted()
                                    .toArray())
                    .isEqualTo(IntStream.range(0, repeats).toArray());
        }
        for (int number = 1; number <= SHARES; number++) {
            FaultShare share = FaultShare.parse(number + "/" + SHARES);
            assertThat(IntStream.range(0, SHARES).flatMap(row -> share.repeats(row, repeats)))
                    .hasSize(repeats);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/3", "4/3", "3", ""})
    void aShareThatDoesNotExistIsRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FaultShare.parse(text))
                .withMessageContaining("expected K/N");
    }
}
