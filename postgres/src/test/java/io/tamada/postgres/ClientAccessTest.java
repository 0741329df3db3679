package io.tamada.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.LoginFailure;
import io.tamada.core.postgres.LoginFailure.Remedy;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.os.PosixClock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the health checks are told about real servers on which clients and the agent fare
/// differently.
@Unprivileged
@Tag("slow")
class ClientAccessTest {

    private static final PosixClock CLOCK = new PosixClock();

    @TempDir Path root;

    private static LoginFailure awaitFailure(TestInstance node) throws InterruptedException {
        return Objects.requireNonNull(
                node.await(seen -> seen.loginFailure() != null).loginFailure());
    }

    private static boolean isServing(TestInstance node) {
        return node.probeResults.access().failure() == null
                && node.probeResults.access().confirmedStatus(CLOCK.now()) != null;
    }

    @Test
    void lostSharedMemoryIsNoticedAndFixedByARestart() throws Exception {
        // With mmap, the segments are files in the data directory and not in /dev/shm.
        try (TestInstance node =
                new TestInstance(
                        root,
                        "node-a",
                        TestInstance.parameters(Map.of("dynamic_shared_memory_type", "mmap")))) {
            node.bootstrap();
            try (DirectoryStream<Path> segments =
                    Files.newDirectoryStream(
                            node.settings.dataDirectory().resolve("pg_dynshmem"))) {
                for (Path segment : segments) {
                    Files.delete(segment);
                }
            }
            LoginFailure failure = awaitFailure(node);
            assertThat(failure.remedy()).isEqualTo(Remedy.RESTART);
            assertThat(failure.reason()).contains("shared memory");

            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(node.control.observe().loginFailure()).isNull();
            assertThat(node.query("SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void aMissingSessionLibraryIsAFailureWithoutARemedyUntilItIsReset() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            try (Connection open = node.connect();
                    Statement statement = open.createStatement()) {
                statement.execute("ALTER SYSTEM SET session_preload_libraries = 'not_installed'");
                statement.execute("SELECT pg_reload_conf()");
                LoginFailure failure = awaitFailure(node);
                assertThat(failure.remedy()).isEqualTo(Remedy.NONE);
                assertThat(failure.reason()).contains("not_installed");

                statement.execute("ALTER SYSTEM RESET session_preload_libraries");
                statement.execute("SELECT pg_reload_conf()");
                node.await(seen -> seen.loginFailure() == null);
            }
        }
    }

    @Test
    void aPrimaryServesClientsWhileOnlyTheStatusQueryIsBlocked() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            try (Connection blocker = node.connect();
                    Statement statement = blocker.createStatement()) {
                statement.execute("BEGIN; LOCK pg_catalog.pg_stat_wal_receiver");
                node.await(seen -> seen.status() == null);
                Monotonic end = CLOCK.now().plus(ProbeResultHolder.FRESH.multipliedBy(2));
                LocalPostgres last =
                        node.await(_ -> {
                            assertThat(isServing(node)).isTrue();
                            return CLOCK.now().isAtOrAfter(end);
                        });
                assertThat(last.isRefusing()).as("no failover is prepared").isTrue();
                assertThat(
                                Integer.parseInt(
                                        node.query(
                                                "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'")))
                        .as("abandoned sessions of the agent")
                        .isLessThan(4);
            }
            node.awaitStatus(_ -> true);
        }
    }

    @Test
    void aStandbyWithoutAFreeConnectionSlotServesItsClients() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.control.configure(
                    TestInstance.config(new TreeMap<>(Map.of("max_connections", "25"))));
            b.control.configure(
                    TestInstance.config(new TreeMap<>(Map.of("max_connections", "25"))));
            a.bootstrap();
            b.join(a);
            List<Connection> clients = new ArrayList<>(List.of(b.connect()));
            try {
                b.await(seen -> {
                    if (seen.status() != null) {
                        takeEverySlot(b, clients);
                    }
                    // An election must not get the old position. This is checked in the
                    // same wait, because the agent can reconnect to the slot that its own
                    // terminated backend frees.
                    return seen.status() == null
                            && isServing(b)
                            && Objects.requireNonNull(b.probeResults.latest()).status() == null;
                });
            } finally {
                for (Connection client : clients) {
                    client.close();
                }
            }
        }
    }

    private static void takeEverySlot(TestInstance node, List<Connection> clients) {
        try (Statement statement = clients.getFirst().createStatement()) {
            statement.execute(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'tamada'");
            while (clients.size() < 100) {
                clients.add(node.connect());
            }
        } catch (SQLException full) {
            assertThat(full.getSQLState()).isEqualTo("53300");
        }
    }
}
