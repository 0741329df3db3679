package io.tamada.core.postgres;

import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.primaryStatus;
import static io.tamada.core.Facts.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ServerTask.TaskKind;
import org.junit.jupiter.api.Test;

class ServerProcessTest {

    private static final ServerTask NONE = new ServerTask.None();
    private static final ServerProcess UP = answering(primaryStatus(1, 100));
    private static final ServerProcess DOWN = new ServerProcess.Down();
    private static final ServerProcess SILENT = new ServerProcess.NotAnswering(ago(1), false);

    @Test
    void aServerThatEndedUnaskedHasCrashed() {
        assertThat(new ServerProcess.Down(true).state(NONE)).isEqualTo(MemberState.CRASHED);
        assertThat(DOWN.state(NONE)).isEqualTo(MemberState.STOPPED);
    }

    @Test
    void aServerThatOnlyRefusesTheAgentRuns() {
        assertThat(new ServerProcess.NotAnswering(ago(1), false, true).state(NONE))
                .isEqualTo(MemberState.RUNNING);
        assertThat(SILENT.state(NONE)).isEqualTo(MemberState.STARTING);
        assertThat(new ServerProcess.NotAnswering(ago(1), true).state(NONE))
                .isEqualTo(MemberState.STOPPING);
    }

    @Test
    void aStartIsOverWhenTheServerAnswers() {
        assertThat(DOWN.state(running(TaskKind.START_AS_PRIMARY))).isEqualTo(MemberState.STARTING);
        assertThat(UP.state(running(TaskKind.START_AS_PRIMARY))).isEqualTo(MemberState.RUNNING);
        assertThat(DOWN.state(running(TaskKind.STOP))).isEqualTo(MemberState.STOPPED);
        assertThat(SILENT.state(running(TaskKind.STOP))).isEqualTo(MemberState.STOPPING);
    }

    @Test
    void whatHasFailedIsToldWhileTheServerIsDown() {
        assertThat(new ServerProcess.Down(true).state(failed(TaskKind.START_AS_STANDBY, 1)))
                .isEqualTo(MemberState.START_FAILED);
        assertThat(DOWN.state(failed(TaskKind.INITDB, 1))).isEqualTo(MemberState.INITDB_FAILED);
        assertThat(UP.state(failed(TaskKind.START_AS_STANDBY, 1))).isEqualTo(MemberState.RUNNING);
    }

    @Test
    void aDirectoryThatIsBeingMadeOrRepairedSaysSo() {
        assertThat(DOWN.state(running(TaskKind.INITDB))).isEqualTo(MemberState.INITIALIZING);
        assertThat(SILENT.state(running(TaskKind.CLONE))).isEqualTo(MemberState.CREATING_REPLICA);
        assertThat(SILENT.state(running(TaskKind.REWIND)))
                .as("pg_rewind runs the server alone")
                .isEqualTo(MemberState.STOPPED);
        assertThat(UP.state(running(TaskKind.PROMOTE))).isEqualTo(MemberState.RUNNING);
    }
}
