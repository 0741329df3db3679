package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.notAnswering;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.streamingFrom;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.postgres.LoginFailure.Remedy;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus.ReplayWait;
import io.tamada.core.postgres.StopMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoginFailureRulesTest {

    private static final PostgresCommand STOP = new PostgresCommand.Stop(StopMode.FAST);

    @Test
    void aPrimaryThatHasLostSharedMemoryIsRestartedInPlace() {
        assertThat(commands(Scene.leading().loginFailure(Remedy.RESTART, ago(4)).decide()))
                .doesNotContain(STOP);
        for (Scene scene : List.of(Scene.leading(), Scene.leading().process(notAnswering()))) {
            Decision decision = scene.loginFailure(Remedy.RESTART, ago(5)).decide();
            assertThat(decision.rule()).isEqualTo(RuleId.LEADER_SHUT);
            assertThat(commands(decision)).containsExactly(STOP);
            assertThat(decision.remember()).isEmpty();
        }
    }

    @Test
    void aPrimaryWithDamagedFilesIsStoppedOnlyIfAnotherMemberCanTakeOver() {
        assertThat(commands(Scene.leading().loginFailure(Remedy.FAILOVER, ago(29)).decide()))
                .doesNotContain(STOP);
        Scene scene = Scene.leading().loginFailure(Remedy.FAILOVER, ago(30));
        assertThat(commands(scene.decide())).containsExactly(STOP);
        assertThat(scene.decide().remember()).containsExactly(new MemoryUpdate.Yielded());
        assertThat(commands(scene.members(primary(A)).decide())).doesNotContain(STOP);
    }

    @Test
    void aFailureThatNoRestartFixesStopsNothing() {
        assertThat(commands(Scene.leading().loginFailure(Remedy.NONE, ago(900)).decide()))
                .doesNotContain(STOP);
        assertThat(commands(Scene.following().loginFailure(Remedy.FAILOVER, ago(900)).decide()))
                .doesNotContain(STOP);
    }

    @Test
    void aStandbyIsRestartedUnlessItsReplayIsPaused() {
        Scene scene = Scene.following().loginFailure(Remedy.RESTART, ago(5));
        assertThat(commands(scene.decide())).containsExactly(STOP);
        assertThat(scene.decide().remember()).as("not a step towards a new clone").isEmpty();
        scene.process(answering(streamingFrom(AT_B, 1, 4000).withReplayWait(ReplayWait.PAUSE)));
        assertThat(commands(scene.decide())).doesNotContain(STOP);
    }
}
