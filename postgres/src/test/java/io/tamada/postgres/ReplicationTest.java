package io.tamada.postgres;

import static io.tamada.postgres.LinuxPostgresControlTest.postmaster;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.config.ServerTuning;
import io.tamada.postgres.diverged.KeptWal;
import io.tamada.postgres.diverged.KeptWalStore;
import io.tamada.postgres.files.StateDirectory;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRoles;
import io.tamada.postgres.tuning.NodeResources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes on real PostgreSQL.
@Unprivileged
@Tag("slow")
class ReplicationTest {

    @TempDir Path root;

    @Test
    void aCloneStreamsThroughItsOwnSlotAndIsAMember() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            // It had begun to create the cluster as well, and its claim ran out meanwhile.
            b.succeed(new PostgresCommand.Initdb());
            assertThat(ready(b).unused()).isTrue();
            // While there was no leader, it has also run as a standby.
            b.succeed(new PostgresCommand.StartAsStandby(null));
            b.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            assertThat(ready(b).unused()).isTrue();
            b.join(a);

            assertThat(ready(b).unused()).isFalse();
            ServerStatus standby = Objects.requireNonNull(b.control.observe().status());
            assertThat(standby.upstream()).isEqualTo(a.upstream());
            assertThat(standby.timeline()).isEqualTo(Timeline.FIRST);
            ServerStatus primary =
                    a.awaitStatus(s ->
                            s.replication().size() == 1
                                    && s.replication()
                                            .getFirst()
                                            .applicationName()
                                            .equals("node-b"));
            assertThat(primary.slots())
                    .singleElement()
                    .satisfies(slot -> assertThat(slot.name()).isEqualTo("node_b"));
            assertThat(primary.replication())
                    .singleElement()
                    .satisfies(row -> {
                        assertThat(row.applicationName()).isEqualTo("node-b");
                        assertThat(row.user()).isEqualTo("replicator");
                    });
            assertThat(ready(b).knownHere()).isTrue();
            assertThat(ready(b).standbySignal()).isTrue();
            assertThat(b.file("postgresql.conf")).doesNotContain("secret");
            assertThat(b.fail(new PostgresCommand.Clone(a.name, a.upstream()))).contains("running");
        }
    }

    @Test
    void aCopyIsCompressedOnItsWayAndMadeByOptionsThatItsProgramsKnow() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a")) {
            DatabaseRole plain = a.settings.roles().replication();
            DatabaseRoles roles =
                    new DatabaseRoles(
                            a.settings.roles().superuser(),
                            new DatabaseRole(
                                    plain.name(),
                                    plain.password(),
                                    new TreeMap<>(Map.of("sslnegotiation", "postgres"))),
                            null);
            a.bootstrap();
            a.query("ALTER SYSTEM SET log_replication_commands = on");
            a.query("SELECT pg_reload_conf()");
            a.awaitAnswer("SHOW log_replication_commands", "on");
            try (TestInstance b =
                    new TestInstance(
                            root,
                            "node-b",
                            settings ->
                                    TestInstance.basebackup("--no-sync", "--compress=server-gzip")
                                            .apply(TestInstance.roles(roles).apply(settings)))) {
                b.join(a);
                assertThat(new StateDirectory(a.settings.stateDirectory()).serverLog())
                        .content()
                        .containsPattern("BASE_BACKUP.*COMPRESSION 'gzip'");
            }
        }
    }

    @Test
    void aStandbyThatReplaysItsOwnWalDoesNotPassForOneThatHasNoMore() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            a.query("CREATE TABLE t (who text)");
            b.join(a);
            assertThat(b.awaitStatus(_ -> true).replaysOwn()).isFalse();
            b.query("ALTER SYSTEM SET recovery_min_apply_delay = '1h'");
            b.query("SELECT pg_reload_conf()");
            b.awaitAnswer("SHOW recovery_min_apply_delay", "1h");
            a.query("INSERT INTO t VALUES ('acknowledged')");
            Lsn committed = Lsn.parse(a.query("SELECT pg_current_wal_flush_lsn()"));
            b.awaitStatus(s -> !s.position().isBefore(committed));

            // The same postmaster, which starts its processes anew.
            long receiver = Long.parseLong(b.query("SELECT pid FROM pg_stat_wal_receiver"));
            PosixKill.signal(receiver, PosixKill.SIGKILL);
            ServerStatus crashed = b.awaitStatus(s -> s.received() == null);
            assertThat(crashed.replaysOwn()).isTrue();
            assertThat(crashed.position()).isLessThan(committed);

            b.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            b.succeed(new PostgresCommand.StartAsStandby(null));
            ServerStatus started = b.awaitStatus(_ -> true);
            assertThat(started.replaysOwn()).isTrue();
            assertThat(started.position()).isLessThan(committed);

            // Nobody sends it anything, and yet it is to find out that there is no more.
            b.query("ALTER SYSTEM RESET recovery_min_apply_delay");
            b.query("SELECT pg_reload_conf()");
            ServerStatus told = b.awaitStatus(s -> !s.replaysOwn());
            assertThat(told.received()).isNull();
            assertThat(told.position()).isGreaterThanOrEqualTo(committed);

            diesInTheMiddleOfARecord(a, b);
        }
    }

    /// What the standby has received of the record belongs to nobody's history.
    private static void diesInTheMiddleOfARecord(TestInstance a, TestInstance b) throws Exception {
        b.begin(new PostgresCommand.Follow(a.upstream()));
        Lsn before = b.awaitStatus(ServerStatus::streaming).position();
        Thread writer =
                Thread.ofPlatform()
                        .start(() -> {
                            try {
                                a.query(
                                        "SELECT length(pg_logical_emit_message(false, '',"
                                                + " repeat('x', 60000000))::text)");
                            } catch (Exception died) {
                                // As it is meant to.
                            }
                        });
        // The agent looks once a second; by then the whole record may have come.
        b.query(
                ("DO $$ BEGIN WHILE pg_last_wal_receive_lsn() - '%s' < 1048576"
                                + " LOOP PERFORM pg_sleep(0.001); END LOOP; END $$")
                        .formatted(before));
        a.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
        writer.join();
        ServerStatus left = b.awaitStatus(s -> s.replay() == ServerStatus.Replay.COMPLETE);
        assertThat(left.received()).isGreaterThan(left.replayed());
    }

    @Test
    void slotsComeAndGo() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a")) {
            a.bootstrap();
            a.begin(new PostgresCommand.CreateSlot("node_x"));
            a.begin(new PostgresCommand.CreateSlot("node_x"));
            ServerStatus with = a.awaitStatus(s -> !s.slots().isEmpty());
            assertThat(with.slots().getFirst().restartLsn()).isNotNull();
            a.begin(new PostgresCommand.DropSlot("node_x"));
            a.awaitStatus(s -> s.slots().isEmpty());
        }
    }

    @Test
    void aDivergedFormerPrimaryIsRewoundAndStreams() throws Exception {
        // Closed until it has died.
        Path archive = root.resolve("archive");
        SortedMap<String, String> archiving =
                new TreeMap<>(
                        Map.of(
                                "archive_mode",
                                "on",
                                "archive_command",
                                "test -d " + archive + " && cp %p " + archive + "/%f"));
        try (TestInstance a = new TestInstance(root, "node-a", TestInstance.parameters(archiving));
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            a.query("CREATE TABLE t (who text)");
            b.join(a);
            b.begin(new PostgresCommand.Stop(StopMode.FAST));
            b.ended();
            // Nobody but the former primary has this.
            a.query("INSERT INTO t VALUES ('lost')");
            String segment = a.query("SELECT pg_walfile_name(pg_switch_wal())");
            Files.createDirectory(archive);
            PosixKill.signal(postmaster(a), PosixKill.SIGKILL);
            a.await(LocalPostgres::isDown);
            b.succeed(new PostgresCommand.StartAsStandby(null));
            b.succeed(new PostgresCommand.Promote(new Timeline(2)));
            b.query("INSERT INTO t VALUES ('kept')");
            assertThat(ready(a).control().state()).isEqualTo(ControlState.IN_PRODUCTION);

            a.control.configure(TestInstance.config(Map.of("restore_command", "false"), null));
            a.succeed(new PostgresCommand.Rewind(b.name, b.upstream()));
            assertThat(archive.resolve(segment)).exists();
            KeptWal kept = new KeptWalStore(a.settings.stateDirectory()).list().getFirst();
            assertThat(kept.directory().resolve(segment)).content(ISO_8859_1).contains("lost");
            assertThat(ready(a).standbySignal()).isTrue();
            b.begin(new PostgresCommand.CreateSlot("node_a"));
            b.awaitStatus(s -> !s.slots().isEmpty());
            a.succeed(new PostgresCommand.StartAsStandby(b.upstream()));

            ServerStatus status = a.awaitStatus(ServerStatus::streaming);
            assertThat(status.timeline()).isEqualTo(new Timeline(2));
            assertThat(status.history().current()).isEqualTo(new Timeline(2));
            assertThat(a.query("SELECT string_agg(who, ',') FROM t")).isEqualTo("kept");
        }
    }

    @Test
    void aCrashedPrimaryIsRewoundAfterItsMachineHasShrunk() throws Exception {
        try (TestInstance crashed = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            crashed.bootstrap();
            b.join(crashed);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            crashed.query("CREATE TABLE lost ()");
            crashed.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            b.succeed(new PostgresCommand.StartAsStandby(null));
            b.succeed(new PostgresCommand.Promote(new Timeline(2)));

            var tuning = new ClusterConfig.TuningSettings(true, 0, "");
            long large = 16L << 20;
            var before = new NodeResources(large, "", 2, large, large, large, 0, large, false);
            Json.MAPPER.writeValue(
                    crashed.settings.stateDirectory().resolve("tuning.json").toFile(),
                    new ServerTuning.Measurement(tuning, before));
            var parameters = new TreeMap<>(crashed.settings.parameters());
            parameters.remove("shared_buffers");
            try (TestInstance a = crashed.successor(it -> it.withParameters(parameters))) {
                ClusterConfig config = TestInstance.config(new TreeMap<>());
                a.control.configure(config.withPostgres(config.postgres().withTuning(tuning)));
                a.succeed(new PostgresCommand.Rewind(b.name, b.upstream()));
            }
        }
    }

    @Test
    void aRewindLeavesACrashedStandbyOnTheSourcesTimelineAlone() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            a.query("CREATE TABLE t (who text)");
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            a.query("INSERT INTO t VALUES ('later')");

            b.succeed(new PostgresCommand.Rewind(a.name, a.upstream()));

            assertThat(ready(b).control().state()).isEqualTo(ControlState.IN_ARCHIVE_RECOVERY);
            Lsn written = Lsn.parse(a.query("SELECT pg_current_wal_flush_lsn()"));
            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
            b.awaitStatus(s -> s.replayed() != null && !s.replayed().isBefore(written));
            assertThat(b.query("SELECT who FROM t")).isEqualTo("later");
        }
    }

    @Test
    void aRewindThatCannotBeginLeavesTheInstanceAsItWas() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            a.succeed(new PostgresCommand.Stop(StopMode.FAST));

            assertThat(a.fail(new PostgresCommand.Rewind(b.name, b.upstream())))
                    .contains("rewinder")
                    .contains("refused");
            assertThat(ready(a).standbySignal()).isFalse();
            b.succeed(new PostgresCommand.StartAsStandby(null));
            assertThat(a.fail(new PostgresCommand.Rewind(b.name, b.upstream())))
                    .contains("is a standby, not the leader");
            assertThat(a.control.observe().task())
                    .as("a source that is not ready uses up no attempt")
                    .isInstanceOfSatisfying(
                            ServerTask.Failed.class, it -> assertThat(it.attempt()).isOne());
            a.control.configure(
                    Objects.requireNonNull(
                            ClusterConfigCodec.decode(
                                    Bytes.utf8(
                                            "{\"standby_cluster\": {\"restore_command\": \"x\"}}"),
                                    _ -> {})));
            a.succeed(new PostgresCommand.StartAsPrimary());
            // pg_rewind reads the command there, of a site that was demoted.
            assertThat(a.file("postgresql.conf")).contains("restore_command = 'x'");
        }
    }

    @Test
    void aCloneThatWasCancelledIsNeverStartedAndIsBegunAnew() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a")) {
            a.bootstrap();
            TestInstance slow =
                    new TestInstance(
                            root, "node-b", TestInstance.basebackup("--no-sync", "--max-rate=1M"));
            slow.begin(new PostgresCommand.Clone(a.name, a.upstream()));
            slow.await(p -> p.directory() instanceof DataDirectory.Interrupted);
            slow.await(p -> Files.exists(slow.settings.dataDirectory().resolve("base")));

            slow.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            assertThat(slow.control.observe().directory())
                    .isEqualTo(new DataDirectory.Interrupted("clone"));
            assertThat(slow.fail(new PostgresCommand.StartAsPrimary())).contains("clone");

            try (TestInstance b = slow.successor(TestInstance.basebackup("--no-sync"))) {
                assertThat(b.control.observe().directory())
                        .isInstanceOf(DataDirectory.Interrupted.class);
                b.join(a);
            }
        }
    }

    @Test
    void aWrongReplicationPasswordNamesTheRole() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a")) {
            a.bootstrap();
            DatabaseRoles right = a.settings.roles();
            DatabaseRoles wrong =
                    new DatabaseRoles(
                            right.superuser(),
                            DatabaseRole.of("replicator", "mistyped"),
                            right.rewind());
            try (TestInstance b = new TestInstance(root, "node-b", TestInstance.roles(wrong))) {
                assertThat(b.fail(new PostgresCommand.Clone(a.name, a.upstream())))
                        .contains("\"replicator\" (postgresql.authentication.replication)")
                        .doesNotContain("mistyped");
                assertThat(b.control.observe().directory()).isEqualTo(new DataDirectory.Empty());
            }
        }
    }

    @Test
    void anInstanceInTheWayIsReplacedOnlyWhenAsked() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            InitdbTemplate.copyInto(b.settings);
            // A server has run on it, so it may hold something.
            Files.createFile(b.settings.dataDirectory().resolve("postmaster.opts"));
            assertThat(b.fail(new PostgresCommand.Clone(a.name, a.upstream())))
                    .contains("not empty");

            b.succeed(new PostgresCommand.WipeAndClone(a.name, a.upstream()));

            assertThat(ready(b).control().system()).isEqualTo(ready(a).control().system());
            assertThat(ready(b).standbySignal()).isTrue();
        }
    }

    @Test
    void aStandbyThatCannotBecomeConsistentCanBeStopped() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.succeed(new PostgresCommand.Clone(a.name, a.upstream()));
            a.succeed(new PostgresCommand.Stop(StopMode.FAST));
            Path wal = b.settings.dataDirectory().resolve("pg_wal");
            DurableFiles.deleteTree(wal);
            Files.createDirectories(wal.resolve("archive_status"));
            b.begin(new PostgresCommand.StartAsStandby(a.upstream()));
            b.await(p ->
                    p.process() instanceof ServerProcess.NotAnswering
                            && p.task() instanceof ServerTask.Running running
                            && running.progress().startsWith("starting:"));

            b.begin(new PostgresCommand.Stop(StopMode.FAST));

            assertThat(b.ended()).isInstanceOf(ServerTask.Succeeded.class);
            assertThat(b.control.observe().isDown()).isTrue();
        }
    }

    @Test
    void aStandbyFollowsAnotherUpstreamByReloadAndKeepsItsTimelineInMind() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b");
                TestInstance c = new TestInstance(root, "node-c")) {
            a.bootstrap();
            b.join(a);
            c.join(a);
            String started = c.awaitStatus(s -> true).postmasterStart();
            a.succeed(new PostgresCommand.Stop(StopMode.FAST));
            // Timelines 2 and 3 were begun elsewhere, by primaries that have left no trace here.
            b.succeed(new PostgresCommand.Promote(new Timeline(4)));
            b.begin(new PostgresCommand.CreateSlot("node_c"));
            b.awaitStatus(s -> !s.slots().isEmpty());

            c.begin(new PostgresCommand.Follow(b.upstream()));
            ServerStatus after =
                    c.awaitStatus(s -> s.streaming() && s.timeline().equals(new Timeline(4)));
            assertThat(after.upstream()).isEqualTo(b.upstream());
            assertThat(after.postmasterStart()).isEqualTo(started);

            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            ServerStatus alone = c.awaitStatus(s -> !s.streaming());
            assertThat(alone.timeline()).isEqualTo(new Timeline(4));

            b.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(b.awaitStatus(s -> !s.inRecovery()).timeline()).isEqualTo(new Timeline(4));
            c.succeed(new PostgresCommand.Stop(StopMode.FAST));
            c.succeed(new PostgresCommand.StartAsStandby(b.upstream()));
            c.awaitStatus(s -> s.streaming() && s.timeline().equals(new Timeline(4)));
        }
    }

    @Test
    void unknownAndBadParametersAreLeftOutAndControlledOnesWaitForARestart() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            TreeMap<String, String> parameters = new TreeMap<>();
            parameters.put("work_mem", "7MB");
            parameters.put("no_such_parameter", "1");
            parameters.put("random_page_cost", "cheap");
            parameters.put("my.own", "fine");
            parameters.put("max_connections", "50");
            node.control.configure(TestInstance.config(parameters));

            parameters.put("max_files_per_process", "900");
            node.control.configure(TestInstance.config(parameters));

            ServerStatus due = node.awaitStatus(s -> s.restart().changes().size() == 2);
            assertThat(due.restart().changes())
                    .containsEntry("max_connections", new PendingRestart.Change("100", "50"))
                    .containsEntry(
                            "max_files_per_process", new PendingRestart.Change("1000", "900"));
            node.awaitAnswer("SHOW work_mem", "7MB");
            assertThat(node.query("SHOW my.own")).isEqualTo("fine");
            assertThat(node.file("postgresql.conf"))
                    .doesNotContain("no_such_parameter")
                    .doesNotContain("random_page_cost");

            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.succeed(new PostgresCommand.StartAsPrimary());
            node.awaitStatus(s -> !s.pendingRestart());
            assertThat(node.query("SHOW max_connections")).isEqualTo("50");
        }
    }

    @Test
    void aStandbyIsStartedWithWhatItsControlFileDemands() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            TreeMap<String, String> high = new TreeMap<>();
            high.put("max_connections", "150");
            node.control.configure(TestInstance.config(high));
            node.bootstrap();
            node.succeed(new PostgresCommand.Stop(StopMode.FAST));
            node.control.configure(TestInstance.config(new TreeMap<>()));

            node.succeed(new PostgresCommand.StartAsStandby(null));

            assertThat(node.query("SHOW max_connections")).isEqualTo("150");
            assertThat(node.awaitStatus(s -> true).pendingRestart()).isTrue();
        }
    }

    @Test
    void aCopyOfAStandbyStreamsFromTheLeaderAndIsMovedToTheStandbyAndToNobodyByReload()
            throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b");
                TestInstance c = new TestInstance(root, "node-c")) {
            a.bootstrap();
            b.join(a);
            c.succeed(new PostgresCommand.Clone(b.name, b.upstream(), a.upstream()));
            a.awaitStatus(s -> s.slots().size() == 2);
            assertThat(b.awaitStatus(s -> true).slots()).isEmpty();
            c.succeed(new PostgresCommand.StartAsStandby(a.upstream()));
            String started = c.awaitStatus(ServerStatus::streaming).postmasterStart();

            b.begin(new PostgresCommand.CreateSlot("node_c"));
            b.awaitStatus(s -> !s.slots().isEmpty());
            c.begin(new PostgresCommand.Follow(b.upstream()));
            b.awaitStatus(s -> s.replication().size() == 1);
            ServerStatus cascading =
                    c.awaitStatus(s -> s.streaming() && b.upstream().equals(s.upstream()));
            assertThat(cascading.postmasterStart()).isEqualTo(started);
            a.query("CREATE TABLE passed_on ()");
            c.awaitAnswer("SELECT to_regclass('passed_on')", "passed_on");

            c.begin(new PostgresCommand.Follow(null));
            c.awaitStatus(s -> !s.streaming() && s.upstream() == null);
        }
    }

    @Test
    void aMemberThatIsNotToStreamLeavesNoSlotBehind() throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.succeed(new PostgresCommand.Clone(a.name, a.upstream(), null));
            b.succeed(new PostgresCommand.StartAsStandby(null));
            assertThat(b.awaitStatus(s -> true).upstream()).isNull();
            a.awaitStatus(s -> s.slots().isEmpty());
        }
    }

    private static DataDirectory.Ready ready(TestInstance node) {
        return (DataDirectory.Ready) node.control.observe().directory();
    }
}
