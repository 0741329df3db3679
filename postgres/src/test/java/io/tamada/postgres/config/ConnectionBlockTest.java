package io.tamada.postgres.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.Unprivileged;
import io.tamada.postgres.pooler.HbaReader;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.server.Sessions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The gate of a first primary, on real PostgreSQL, where synchronous mode is off.
@Unprivileged
@Tag("slow")
class ConnectionBlockTest {

    @TempDir Path root;

    private static PostgresCommand admission(ClientAdmission admission) {
        return new PostgresCommand.SetSynchronousStandbys(StandbyNames.NONE, admission);
    }

    private static void connectAsClient(TestInstance node) throws SQLException {
        DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:%d/postgres"
                                .formatted(node.settings.listen().port()),
                        "app",
                        "app")
                .close();
    }

    private static void assertClientsAreShutOut(TestInstance node) {
        assertThatThrownBy(() -> connectAsClient(node))
                .hasMessageContaining("no pg_hba.conf entry");
    }

    @Test
    void aFirstPrimaryLetsOnlyTheAgentsInUntilItsGateOpens() throws Exception {
        TestInstance first = new TestInstance(root, "node-a");
        first.succeed(new PostgresCommand.Initdb());
        first.begin(admission(ClientAdmission.SHUT));
        first.succeed(new PostgresCommand.StartAsPrimary());
        first.succeed(new PostgresCommand.Provision());
        first.awaitStatus(s -> s.synchronous().admission() == ClientAdmission.SHUT);
        first.query("CREATE ROLE app LOGIN PASSWORD 'app'");
        assertClientsAreShutOut(first);
        String blocking = first.file("pg_hba.conf");

        try (TestInstance second = first.successor(UnaryOperator.identity())) {
            second.control.configure(TestInstance.config(new TreeMap<>()));
            second.awaitStatus(s -> s.synchronous().admission() == ClientAdmission.SHUT);
            assertClientsAreShutOut(second);

            second.begin(admission(ClientAdmission.OPEN));
            second.awaitStatus(s -> s.synchronous().admission() == ClientAdmission.OPEN);
            awaitClients(second);
            assertPoolersIgnoreBlockBeforeReload(second, blocking);
        }
    }

    /// At a promotion, a pooler can read the blocking file before the server has loaded it. The
    /// pooler would then reject all clients until its next reading, long after the block.
    private static void assertPoolersIgnoreBlockBeforeReload(TestInstance node, String blocking)
            throws IOException {
        PooledServer server = new PooledServer(node.settings, new Sessions(node.settings));
        HbaReader reader = new HbaReader();
        String open = requireNonNull(server.access(reader)).rules().text();
        assertThat(open).contains("host all all 127.0.0.1 ");

        Files.writeString(node.settings.dataDirectory().resolve("pg_hba.conf"), blocking);
        assertThat(requireNonNull(server.access(reader)).rules().text()).isEqualTo(open);
        assertThat(server.access(new HbaReader())).as("a pooler that has just started").isNull();
    }

    /// The postmaster tells its sessions of new settings first, and then reads pg_hba.conf.
    private static void awaitClients(TestInstance node) throws Exception {
        long end = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        while (true) {
            try {
                connectAsClient(node);
                return;
            } catch (SQLException shut) {
                if (System.nanoTime() - end > 0) {
                    throw shut;
                }
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
    }
}
