package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.chaos.containers.TutorialPage.TutorialStep;
import java.util.List;
import org.junit.jupiter.api.Test;

class TutorialPageTest {

    @Test
    void commandsAndPowerStepsAreReadInOrder() {
        String page =
                """
                ```console
                db1# echo \\
                one
                one
                all# true
                ```
                <!-- power off db1 -->
                """;
        assertThat(TutorialPage.steps(page))
                .containsExactly(
                        new TutorialStep.Command("db1", "echo one", List.of("one")),
                        new TutorialStep.Command("all", "true", List.of()),
                        new TutorialStep.Power("db1", false));
    }

    @Test
    void aBlockWithoutAPromptIsNotSkippedSilently() {
        assertThatThrownBy(() -> TutorialPage.steps("```console\n$ tamada list\n```\n"))
                .hasMessageContaining("expected a prompt");
    }

    @Test
    void onlyNumbersWidthsAndOmissionsMayDiffer() {
        List<String> shown = List.of("+----+", "| db2 | 1.5 s |", "[...]", "done");
        assertThat(TutorialPage.matches(shown, "+--+\n|db2| 12.25 s |\nmore\ndone\n")).isTrue();
        assertThat(TutorialPage.matches(shown, "+--+\n|db3| 12.25 s |\nmore\ndone\n")).isFalse();
        assertThat(TutorialPage.matches(shown, "+--+\n|db2| 1 s |\ndone\nerror\n")).isFalse();
        assertThat(TutorialPage.matches(List.of(), "a warning")).isFalse();
        assertThat(TutorialPage.matches(List.of("E710"), "E720")).isFalse();
        assertThat(
                        TutorialPage.matches(
                                List.of("2026-01-02T09:00:00.1Z 0/5000060"),
                                "2027-11-12T23:59:59.123Z 0/A0B"))
                .isTrue();
    }
}
