package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One of two repositories accepts connections and never responds, because its S3 server is frozen.
@Tag("slow")
@Thorough
class HangingRepositoryTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String COUNT = "SELECT count(*) FROM items";

    @SuppressWarnings("NullAway.Init")
    private BackedUpCluster backups;

    @Test
    void theSecondRepositoryCatchesUpAfterASwitchoverAndAFailover() throws Exception {
        startWithSecondInS3();
        backups.s3().process().signal(TestSignal.STOP);
        addSegments(2);
        backups.succeed("backup", "verify", "--second", "--no-wait");
        backups.succeed("backup", "create");
        backups.succeed("backup", "verify");
        assertThat(backups.run("doctor").output())
                .containsPattern("FAIL +WAL archive \\(second\\)")
                .containsPattern("OK +WAL archive:");
        backups.succeed("switchover", "--force");
        addSegments(2);
        Instant time = HistoryRun.now();
        addSegments(1);
        awaitStreaming();
        TestNode lost = backups.primary();
        var _ = lost.killHard();
        addSegments(1);
        var _ = lost.start();

        backups.s3().process().signal(TestSignal.CONT);
        awaitSecondWithoutGap();
        assertThat(new RestoreForms(backups, COUNT).toDirectory(time, "--second").rows())
                .isEqualTo("4");
        assertThat(backups.events()).doesNotContain("archive_gap");
    }

    @Test
    void theWalThatNoMemberHasKeptIsCopiedFromTheFirstRepository() throws Exception {
        startWithSecondInS3();
        backups.succeed(
                "config",
                "edit",
                "--force",
                "-s",
                "tamada.backup.max_unarchived_wal=100MB",
                "-p",
                "wal_keep_size=16MB",
                "-p",
                "min_wal_size=32MB");
        backups.s3().process().signal(TestSignal.STOP);
        addSegments(2);
        Instant time = HistoryRun.now();
        int port = backups.primary().postgresPort();
        Path needed =
                backups.primary()
                        .dataDirectory()
                        .resolve("pg_wal")
                        .resolve(
                                Sql.peek(
                                        port,
                                        "SELECT pg_walfile_name(pg_current_wal_insert_lsn())"));
        for (int round = 0; round < 4; round++) {
            addSegments(4);
            backups.awaitEmptyBacklog();
        }
        Await.until(
                "the WAL to be removed",
                BackedUpCluster.TIMEOUT,
                () -> Files.notExists(needed),
                backups::events);
        assertThat(backups.events()).contains("has discarded the unarchived WAL");

        // While the first repository is down too, only a new backup helps.
        Path first = backups.cluster().directory().resolve("repository");
        Files.setPosixFilePermissions(first, Set.of());
        backups.s3().process().signal(TestSignal.CONT);
        addSegments(1);
        Await.until(
                "a backup after the gap",
                BackedUpCluster.TIMEOUT,
                () -> backups.events().contains("Second repository: The differential backup"),
                backups::events);
        assertThat(backups.succeed("backup", "status", "--second")).contains("Gap: ");

        Files.setPosixFilePermissions(first, PosixFilePermissions.fromString("rwx------"));
        Await.until(
                "the gap to be filled",
                BackedUpCluster.TIMEOUT,
                () -> backups.events().contains("no longer has a gap"),
                backups::events);
        awaitSecondWithoutGap();
        assertThat(new RestoreForms(backups, COUNT).toDirectory(time, "--second").rows())
                .isEqualTo("2");
        assertThat(backups.run("doctor").output()).doesNotContain("was discarded");
    }

    @Test
    void theSecondRepositoryRestoresTheClusterWhileTheFirstHangs() throws Exception {
        backups = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2));
        Path second = backups.files();
        backups.withS3().s3().process().signal(TestSignal.STOP);
        Sql.execute(backups.primary().postgresPort(), "CREATE TABLE items (id int)");
        backups.succeed("backup", "setup", "--second", "--to", second.toString());
        addSegments(2);
        backups.succeed("switchover", "--force");
        addSegments(1);
        Instant time = HistoryRun.now();
        addSegments(1);
        assertThat(backups.succeed("backup", "verify", "--second")).contains("on timeline 2");

        // This test restore holds the lock of the first repository, and cannot finish.
        backups.succeed("backup", "verify", "--no-wait");
        String scope = backups.cluster().scope();
        assertThat(
                        backups.succeed(
                                "restore",
                                "--second",
                                "--in-place",
                                "--at=" + time,
                                "--confirm",
                                scope))
                .contains("Cancelling operation", "run: tamada restore --second --in-place");
        assertThat(Sql.peek(backups.primary().postgresPort(), COUNT)).isEqualTo("3");

        backups.s3().process().signal(TestSignal.CONT);
        backups.awaitOverview(
                "the first repository to reach the restored timeline",
                it ->
                        it.path("recoverable").asBoolean(false)
                                && it.path("window").findValuesAsString("timeline").contains("3"));
    }

    private void startWithSecondInS3() throws SQLException {
        backups = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2));
        backups.withDirectory().withS3("--second");
        Sql.execute(backups.primary().postgresPort(), "CREATE TABLE items (id int)");
    }

    private void awaitStreaming() {
        backups.cluster().awaitOnePrimaryAndStreaming(2, BackedUpCluster.TIMEOUT);
    }

    private void awaitSecondWithoutGap() {
        Supplier<String> status = () -> backups.succeed("backup", "status", "--second");
        Await.until(
                "the second repository to be complete",
                BackedUpCluster.TIMEOUT,
                () -> status.get().matches("(?s).*Gaps: +none.*Archiving: +no segment.*"),
                () -> status.get() + backups.events());
    }

    private void addSegments(int count) throws SQLException {
        int port = backups.primary().postgresPort();
        for (int i = 0; i < count; i++) {
            Sql.execute(port, "INSERT INTO items VALUES (1)");
            Sql.execute(port, "SELECT pg_switch_wal()");
        }
    }
}
