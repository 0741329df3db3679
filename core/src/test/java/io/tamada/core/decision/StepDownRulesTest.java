package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.SyncFacts;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StepDownRulesTest {

    static Scene died() {
        return Scene.leading()
                .config(Facts.config().synchronous(SynchronousMode.ON))
                .members(Facts.primary(A), SyncFacts.standby(B))
                .sync(new SyncState("a", List.of("b"), 0))
                .process(new ServerProcess.Down(true))
                .peers(
                        new PeerReport.Answered(
                                B, false, Timeline.FIRST, Facts.lsn(5000), MemberTags.NONE, false));
    }

    static Scene steppedDown() {
        ClusterRecord led =
                new ClusterRecord(
                        Facts.SYSTEM,
                        new TreeMap<>(),
                        A,
                        null,
                        Timeline.FIRST,
                        0,
                        null,
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        ClusterRecord.LastLeaderState.EMPTY);
        return Scene.leaderless()
                .members(SyncFacts.standby(B))
                .process(Facts.down())
                .leaderlessSince(Facts.NOW)
                .knowledge(
                        new LocalKnowledge(
                                null,
                                null,
                                led,
                                new TreeMap<>(),
                                null,
                                null,
                                null,
                                LocalKnowledge.StaleDcsSuspicion.NONE));
    }

    @Test
    void theKeyIsReleasedOnlyWhenNoProcessIsLeftAndNothingCanBeLost() {
        assertThat(died().decide().plan()).last().isInstanceOf(Action.ReleaseLease.class);

        Observation died = died().observation();
        ClusterConfig config = died.config();
        assertThat(
                        List.of(
                                died().process(new ServerProcess.NotAnswering(Facts.NOW, true))
                                        .observation(),
                                died().process(new ServerProcess.Down(true, false, true))
                                        .observation(),
                                died().sync(SyncState.leaderOnly(A)).observation(),
                                died().sync(null).observation(),
                                died().peers(new PeerReport.Unreachable(B, "late")).observation(),
                                died().members(Facts.primary(A)).observation(),
                                died().primaryDownSince(Facts.ago(2)).observation(),
                                died.withConfig(
                                        config.withSynchronous(ClusterConfig.SyncSettings.OFF)),
                                died.withConfig(config.withRestartsInPlace(true)),
                                died().process(new ServerProcess.Down(true, true, false))
                                        .observation()))
                .allSatisfy(seen ->
                        assertThat(Decider.decide(seen).plan())
                                .noneMatch(Action.ReleaseLease.class::isInstance));
    }

    @Test
    void theFormerLeaderStartsWhenNobodyTakesOver() {
        assertThat(steppedDown().decide().rule()).isEqualTo(RuleId.RACE_LEFT_TO_OTHERS);
        assertThat(steppedDown().leaderlessSince(Facts.ago(1)).decide().rule())
                .isEqualTo(RuleId.START_WITHOUT_LEADER);
        assertThat(steppedDown().members().decide().rule()).isEqualTo(RuleId.START_WITHOUT_LEADER);
    }
}
