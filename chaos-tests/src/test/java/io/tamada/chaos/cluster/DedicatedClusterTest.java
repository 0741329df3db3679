package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.backup.TestS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Creates and destroys a dedicated cluster on nodes that run without systemd.
@Tag("slow")
@Isolated("it starts two clusters")
class DedicatedClusterTest {

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @Test
    void aClusterInheritsTheRepositoryAndLeavesAFinalBackupThatExpires() throws IOException {
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        nodes.first("--site east");
        nodes.allowClusters(1);

        assertThat(nodes.tamada(1, "cluster create shop --dry-run")).contains("Plan:", "dry run");
        assertThat(nodes.tamada(1, "cluster create shop"))
                .contains("is writable", "limits are not enforced");
        assertThat(nodes.tamada(1, "list --cluster shop")).contains("| east |");
        nodes.assertRefused(1, "cluster create shop", 2, "already exists");
        assertThat(nodes.attempt("tamada -c db1.yml backup create --cluster shop").output())
                .contains("tamada backup setup", "add -c shop");
        nodes.tamada(1, "db create orders --cluster shop");
        assertThat(nodes.tamada(1, "db psql orders --cluster shop -- -XAtc 'SHOW shared_buffers'"))
                .isEqualTo("160MB");
        assertThat(nodes.tamada(1, "why --cluster shop -f json"))
                .contains("\"cluster\" : \"shop\"");
        assertThat(nodes.tamada(1, "cluster destroy shop --no-backup --dry-run"))
                .contains("dry run");
        nodes.assertRefused(1, "cluster destroy shop --confirm other", 2, "Nothing was changed");
        nodes.assertRefused(1, "cluster destroy shop --confirm shop", 1, "no backup repository");

        nodes.tamada(1, "backup setup --to " + repository);
        nodes.await(
                "tamada -c db1.yml cluster info shop | grep 'Backups: *1 in %s/clusters/shop-'"
                        .formatted(repository));
        nodes.tamada(1, "edit-config --force -s tamada.clusters.backup_retention=40s");
        assertThat(nodes.tamada(1, "cluster destroy shop --confirm shop"))
                .contains("Its backups are kept in");

        assertThat(nodes.clusters(1)).isEmptyDirectory();
        assertThat(Processes.withArgument(nodes.clusters(1).toString())).isEmpty();
        nodes.run("grep -q 'final backup' repository/clusters/shop-*/backup/shop/backup.info");
        // The leader looks for expired backups every 30 s.
        nodes.await("[ -z \"$(ls repository/clusters)\" ]", SetupNodes.TIMEOUT);
        assertThat(repository.resolve("backup/main/backup.info")).exists();
    }

    @Test
    @Thorough
    void newKeysOfTheHostReachTheCluster() throws IOException {
        try (TestS3 s3 = new TestS3(nodes.place)) {
            String setup =
                    "TAMADA_BACKUP_S3_KEY=%s tamada -c db1.yml backup setup --to %s %s"
                            .formatted(TestS3.KEY, TestS3.LOCATION, String.join(" ", s3.options()));
            nodes.first("");
            nodes.allowClusters(1);
            nodes.run("TAMADA_BACKUP_S3_SECRET=%s %s".formatted(TestS3.SECRET, setup));
            nodes.tamada(1, "cluster create shop");
            awaitBackupSetups(1);

            s3.restart("another-secret-key");
            nodes.run("TAMADA_BACKUP_S3_SECRET=another-secret-key " + setup);

            awaitBackupSetups(2);
            nodes.tamada(1, "backup create --cluster shop");
        }
    }

    private void awaitBackupSetups(int count) {
        nodes.await(
                "test $(tamada -c db1.yml operation list --cluster shop | grep -c 'backup-setup.*succeeded') = "
                        + count,
                Duration.ofMinutes(3));
    }

    @Test
    @Thorough
    void aMachineThatIsRemovedLeavesEveryClusterThatHasAnotherNode() throws IOException {
        nodes.run(nodes.first("").lastLine() + nodes.own(2));
        nodes.allowClusters(1, 2);
        nodes.tamada(1, "cluster create shop");
        nodes.tamada(1, "cluster create alone --nodes 1");
        int leaving = Files.exists(nodes.clusters(1).resolve("alone/PG_VERSION")) ? 1 : 2;

        nodes.assertRefused(leaving, "node remove", 1, "the only copy of their data: alone.");

        assertThat(nodes.tamada(3 - leaving, "node list --cluster shop"))
                .doesNotContain("db" + leaving);
        assertThat(nodes.tamada(3 - leaving, "list shop")).contains("Leader");
        assertThat(nodes.clusters(leaving).resolve("shop/PG_VERSION")).exists();
        assertThat(nodes.clusters(leaving).resolve("shop/postmaster.pid")).doesNotExist();
        assertThat(nodes.tamada(leaving, "list alone")).contains("Leader");

        nodes.tamada(leaving, "cluster destroy alone --confirm alone --no-backup");
        nodes.tamada(leaving, "node remove");
        assertThat(nodes.tamada(3 - leaving, "node list")).doesNotContain("db" + leaving);
    }

    @Test
    @Thorough
    void aCreationSurvivesTheDeathOfItsAgentAndMachinesCatchUpAfterwards() throws IOException {
        nodes.run(nodes.first("").lastLine() + nodes.own(2));
        nodes.allowClusters(1, 2);

        String canceled =
                nodes.tamada(2, "cluster create shop --no-wait")
                        .replaceFirst("(?s).*operation (\\w+).*", "$1");
        nodes.await("test -e '%s/shop.yml'".formatted(nodes.clusters(1)));
        nodes.tamada(2, "operation cancel " + canceled);
        assertThat(nodes.clusters(1)).isEmptyDirectory();

        Launched creating = nodes.start("tamada -c db2.yml cluster create shop");
        nodes.await("test -e '%s/shop.json'".formatted(nodes.clusters(1)));
        TestSignal.KILL.to(nodes.agentPid(1));
        assertThat(creating.exitWithin(SetupNodes.TIMEOUT)).as(creating.output()).isZero();
        assertThat(nodes.tamada(2, "list shop")).contains("Cluster: shop", "Quorum Standby");

        // A machine that is down deletes its node when it returns.
        int leader = nodes.tamada(1, "list -f tsv").matches("(?s).*\tdb1\t[^\n]*Leader.*") ? 1 : 2;
        int absent = 3 - leader;
        nodes.stop(absent);
        nodes.tamada(leader, "cluster destroy shop --confirm shop --no-backup");
        assertThat(nodes.clusters(absent).resolve("shop/PG_VERSION")).exists();
        var _ = nodes.start("tamada agent " + nodes.file(absent));
        nodes.await("[ -z \"$(ls '%s')\" ]".formatted(nodes.clusters(absent)));

        nodes.tamada(leader, "cluster create shop --nodes 1");
        assertThat(nodes.tamada(2, "cluster info shop")).contains("running", "db1");
        nodes.assertRefused(2, "list shop", 1, "has no node on this machine");
    }
}
