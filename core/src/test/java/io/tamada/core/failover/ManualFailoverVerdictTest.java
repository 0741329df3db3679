package io.tamada.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.decision.Observation;
import io.tamada.core.failover.PromotionVerdict.Risk;
import io.tamada.core.failover.PromotionVerdict.RiskKind;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManualFailoverVerdictTest {

    private static PromotionVerdict failover(Scene scene, PeerReport... others) {
        Observation seen = scene.observation();
        List<PeerReport> reports =
                Stream.concat(Stream.of(Facts.standbyPeer(Facts.A, 1, 5000)), Stream.of(others))
                        .toList();
        return PromotionRule.decide(
                new PromotionFacts.ManualFailover(
                        Facts.A, seen.config(), Objects.requireNonNull(seen.view()), reports));
    }

    private static Scene quorum(Scene scene) {
        return scene.config(Facts.config().synchronous(SynchronousMode.QUORUM))
                .sync(new SyncState("b", List.of("a", "c"), 1));
    }

    @Test
    void aManualFailoverIsSafeOnlyWithTheVotesAndWithoutALeader() {
        PeerReport equal = Facts.standbyPeer(Facts.C, 1, 5000);

        assertThat(failover(quorum(Scene.leaderless()), equal)).isEqualTo(PromotionVerdict.SAFE);
        assertThat(
                        failover(quorum(Scene.leaderless()), Facts.standbyPeer(Facts.C, 1, 5100))
                                .warning())
                .startsWith(
                        "Acknowledged commits may be lost, because a is not known to have them all: c has 100 more bytes of WAL");
        assertThat(failover(quorum(Scene.following()), equal).reasons())
                .contains("b still holds the leader lock");
        assertThat(failover(Scene.leaderless(), equal).reasons())
                .isEqualTo("replication is asynchronous");
    }

    @Test
    void aManualFailoverWarnsOfAPrimaryThatOutlastsItsLease() {
        PeerReport equal = Facts.standbyPeer(Facts.C, 1, 5000);
        Facts.ConfigBuilder paused = Facts.config().synchronous(SynchronousMode.QUORUM).pause();
        Facts.ConfigBuilder failsafe =
                Facts.config().synchronous(SynchronousMode.QUORUM).failsafeMode();

        assertThat(
                        List.of(
                                failover(
                                        quorum(Scene.leaderless()),
                                        equal,
                                        Facts.primaryPeer(Facts.B, 1, 5000)),
                                failover(quorum(Scene.leaderless()).config(paused), equal),
                                failover(
                                        quorum(Scene.leaderless())
                                                .config(failsafe)
                                                .failsafeKey(Facts.B, Facts.C),
                                        equal)))
                .allSatisfy(it ->
                        assertThat(it.risks())
                                .extracting(Risk::kind)
                                .containsExactly(RiskKind.OTHER_PRIMARY));
    }

    @Test
    void anAsynchronousFailoverNamesTheLagThatIsKnown() {
        Observation seen = Scene.leaderless().observation();
        ClusterView view =
                Objects.requireNonNull(seen.view())
                        .withStatus(new ClusterStatus(Facts.lsn(5300), new TreeMap<>(), List.of()));
        var facts =
                new PromotionFacts.ManualFailover(
                        Facts.A, seen.config(), view, List.of(Facts.standbyPeer(Facts.A, 1, 5000)));
        assertThat(PromotionRule.decide(facts).warning()).contains("a lacks at least 300 bytes");
    }
}
