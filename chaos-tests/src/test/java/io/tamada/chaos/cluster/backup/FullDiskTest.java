package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Backups and proofs on file systems that are really full. Only root can mount them.
@Tag("slow")
@Thorough
class FullDiskTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void commitsAndSwitchoversContinueWhileTheRepositoryIsFull() throws Exception {
        BackedUpCluster backups =
                BackedUpCluster.start(
                        CLUSTERS,
                        BackedUpCluster.plan(2)
                                .withDcs(
                                        "tamada",
                                        "{backup: {proof_interval: 0, archive_alert_delay: 3s}}"));
        TestCluster cluster = backups.cluster();
        mountSmallDisk(cluster, backups.files());
        TestNode first = backups.withDirectory().primary();
        Sql.execute(first.postgresPort(), "CREATE TABLE entries (n int)");
        shell(cluster, "cat /dev/zero > repository/filler || true");

        Sql.execute(first.postgresPort(), "INSERT INTO entries VALUES (1); SELECT pg_switch_wal()");
        backups.awaitEvent("archive_failing");
        Await.until(
                "the cause",
                BackedUpCluster.TIMEOUT,
                () -> first.rest("/v1/backups/archiver").body().contains("No space left"),
                () -> first.rest("/v1/backups/archiver").body());
        assertThat(cluster.switchOver(first).status()).isEqualTo(200);
        TestNode second = cluster.awaitOnePrimaryAndStreaming(2, BackedUpCluster.TIMEOUT);
        assertThat(second).isNotSameAs(first);
        Sql.execute(second.postgresPort(), "INSERT INTO entries VALUES (2)");

        Files.delete(backups.files().resolve("filler"));
        Sql.execute(second.postgresPort(), "SELECT pg_switch_wal()");
        backups.succeed(
                "edit-config",
                "--force",
                "-s",
                "tamada.backup.proof_queries=[\"SELECT sum(n) = 3 FROM entries\"]");
        assertThat(backups.succeed("backup", "verify")).contains("passed");
        JsonNode overview = backups.awaitOverview("a listing", _ -> true);
        assertThat(overview.path("gaps")).isEmpty();
        assertThat(overview.path("backups")).hasSize(1);
    }

    @Test
    void aProofReportsThatItsDiskIsTooSmall() throws Exception {
        BackedUpCluster backups =
                BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(1)).withDirectory();
        Path scratch = Files.createDirectory(backups.cluster().directory().resolve("scratch"));
        mountSmallDisk(backups.cluster(), scratch);
        backups.useProofDirectory(scratch);

        BackedUpCluster.CommandOutcome outcome = backups.run("backup", "verify");

        assertThat(outcome.code()).as(outcome.output()).isEqualTo(1);
        assertThat(outcome.output()).contains("too little disk space in " + scratch);
        backups.awaitEvent("proof_failed");
        assertThat(scratch).isEmptyDirectory();
    }

    private static void mountSmallDisk(TestCluster cluster, Path place) {
        Assumptions.assumeTrue(
                shell(
                                cluster,
                                "mount -t tmpfs -o size=64m tmpfs %s && echo done || true"
                                        .formatted(place))
                        .contains("done"),
                "This user cannot mount a file system.");
        cluster.atEnd(() -> shell(cluster, "umount --lazy " + place));
        Launched.giveToPostgres(place);
    }

    private static String shell(TestCluster cluster, String script) {
        return Launched.run(
                Launched.As.CALLER,
                cluster.directory(),
                BackedUpCluster.TIMEOUT,
                List.of("sh", "-c", script));
    }
}
