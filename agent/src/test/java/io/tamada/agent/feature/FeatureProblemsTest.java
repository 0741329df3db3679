package io.tamada.agent.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.Diagnosis;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FeatureProblemsTest {

    private final ClusterScene clock = new ClusterScene();
    private final FeatureProblems problems = new FeatureProblems(clock);

    private List<Diagnosis.Grade> grades() {
        Diagnosis diagnosis = new Diagnosis();
        problems.report("feature x", diagnosis);
        return diagnosis.findings().stream().map(Diagnosis.DoctorFinding::grade).toList();
    }

    @Test
    void aRepeatedProblemIsLoggedOnceInEachIntervalEvenIfItComesAndGoes() {
        assertThat(problems.add("observe", "failed")).isEqualTo("observe failed");
        problems.resolve("observe");
        clock.pass(FeatureProblems.LOG_INTERVAL.toSeconds() - 1);
        assertThat(problems.add("observe", "failed")).isNull();
        clock.pass(1);
        assertThat(problems.add("observe", "failed")).isEqualTo("observe failed (3 times)");
        assertThat(problems.add("observe", "failed")).isNull();
    }

    @Test
    void aProblemIsAFailureUntilItIsResolvedAndThenAWarningForAWhile() {
        problems.add("observe", "failed");
        clock.pass(2 * FeatureProblems.RETENTION.toSeconds());
        assertThat(grades()).containsExactly(Diagnosis.Grade.FAIL);
        problems.resolve("observe");
        assertThat(grades()).containsExactly(Diagnosis.Grade.WARN);
        clock.pass(FeatureProblems.RETENTION.toSeconds());
        assertThat(grades()).isEmpty();
    }

    @Test
    void manyFailingThreadsFloodNeitherTheLogNorTheReport() {
        long logged =
                IntStream.range(0, 1000)
                        .mapToObj(number -> problems.add("thread " + number, "failed"))
                        .filter(Objects::nonNull)
                        .count();
        assertThat(logged).isEqualTo(FeatureProblems.MAX_ACTIVITIES + 1);
        assertThat(grades()).hasSize(FeatureProblems.MAX_ACTIVITIES + 1);
    }
}
