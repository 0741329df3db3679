package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepCheck.StepFinding;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FollowerLagTest {

    private static WalPoint at(int timeline, long position) {
        return new WalPoint(new Timeline(timeline), new Lsn(position));
    }

    @Test
    void theCommandWarnsOfLostCommitsOnlyIfTheFollowerCannotCatchUp() {
        assertThat(
                        new FollowerLag("shop", at(1, 500), at(1, 100), true)
                                .expectedVerdict()
                                .warning())
                .contains("the cluster shop continues to accept writes")
                .doesNotContain("may be lost");
        assertThat(
                        new FollowerLag("shop", at(1, 500), at(1, 100), false)
                                .expectedVerdict()
                                .warning())
                .contains("may be lost", "400 bytes");
        assertThat(new FollowerLag("shop", null, at(1, 100), true).expectedVerdict().warning())
                .contains("may be lost", "has no reachable primary");
    }

    @Test
    void aFollowerThatDoesNotStreamGetsTimeToReconnect() {
        var lag = new FollowerLag("shop", at(1, 500), at(1, 100), false);
        Map<String, String> notes = Map.of();
        for (int i = 0; i < 60; i++) {
            StepCheck check = lag.check(notes, true);
            assertThat(check.finding()).isEqualTo(StepFinding.WAIT);
            notes = check.notes();
        }
        assertThat(lag.check(notes, true).finding()).isEqualTo(StepFinding.EXECUTE);
        assertThat(lag.check(notes, false).finding()).isEqualTo(StepFinding.WAIT);
    }

    @Test
    void aFailoverOfTheSourceReplacesThePositionToWaitFor() {
        Map<String, String> notes =
                new FollowerLag("shop", at(1, 500), at(1, 100), true)
                        .check(Map.of(), false)
                        .notes();

        assertThat(
                        new FollowerLag("shop", at(2, 450), at(1, 500), true)
                                .check(notes, false)
                                .finding())
                .isEqualTo(StepFinding.WAIT);
        assertThat(
                        new FollowerLag("shop", at(2, 450), at(2, 450), true)
                                .check(notes, false)
                                .finding())
                .isEqualTo(StepFinding.EXECUTE);
    }
}
