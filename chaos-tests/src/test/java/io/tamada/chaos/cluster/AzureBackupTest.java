package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.backup.TestAzure;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Backs a cluster up to Azurite with pgBackRest, and rebuilds it from there.
@Tag("slow")
class AzureBackupTest {

    private final SetupNodes nodes = new SetupNodes();
    private final int etcd = FreePorts.pair();

    @AfterEach
    void cleanUp() throws IOException {
        nodes.close();
    }

    @Test
    void theRecoverySheetRebuildsAClusterAfterItsKeyWasReplacedByASignature() throws Exception {
        try (TestAzure azure = new TestAzure(nodes.place)) {
            String repository = TestAzure.LOCATION + " " + azure.options();
            SetupNodes.Result first =
                    nodes.run(
                            "TAMADA_BACKUP_AZURE_KEY=%s tamada setup --port %d --api-port %d --etcd-port %d --ttl 20 --backup-to %s"
                                            .formatted(
                                                    TestAzure.KEY,
                                                    nodes.postgres,
                                                    nodes.api,
                                                    etcd,
                                                    repository)
                                    + nodes.own(1));
            assertThat(first.output())
                    .contains("The cluster is backed up to " + TestAzure.LOCATION)
                    .doesNotContain(TestAzure.KEY);

            String change =
                    "TAMADA_BACKUP_AZURE_KEY='%s' tamada backup setup -c db1.yml --azure-key-type sas --to %s";
            SetupNodes.Result refused =
                    nodes.attempt(
                            change.formatted(
                                    TestAzure.signature().replace("sig=", "sig=wrong"),
                                    repository));
            assertThat(refused.code()).as(refused.output()).isEqualTo(1);
            assertThat(refused.output()).contains("403").doesNotContain("sig=wrong");
            nodes.run(change.formatted(TestAzure.signature(), repository));

            String segment =
                    nodes.run(
                                    nodes.psql(
                                            1,
                                            "CREATE TABLE orders AS SELECT 42 AS id",
                                            "SELECT pg_walfile_name(pg_switch_wal())"))
                            .lastLine();
            nodes.await(
                    nodes.psql(
                                    1,
                                    "SELECT last_archived_wal >= '%s' FROM pg_stat_archiver"
                                            .formatted(segment))
                            + " | grep -x t");
            String sheet =
                    nodes.run("tamada backup recovery-sheet -c db1.yml --show-secrets").output();
            nodes.destroy(1);

            String script =
                    String.join(
                            "\n",
                            sheet.lines()
                                    .filter(line -> line.matches("  (export|tamada setup) .*"))
                                    .toList());
            assertThat(script).contains("--azure-key-type sas");
            nodes.run(
                    script
                            + (script.contains("--etcd-port") ? "" : " --etcd-port " + etcd)
                            + nodes.own(1));

            assertThat(nodes.run(nodes.psql(1, "SELECT id FROM orders")).lastLine())
                    .isEqualTo("42");
            assertThat(nodes.run("tamada config show -c db1.yml").output())
                    .contains(TestAzure.LOCATION)
                    .doesNotContain("sig=");
        }
    }
}
