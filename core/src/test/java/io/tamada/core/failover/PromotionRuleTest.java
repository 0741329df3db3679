package io.tamada.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.failover.PromotionFacts.Source;
import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.failover.PromotionVerdict.Risk;
import io.tamada.core.failover.PromotionVerdict.RiskKind;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PromotionRuleTest {

    private static WalPoint at(int timeline, long position) {
        return new WalPoint(new Timeline(timeline), new Lsn(position));
    }

    private static PromotionVerdict following(Source source, WalPoint own) {
        return PromotionRule.decide(new PromotionFacts.StandbyCluster("east", source, own));
    }

    @Test
    void aStandbyClusterIsSafeOnlyWithAllWalOfAStoppedSource() {
        Source stopped = new Source.Stopped(at(2, 100));

        assertThat(following(stopped, at(2, 100))).isEqualTo(PromotionVerdict.SAFE);
        assertThat(following(stopped, at(2, 60)).warning())
                .isEqualTo(
                        "Acknowledged commits may be lost, because this cluster lacks the last 40"
                                + " bytes of the WAL of east.");
        assertThat(following(stopped, at(1, 500)).reasons()).contains("is on timeline 2");
    }

    @Test
    void aSourceThatHasNotStoppedIsAlwaysARisk() {
        assertThat(following(new Source.Writable(at(1, 100)), at(1, 100)).risks())
                .extracting(Risk::kind)
                .containsExactly(RiskKind.OTHER_PRIMARY);
        assertThat(following(new Source.Unknown("is unreachable"), at(1, 100)).risks())
                .extracting(Risk::kind)
                .containsExactly(RiskKind.MISSING_COMMITS, RiskKind.OTHER_PRIMARY);
    }

    @ParameterizedTest
    @EnumSource
    void aRecoveredEtcdProvesNothing(PromotionFacts.RecoveredEtcd.LastRole role) {
        assertThat(PromotionRule.decide(new PromotionFacts.RecoveredEtcd("n2", role)).risks())
                .extracting(Risk::kind)
                .containsExactly(RiskKind.MISSING_COMMITS, RiskKind.OTHER_PRIMARY);
    }
}
