package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.postgres.Upstream;
import io.tamada.platform.supervision.SupervisedProcess;
import io.tamada.postgres.pooler.PgBouncerRelease;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class PgBouncerTest {

    @TempDir private Path directory;

    /// A directory in the place of the temporary file fails its creation, as a full disk does.
    private void preventNewFile(String name) throws IOException {
        Files.createDirectories(directory.resolve(name + ".tamada-new/entry"));
    }

    @Test
    void theFilesAreOverwrittenInPlaceWhenNoNewFileCanBeCreated() throws IOException {
        PgBouncer bouncer = new PgBouncer(directory, 6432);
        Files.writeString(directory.resolve("pgbouncer.ini"), "former\n".repeat(500));
        preventNewFile("pgbouncer.ini");
        bouncer.configure(Fixtures.config(124), Fixtures.route(true, true));
        assertThat(bouncer.pointsAt(new Upstream("127.0.0.1", 5432))).isTrue();
        assertThat(directory.resolve("pgbouncer.ini")).content().doesNotContain("former");
        assertThat(bouncer.supervisor().isWanted()).isTrue();
    }

    @Test
    void itIsStoppedWhenItsRulesCannotBeWritten() throws IOException {
        PgBouncer bouncer = new PgBouncer(directory, 6432);
        bouncer.configure(Fixtures.config(124), Fixtures.route(true, true));
        Files.delete(directory.resolve("hba.conf"));
        preventNewFile("hba.conf");
        assertThatThrownBy(
                        () -> bouncer.configure(Fixtures.config(124), Fixtures.route(true, true)))
                .hasMessageContainingAll("PgBouncer is stopped", "hba.conf");
        assertThat(bouncer.supervisor().isWanted()).isFalse();
    }

    /// The former process may be paused, and has the writers of a former primary.
    @Test
    @Timeout(60)
    void aClosedPortIsOpenedByANewProcessHoweverSoonItIsNeeded() throws Exception {
        Path program = Files.writeString(directory.resolve("idle"), "#!/bin/sh\nexec sleep 60\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        PoolerConfig config =
                Fixtures.config(new PgBouncerRelease(program, 124), Fixtures.SETTINGS);
        PgBouncer bouncer = new PgBouncer(directory, 0);
        bouncer.adopt();
        try {
            long former = configureUntilItRuns(bouncer, config);

            bouncer.closePort();

            assertThat(configureUntilItRuns(bouncer, config)).isNotEqualTo(former);
        } finally {
            bouncer.stop();
            bouncer.supervisor().close();
        }
    }

    /// Returns the process ID.
    private static long configureUntilItRuns(PgBouncer bouncer, PoolerConfig config)
            throws InterruptedException {
        while (true) {
            try {
                bouncer.configure(config, Fixtures.route(true, true));
                SupervisedProcess running = bouncer.supervisor().process();
                if (running != null) {
                    return running.pid();
                }
            } catch (IOException failure) {
                assertThat(failure).hasMessage("PgBouncer is restarting");
            }
            Thread.sleep(10);
        }
    }

    @Test
    void aPortInUseIsNamed() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            PgBouncer bouncer = new PgBouncer(directory, other.getLocalPort());
            bouncer.configure(Fixtures.config(124), Fixtures.route(true, true));
            assertThatThrownBy(bouncer::prepare)
                    .hasMessageContaining("port " + other.getLocalPort() + " is not free");
        }
    }
}
