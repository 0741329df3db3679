package io.tamada.chaos.cluster.backup;

import static io.tamada.chaos.cluster.backup.BackedUpCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// A cluster whose nodes name a repository in their files, from its first backup to a change of the
/// secret and `tamada backup disable`.
@Tag("slow")
class AutomaticSetupTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final String PASSPHRASE = "hush-passphrase-42";

    @Test
    void theLeaderSetsUpBackupsOnceAndKeepsTheirSecrets() throws IOException, SQLException {
        TestCluster cluster = CLUSTERS.planned(BackedUpCluster.plan(1));
        Path secret = cluster.directory().resolve("secret");
        Path repository = cluster.directory().resolve("repository");
        Launched.giveToPostgres(Files.writeString(secret, "the first cluster secret\n"));
        Path second = cluster.directory().resolve("second");
        // These files make the first attempts fail.
        Files.createFile(repository);
        Files.createFile(second);
        String section =
                "tamada: {secret_file: %s, backup: {initial: {repository: %s, passphrase: %s, second_repository: %s, second_passphrase: %3$s-2}}}\n"
                        .formatted(secret, repository, PASSPHRASE, second);
        TestNode first = cluster.nodes().getFirst();
        first.editConfig(text -> text + section);
        cluster.start();

        awaitLog(first, "could not be set up");
        assertThat(cluster.tamada("backup", "status"))
                .contains(repository + " could not be set up");
        // No setting of the user may break the backup.
        Sql.execute(
                first.postgresPort(),
                """
                CREATE ROLE nobody;
                ALTER ROLE postgres SET role = nobody;
                ALTER ROLE postgres SET idle_session_timeout = '20ms';
                ALTER ROLE postgres SET idle_in_transaction_session_timeout = '1ms';
                ALTER ROLE postgres SET search_path = nowhere;
                ALTER DATABASE postgres SET statement_timeout = '1ms';
                ALTER DATABASE postgres SET lock_timeout = '1ms';
                ALTER DATABASE postgres SET default_transaction_read_only = on
                """);
        Files.delete(repository);
        Launched.giveToPostgres(Files.createDirectory(repository));
        awaitLog(first, "Backups to " + repository + " are set up");
        assertThat(cluster.tamada("backup", "status"))
                .contains(repository + " (encrypted)", "Restorable:  from");
        awaitLog(first, second + " could not be set up");
        assertThat(cluster.tamada("backup", "status", "--second"))
                .contains(second + " could not be set up");
        Files.delete(second);
        Launched.giveToPostgres(Files.createDirectory(second));
        awaitLog(first, "Backups to " + second + " are set up");
        assertThat(cluster.tamada("backup", "status", "--second"))
                .contains(second + " (encrypted)", "Restorable:  from");

        Files.writeString(secret, "the second cluster secret\n");
        awaitLog(first, "The secret store is now encrypted with the secret of this node");
        TestNode joined = cluster.addNode("node2");
        joined.editConfig(text -> text + section);
        joined.start();
        Path state = Path.of(joined.dataDirectory() + ".tamada");
        Path configFile = state.resolve("backup/pgbackrest.conf");
        Await.until(
                "the configuration of pgBackRest on the new node",
                TIMEOUT,
                () -> Files.exists(configFile),
                () -> joined.agent().tail(20));
        assertThat(configFile).content().contains(PASSPHRASE);

        String store = cluster.etcd().value("/service/" + cluster.scope() + ".tamada-secrets");
        String wrappedKey = ApiJson.parse(store).at("/wrapped_key/key").asString("");
        String dataKey =
                ApiJson.parse(Files.readString(state.resolve("secret-store-key")))
                        .path("data_key")
                        .asString("");
        assertThat(List.of(cluster.etcd().prefix("/"), first.agent().output(), report(cluster)))
                .allSatisfy(text -> assertThat(text).doesNotContain(PASSPHRASE, dataKey))
                .last()
                .asString()
                .contains("initial", "member-" + first.name())
                .doesNotContain(wrappedKey, "repo1-", "before-setup");

        // The members restore the tokens that etcd loses.
        String tokens =
                cluster.etcd()
                        .prefix("/")
                        .lines()
                        .filter(it -> it.endsWith("owner-tokens"))
                        .findFirst()
                        .orElseThrow();
        String clusterId =
                ApiJson.parse(cluster.etcd().value(tokens)).path("cluster_id").asString("");
        cluster.etcd().delete(tokens);
        Await.until(
                "the owner tokens in etcd",
                TIMEOUT,
                () -> cluster.etcd().value(tokens).contains(clusterId),
                () -> first.agent().tail(20));

        cluster.tamada("backup", "disable", "--second", "--force");
        assertThat(cluster.tamada("config", "show")).contains("automatic_setup: false");
        cluster.tamada("backup", "disable", "--force");
        Await.until(
                "a configuration that rules out another automatic setup",
                TIMEOUT,
                () -> backupSection(first).equals("false,"),
                () -> backupSection(first));
    }

    private static String backupSection(TestNode node) {
        JsonNode section = node.rest("/config").json().at("/tamada/backup");
        return section.path("automatic_setup").asString("")
                + ","
                + section.path("repository").asString("");
    }

    private static void awaitLog(TestNode node, String text) {
        Await.until(
                text,
                TIMEOUT,
                () -> node.agent().output().contains(text),
                () -> node.agent().tail(20));
    }

    /// Returns the names and the contents of all files in a new report.
    private static String report(TestCluster cluster) throws IOException {
        Path archive = cluster.directory().resolve("report.zip");
        cluster.tamada("report", "--output", archive.toString());
        StringBuilder text = new StringBuilder();
        try (var zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                text.append(entry.getName())
                        .append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return text.toString();
    }
}
