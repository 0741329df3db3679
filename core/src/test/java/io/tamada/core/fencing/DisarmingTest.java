package io.tamada.core.fencing;

import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.notAnswering;
import static io.tamada.core.Facts.primaryStatus;
import static io.tamada.core.Facts.running;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.LeaderSlots;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.Storage;
import java.util.List;
import org.junit.jupiter.api.Test;

class DisarmingTest {

    private static final ServerTask NOTHING = new ServerTask.None();

    private static boolean isSafe(ServerProcess process, ServerTask task) {
        return Disarming.isSafe(new LocalPostgres(standbyData(1, 5000), process, task));
    }

    @Test
    void aServerInRecoveryMayGoUnguarded() {
        assertThat(isSafe(answering(standbyStatus(1, 5000)), NOTHING)).isTrue();
        assertThat(isSafe(answering(standbyStatus(1, 5000)), running(TaskKind.START_AS_STANDBY)))
                .isTrue();
    }

    @Test
    void aPrimaryMayNot() {
        assertThat(isSafe(answering(primaryStatus(1, 5000)), NOTHING)).isFalse();
    }

    @Test
    void whatDoesNotAnswerMayNotWhateverItsFilesSay() {
        assertThat(isSafe(notAnswering(), NOTHING)).isFalse();
        assertThat(isSafe(notAnswering(), running(TaskKind.STOP))).isFalse();
    }

    @Test
    void whenNoProcessIsLeftNothingNeedsToBeEnded() {
        assertThat(isSafe(down(), NOTHING)).isTrue();
        assertThat(isSafe(down(), failed(TaskKind.START_AS_PRIMARY, 1))).isTrue();
    }

    @Test
    void whatIsAboutToMakeAPrimaryKeepsTheGuard() {
        assertThat(isSafe(down(), running(TaskKind.START_AS_PRIMARY))).isFalse();
        assertThat(isSafe(answering(standbyStatus(1, 5000)), running(TaskKind.PROMOTE))).isFalse();
    }

    @Test
    void aPromotionThatHasFailedMayStillComeTrue() {
        assertThat(isSafe(answering(standbyStatus(1, 5000)), failed(TaskKind.PROMOTE, 1)))
                .isFalse();
    }

    @Test
    void neitherAFailedStopNorAnythingElseTakesTheRequestBack() {
        for (ServerTask since :
                List.of(NOTHING, failed(TaskKind.STOP, 1), running(TaskKind.STOP))) {
            for (ServerProcess process :
                    List.of(answering(standbyStatus(1, 5000)), notAnswering())) {
                LocalPostgres asked =
                        new LocalPostgres(
                                standbyData(1, 5000),
                                process,
                                since,
                                Storage.UNPROBED,
                                RecoveryProgress.UNKNOWN,
                                LeaderSlots.NONE,
                                true,
                                null,
                                null);
                assertThat(Disarming.isSafe(asked)).as("%s, %s", since, process).isFalse();
                assertThat(asked.mayBePrimary()).as("%s, %s", since, process).isTrue();
            }
        }
    }

    /// The status in the scene was asked for at `NOW`.
    @Test
    void anAnswerFromBeforeThePromotionSaysNothing() {
        ServerProcess inRecovery = answering(standbyStatus(1, 5000));
        assertThat(isSafe(inRecovery, new ServerTask.Succeeded(TaskKind.PROMOTE, in(1)))).isFalse();
        assertThat(isSafe(inRecovery, new ServerTask.Succeeded(TaskKind.PROMOTE, NOW))).isTrue();
        assertThat(isSafe(inRecovery, new ServerTask.Succeeded(TaskKind.REWIND, in(1)))).isTrue();
        assertThat(isSafe(inRecovery, new ServerTask.Succeeded(TaskKind.PROMOTE, ago(5)))).isTrue();
    }
}
