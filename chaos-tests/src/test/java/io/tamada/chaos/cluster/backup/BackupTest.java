package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Sets up, takes, schedules and removes backups on real clusters.
@Tag("slow")
class BackupTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String NOTE = "before \"v2\" = 100%; $(true) <b>é</b>";

    @Test
    void backsUpToAnEncryptedBucketAndFollowsTheLeader() throws IOException {
        BackedUpCluster backups = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(1)).withS3();
        TestCluster cluster = backups.cluster();
        TestNode first = backups.primary();
        TestNode joined = cluster.addNode("node2");
        backups.addSecretFile(joined);
        joined.start();
        cluster.awaitOnePrimaryAndStreaming(2, BackedUpCluster.TIMEOUT);
        assertThat(cluster.switchOver(first).status()).isEqualTo(200);
        assertThat(backups.primary()).isSameAs(joined);

        JsonNode backup =
                ApiJson.parse(backups.succeed("backup", "create", "--note", NOTE, "-f", "json"));

        assertThat(backup.path("note").asString("")).isEqualTo(NOTE);
        assertThat(backup.path("type").asString("")).isEqualTo("diff");
        assertThat(backup.path("timeline").asInt(0)).isEqualTo(2);
        assertThat(backups.succeed("backup", "status"))
                .contains(
                        "s3://backups/tamada (encrypted)", "Restorable:  from", "Gaps:        none")
                .doesNotContain("Problem");
        backups.awaitEvent("backup_completed");
        assertThat(
                        Files.readString(
                                backups.files()
                                        .resolve("backup/" + cluster.scope() + "/backup.info"),
                                StandardCharsets.ISO_8859_1))
                .startsWith("Salted__");
        String everything =
                cluster.etcd().prefix("/")
                        + first.agent().output()
                        + joined.agent().output()
                        + joined.rest("/config").body()
                        + joined.rest("/v1/operations").body();
        assertThat(everything)
                .contains(TestS3.LOCATION, "wrapped_key")
                .doesNotContain(TestS3.KEY, TestS3.SECRET, "correct horse");
    }

    @Test
    void expiresBackupsExceptKeptOnesAndRefusesToDeleteTheLastOne() {
        BackedUpCluster backups =
                BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(1)).withDirectory();
        String expiring = labels(backups).getFirst();
        assertThat(backups.run("backup", "delete", expiring, "--force"))
                .satisfies(it -> assertThat(it.code()).isEqualTo(1))
                .satisfies(it -> assertThat(it.output()).contains("could not be restored without"));
        backups.succeed("backup", "create", "--keep", "--no-wait");
        // This command waits for the first backup, unless that has already finished.
        backups.succeed("backup", "create");
        backups.succeed("backup", "create", "--full");
        String kept = labels(backups).get(1);
        assertThat(backups.succeed("edit-config", "--force", "-s", "tamada.backup.retention=1"))
                .contains("is read as 1 second, and deletes nothing");
        assertThat(backups.succeed("backup", "create")).contains("must be confirmed");
        assertThat(backups.succeed("backup", "expire", "--retention=0", "--dry-run"))
                .contains(expiring, "removes 2 backups");
        assertThat(labels(backups)).hasSize(5);
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.retention=1s");

        backups.succeed("backup", "create");

        JsonNode overview = backups.awaitOverview("a listing", _ -> true);
        assertThat(labels(backups))
                .hasSize(4)
                .contains(kept)
                .doesNotContain(expiring)
                .noneMatch(it -> it.startsWith(kept + "_"));
        assertThat(overview.path("recoverable").asBoolean(false)).isTrue();
        assertThat(overview.path("gaps")).isEmpty();
        assertThat(backups.succeed("backup", "delete", kept, "--yes", "--dry-run"))
                .contains("dry run");
        backups.succeed("backup", "delete", kept, "--yes");
        assertThat(labels(backups)).hasSize(3).doesNotContain(kept);
        assertThat(backups.run("backup", "show", kept).code()).isEqualTo(2);
        assertThat(backups.succeed("backup", "expire"))
                .as("the deletion has left no WAL")
                .contains("There is nothing to remove");
    }

    @Test
    @Thorough
    void freesAFullRepositoryWhileAFailingBackupHoldsTheLock()
            throws IOException, InterruptedException {
        BackedUpCluster backups = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(1));
        Path files = Files.createDirectories(backups.files());
        assumeTrue(
                exitCode("mount", "-t", "tmpfs", "-o", "size=40m", "tmpfs", files.toString()) == 0,
                "a tmpfs can be mounted");
        try {
            backups.withDirectory().succeed("backup", "create", "--full");
            String newest = labels(backups).getLast();
            assertThat(exitCode("cp", "/dev/zero", files + "/filler"))
                    .as("the disk is full")
                    .isOne();
            backups.succeed("backup", "create", "--no-wait");

            backups.succeed("backup", "expire", "--retention=0", "--force");

            assertThat(labels(backups)).containsExactly(newest);
            backups.succeed("backup", "create");
            assertThat(backups.succeed("backup", "status"))
                    .contains("Gaps:        none")
                    .doesNotContain("Problem");
        } finally {
            assertThat(exitCode("umount", "-l", files.toString())).isZero();
        }
    }

    private static int exitCode(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).start().waitFor();
    }

    @Test
    @Thorough
    void restartsAnOlderClusterAndReplacesItsArchiveCommandOnlyOnRequest() throws SQLException {
        BackedUpCluster backups =
                BackedUpCluster.start(
                        CLUSTERS,
                        BackedUpCluster.plan(2)
                                .withParameter("archive_mode", "'off'")
                                .withParameter("archive_command", "'test -f %p'"));
        String to = "--to=" + backups.files();
        assertThat(backups.run("backup", "setup", to, "--force").output())
                .contains("An archive_command of your own is in effect on node1, node2");
        assertThat(backups.run("backup", "setup", to, "--replace-archive-command").code())
                .as("nobody answers the question")
                .isEqualTo(1);
        assertThat(Sql.column(backups.primary().postgresPort(), "SHOW archive_mode"))
                .containsExactly("off");

        // Each member resolves this path to a directory of its own.
        BackedUpCluster.CommandOutcome unshared =
                backups.run(
                        "backup",
                        "setup",
                        "--to=/proc/self/cwd/own",
                        "--replace-archive-command",
                        "--force");
        assertThat(unshared.code()).isEqualTo(1);
        assertThat(unshared.output())
                .contains("rolling-restart", "node2 does not see the file that node1 has written");
        assertThat(backups.primary().rest("/config").body())
                .contains("test -f %p")
                .doesNotContain("repository");

        backups.succeed("backup", "setup", to, "--replace-archive-command");

        assertThat(labels(backups)).hasSize(1);
        backups.succeed("backup", "disable", "--force");
        backups.awaitOverview("no repository", overview -> !overview.has("repository"));
        assertThat(backups.run("backup", "create").output()).contains("tamada backup setup");
    }

    @Test
    @Thorough
    void completesABackupWhoseLeaderIsKilledAndFollowsTheSchedule() throws SQLException {
        BackedUpCluster backups =
                BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2)).withDirectory();
        TestNode leader = backups.primary();
        Sql.execute(leader.postgresPort(), "CREATE TABLE t AS SELECT generate_series(1, 100000) i");
        Launched command = backups.launch(Map.of(), List.of("backup", "create", "--full"));
        String inBackup = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND granted";
        Await.until(
                "the lock of a running backup",
                BackedUpCluster.TIMEOUT,
                () -> Sql.peek(leader.postgresPort(), inBackup).equals("1"),
                command::output);

        leader.killHard();

        assertThat(command.exitWithin(BackedUpCluster.TIMEOUT)).as(command.output()).isZero();
        JsonNode overview = backups.awaitOverview("a listing", _ -> true);
        assertThat(overview.path("backups")).hasSize(2);
        assertThat(overview.path("backups").path(1).path("timeline").asInt(0)).isEqualTo(2);
        assertThat(overview.path("gaps")).isEmpty();
        backups.succeed("edit-config", "--force", "-s", "tamada.backup.schedule='* * * * *'");
        backups.awaitOverview(
                "a scheduled backup",
                it -> it.path("backups").path(2).path("type").asString("").equals("diff"));
    }

    private static List<String> labels(BackedUpCluster backups) {
        return backups.awaitOverview("a listing", _ -> true)
                .path("backups")
                .findValuesAsString("label");
    }
}
