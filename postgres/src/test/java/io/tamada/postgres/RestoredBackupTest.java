package io.tamada.postgres;

import static io.tamada.postgres.LinuxPostgresControlTest.postmaster;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.DataDirectory.Backup;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.os.PosixKill;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Data directories that come from a backup or a snapshot, on real PostgreSQL.
@Unprivileged
@Tag("slow")
class RestoredBackupTest {

    @TempDir Path root;
    private Path archive;

    @BeforeEach
    void nameTheArchive() {
        archive = root.resolve("archive");
    }

    /// A node with an archive, which takes something once its directory is there.
    private TestInstance archiving(String name) throws Exception {
        return new TestInstance(
                root,
                name,
                TestInstance.parameters(
                        Map.of(
                                "archive_mode",
                                "on",
                                "archive_command",
                                "test -d " + archive + " && cp %p " + archive + "/%f")));
    }

    private static DataDirectory.Ready ready(TestInstance node) {
        return (DataDirectory.Ready) node.control.observe().directory();
    }

    private void run(String... command) throws Exception {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve("tool.log").toFile())
                        .start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(() -> String.join(" ", List.of(command))).isZero();
    }

    @Test
    void aBackupRecoversFromTheArchiveUpToItsTargetAndThenLeads() throws Exception {
        Files.createDirectory(archive);
        try (TestInstance a = archiving("node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            a.query("CREATE TABLE t (what text)");
            run(
                    TestInstance.BIN.resolve("pg_basebackup").toString(),
                    "--dbname=postgresql://replicator:rep%3Asecret@127.0.0.1:"
                            + a.upstream().port(),
                    "--pgdata=" + b.settings.dataDirectory(),
                    "--checkpoint=fast",
                    "--wal-method=none",
                    "--no-sync");
            a.query("INSERT INTO t VALUES ('wanted')");
            a.query("SELECT pg_create_restore_point('here')");
            a.query("INSERT INTO t VALUES ('too late')");
            String last = a.query("SELECT pg_walfile_name(pg_switch_wal())");
            a.await(_ -> Files.exists(archive.resolve(last)));

            Path data = b.settings.dataDirectory();
            b.await(p -> p.directory() instanceof DataDirectory.Ready);
            assertThat(ready(b).backup()).isEqualTo(Backup.PLAIN);
            Files.writeString(
                    data.resolve("postgresql.auto.conf"),
                    """
                    restore_command = 'cp "%s/%%f" %%p'
                    recovery_target_name = 'here'
                    recovery_target_action = promote
                    """
                            .formatted(archive),
                    StandardOpenOption.APPEND);
            Files.createFile(data.resolve("recovery.signal"));
            b.await(_ -> ready(b).backup() == Backup.TO_TARGET);

            b.succeed(new PostgresCommand.StartAsPrimary());

            assertThat(b.query("SELECT string_agg(what, ',') FROM t")).isEqualTo("wanted");
            assertThat(b.file("postgresql.auto.conf")).doesNotContain("restore_command", "here");
            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            assertThat(ready(b).backup()).isEqualTo(Backup.NONE);
            // It has recovered, and does not do so again.
            b.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(b.awaitStatus(s -> !s.inRecovery()).timeline()).isEqualTo(new Timeline(2));
        }
    }

    @Test
    void aFormerPrimaryThatWasSetBackFollowsAsItIsAndSettlesItsDebtToTheArchive() throws Exception {
        try (TestInstance a = archiving("node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            a.query("CREATE TABLE t (what text)");
            b.join(a);
            String owed = a.query("SELECT pg_walfile_name(pg_switch_wal())");
            a.query("INSERT INTO t VALUES ('before')");
            Path data = a.settings.dataDirectory();
            kill(a);
            run("cp", "-a", data.toString(), root.resolve("snapshot").toString());
            a.succeed(new PostgresCommand.StartAsPrimary());
            a.query("INSERT INTO t VALUES ('after')");
            Lsn written = Lsn.parse(a.query("SELECT pg_current_wal_flush_lsn()"));
            b.awaitStatus(s -> !s.position().isBefore(written));
            kill(a);
            b.succeed(new PostgresCommand.Promote(new Timeline(2)));

            // At once: the agent looks into it, and tries its disk.
            Files.move(data, root.resolve("lost"));
            Files.move(root.resolve("snapshot"), data);
            a.await(p ->
                    p.directory() instanceof DataDirectory.Ready ready
                            && ready.control().state() == ControlState.IN_PRODUCTION);
            a.succeed(new PostgresCommand.Rewind(b.name, b.upstream()));
            assertThat(a.settings.stateDirectory().resolve("pg_rewind.log")).doesNotExist();
            b.begin(new PostgresCommand.CreateSlot("node_a"));
            b.awaitStatus(s -> !s.slots().isEmpty());
            a.succeed(new PostgresCommand.StartAsStandby(b.upstream()));
            // The standby first streams the rest of the first timeline.
            a.awaitStatus(s -> s.streaming() && new Timeline(2).equals(s.timeline()));
            a.awaitAnswer("SELECT string_agg(what, ',') FROM t", "before,after");

            assertThat(a.query("SHOW wal_keep_size")).isEqualTo("1000TB");
            Files.createDirectory(archive);
            a.await(_ -> Files.exists(archive.resolve(owed)));
            a.awaitAnswer("SHOW wal_keep_size", "128MB");
        }
    }

    @Test
    void aPromotionEndsTheRetentionOfAllWalEvenIfTheArchiveHangs() throws Exception {
        Path hangs = root.resolve("hangs");
        Path waiting = root.resolve("waiting");
        String command =
                "while test -e %s; do touch %s; sleep 0.1; done; false".formatted(hangs, waiting);
        Map<String, String> parameters = Map.of("archive_mode", "on", "archive_command", command);
        try (TestInstance a =
                new TestInstance(root, "node-a", TestInstance.parameters(parameters))) {
            a.bootstrap();
            a.query("SELECT pg_switch_wal()");
            a.succeed(new PostgresCommand.Stop(StopMode.FAST));
            Files.createFile(hangs);
            try {
                a.succeed(new PostgresCommand.StartAsStandby(null));
                a.await(_ -> Files.exists(waiting));
                assertThat(a.query("SHOW wal_keep_size")).isEqualTo("1000TB");

                a.succeed(new PostgresCommand.Promote(new Timeline(2)));

                a.awaitAnswer("SHOW wal_keep_size", "128MB");
            } finally {
                Files.delete(hangs);
            }
        }
    }

    private static void kill(TestInstance node) throws Exception {
        PosixKill.signal(postmaster(node), PosixKill.SIGKILL);
        node.await(LocalPostgres::isDown);
    }

    /// The leader has come to allow more, and this node's own settings do not say so.
    @Test
    void aStandbyWhoseReplayWaitsForMoreConnectionsSaysSoAndHasThemWhenStartedAnew()
            throws Exception {
        try (TestInstance a = new TestInstance(root, "node-a");
                TestInstance b = new TestInstance(root, "node-b")) {
            a.bootstrap();
            b.join(a);
            a.control.configure(
                    TestInstance.config(new TreeMap<>(Map.of("max_connections", "120"))));
            a.succeed(new PostgresCommand.Stop(StopMode.FAST));
            a.succeed(new PostgresCommand.StartAsPrimary());
            ServerStatus paused = b.awaitStatus(s -> s.whyReplayWaits() != null);
            assertThat(paused.whyReplayWaits()).contains("max_connections");

            b.succeed(new PostgresCommand.Stop(StopMode.FAST));
            b.succeed(new PostgresCommand.StartAsStandby(a.upstream()));

            assertThat(b.awaitStatus(ServerStatus::streaming).whyReplayWaits()).isNull();
            assertThat(b.query("SHOW max_connections")).isEqualTo("120");
        }
    }
}
