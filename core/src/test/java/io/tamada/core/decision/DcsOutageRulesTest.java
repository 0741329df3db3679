package io.tamada.core.decision;

import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.justFailed;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.StopMode;
import org.junit.jupiter.api.Test;

class DcsOutageRulesTest {

    private static final PostgresCommand FAST = new PostgresCommand.Stop(StopMode.FAST);

    @Test
    void aSilentStoreIsNoReasonToStopWhileTheLeaseIsGood() {
        Scene scene = Scene.leading().storeAnswers(false);
        assertThat(scene.lease(new LeaderLease.Unconfirmed(in(11))).decide().plan()).isEmpty();
        assertThat(commands(scene.lease(new LeaderLease.Unconfirmed(in(10))).decide()))
                .containsExactly(FAST);
    }

    @Test
    void aMemberThatWasStoppedBecauseTheLeaseRunsOutServesReadersAtOnce() {
        Scene stopped = Scene.dcsUnreachable().process(down());
        assertThat(commands(stopped.lease(new LeaderLease.Unconfirmed(in(9))).decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(null));
        assertThat(stopped.lease(new LeaderLease.Unconfirmed(in(25))).decide().rule())
                .as("a server that is down for another reason may come back as it was")
                .isEqualTo(RuleId.STORE_SILENT_LEASE_GOOD);
    }

    @Test
    void anAdoptedPrimaryGetsOneRoundOfRetriesBeforeItIsStopped() {
        Scene adopted = Scene.leading().storeAnswers(false).lease(new LeaderLease.Unknown());
        assertThat(adopted.neverRead(ago(9)).decide().plan()).isEmpty();
        assertThat(commands(adopted.neverRead(ago(10)).decide())).containsExactly(FAST);
    }

    @Test
    void aDemotedServerComesBackReadOnlyWhileTheStoreIsSilent() {
        assertThat(commands(Scene.dcsUnreachable().process(down()).decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(null));
        assertThat(
                        commands(
                                Scene.dcsUnreachable()
                                        .process(down())
                                        .operation(justFailed(TaskKind.START_AS_STANDBY, 2))
                                        .decide()))
                .isEmpty();
    }

    @Test
    void nothingIsStartedBeforeTheStoreHasAnsweredOnce() {
        assertThat(Scene.dcsUnreachable().process(down()).neverRead(ago(9999)).decide().plan())
                .isEmpty();
    }

    @Test
    void inPauseASilentStoreStopsNothing() {
        assertThat(
                        Scene.leading()
                                .storeAnswers(false)
                                .lease(new LeaderLease.Unknown())
                                .config(config().pause())
                                .decide()
                                .plan())
                .isEmpty();
    }
}
