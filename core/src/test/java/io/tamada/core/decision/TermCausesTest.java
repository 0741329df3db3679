package io.tamada.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TermCausesTest {

    private static List<RuleId> rulesThatPlan(Predicate<Action> wanted) {
        return Stream.of(RuleId.values())
                .filter(rule ->
                        EveryRuleTest.sceneOf(rule).decide().plan().stream().anyMatch(wanted))
                .toList();
    }

    @Test
    void everyRuleThatTakesTheLockExplainsAStart() {
        assertThat(
                        rulesThatPlan(action ->
                                action instanceof Action.AcquireLease
                                        || action instanceof Action.AdoptLease))
                .isNotEmpty()
                .allMatch(TermCauses::explainsStart);
    }

    @Test
    void everyRuleThatReleasesTheLockExplainsAnEnd() {
        assertThat(rulesThatPlan(Action.ReleaseLease.class::isInstance))
                .isNotEmpty()
                .allMatch(TermCauses::explainsEnd);
    }
}
