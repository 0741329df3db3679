package io.tamada.core.decision;

import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.lsn;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.decision.ServerRequestProgress.RequestStage;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot.Ticket;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServerRequestRulesTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final PostgresCommand STOP = new PostgresCommand.Stop(StopMode.FAST);
    private static final PostgresCommand START = new PostgresCommand.StartAsPrimary();

    private static ServerRequestProgress restart(
            RequestStage stage, boolean primary, @Nullable Duration timeout) {
        return new ServerRequestProgress(
                new Ticket(new ServerRequest.Restart(timeout), ago(1), null),
                stage,
                "the run that is to end",
                primary,
                primary ? null : AT_B,
                lsn(4500),
                ago(1),
                null);
    }

    static Scene restarting(RequestStage stage) {
        return Scene.leading().requestProgress(restart(stage, true, null));
    }

    static Scene reinitializing(boolean fromLeader) {
        return Scene.following()
                .requestProgress(
                        new ServerRequestProgress(
                                new Ticket(
                                        new ServerRequest.Reinitialize(fromLeader), ago(1), null),
                                RequestStage.REQUESTED,
                                "",
                                false,
                                AT_B,
                                lsn(0),
                                ago(1),
                                null));
    }

    @Test
    void aPrimaryWritesACheckpointWhileClientsGoOnThenStopsAndComesBackByTheUsualRules() {
        assertThat(commands(restarting(RequestStage.REQUESTED).decide()))
                .containsExactly(new PostgresCommand.Checkpoint());
        assertThat(commands(restarting(RequestStage.PREPARING).decide())).isEmpty();
        assertThat(
                        commands(
                                restarting(RequestStage.PREPARING)
                                        .directory(primaryData(ControlState.IN_PRODUCTION, 1, 4500))
                                        .decide()))
                .containsExactly(STOP);
        assertThat(commands(restarting(RequestStage.STOPPING).decide())).containsExactly(STOP);
        assertThat(commands(restarting(RequestStage.STOPPED).process(down()).decide()))
                .containsExactly(START);
    }

    private static @Nullable RequestStage stageAfter(Scene scene) {
        ServerRequestProgress progress =
                scene.observation().memory().after(scene.decide(), true, NOW, TTL).serverRequest();
        return progress == null ? null : progress.stage();
    }

    @Test
    void howFarAnOrderIsIsRemembered() {
        assertThat(stageAfter(restarting(RequestStage.REQUESTED)))
                .isEqualTo(RequestStage.PREPARING);
        assertThat(stageAfter(restarting(RequestStage.PREPARING)))
                .isEqualTo(RequestStage.PREPARING);
        assertThat(
                        stageAfter(
                                restarting(RequestStage.PREPARING)
                                        .directory(
                                                primaryData(ControlState.IN_PRODUCTION, 1, 4500))))
                .isEqualTo(RequestStage.STOPPING);
        assertThat(stageAfter(reinitializing(true))).isEqualTo(RequestStage.STOPPING);
        assertThat(stageAfter(reinitializing(true).process(down())))
                .isEqualTo(RequestStage.COPYING);
        assertThat(stageAfter(reinitializing(true).process(down()).rebuilding(C)))
                .as("while it waits for its turn")
                .isEqualTo(RequestStage.REQUESTED);
    }

    @Test
    void aStandbyStopsAndComesBackAsOne() {
        Scene scene =
                Scene.following().requestProgress(restart(RequestStage.REQUESTED, false, null));
        assertThat(commands(scene.decide())).containsExactly(STOP);
        scene.requestProgress(restart(RequestStage.STOPPED, false, null)).process(down());
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(AT_B));
    }

    @Test
    void whoHandsOverACrashedServerAtOnceStillWaitsForOneThatIsRestarted() {
        Scene scene =
                restarting(RequestStage.STOPPED)
                        .process(down())
                        .config(config().primaryStartTimeout(0))
                        .primaryDownSince(ago(1));
        assertThat(commands(scene.decide())).containsExactly(START);
        scene.requestProgress(restart(RequestStage.STOPPED, true, Duration.ofSeconds(1)));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.LEADER_HANDS_OVER);
    }

    @Test
    void inPauseOnlyWhatIsOrderedIsDone() {
        Scene scene = restarting(RequestStage.STOPPED).process(down()).config(config().pause());
        assertThat(commands(scene.decide())).containsExactly(START);
        Scene standby =
                Scene.following()
                        .requestProgress(restart(RequestStage.STOPPED, false, null))
                        .process(down())
                        .config(config().pause());
        assertThat(commands(standby.decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(AT_B));
    }

    @Test
    void aNewCopyIsMadeInTurnAndFromTheLeaderWhereThatIsAskedFor() {
        assertThat(commands(reinitializing(false).decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.IMMEDIATE));
        Decision copies = reinitializing(true).process(down()).decide();
        assertThat(copies.plan()).contains(new Action.ClaimRebuild());
        assertThat(commands(copies)).containsExactly(new PostgresCommand.WipeAndClone(B, AT_B));
        assertThat(reinitializing(true).process(down()).rebuilding(C).decide().rule())
                .isEqualTo(RuleId.RECLONE_WAITS);
    }

    @Test
    void aHalfRewoundDirectoryIsReplacedOnRequest() {
        Scene requested =
                reinitializing(true)
                        .process(down())
                        .directory(new DataDirectory.Interrupted("rewind"));
        assertThat(commands(requested.decide()))
                .containsExactly(new PostgresCommand.WipeAndClone(B, AT_B));
    }

    /// Whoever creates a cluster leads before it is known which one it is.
    @Test
    void noCopyTakesThePlaceOfDataWhileAClusterIsBeingCreated() {
        Scene created =
                reinitializing(true)
                        .process(down())
                        .initialization(new Initialization.InProgress(7));
        assertThat(commands(created.decide()))
                .noneMatch(PostgresCommand.WipeAndClone.class::isInstance);
    }

    @Test
    void thePrimaryIsNeverReplacedByACopy() {
        Scene scene =
                Scene.leading()
                        .requestProgress(
                                new ServerRequestProgress(
                                        new Ticket(
                                                new ServerRequest.Reinitialize(true), ago(1), null),
                                        RequestStage.REQUESTED,
                                        "",
                                        true,
                                        null,
                                        lsn(0),
                                        ago(1),
                                        null));
        assertThat(commands(scene.decide())).isEmpty();
        assertThat(commands(scene.config(config().pause()).decide())).isEmpty();
    }
}
