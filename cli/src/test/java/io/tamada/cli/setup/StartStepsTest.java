package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.decision.RuleId;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartStepsTest {

    private final List<String> printed = new ArrayList<>();
    private final StartSteps steps = new StartSteps("db2", line -> printed.add(line.strip()));

    private boolean observe(int second, String state, RuleId rule, String because) {
        return steps.observe(
                JsonBody.parse(
                        """
                        {"members": [{"name": "db1", "state": "starting"}, {"name": "db2", "state": "%s"}],
                         "tamada": {"rule": {"code": "%s", "sentence": "%s", "because": "%s"}}}
                        """
                                .formatted(state, rule.code(), rule.message(), because)),
                Duration.ofSeconds(second));
    }

    @Test
    void aCopyIsOneStepWithOccasionalProgress() {
        for (int second = 0; second < 20; second++) {
            assertThat(
                            observe(
                                    second,
                                    "creating replica",
                                    RuleId.OPERATION_RUNNING,
                                    second + " MB"))
                    .isTrue();
        }
        assertThat(observe(20, "creating replica", RuleId.OPERATION_RUNNING, "19 MB"))
                .as("a report that repeats is no progress")
                .isFalse();
        observe(21, "starting", RuleId.OPERATION_RUNNING, "recovery");

        assertThat(printed)
                .containsExactly(
                        "Copying the data from the cluster.", "15 MB", "Starting PostgreSQL.");
    }

    @Test
    void aFailureIsPrintedAtOnceAndOnlyOnce() {
        observe(1, "stopped", RuleId.BOOTSTRAP_FAILED, "no space left");
        observe(2, "stopped", RuleId.BOOTSTRAP_FAILED, "no space left");

        assertThat(printed)
                .singleElement()
                .asString()
                .contains("no space left", RuleId.BOOTSTRAP_FAILED.code());
    }
}
