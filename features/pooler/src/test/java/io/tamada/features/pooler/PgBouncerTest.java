package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.postgres.Upstream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The supervisor is never started here, so no process runs.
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
