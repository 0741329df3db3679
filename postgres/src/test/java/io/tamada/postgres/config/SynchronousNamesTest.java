package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.Unprivileged;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whom commits wait for comes into force on a real server also where the file says it already.
@Unprivileged
@Tag("slow")
class SynchronousNamesTest {

    private static final String SHOW = "SHOW synchronous_standby_names";

    private static final String CHECKPOINTER =
            "SELECT %s FROM pg_stat_activity WHERE backend_type = 'checkpointer'";

    @TempDir Path root;

    /// Behind the gate the names are the agent's, whatever the mode is.
    private static PostgresCommand waitFor(StandbyNames names) {
        return new PostgresCommand.SetSynchronousStandbys(names, ClientAdmission.SHUT);
    }

    private static StandbyNames named(String name) {
        return new StandbyNames(1, List.of(name));
    }

    /// As an agent does that dies before it has told the server.
    private static void writeUntold(TestInstance node, String from, String to) throws Exception {
        Path file = node.settings.dataDirectory().resolve("postgresql.conf");
        String text = Files.readString(file);
        Files.writeString(file, text.replace(named(from).text(), named(to).text()));
    }

    @Test
    void namesThatAlterSystemHasChangedComeBack() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            node.begin(waitFor(named("b")));
            node.awaitAnswer(SHOW, named("b").text());
            node.query("ALTER SYSTEM SET synchronous_standby_names = ''");
            node.query("SELECT pg_reload_conf()");
            node.awaitAnswer(SHOW, "");
            node.begin(waitFor(named("b")));
            node.awaitAnswer(SHOW, named("b").text());
        }
    }

    @Test
    void namesThatWereWrittenAndNeverToldComeIntoForce() throws Exception {
        TestInstance first = new TestInstance(root, "node-a");
        first.bootstrap();
        first.begin(waitFor(named("b")));
        first.awaitAnswer(SHOW, named("b").text());
        writeUntold(first, "b", "c");
        first.begin(waitFor(named("c")));
        first.awaitAnswer(SHOW, named("c").text());
        writeUntold(first, "c", "d");
        try (TestInstance next = first.successor(UnaryOperator.identity())) {
            next.awaitStatus(s -> s.synchronous().standbyNames().equals(named("c").text()));
            next.begin(waitFor(named("d")));
            next.awaitAnswer(SHOW, named("d").text());
        }
    }

    /// Whether a commit waits for a standby; it is let go then.
    private static boolean waits(TestInstance node, String table) throws Exception {
        Thread commit = Thread.ofVirtual().start(() -> create(node, table));
        String let =
                "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        boolean waits = false;
        while (!commit.join(Duration.ofMillis(20))) {
            waits |= node.query(let).equals("t");
        }
        assertThat(node.query("SELECT count(*) FROM " + table)).isEqualTo("1");
        return waits;
    }

    private static void create(TestInstance node, String table) {
        try {
            String _ = node.query("CREATE TABLE " + table + " AS SELECT 1");
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /// Where names follow upon none, commits wait from the moment on when the checkpointer has read
    /// them, and not when a session shows them.
    @Test
    void aStoppedCheckpointerDoesNotListenThoughItLooksAsIfItWaited() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            node.awaitStatus(s -> s.synchronous().checkpointerListens());
            long checkpointer = Long.parseLong(node.query(CHECKPOINTER.formatted("pid")));
            PosixKill.SignalResult _ = PosixKill.signal(checkpointer, PosixKill.SIGSTOP);
            node.begin(waitFor(named("b")));
            node.awaitStatus(s ->
                    s.synchronous().standbyNames().equals(named("b").text())
                            && !s.synchronous().checkpointerListens());
            assertThat(node.query(CHECKPOINTER.formatted("wait_event")))
                    .isEqualTo("CheckpointerMain");
            assertThat(waits(node, "acknowledged_alone")).isFalse();

            PosixKill.SignalResult _ = PosixKill.signal(checkpointer, PosixKill.SIGCONT);
            node.awaitStatus(s -> s.synchronous().checkpointerListens());
            assertThat(waits(node, "acknowledged_late")).isTrue();
        }
    }

    /// The test disables everything else that would make the standby reply.
    @Test
    void aWaitingCommitReturnsWhenAStandbyThatHasItBecomesSynchronous() throws Exception {
        var quiet =
                TestInstance.parameters(
                        Map.of(
                                "autovacuum", "off",
                                "wal_sender_timeout", "0",
                                "wal_receiver_timeout", "0",
                                "wal_receiver_status_interval", "1h"));
        try (TestInstance primary = new TestInstance(root, "node-a", quiet);
                TestInstance standby = new TestInstance(root, "node-b", quiet)) {
            primary.bootstrap();
            standby.join(primary);
            primary.begin(waitFor(named("lost")));
            primary.awaitStatus(s ->
                    s.synchronous().standbyNames().equals(named("lost").text())
                            && s.synchronous().checkpointerListens());
            long writer =
                    Long.parseLong(
                            primary.query(
                                    "SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'"));
            PosixKill.SignalResult _ = PosixKill.signal(writer, PosixKill.SIGSTOP);
            try {
                Thread commit = Thread.ofVirtual().start(() -> create(primary, "waiting"));
                primary.awaitAnswer(
                        "SELECT count(*) FROM pg_stat_activity, pg_stat_replication WHERE wait_event = 'SyncRep' AND flush_lsn = pg_current_wal_lsn()",
                        "1");

                primary.begin(waitFor(named("node-b")));

                assertThat(commit.join(Duration.ofSeconds(20))).isTrue();
            } finally {
                PosixKill.SignalResult _ = PosixKill.signal(writer, PosixKill.SIGCONT);
            }
        }
    }

    private static void signalAll(TestInstance node, int signal) throws Exception {
        for (long process : node.control.processes().find()) {
            PosixKill.SignalResult _ = PosixKill.signal(process, signal);
        }
    }

    /// Nobody tells it a second time: the loop has the new configuration behind it.
    @Test
    void aServerThatWasSilentWhenTheConfigurationChangedGetsItWhenItAnswers() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            signalAll(node, PosixKill.SIGSTOP);
            try {
                LocalPostgres _ = node.await(seen -> seen.status() == null);
                node.control.configure(
                        TestInstance.config(new TreeMap<>(Map.of("work_mem", "6MB"))));
                // The queue of commands has had its turn.
                node.begin(new PostgresCommand.Checkpoint());
            } finally {
                signalAll(node, PosixKill.SIGCONT);
            }
            node.awaitAnswer("SHOW work_mem", "6MB");
        }
    }

    /// Its clients have taken the agent's place. To stop it for that would help nobody.
    @Test
    void aPrimaryThatLetsTheAgentNotInIsKnownToLive() throws Exception {
        SortedMap<String, String> few = new TreeMap<>(Map.of("max_connections", "25"));
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.control.configure(TestInstance.config(few));
            node.bootstrap();
            List<Connection> clients = new ArrayList<>();
            fill(node, clients);
            LocalPostgres _ =
                    node.await(seen -> {
                        if (seen.process() instanceof ServerProcess.NotAnswering silent
                                && silent.refuses()) {
                            return true;
                        }
                        // The agent may have been quicker than the clients.
                        turnOut(clients.getFirst());
                        fill(node, clients);
                        return false;
                    });
            clients.forEach(SynchronousNamesTest::leave);
            node.awaitStatus(status -> !status.inRecovery());
        }
    }

    private static void fill(TestInstance node, List<Connection> clients) {
        try {
            while (clients.size() < 100) {
                clients.add(node.connect());
            }
        } catch (SQLException full) {
            assertThat(full.getSQLState()).isEqualTo("53300");
        }
    }

    private static void turnOut(Connection client) {
        try (Statement statement = client.createStatement()) {
            statement.execute(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                            + " WHERE application_name LIKE '%amada%'");
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static void leave(Connection client) {
        try {
            client.close();
        } catch (SQLException gone) {
            throw new IllegalStateException(gone);
        }
    }
}
