package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DistributionServers;
import io.tamada.command.Obstacles;
import io.tamada.command.Prompter;
import io.tamada.config.AgentSettings;
import io.tamada.config.NewCluster;
import io.tamada.config.Secret;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.node.LastKnownConfig;
import io.tamada.postgres.RunningServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/// From what is typed to the file that the agent reads.
class SetupPromptsTest {

    @TempDir Path root;

    private static NodePlan plan(
            String line, Map<String, String> environment, @Nullable String typed)
            throws CommandException {
        SetupOptions options = new SetupOptions();
        new CommandLine(options)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(line.split(" ", -1));
        Prompter dialogue =
                typed == null
                        ? null
                        : new Prompter(
                                new PrintWriter(new StringWriter()),
                                new BufferedReader(new StringReader(typed)));
        return new SetupPrompts(options, environment, dialogue)
                .plan(Path.of("/old"), line.contains("used"));
    }

    private AgentSettings read(Map<String, Object> config) throws IOException {
        SettingsResult result =
                SettingsReader.read(
                        Files.writeString(
                                root.resolve("tamada.yml"),
                                GeneratedConfig.text(config, List.of())),
                        Map.of());
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        return ((SettingsResult.Loaded) result).settings();
    }

    @Test
    void answersCountLikeOptionsAndAChosenPasswordIsNotPrinted() throws Exception {
        NodePlan plan =
                plan(
                        "--port 5432",
                        Map.of(),
                        "shop\n\ndb1\n10.0.0.1\nhttp://a:2379/, b\n/srv/pg/\ny\nit's: #1\ny\ny\n\n");
        assertThat(plan.pooling()).isTrue();

        AgentSettings settings = read(NodeConfig.of(plan, root, root));
        assertThat(settings.etcd3().hosts())
                .containsExactly(new HostPort("a", 2379), new HostPort("b", 2379));
        assertThat(settings.postgresql().dataDirectory()).isEqualTo(Path.of("/srv/pg"));
        assertThat(settings.postgresql().superuser().password()).isEqualTo(new Secret("it's: #1"));
        assertThat(settings.bootstrap().dynamic()).containsEntry("synchronous_mode", "quorum");
        assertThat(new JoinLine(settings, NodeService.of(NodeService.USUAL), false).text())
                .endsWith("--superuser-password")
                .doesNotContain("#1");
    }

    @ParameterizedTest
    @CsvSource({"y, QUORUM", "n, OFF", "'', QUORUM"})
    void theAnswerAboutSynchronousReplicationReachesTheConfiguration(
            String answer, NewCluster.SyncPreset expected) throws Exception {
        NodePlan plan =
                plan("--name db1 --address 10.0.0.1", Map.of(), "\n".repeat(6) + answer + "\n\n");

        assertThat(
                        NewCluster.SyncPreset.of(
                                LastKnownConfig.of(read(NodeConfig.of(plan, root, root)))
                                        .synchronous()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"y, true", "n, false", "'', false"})
    void fastFailoverIsOfferedWithSynchronousReplication(String answer, boolean expected)
            throws Exception {
        NodePlan plan =
                plan(
                        "--name db1 --address 10.0.0.1",
                        Map.of(),
                        "\n".repeat(6) + "y\n" + answer + "\n");

        AgentSettings settings = read(NodeConfig.of(plan, root, root));
        assertThat(LastKnownConfig.of(settings).fastFailover()).isEqualTo(expected);
        assertThat(
                        new JoinLine(settings, NodeService.of(NodeService.USUAL), false)
                                .text()
                                .contains("--fast-failover"))
                .isEqualTo(expected);
    }

    @Test
    void aNewClusterUsesAQuorumUnlessAnOptionSaysOtherwise() throws Exception {
        assertThat(plan("--name db1", Map.of(), null).synchronous())
                .isEqualTo(NewCluster.SyncPreset.QUORUM);
        assertThat(plan("--name db1 --synchronous off", Map.of(), null).synchronous())
                .isEqualTo(NewCluster.SyncPreset.OFF);
    }

    @Test
    void aVirtualIpTurnsPoolingOnAndIsInTheCertificates() throws Exception {
        String given = "--name db1 --address 10.0.0.1 --virtual-ip ";
        NodePlan plan = plan(given + "10.0.0.9/24", Map.of(), null);

        ClusterConfig config = LastKnownConfig.of(read(NodeConfig.of(plan, root, root)));

        assertThat(config.pooling().enabled()).isTrue();
        assertThat(config.tlsNames()).containsExactly("10.0.0.9");
        for (String wrong :
                List.of(
                        "10.0.0.1/24",
                        "10.0.0.256/24",
                        "10.0.0.9/33",
                        "db.example.com",
                        "2001:db8::9/64")) {
            assertThatThrownBy(() -> plan(given + wrong, Map.of(), null))
                    .hasMessageContainingAll("--virtual-ip", "192.0.2.10/24");
        }
    }

    /// A prompt for which no input is left aborts the command.
    @Test
    void neitherAJoiningNodeNorAGivenModeIsPromptedFor() throws Exception {
        String given = "--cluster c --name db2 --address 10.0.0.2 --data-dir /d ";
        Map<String, String> secret = Map.of("TAMADA_SECRET", "s".repeat(32));

        assertThat(plan(given + "--join db1", secret, "").isFirst()).isFalse();
        assertThat(
                        plan(given + "--join none --pooling --synchronous quorum", secret, "")
                                .synchronous())
                .isEqualTo(NewCluster.SyncPreset.QUORUM);
    }

    @ParameterizedTest
    @CsvSource({
        "false, true, is asynchronous, true",
        "true, false, is synchronous:, false",
        "\"quorum\", false, (quorum), false",
        "true, true, (strict): every commit waits for a standby. Writes block, false",
        "\"quorum\", true, '(quorum, strict)', false"
    })
    void theClosingTextNamesTheModeItsRiskAndTheCommandThatChangesIt(
            String mode, boolean strict, String description, String value) {
        assertThat(
                        String.join(
                                "\n",
                                ReplicationNotice.lines(
                                        config(mode, strict).synchronous(),
                                        NodeService.of(NodeService.USUAL))))
                .contains(description, "a failover can lose the most recent commits")
                .endsWith("tamada config edit -s synchronous_mode=" + value);
    }

    @Test
    void theJoinLineOfAStrictQuorumClusterKeepsTheQuorum() {
        assertThat(NewCluster.SyncPreset.of(config("\"quorum\"", true).synchronous()))
                .isEqualTo(NewCluster.SyncPreset.QUORUM);
        assertThat(NewCluster.SyncPreset.of(config("true", true).synchronous()))
                .isEqualTo(NewCluster.SyncPreset.STRICT);
    }

    private static ClusterConfig config(String mode, boolean strict) {
        String json =
                "{\"synchronous_mode\": %s, \"synchronous_mode_strict\": %s}"
                        .formatted(mode, strict);
        return Objects.requireNonNull(ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {}));
    }

    @Test
    void tlsNamesBecomeASettingOfTheClusterNextToPooling() throws Exception {
        NodePlan plan =
                plan(
                        "--pooling --tls-name DB.example.com,10.0.0.9 --tls-name *.db",
                        Map.of(),
                        null);

        ClusterConfig config = LastKnownConfig.of(read(NodeConfig.of(plan, root, root)));
        assertThat(config.tlsNames()).containsExactly("db.example.com", "10.0.0.9", "*.db");
        assertThat(config.pooling().enabled()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "--port 2480, port 2480 for both PostgreSQL and etcd's peers",
        "--api-port 5432, port 5432 for both PostgreSQL and the REST API",
        "--pooling --port 6432, port 6432 for both PostgreSQL and the read-write pooler",
        "--pooling --api-port 6433, port 6433 for both the REST API and the read-only pooler",
        "--pooling --pooler-port 2478, port 2479 for both etcd's clients and the read-only pooler"
    })
    void twoServicesOnOnePortAreRefused(String line, String found) throws Exception {
        NetworkCheck check =
                new NetworkCheck(plan(line, Map.of(), null), new Obstacles(false, _ -> {}));
        assertThatThrownBy(check::distinctPorts)
                .hasMessageContaining(found)
                .hasFieldOrPropertyWithValue("code", 2);
    }

    @ParameterizedTest
    @CsvSource({
        "--cluster a/b, --cluster",
        "--ttl 2, --ttl",
        "--fast-failover --synchronous off, --fast-failover",
        "--tls-name db:5432, --tls-name",
        "--tls-name postgres://u:hidden@db, --tls-name",
        "--replication-password=hidden\tword, --replication-password",
        "--data-dir=/a\tb, --data-dir",
        "--address 0.0.0.0, --address",
        "--join a:8008, --join",
        "--join a, TAMADA_SECRET",
        "--etcd https://u:hidden@a, --etcd"
    })
    void aMistakeNamesItsOption(String line, String option) {
        assertThatThrownBy(() -> plan(line, Map.of(), null))
                .hasMessageStartingWith(option)
                .hasMessageContaining("expected")
                .hasMessageNotContaining("hidden")
                .hasFieldOrPropertyWithValue("code", 2);
    }

    @Test
    void aServerThatIsTakenOverKeepsItsCertificateItsClientsAndItsSlots() throws Exception {
        var parameters =
                new TreeMap<>(
                        Map.of(
                                "config_file",
                                "/etc/pg/postgresql.conf",
                                "ssl",
                                "on",
                                "ssl_cert_file",
                                "/etc/own.pem",
                                "work_mem",
                                "7MB",
                                "wal_level",
                                "minimal"));
        var server =
                new RunningServer.ServerFacts(
                        parameters,
                        "/bin",
                        false,
                        null,
                        "host app app all md5",
                        "",
                        List.of("barman"),
                        false,
                        true);

        AgentSettings settings =
                read(NodeConfig.takingOver(plan("--cluster used", Map.of(), null), server, root));
        assertThat(settings.postgresql().dataDirectory()).isEqualTo(Path.of("/old"));
        assertThat(settings.postgresql().configDirectory()).isEqualTo(Path.of("/etc/pg"));
        assertThat(settings.postgresql().parameters())
                .containsEntry("ssl_cert_file", "/etc/own.pem");
        assertThat(settings.bootstrap().dynamic().toString())
                .contains("work_mem=7MB", "host app app all md5", "barman")
                .doesNotContain("minimal", "own.pem", "all all all", "archive_");
    }

    @Test
    void onlyAServerThatStartsAtBootOnTheSamePortIsInTheWay() throws Exception {
        for (String server : List.of("auto 5432", "manual 5432", "auto 54321")) {
            Path place = Files.createDirectories(root.resolve("17/" + server));
            Files.writeString(
                    place.resolve("start.conf"), "#   auto: starts\n" + server.split(" ", 2)[0]);
            Files.writeString(
                    place.resolve("postgresql.conf"), "port = " + server.split(" ", 2)[1]);
        }
        AgentSettings settings =
                read(NodeConfig.of(plan("--port 5432", Map.of(), null), root, root));
        assertThat(DistributionServers.inTheWay(root, settings.postgresql()))
                .containsExactly(root.resolve("17/auto 5432/start.conf"));
    }
}
