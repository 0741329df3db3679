package io.tamada.core.failover;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ManualFailoverOnlyTest {

    private static @Nullable String whyNot(
            MemberName lastLeader, ClusterView view, PeerReport... peers) {
        return ManualFailoverOnly.whyNot(
                A, MemberTags.NONE, lastLeader, view, Facts.standbyStatus(1, 100), List.of(peers));
    }

    @Test
    void onlyTheLastLeaderResumes() {
        assertThat(whyNot(A, ClusterView.EMPTY)).isNull();
        assertThat(whyNot(B, ClusterView.EMPTY)).contains("automatic failover is off");
        assertThat(whyNot(B, ClusterView.EMPTY, Facts.standbyPeer(B, 1, 100))).isNotNull();
    }

    @Test
    void aLeaderThatWasReplacedDuringItsAbsenceDoesNotResume() {
        assertThat(whyNot(A, ClusterView.EMPTY.withHistory(Facts.historyTo(2)))).isNotNull();
    }

    @Test
    void aStandbyThatIsAheadOfTheReturnedLeaderCompetes() {
        assertThat(whyNot(B, ClusterView.EMPTY, Facts.standbyPeer(B, 1, 99))).isNull();
        assertThat(whyNot(B, ClusterView.EMPTY, Facts.replayingPeer(B, 1, 99))).isNotNull();
    }
}
