package io.tamada.postgres.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ShutdownProcessTest {

    private static ShutdownProcess of(String commandLine) {
        return Objects.requireNonNull(ShutdownProcess.parse(7, commandLine + "\0\0\0"));
    }

    @Test
    void sendersAndTheArchiverAreRecognizedWithAndWithoutAClusterName() {
        assertThat(of("postgres: main: walsender rep 10.0.0.2(5000) streaming 1/A0").sent())
                .isEqualTo(Lsn.parse("1/A0"));
        assertThat(of("postgres: walsender cdc ::1(5000) START_REPLICATION").sent()).isNull();
        assertThat(of("postgres: my cluster: archiver ").isArchiver()).isTrue();
        assertThat(of("postgres: archiver: walsender rep [local] idle").isArchiver()).isFalse();
    }

    @Test
    void otherProcessesAreIgnored() {
        assertThat(ShutdownProcess.parse(7, "postgres: main: checkpointer ")).isNull();
        assertThat(ShutdownProcess.parse(7, "postgres: main: app walsender [local] idle")).isNull();
        assertThat(ShutdownProcess.parse(7, "/usr/bin/postgres\0-D\0/srv/archiver")).isNull();
    }
}
