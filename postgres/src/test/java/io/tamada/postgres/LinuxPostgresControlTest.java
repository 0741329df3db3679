package io.tamada.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.config.OriginalConfiguration;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.Bootstrap;
import io.tamada.postgres.settings.InstanceSettings.BootstrapUser;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRoles;
import io.tamada.postgres.settings.InstanceSettings.LocalAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;

/// One node on real PostgreSQL.
@Unprivileged
@Tag("slow")
class LinuxPostgresControlTest {

    @TempDir Path root;

    @Test
    void aNewInstanceStartsIsProvisionedAndAnswers() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            assertThat(node.control.observe().directory()).isEqualTo(new DataDirectory.Empty());
            assertThat(node.control.observe().isDown()).isTrue();
            node.succeed(new PostgresCommand.Initdb());
            node.succeed(new PostgresCommand.StartAsPrimary());
            node.succeed(new PostgresCommand.Provision());

            ServerStatus status = node.awaitStatus(s -> true);
            assertThat(status.inRecovery()).isFalse();
            assertThat(status.timeline()).isEqualTo(Timeline.FIRST);
            assertThat(status.written()).isNotNull();
            assertThat(status.checkpointAfterPromote()).isTrue();
            assertThat(status.pendingRestart()).isFalse();
            assertThat(status.history()).isEqualTo(TimelineHistory.EMPTY);
            LocalPostgres seen = node.control.observe();
            assertThat(seen.directory())
                    .isInstanceOfSatisfying(
                            DataDirectory.Ready.class,
                            ready -> {
                                assertThat(ready.knownHere()).isTrue();
                                assertThat(ready.standbySignal()).isFalse();
                            });
            assertThat(Objects.requireNonNull(node.probeResults.latest()).status()).isNotNull();
            assertThat(
                            node.query(
                                    "SELECT string_agg(rolname, ',' ORDER BY rolname) FROM pg_roles"
                                            + " WHERE rolname IN ('replicator', 'rewinder')"))
                    .isEqualTo("replicator,rewinder");

            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            assertThat(node.control.observe().isDown()).isTrue();
        }
    }

    @Test
    void aConfigurationIsCheckedByTheServersOwnProgram() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            TreeMap<String, String> parameters = new TreeMap<>();
            parameters.put("work_mem", "6MB");
            assertThat(
                            node.control
                                    .configurationCheck()
                                    .refused(TestInstance.config(parameters).postgres()))
                    .isEmpty();
            parameters.put("work_mem", "none");
            assertThat(
                            node.control
                                    .configurationCheck()
                                    .refused(TestInstance.config(parameters).postgres()))
                    .containsOnlyKeys("work_mem");
        }
    }

    @Test
    void aPrimaryThatHasNoPlaceForTheAgentLives() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            TreeMap<String, String> few = new TreeMap<>();
            few.put("max_connections", "8");
            node.control.configure(TestInstance.config(few));
            node.bootstrap();
            List<Connection> clients = new ArrayList<>();
            try {
                clients.add(node.connect());
                LocalPostgres seen = node.control.observe();
                long end = System.nanoTime() + 30_000_000_000L;
                while (!refuses(seen)) {
                    assertThat(System.nanoTime() - end).as(seen.toString()).isNegative();
                    takeEveryPlace(node, clients);
                    seen = node.control.observe();
                }
                assertThat(Objects.requireNonNull(node.probeResults.latest()).status())
                        .as("what /primary is answered from")
                        .isNotNull();
            } finally {
                for (Connection client : clients) {
                    client.close();
                }
            }
            assertThat(node.awaitStatus(_ -> true).inRecovery()).isFalse();
        }
    }

    private static boolean refuses(LocalPostgres seen) {
        return seen.process() instanceof ServerProcess.NotAnswering silent && silent.refuses();
    }

    /// Also the agent's own.
    private static void takeEveryPlace(TestInstance node, List<Connection> clients)
            throws Exception {
        try (Statement first = clients.getFirst().createStatement()) {
            first.execute(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                            + " WHERE application_name = 'tamada'");
        }
        // A place is free a moment after its client has been sent away.
        for (int attempt = 0; attempt < 100; attempt++) {
            try {
                clients.add(node.connect());
            } catch (SQLException full) {
                assertThat(full.getSQLState()).isEqualTo("53300");
            }
        }
    }

    @Test
    void aPostmasterThatDiesIsDownOnlyWhenItsBusyBackendIsGoneToo() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            Thread busy = busyBackend(node);
            long backend = awaitBusyBackend(node);
            long postmaster = postmaster(node);

            PosixKill.signal(postmaster, PosixKill.SIGKILL);
            node.await(LocalPostgres::isDown);

            assertThat(InstanceProcesses.isAlive(backend)).isFalse();
            assertThat(node.control.processes().find()).isEmpty();
            assertThat(Objects.requireNonNull(node.probeResults.latest()).state())
                    .isEqualTo(MemberState.CRASHED);
            busy.join();
            node.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(node.awaitStatus(s -> true).timeline()).isEqualTo(Timeline.FIRST);
        }
    }

    @Test
    void everyProcessOfAnInstanceCanBeKilledAtOnce() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            Thread busy = busyBackend(node);
            awaitBusyBackend(node);
            InstanceProcesses fence = new InstanceProcesses(node.settings.dataDirectory());

            assertThat(fence.find()).hasSizeGreaterThan(5);
            assertThat(fence.killAll()).isTrue();

            assertThat(fence.find()).isEmpty();
            node.await(LocalPostgres::isDown);
            busy.join();
        }
    }

    @Test
    void aServerThatRunsAlreadyIsAdoptedAndItsExitIsSeen() throws Exception {
        TestInstance first = new TestInstance(root, "node-a");
        first.bootstrap();
        first.succeed(new PostgresCommand.Stop(StopMode.FAST));
        Path log = root.resolve("pg_ctl.log");
        Process ctl =
                new ProcessBuilder(
                                TestInstance.BIN.resolve("pg_ctl").toString(),
                                "-D",
                                first.settings.dataDirectory().toString(),
                                "-l",
                                log.toString(),
                                "-w",
                                "start")
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertThat(ctl.waitFor()).isZero();

        try (TestInstance second = first.successor(UnaryOperator.identity())) {
            assertThat(second.control.observe().process())
                    .matches(it ->
                            it instanceof ServerProcess.Answering
                                    || (it instanceof ServerProcess.NotAnswering silent
                                            && silent.firstQueryPending()));
            long pid = postmaster(second);
            second.awaitStatus(s -> !s.inRecovery());
            second.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(postmaster(second)).isEqualTo(pid);

            long before = System.nanoTime();
            PosixKill.signal(pid, PosixKill.SIGKILL);
            second.await(LocalPostgres::isDown);
            assertThat(System.nanoTime() - before).isLessThan(1_000_000_000L);
        }
    }

    @Test
    void aPromotedStandbyHasANewTimelineAHistoryAndSoonACheckpoint() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.succeed(new PostgresCommand.StartAsStandby(null));
            ServerStatus standby = node.awaitStatus(ServerStatus::inRecovery);
            assertThat(standby.timeline()).isEqualTo(Timeline.FIRST);
            assertThat(standby.replayed()).isNotNull();
            assertThat(standby.written()).isNull();

            node.succeed(new PostgresCommand.Promote(new Timeline(2)));

            ServerStatus primary = Objects.requireNonNull(node.control.observe().status());
            assertThat(primary.inRecovery()).isFalse();
            assertThat(primary.timeline()).isEqualTo(new Timeline(2));
            assertThat(primary.history().current()).isEqualTo(new Timeline(2));
            assertThat(primary.history().switchPointOf(Timeline.FIRST)).isNotNull();
            node.awaitStatus(ServerStatus::checkpointAfterPromote);
            assertThat(node.settings.dataDirectory().resolve("standby.signal")).doesNotExist();
        }
    }

    @Test
    void aFastStopThatHangsIsMadeImmediate() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            PosixKill.signal(postmaster(node), PosixKill.SIGSTOP);
            node.begin(new PostgresCommand.Stop(StopMode.FAST));
            node.await(p -> p.process() instanceof ServerProcess.NotAnswering n && n.stopping());

            node.begin(new PostgresCommand.Stop(StopMode.IMMEDIATE));

            assertThat(node.ended()).isInstanceOf(ServerTask.Succeeded.class);
            assertThat(node.control.observe().isDown()).isTrue();
            assertThat(node.control.processes().find()).isEmpty();
        }
    }

    /// `SlowStop` in the core tells the two parts of a stop apart by this.
    @Test
    void theControlFileTellsWhetherAStopWaitsForASessionOrForAStandby() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            try (Connection stopped = node.connect();
                    Connection other = node.connect();
                    Connection standby = silentStandby(node)) {
                assertThat(standby.isClosed()).isFalse();
                int backend = stopped.unwrap(PGConnection.class).getBackendPID();
                PosixKill.signal(backend, PosixKill.SIGSTOP);

                node.begin(new PostgresCommand.Stop(StopMode.FAST));
                awaitEnd(other);
                assertThat(state(node.control.observe())).isEqualTo(ControlState.IN_PRODUCTION);

                PosixKill.signal(backend, PosixKill.SIGCONT);
                LocalPostgres seen = node.await(p -> state(p) == ControlState.SHUT_DOWN);
                assertThat(seen.isDown()).isFalse();
            }
            assertThat(node.ended()).isInstanceOf(ServerTask.Succeeded.class);
        }
    }

    private static @Nullable ControlState state(LocalPostgres seen) {
        ControlData control = seen.control();
        return control == null ? null : control.state();
    }

    /// It takes what little WAL there is from now on, and never says how far it has come.
    private static Connection silentStandby(TestInstance node) throws SQLException {
        String end = node.query("SELECT pg_current_wal_flush_lsn()");
        Properties properties = new Properties();
        properties.setProperty("user", "replicator");
        properties.setProperty("password", "rep:secret");
        properties.setProperty("replication", "true");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("assumeMinServerVersion", "15");
        Connection connection =
                DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:%d/postgres"
                                .formatted(node.settings.listen().port()),
                        properties);
        var _ =
                connection
                        .unwrap(PGConnection.class)
                        .getReplicationAPI()
                        .replicationStream()
                        .physical()
                        .withStartPosition(LogSequenceNumber.valueOf(end))
                        .start();
        return connection;
    }

    /// Waits until the server ends a session.
    private static void awaitEnd(Connection session) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.execute("SELECT pg_sleep(30)");
            throw new AssertionError("the session was not ended");
        } catch (SQLException ended) {
            assertThat(ended.getSQLState()).isIn("57P01", "08006", "08003");
        }
    }

    @Test
    void usersAndHookRunOnceAfterInitdbAndNoPasswordReachesTheLog() throws Exception {
        Path proof = root.resolve("proof");
        Bootstrap bootstrap =
                new Bootstrap(
                        List.of("local all all trust", "host all all 127.0.0.1/32 scram-sha-256"),
                        List.of(new BootstrapUser("app", "app secret", List.of("createdb"))),
                        "/bin/sh -c 'echo \"$PGPASSFILE $1\" >> " + proof + "' hook");
        TreeMap<String, String> loud = new TreeMap<>();
        loud.put("log_statement", "all");
        loud.put("log_min_duration_statement", "0");
        try (TestInstance node =
                new TestInstance(
                        root,
                        "node-a",
                        s -> TestInstance.parameters(loud).apply(s).withBootstrap(bootstrap))) {
            node.bootstrap();
            node.succeed(new PostgresCommand.Provision());

            assertThat(Files.readAllLines(proof))
                    .singleElement()
                    .asString()
                    .endsWith(
                            "user=postgres host=127.0.0.1 port="
                                    + node.settings.listen().port()
                                    + " dbname=postgres");
            assertThat(node.query("SELECT rolcreatedb::text FROM pg_roles WHERE rolname = 'app'"))
                    .isEqualTo("true");
            assertThat(Files.readString(node.settings.stateDirectory().resolve("postgres.log")))
                    .contains("statement:")
                    .doesNotContain("secret")
                    .doesNotContain("SCRAM-SHA-256$");
        }
    }

    @Test
    void theUnixSocketServesWhereTcpIsClosed() throws Exception {
        try (TestInstance node =
                new TestInstance(root, "node-a", s -> s.withLocalAccess(LocalAccess.UNIX_SOCKET))) {
            node.succeed(new PostgresCommand.Initdb());
            Files.writeString(
                    node.settings.dataDirectory().resolve("pg_hba.conf"), "local all all trust\n");
            node.succeed(new PostgresCommand.StartAsPrimary());
            node.succeed(new PostgresCommand.Provision());
        }
    }

    @Test
    void aFileOfTheUsersStandsInForTheOriginalAndGivesWayToWhatIsManaged() throws Exception {
        Path custom = Files.writeString(root.resolve("it's.conf"), "work_mem = 3MB\nport = 1\n");
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.control.configure(TestInstance.config(Map.of(), custom.toString()));
            node.bootstrap();
            assertThat(node.query("SHOW work_mem")).isEqualTo("3MB");
            Files.writeString(custom, "work_mem = 5MB\n");
            node.query("SELECT pg_reload_conf()");
            node.await(_ -> "5MB".equals(shown(node)));
            node.control.configure(TestInstance.config(new TreeMap<>()));
            node.await(_ -> "4MB".equals(shown(node)));
        }
    }

    @Test
    void neitherAMissingSocketDirectoryNorTheLockOfADeadServerKeepsOneFromStarting()
            throws Exception {
        Path sockets = root.resolve("run/sockets");
        TreeMap<String, String> places =
                new TreeMap<>(Map.of("unix_socket_directories", sockets.toString()));
        Process other = new ProcessBuilder("sleep", "600").start();
        try (TestInstance node =
                new TestInstance(root, "node-a", TestInstance.parameters(places))) {
            node.bootstrap();
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            Files.delete(sockets);
            node.succeed(new PostgresCommand.StartAsPrimary());
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            // Its pid has gone to another program.
            String lock =
                    "%d\n%s\n".formatted(other.pid(), node.settings.dataDirectory().toString());
            Path socketLock =
                    sockets.resolve(".s.PGSQL." + node.settings.listen().port() + ".lock");
            Files.writeString(socketLock, lock);
            node.succeed(new PostgresCommand.StartAsPrimary());
            // The server was killed, or has lost power, before it had written its lock files.
            for (String unwritten : List.of("", "\0".repeat(64))) {
                node.succeed(new PostgresCommand.Stop(StopMode.FAST));
                Files.writeString(socketLock, unwritten);
                Files.writeString(
                        node.settings.dataDirectory().resolve("postmaster.pid"), unwritten);
                node.succeed(new PostgresCommand.StartAsPrimary());
            }
        } finally {
            other.destroyForcibly();
        }
    }

    /// It writes on until it notices, for up to a minute.
    @Test
    void aServerWhoseLockFileIsGoneIsNotTakenForDown() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            long server = postmaster(node);
            node.control.close();
            Files.delete(node.settings.dataDirectory().resolve("postmaster.pid"));
            try (TestInstance next = node.successor(UnaryOperator.identity())) {
                assertThat(next.control.observe().isDown()).isFalse();
                next.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
                assertThat(ProcessHandle.of(server).map(ProcessHandle::isAlive).orElse(false))
                        .isFalse();
            }
        }
    }

    @Test
    void aDatabaseThatIsNotThereYetIsNoReasonToStayOutside() throws Exception {
        try (TestInstance node =
                new TestInstance(
                        root,
                        "node-a",
                        s -> s.withLocalAccess(new LocalAccess(false, false, "ops")))) {
            node.bootstrap();
            node.query("CREATE DATABASE ops");
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.succeed(new PostgresCommand.StartAsPrimary());
            node.await(_ ->
                    "ops"
                            .equals(
                                    one(
                                            node,
                                            "SELECT datname FROM pg_stat_activity"
                                                    + " WHERE application_name = 'tamada'"
                                                    + " LIMIT 1")));
        }
    }

    private static String shown(TestInstance node) {
        return one(node, "SHOW work_mem");
    }

    private static String one(TestInstance node, String question) {
        try {
            return node.query(question);
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    @Test
    void programsMayHaveNamesOfTheirOwn() throws Exception {
        Path bin = Files.createDirectory(root.resolve("bin"));
        Map<String, String> names =
                Map.of("initdb", "initdb-custom", "pg_controldata", "controldata");
        for (String program : List.of("postgres", "initdb", "pg_controldata")) {
            Files.createSymbolicLink(
                    bin.resolve(names.getOrDefault(program, program)),
                    TestInstance.BIN.resolve(program));
        }
        try (TestInstance node =
                new TestInstance(
                        root,
                        "node-a",
                        s -> s.withBinaries(new InstanceSettings.PostgresBinaries(bin, names)))) {
            node.succeed(new PostgresCommand.Initdb());
            node.succeed(new PostgresCommand.StartAsPrimary());
            node.succeed(new PostgresCommand.Provision());
            assertThat(node.query("SELECT 1")).isEqualTo("1");
        }
    }

    @Test
    void aRefusedSuperuserIsNamedWithTheReason() throws Exception {
        TestInstance first = new TestInstance(root, "node-a");
        first.bootstrap();
        DatabaseRoles wrong =
                new DatabaseRoles(
                        DatabaseRole.of("postgres", "mistyped"),
                        first.settings.roles().replication(),
                        null);
        try (TestInstance second = first.successor(TestInstance.roles(wrong))) {
            second.begin(new PostgresCommand.StartAsPrimary());
            LocalPostgres seen =
                    second.await(p ->
                            p.task() instanceof ServerTask.Running running
                                    && running.progress().contains("refuses"));
            assertThat(((ServerTask.Running) seen.task()).progress())
                    .contains("\"postgres\" (postgresql.authentication.superuser)")
                    .contains("password authentication failed")
                    .doesNotContain("mistyped");
        }
    }

    @Test
    void foreignDirectoriesAreRefusedWithTheCure() throws Exception {
        assertThat(refusal(Path.of("/usr/lib/postgresql")))
                .contains("belongs to user root")
                .contains("change the owner");

        Path stranger = Files.createDirectory(root.resolve("stranger"));
        Files.writeString(stranger.resolve("letter.txt"), "dear diary");
        assertThat(refusal(stranger)).contains("chmod 0700");
        DataDirectories.close(stranger);
        assertThat(refusal(stranger)).contains("not a PostgreSQL data directory");

        Files.writeString(stranger.resolve("PG_VERSION"), "9.6\n");
        assertThat(refusal(stranger))
                .contains("initialized by PostgreSQL 9.6")
                .contains("pg_upgrade");
        try (TestInstance node =
                new TestInstance(root, "node-b", s -> s.withDataDirectory(stranger))) {
            assertThat(node.fail(new PostgresCommand.Initdb())).contains("not empty");
            assertThat(stranger.resolve("letter.txt")).exists();
        }
    }

    /// Debian keeps it elsewhere. On empty files the server would let nobody in.
    @Test
    void aServerWhoseConfigurationIsNotWhereItIsLookedForIsNotTakenUp() throws Exception {
        InstanceSettings settings = TestInstance.settings(root, "node-a", 1);
        InitdbTemplate.copyInto(settings);
        StateDirectory state = new StateDirectory(settings.stateDirectory());
        assertThat(OriginalConfiguration.whyIncomplete(settings, state)).isNull();
        Files.delete(settings.dataDirectory().resolve("postgresql.conf"));
        assertThat(OriginalConfiguration.whyIncomplete(settings, state))
                .contains("postgresql.config_dir");
    }

    private String refusal(Path directory) throws Exception {
        try (TestInstance node =
                new TestInstance(root, "node-a", s -> s.withDataDirectory(directory))) {
            return ((DataDirectory.Unusable) node.control.observe().directory()).reason();
        }
    }

    @Test
    void aFailedStartSaysTheServersLastWords() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.succeed(new PostgresCommand.Initdb());
            Files.writeString(
                    node.settings.dataDirectory().resolve("postgresql.base.conf"),
                    "work_mem = nonsense\n");

            assertThat(node.fail(new PostgresCommand.StartAsPrimary())).contains("work_mem");
            node.fail(new PostgresCommand.StartAsPrimary());
            assertThat(((ServerTask.Failed) node.control.observe().task()).attempt()).isEqualTo(2);
        }
    }

    @Test
    void aServerWhoseLoginsAreSlowIsStartedAndProvisioned() throws Exception {
        try (TestInstance node =
                new TestInstance(
                        root, "node-a", TestInstance.parameters(Map.of("post_auth_delay", "4")))) {
            node.succeed(new PostgresCommand.Initdb());
            node.succeed(new PostgresCommand.StartAsPrimary());
            node.succeed(new PostgresCommand.Provision());
            assertThat(node.awaitStatus(_ -> true).inRecovery()).isFalse();
        }
    }

    @Test
    void afterPgResetwalOnlyTheOnlyCopyIsStarted() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            node.query("CREATE TABLE kept AS SELECT 42 AS n");
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            Process reset =
                    new ProcessBuilder(
                                    node.settings.binary("pg_resetwal").toString(),
                                    node.settings.dataDirectory().toString())
                            .start();
            assertThat(reset.waitFor()).isZero();

            assertThat(node.fail(new PostgresCommand.StartAsStandby(null)))
                    .contains(
                            "reset by pg_resetwal", "reinit --member node-a", "troubleshooting.md");

            node.control.onlyCopyWhile(() -> true);
            node.succeed(new PostgresCommand.StartAsStandby(null));
            assertThat(node.query("SELECT n FROM kept WHERE pg_is_in_recovery()")).isEqualTo("42");
        }
    }

    @Test
    void aForkedCopyIsNotStartedUntilTheOperatorAllowsIt() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            var _ = node.control.begin(new PostgresCommand.MarkForked());

            Path marker = node.settings.dataDirectory().resolve("tamada.forked");
            var _ = node.await(_ -> Files.exists(marker));
            assertThat(node.fail(new PostgresCommand.StartAsStandby(null)))
                    .contains("reinit --member node-a", "remove " + marker);
            assertThat(node.fail(new PostgresCommand.Rewind(node.name, node.upstream())))
                    .contains("same timeline");

            Files.delete(marker);
            node.succeed(new PostgresCommand.StartAsStandby(null));
        }
    }

    @Test
    void aNewInstanceThatWasPromotedByHandNeverCountsAsUnusedAgain() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.succeed(new PostgresCommand.Initdb());
            node.succeed(new PostgresCommand.StartAsStandby(null));
            assertThat(node.query("SELECT pg_promote()")).isEqualTo("t");
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.succeed(new PostgresCommand.StartAsStandby(null));
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));

            assertThat(node.control.observe().directory())
                    .isInstanceOfSatisfying(
                            DataDirectory.Ready.class,
                            ready -> assertThat(ready.unused()).isFalse());
        }
    }

    static long postmaster(TestInstance node) throws Exception {
        return Objects.requireNonNull(PostmasterPid.read(node.settings.dataDirectory())).pid();
    }

    /// A backend that computes and never looks up.
    private static Thread busyBackend(TestInstance node) {
        return Thread.ofVirtual()
                .start(() -> {
                    try (Connection connection = node.connect();
                            Statement statement = connection.createStatement()) {
                        statement.execute("DO $$ BEGIN LOOP END LOOP; END $$");
                    } catch (SQLException killed) {
                        assertThat(killed.getSQLState()).startsWith("08");
                    }
                });
    }

    private static long awaitBusyBackend(TestInstance node) throws Exception {
        String pid = "";
        for (int attempt = 0; attempt < 500 && pid.isEmpty(); attempt++) {
            pid =
                    node.query(
                            "SELECT pid FROM pg_stat_activity WHERE state = 'active' AND query LIKE"
                                    + " 'DO %'");
        }
        return Long.parseLong(pid);
    }
}
