package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// An encrypted repository in S3 and a second one in a directory, each of which fails in turn.
@Tag("slow")
class SecondRepositoryTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String COUNT = "SELECT count(*) FROM items";

    @Test
    void eachRepositoryWorksWhileTheOtherIsDown() throws Exception {
        BackedUpCluster backups = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2));
        Path second = backups.files();
        assertThat(backups.run("backup", "setup", "--second", "--to", second.toString()).output())
                .contains("needs a first one");
        backups.withS3().succeed("backup", "setup", "--second", "--to", second.toString());
        Sql.execute(backups.primary().postgresPort(), "CREATE TABLE items AS SELECT 1 id");

        awaitMetric(backups, "healthy\\{.*} 1");
        awaitMetric(backups, "due_timestamp_seconds");

        // The new primary must add the segment that its predecessor could not archive.
        Files.setPosixFilePermissions(second, Set.of());
        addSegments(backups, 1);
        backups.succeed("switchover", "--force");
        backups.succeed("backup", "create");
        assertThat(backups.run("doctor").output())
                .containsPattern("FAIL +WAL archive \\(second\\)")
                .containsPattern("OK +WAL archive:");
        awaitMetric(backups, "healthy\\{.*} 0");
        Files.setPosixFilePermissions(second, PosixFilePermissions.fromString("rwx------"));

        backups.s3().close();
        assertThat(backups.succeed("backup", "verify", "--second"))
                .contains("recovered to the marker on timeline 2");
        assertThat(backups.succeed("backup", "status", "--second")).contains("Gaps:        none");
        Instant time = HistoryRun.now();
        addSegments(backups, 1);
        assertThat(new RestoreForms(backups, COUNT).toDirectory(time, "--second").rows())
                .isEqualTo("2");
        backups.succeed(
                "restore",
                "--second",
                "--in-place",
                "--at=" + time,
                "--confirm",
                backups.cluster().scope());
        assertThat(Sql.peek(backups.primary().postgresPort(), COUNT)).isEqualTo("2");
        backups.s3().start();

        givesUpTheWalOfADeadSecondRepository(backups, second);
        assertThat(backups.run("backup", "disable", "--yes").output()).contains("--second first");
        backups.succeed("backup", "disable", "--second", "--yes");
        assertThat(backups.succeed("backup", "status"))
                .contains(TestS3.LOCATION)
                .doesNotContain("Second:");
    }

    private static void givesUpTheWalOfADeadSecondRepository(BackedUpCluster backups, Path second)
            throws Exception {
        int port = backups.primary().postgresPort();
        backups.awaitOverview(
                "the first repository to recover",
                it ->
                        it.path("recoverable").asBoolean(false)
                                && it.has("archiver")
                                && !it.path("archiver").has("problem")
                                && it.at("/archiver/pending_segments").asInt(0) == 0);
        backups.succeed(
                "config", "edit", "--force", "-s", "tamada.backup.max_unarchived_wal=100MB");
        Files.setPosixFilePermissions(second, Set.of());
        String start = Sql.peek(port, "SELECT pg_current_wal_lsn()");
        for (int half = 0; half < 2; half++) {
            addSegments(backups, 4);
            backups.awaitEmptyBacklog();
        }
        String isReleased =
                "SELECT restart_lsn > '%s'::pg_lsn + 64e6 FROM pg_replication_slots WHERE slot_name = 'tamada_wal_archive'"
                        .formatted(start);
        for (TestNode node : backups.cluster().nodes()) {
            Await.until(
                    "the WAL to be released",
                    BackedUpCluster.TIMEOUT,
                    () -> Sql.peek(node.postgresPort(), isReleased).equals("t"),
                    backups::events);
        }
        assertThat(backups.events())
                .contains("Second repository: ", "has discarded the unarchived WAL");
        assertThat(
                        backups.awaitOverview("a listing", _ -> true)
                                .path("archiver")
                                .has("discarded_at"))
                .isFalse();
        Files.setPosixFilePermissions(second, PosixFilePermissions.fromString("rwx------"));
    }

    private static void awaitMetric(BackedUpCluster backups, String pattern) {
        Supplier<String> scrape = () -> backups.primary().rest("/metrics").body();
        Await.until(
                pattern,
                BackedUpCluster.TIMEOUT,
                () ->
                        Pattern.compile("(?m)^tamada_backup_second_" + pattern)
                                .matcher(scrape.get())
                                .find(),
                scrape);
    }

    private static void addSegments(BackedUpCluster backups, int count) throws SQLException {
        int port = backups.primary().postgresPort();
        for (int i = 0; i < count; i++) {
            Sql.execute(port, "INSERT INTO items VALUES (2)");
            Sql.execute(port, "SELECT pg_switch_wal()");
        }
    }
}
