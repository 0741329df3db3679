package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Processes;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.command.ShellWord;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Restores the second before a `DROP TABLE` in all three forms, across two failovers, and compares
/// the result with every acknowledged write. See [DroppedLedger] for the history.
@Tag("slow")
class PointInTimeTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void synchronousWithADirectory() throws Exception {
        restoreInEveryForm(true, false);
    }

    @Thorough
    @ParameterizedTest(name = "synchronous {0}, S3 {1}")
    @CsvSource({"false, true", "true, true", "false, false"})
    void otherModesAndRepositories(boolean synchronous, boolean inS3) throws Exception {
        restoreInEveryForm(synchronous, inS3);
    }

    private static void restoreInEveryForm(boolean synchronous, boolean inS3)
            throws IOException, SQLException {
        BackedUpCluster started =
                BackedUpCluster.start(
                        CLUSTERS,
                        BackedUpCluster.plan(3)
                                .withDcs("synchronous_mode", Boolean.toString(synchronous)));
        BackedUpCluster backups = inS3 ? started.withS3() : started.withDirectory();
        TestCluster cluster = backups.cluster();
        DroppedLedger ledger = DroppedLedger.write(backups, synchronous);
        String at = "--at=" + ledger.target();

        ledger.assertRestored(rowsInDirectory(backups, at));

        ledger.killed().forEach(TestNode::start);
        cluster.awaitOnePrimaryAndStreaming(3, BackedUpCluster.TIMEOUT);
        assertThat(backups.succeed("restore", "--in-place", at, "--dry-run"))
                .contains("Plan:", "dry run");
        backups.succeed("restore", "--in-place", at, "--confirm", cluster.scope());
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, BackedUpCluster.TIMEOUT);
        ledger.assertRestored(Sql.column(primary.postgresPort(), DroppedLedger.ROWS));

        cluster.nodes().forEach(TestNode::killHard);
        cluster.etcd().killAll();
        ledger.assertRestored(rowsOnNewMachine(backups, at, inS3));
    }

    private static List<String> rowsInDirectory(BackedUpCluster backups, String at) {
        Path directory = backups.cluster().directory().resolve("rescue");
        backups.cluster().atEnd(() -> Processes.killInstance(directory.resolve("data")));
        String output = backups.succeed("restore", "--to-dir", directory.toString(), at);
        String url =
                output.lines().filter(line -> line.startsWith("URL: ")).findFirst().orElseThrow();
        String rows =
                Launched.run(
                        Launched.As.POSTGRES,
                        backups.cluster().directory(),
                        BackedUpCluster.TIMEOUT,
                        List.of(
                                "psql",
                                "-XAtc",
                                DroppedLedger.ROWS,
                                url.substring("URL: ".length())));
        backups.succeed("restore", "--to-dir", directory.toString(), "--remove");
        return rows.lines().toList();
    }

    private static List<String> rowsOnNewMachine(BackedUpCluster backups, String at, boolean inS3)
            throws IOException {
        String variables =
                "export TAMADA_BACKUP_S3_KEY=%s TAMADA_BACKUP_S3_SECRET=%s TAMADA_BACKUP_PASSPHRASE=%s; "
                        .formatted(
                                TestS3.KEY,
                                TestS3.SECRET,
                                ShellWord.of(BackedUpCluster.PASSPHRASE));
        String source =
                inS3
                        ? TestS3.LOCATION + " " + String.join(" ", backups.s3().options())
                        : backups.files().toString();
        try (SetupNodes nodes = new SetupNodes()) {
            nodes.run(
                    (inS3 ? variables : "")
                            + "tamada setup --restore-from %s %s --backup-to none --port %d --api-port %d --etcd-port %d"
                                    .formatted(
                                            source, at, nodes.postgres, nodes.api, FreePorts.pair())
                            + nodes.own(1));
            return nodes.run(nodes.psql(1, DroppedLedger.ROWS)).output().lines().toList();
        }
    }
}
