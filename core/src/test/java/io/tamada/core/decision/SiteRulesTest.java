package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.ago;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.failover.PeerReport;
import org.junit.jupiter.api.Test;

class SiteRulesTest {

    /// This member is level with B, which alone is in the preferred site.
    static Scene tied() {
        return Scene.leaderless()
                .leaderlessSince(ago(1))
                .config(Facts.config().preferredSites("west"))
                .members(Facts.replica(A).withSite("east"), Facts.replica(B).withSite("west"))
                .peers(Facts.standbyPeer(B, 1, 5000));
    }

    @Test
    void aPreferenceNeverCostsACommit() {
        assertThat(tied().decide().rule()).isEqualTo(RuleId.RACE_PREFERS_SITE);
        assertThat(tied().peers(Facts.standbyPeer(B, 1, 4999)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(
                        tied().config(Facts.config().preferredSites("east"))
                                .peers(Facts.standbyPeer(B, 1, 5001))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.RACE_NOT_OURS);
    }

    @Test
    void aPreferredSiteThatDoesNotActIsNotAwaited() {
        assertThat(tied().leaderlessSince(ago(5)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(tied().peers(new PeerReport.Unreachable(B, "timeout")).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }
}
