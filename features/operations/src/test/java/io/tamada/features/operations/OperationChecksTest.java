package io.tamada.features.operations;

import static io.tamada.features.operations.SampleKind.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationTransitions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OperationChecksTest {

    private static final DurableOperation RUNNING =
            SampleKind.operation("1", step("a").withNode("y"));
    private static final DurableOperation FAILED =
            OperationTransitions.abandon(RUNNING, "The disk is full.");

    private static String findings(
            Duration age, @Nullable String runner, DurableOperation... operations) {
        Diagnosis diagnosis = new Diagnosis();
        OperationChecks.check(
                Stream.of(operations)
                        .map(operation -> OperationDocument.of(operation, runner, List.of()))
                        .toList(),
                RUNNING.updatedAt().plus(age),
                diagnosis);
        return diagnosis.text();
    }

    @Test
    void anOperationThatMakesNoProgressIsAFailure() {
        assertThat(findings(Duration.ofSeconds(5), null, RUNNING))
                .startsWith("OK")
                .contains("step 1 of 1 (Create a)");
        assertThat(findings(Duration.ofSeconds(90), "y", RUNNING)).startsWith("OK");
        assertThat(findings(Duration.ofSeconds(90), null, RUNNING))
                .startsWith("FAIL")
                .contains("only the agent of y");
        assertThat(findings(Duration.ofMinutes(3), "y", RUNNING))
                .startsWith("FAIL")
                .contains("timeout");
        assertThat(findings(Duration.ZERO, "y", RUNNING.withProblem("The disk is full.")))
                .startsWith("FAIL")
                .contains("disk is full");
    }

    @Test
    void aFailedOperationIsReportedUntilItIsOldOrRepeated() {
        assertThat(findings(Duration.ofHours(1), null, FAILED))
                .startsWith("WARN")
                .contains("disk is full; run tamada operation show 1");
        assertThat(findings(Duration.ofDays(2), null, FAILED)).isEmpty();
        assertThat(findings(Duration.ZERO, null, FAILED.withKind("create-cluster"))).isEmpty();
        assertThat(
                        findings(
                                Duration.ofHours(1),
                                null,
                                FAILED,
                                FAILED.withState(OperationState.SUCCEEDED)))
                .isEmpty();
    }
}
