package io.tamada.core.decision;

import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.control;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.justFailed;
import static io.tamada.core.Facts.notAnswering;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.StopMode;
import org.junit.jupiter.api.Test;

class LeaderlessRulesTest {

    private static final Initialization ABSENT = new Initialization.Absent();

    @Test
    void aMemberThatMayLeadTakesTheLeaseAtOnce() {
        Decision decision = Scene.leaderless().decide();
        assertThat(decision.plan().getFirst()).isEqualTo(new Action.AcquireLease());
        assertThat(decision.nextTick()).isZero();
    }

    @Test
    void aSilentServerThatMayBeAPrimaryIsStoppedUnderAVacantLease() {
        Scene silent = Scene.primaryWithoutLease().process(notAnswering());
        PostgresCommand stop = new PostgresCommand.Stop(StopMode.IMMEDIATE);
        assertThat(commands(silent.decide())).containsExactly(stop);
        assertThat(commands(silent.initialization(new Initialization.InProgress(1)).decide()))
                .containsExactly(stop);
        assertThat(commands(Scene.leaderless().process(notAnswering()).decide())).isEmpty();
    }

    @Test
    void aNewAgentAwaitsTheFirstResponseOfItsServerOnlyWhileNobodyLeads() {
        var unasked = new ServerProcess.NotAnswering(Facts.NOW, false, false, true);
        Decision waiting = Scene.primaryWithoutLease().process(unasked).decide();
        assertThat(commands(waiting)).isEmpty();
        assertThat(waiting.plan()).doesNotContain(new Action.AcquireLease());

        Scene deposed =
                Scene.following()
                        .directory(Facts.primaryData(ControlState.IN_PRODUCTION, 1, 4000))
                        .process(unasked);
        assertThat(commands(deposed.decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.IMMEDIATE));
    }

    @Test
    void anOutdatedPrimaryIsStoppedAndNobodyIsPromotedInstead() {
        assertThat(commands(Scene.primaryWithoutLease().history(historyTo(2)).decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.FAST));
    }

    @Test
    void aStandbyThatThisAgentNeverRanIsNotPromotedWhenTheStoreKnowsNothing() {
        Scene adopted =
                Scene.leaderless()
                        .initialization(ABSENT)
                        .uninitializedSince(ago(9999))
                        .directory(
                                new DataDirectory.Ready(
                                        control(ControlState.IN_ARCHIVE_RECOVERY, 1, 100),
                                        true,
                                        false));
        assertThat(adopted.decide().because()).contains("Such a standby is never promoted");
    }

    @Test
    void whenTheStoreHasLostItsRecordAKnownStandbyWaitsForAPrimaryToRestoreIt() {
        Scene known = Scene.leaderless().initialization(ABSENT);
        assertThat(known.uninitializedSince(ago(29)).decide().rule())
                .isEqualTo(RuleId.RACE_NOT_OURS);
        assertThat(known.uninitializedSince(ago(30)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void aMemberThatHasJustStartedAndLacksWritesLeavesATtlToThoseWhoHaveThem() {
        Scene scene = Scene.leaderless().optime(5001);
        assertThat(scene.startedAt(ago(29)).decide().rule()).isEqualTo(RuleId.RACE_NOT_OURS);
        assertThat(scene.startedAt(ago(30)).decide().rule()).isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(Scene.leaderless().startedAt(ago(1)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void theWinnerNamesTheStandbysThatDidNotRespond() {
        assertThat(Scene.leaderless().decide().because()).isEmpty();
        Decision decision =
                Scene.leaderless()
                        .recorded(Facts.SYSTEM, Facts.B)
                        .peers(
                                new PeerReport.Unreachable(Facts.B, "connection refused"),
                                new PeerReport.Unreachable(Facts.C, "no answer in time"))
                        .decide();
        assertThat(decision.rule()).isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(decision.because()).isEqualTo("it was not compared with c (no answer in time)");
    }

    @Test
    void aMemberThatHasJustHandedOverStaysOut() {
        assertThat(Scene.leaderless().raceBarredUntil(in(1)).decide().rule())
                .isEqualTo(RuleId.RACE_NOT_OURS);
        assertThat(Scene.leaderless().raceBarredUntil(NOW).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void aStoppedInstanceIsStartedAsAStandbyToSeeHowFarItReaches() {
        Scene stopped =
                Scene.leaderless()
                        .process(down())
                        .directory(primaryData(ControlState.SHUT_DOWN, 1, 100));
        assertThat(commands(stopped.decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(null));
        assertThat(commands(stopped.operation(justFailed(TaskKind.START_AS_STANDBY, 3)).decide()))
                .isEmpty();
    }

    /// Its answer was lost, and the request itself arrived when nobody counted on it any more.
    @Test
    void aClaimThatComesTrueLateIsGivenBackByAMemberWithData() {
        Decision decision =
                Scene.leaderless()
                        .initialization(new Initialization.InProgress(7))
                        .holdsInitialization()
                        .decide();
        assertThat(decision.plan()).contains(new Action.AbandonInitialization());
    }
}
