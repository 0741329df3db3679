package io.tamada.core.decision;

import static io.tamada.core.Facts.ago;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.region.RegionFacts;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RegionHoldRulesTest {

    private static boolean makesPrimary(Decision decision) {
        return decision.plan().stream()
                .anyMatch(it ->
                        it instanceof Action.Instance(PostgresCommand.Promote _)
                                || it instanceof Action.Instance(PostgresCommand.StartAsPrimary _));
    }

    @ParameterizedTest
    @EnumSource(value = RuleId.class, mode = EnumSource.Mode.MATCH_NONE, names = "REGION_.*")
    void anOpenQuestionDelaysEveryNewPrimaryAndNothingElse(RuleId rule) {
        Decision usual = EveryRuleTest.sceneOf(rule).decide();
        Decision held =
                EveryRuleTest.sceneOf(rule).otherRegion(new RegionFacts.NotAsked(ago(60))).decide();

        if (makesPrimary(usual)) {
            assertThat(held.rule()).isEqualTo(RuleId.REGION_ASKS_FIRST);
            assertThat(makesPrimary(held)).isFalse();
            // A pinned lock has no lease to renew.
            assertThat(held.plan().contains(new Action.RenewLease()))
                    .isEqualTo(rule != RuleId.STORE_SILENT_ONLY_NODE_STARTS);
        } else {
            assertThat(held).isEqualTo(usual);
        }
    }

    @Test
    void theHoldEndsWithAnAnswerOrAfterItsTimeout() {
        for (RegionFacts facts :
                List.of(
                        new RegionFacts.Settled(),
                        new RegionFacts.Unreachable(ago(10)),
                        new RegionFacts.NotAsked(ago(120)))) {
            assertThat(promoting(facts).rule()).isEqualTo(RuleId.LEADER_PROMOTES);
        }
        for (RegionFacts facts :
                List.of(
                        new RegionFacts.Unreachable(ago(9)),
                        new RegionFacts.Undecided(ago(30)),
                        new RegionFacts.Replaced())) {
            assertThat(promoting(facts).rule()).isEqualTo(RuleId.REGION_ASKS_FIRST);
        }
    }

    private static Decision promoting(RegionFacts facts) {
        return EveryRuleTest.sceneOf(RuleId.LEADER_PROMOTES).otherRegion(facts).decide();
    }

    @Test
    void aClusterWithoutAnotherRegionIsNeverHeld() {
        Observation seen =
                EveryRuleTest.sceneOf(RuleId.LEADER_PROMOTES)
                        .observation()
                        .withRegion(new RegionFacts.NotAsked(ago(0)));

        assertThat(Decider.decide(seen).rule()).isEqualTo(RuleId.LEADER_PROMOTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER_STEADY", "FAILSAFE_KEEPS", "PAUSED_LEADER"})
    void aReplacedPrimaryStopsWithoutWaitingForEtcd(RuleId rule) {
        assertThat(
                        EveryRuleTest.sceneOf(rule)
                                .otherRegion(new RegionFacts.Replaced())
                                .decide()
                                .plan())
                .startsWith(new Action.Instance(new PostgresCommand.Stop(StopMode.FAST)));
    }
}
