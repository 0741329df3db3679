package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.tamada.config.AgentSettings;
import io.tamada.config.NewCluster;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.node.etcd.ClusterSecret.Signatures;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// From environment variables to the file that the agent reads.
class NodeEnvironmentTest {

    private static final Map<String, String> LEAST =
            Map.of("POSTGRES_SUPERUSER_PASSWORD", "s: #1'", "POSTGRES_REPLICATION_PASSWORD", "r$2");

    @TempDir Path root;

    private static Map<String, String> with(String... more) {
        Map<String, String> all = new TreeMap<>(LEAST);
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return all;
    }

    private static ContainerSettings loaded(Map<String, String> environment) {
        NodeEnvironment.EnvironmentResult result = NodeEnvironment.read(environment);
        assertThat(result).isInstanceOf(NodeEnvironment.EnvironmentResult.Loaded.class);
        return ((NodeEnvironment.EnvironmentResult.Loaded) result).settings();
    }

    private static List<String> errors(Map<String, String> environment) {
        NodeEnvironment.EnvironmentResult result = NodeEnvironment.read(environment);
        assertThat(result).isInstanceOf(NodeEnvironment.EnvironmentResult.Refused.class);
        return ((NodeEnvironment.EnvironmentResult.Refused) result).errors();
    }

    @Test
    void twoPasswordsAreEnough() {
        ContainerSettings settings = loaded(LEAST);
        assertThat(settings.node().ports())
                .isEqualTo(new NodeSettings.NodePorts(5432, 8008, 2379, 2380));
        assertThat(settings.node().secret().reveal()).hasSizeGreaterThanOrEqualTo(16);
        assertThat(settings.logins().apiPassword().reveal()).isNotBlank();
        assertThat(settings.toString()).doesNotContain("r$2");
    }

    @Test
    void whoLacksOneOfThePasswordsHasAnotherSecret() {
        assertThat(loaded(with("POSTGRES_REPLICATION_PASSWORD", "other")).node().secret())
                .isNotEqualTo(loaded(LEAST).node().secret());
    }

    @Test
    void everythingThatIsWrongIsSaidAtOnceAndNoSecretWithIt() {
        assertThat(
                        errors(
                                Map.of(
                                        "POSTGRES_REPLICATION_PASSWORD", "a\nb",
                                        "CLUSTER_SECRET", "short",
                                        "APP_NAME", "a/b",
                                        "PATRONI_API_PORT", "5432",
                                        "ETCD_PEER_PORT", "70000",
                                        "LOCATION_API_URLS", "http://me:se/cr@secret@x",
                                        "SYNCHRONOUS_MODE", "maybe",
                                        "REMOVE_SILENT_AFTER", "3 moons")))
                .hasSize(9)
                .allMatch(
                        line -> line.matches("environment variable [A-Z_]+: found .+, expected .+"))
                .noneMatch(line ->
                        line.contains("se/cr")
                                || line.contains("secret@")
                                || line.contains("short"));
    }

    private static Stream<Arguments> unclean() {
        return Stream.of(
                arguments("PGDATA", "/data\r", "'/data\\r'"),
                arguments("PGDATA", "/data ", "'/data '"),
                arguments("NODE_NAME", "a\r", "'a\\r'"),
                arguments("APP_NAME", "shop\u00A0", "'shop<U+00A0>'"),
                arguments("RESTAPI_USERNAME", "me\r", "'me\\r'"),
                arguments("POSTGRES_SUPERUSER_PASSWORD", "s3cret\r", "a line break"),
                arguments("ETCD_HOSTS", "http://root:s3cret@a:2379", "text that may contain"),
                arguments("LISTEN_ADDRESS", "*,10.0.0.1", "'*'"));
    }

    @ParameterizedTest
    @MethodSource("unclean")
    void whatNobodySeesInAValueIsNamed(String name, String value, String found) {
        assertThat(errors(with(name, value)))
                .singleElement()
                .asString()
                .startsWith("environment variable " + name + ": found " + found)
                .doesNotContain("s3cret");
    }

    @Test
    void whatTheManualCallsTheDefaultMayBeWritten() throws Exception {
        Map<String, String> written = new TreeMap<>(LEAST);
        String page = Files.readString(Path.of("../docs/reference/variables.md"));
        int start = page.indexOf("## Variables of `tamada node`");
        String section = page.substring(start, page.indexOf("\n## ", start));
        for (String line : section.lines().toList()) {
            String[] cells = line.split("\\s*\\|\\s*", -1);
            if (cells.length == 5 && cells[1].startsWith("`")) {
                String[] names = cells[1].split(", ", -1);
                String[] values = cells[3].split(", ", -1);
                for (int i = 0; i < Math.min(names.length, values.length); i++) {
                    if (values[i].matches("`[^`]+`|\\d+")) {
                        written.put(names[i].replace("`", ""), values[i].replace("`", ""));
                    }
                }
            }
        }
        assertThat(written).hasSizeGreaterThan(20).containsEntry("LISTEN_ADDRESS", "*");
        assertThat(loaded(written)).isEqualTo(loaded(LEAST));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void theMarkThatAnEditorPutsBeforeASecretIsNoPartOfIt(String charset) throws Exception {
        Path file = root.resolve("password");
        Files.write(file, "\uFEFFs3cret\r\n".getBytes(Charset.forName(charset)));
        Map<String, String> environment = with("POSTGRES_SUPERUSER_PASSWORD_FILE", file.toString());
        environment.remove("POSTGRES_SUPERUSER_PASSWORD");

        assertThat(loaded(environment).logins().superuser().reveal()).isEqualTo("s3cret");
    }

    @Test
    void whatWouldDoNothingBesideAnEtcdOfOthersIsRefused() {
        assertThat(errors(with("ETCD_HOSTS", "a:2379", "HAPROXY", "true", "LEAVE_ON_STOP", "true")))
                .hasSize(2)
                .allMatch(line -> line.contains("ETCD_HOSTS"));
    }

    @Test
    void aValueMayStandInAFile() throws Exception {
        Path file = Files.writeString(root.resolve("password"), "from a file\n");
        Map<String, String> environment = with("POSTGRES_SUPERUSER_PASSWORD_FILE", file.toString());
        assertThat(errors(environment))
                .singleElement()
                .asString()
                .contains("POSTGRES_SUPERUSER_PASSWORD_FILE as well, expected one of the two");
        environment.remove("POSTGRES_SUPERUSER_PASSWORD");
        assertThat(loaded(environment).logins().superuser().reveal()).isEqualTo("from a file");
        environment.put("POSTGRES_SUPERUSER_PASSWORD_FILE", root.resolve("none").toString());
        assertThat(errors(environment)).anyMatch(line -> line.contains("none (NoSuchFile"));
    }

    @Test
    void theFileThatIsWrittenIsOneThatTheAgentTakes() throws Exception {
        ContainerSettings settings =
                loaded(
                        with(
                                "APP_NAME",
                                "pg",
                                "SYNCHRONOUS_MODE",
                                "quorum",
                                "POSTGRES_PORT",
                                "6432"));
        Path file = root.resolve("patroni.yml");
        Files.writeString(
                file,
                PatroniFile.render(
                        settings,
                        new MemberName("node-1"),
                        "2001:db8::1",
                        new EtcdEndpoints(
                                List.of(new HostPort("10.0.0.1", 2379)),
                                new EtcdEndpoints.EtcdTlsFiles(
                                        "/tls/authority.pem", "/tls/node.pem")),
                        "postgres"));
        SettingsResult result =
                SettingsReader.read(
                        file, Map.of("PATRONI_LOG_LEVEL", "DEBUG", "PATRONI_API_PORT", "1"));
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        assertThat(result.warnings()).isEmpty();
        AgentSettings agent = ((SettingsResult.Loaded) result).settings();
        assertThat(agent.scope()).isEqualTo("pg");
        assertThat(agent.postgresql().connectAddress()).hasToString("[2001:db8::1]:6432");
        assertThat(agent.postgresql().superuser().password())
                .isEqualTo(settings.logins().superuser());
        assertThat(agent.rest().authentication()).isNotNull();
        assertThat(agent.bootstrap().dynamic()).containsEntry("synchronous_mode", "quorum");
    }

    @Test
    void onlyANewServerStartsWithArchivingEnabled() throws Exception {
        assertThat(agent().bootstrap().dynamic().toString())
                .contains("archive_mode=on", "archive_command=true");

        Files.writeString(Files.createDirectory(root.resolve("data")).resolve("PG_VERSION"), "17");
        assertThat(agent().bootstrap().dynamic().toString()).doesNotContain("archive_");
    }

    @Test
    void theFileFormOfABackupVariableReachesTheAgent() throws Exception {
        Path file = Files.writeString(root.resolve("passphrase"), "0123: #'\n");

        AgentSettings agent = agent("TAMADA_BACKUP_PASSPHRASE_FILE", file.toString());

        assertThat(agent.values().find(BackupSettingsStandIn.PASSPHRASE)).isEqualTo("0123: #'");
        assertThat(loaded(with("TAMADA_BACKUP_PASSPHRASE", "hush")).toString())
                .doesNotContain("hush");
    }

    @Test
    void theSecretOfTheSecretStoreIsDerivedFromTheClusterSecret() throws Exception {
        String first = storeSecret("the first cluster secret");

        assertThat(first).matches("[0-9a-f]{64}\n");
        assertThat(storeSecret("the second cluster secret")).isNotEqualTo(first);
        assertThat(storeSecret("the first cluster secret")).isEqualTo(first);
    }

    private String storeSecret(String clusterSecret) throws Exception {
        Path file =
                Path.of(
                        agent("CLUSTER_SECRET", clusterSecret)
                                .values()
                                .get(BackupSettingsStandIn.SECRET_FILE));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        return Files.readString(file);
    }

    /// Writes the files of a node as its start does, and returns the settings of its agent.
    private AgentSettings agent(String... more) throws Exception {
        Map<String, String> environment = with(more);
        environment.put("PGDATA", root.resolve("data").toString());
        environment.put("PATRONI_CONFIG_FILE", root.resolve("patroni.yml").toString());
        SettingsResult result =
                new WrittenPatroniFile(
                                loaded(environment),
                                new MemberName("node-1"),
                                new EtcdEndpoints.EtcdTlsFiles("/tls/ca.pem", "/tls/node.pem"),
                                environment)
                        .begin("127.0.0.1");
        assertThat(result).isInstanceOf(SettingsResult.Loaded.class);
        return ((SettingsResult.Loaded) result).settings();
    }

    @Test
    void nodesThatMayBeFarApartBeginWithLongerTimes() {
        assertThat(times(with("LOCATIONS", "a,b,c"))).containsExactly(5, 1, 2);
        assertThat(times(with("ETCD_HOSTS", "a"))).containsExactly(5, 1, 2);
        assertThat(times(LEAST)).containsExactly(20, 5, 5);
        assertThat(times(with("CLUSTER_TTL", "10"))).containsExactly(10, 2, 4);
        assertThat(errors(with("CLUSTER_TTL", "2")))
                .singleElement()
                .asString()
                .contains("CLUSTER_TTL");
    }

    private static List<Integer> times(Map<String, String> environment) {
        NewCluster cluster = loaded(environment).cluster();
        return List.of(cluster.ttl(), cluster.loopWait(), cluster.retryTimeout());
    }

    @Test
    void tlsCoversEveryRemoteConnectionAndCannotBeChangedLater() throws Exception {
        Map<String, String> plain = with("PGDATA", root.resolve("data").toString());
        var secret = new NodeSecret(loaded(plain).node(), "pg", Signatures.P256, null);
        boolean _ = secret.certificates().renew(List.of());

        AgentSettings agent = agent("TLS_ENABLED", "true");

        assertThat(agent.rest().tls()).isNotNull();
        assertThat(agent.tamada().plainHealthChecks()).isTrue();
        assertThat(root.resolve("patroni.yml"))
                .content()
                .contains("hostssl all all", "verify-ca")
                .doesNotContain("- host ");
        assertThat(errors(plain))
                .singleElement()
                .asString()
                .contains("TLS_ENABLED: found false, expected true");
    }

    @Test
    void anExistingClusterIgnoresTheVariablesOfANewOneWithAWarning() throws Exception {
        Path data = Files.createDirectory(root.resolve("data"));
        Map<String, String> plain = with("PGDATA", data.toString());
        boolean _ =
                new NodeSecret(loaded(plain).node(), "pg", Signatures.ED25519, null)
                        .certificates()
                        .renew(List.of());
        Files.writeString(data.resolve("PG_VERSION"), "17");
        Map<String, String> changed = new TreeMap<>(plain);
        changed.putAll(
                Map.of(
                        "TLS_ENABLED",
                        "true",
                        "SYNCHRONOUS_MODE",
                        "quorum",
                        "CLUSTER_TTL",
                        "30",
                        "POSTGRES_DB",
                        "shop"));

        assertThat(loaded(changed).tls()).isFalse();
        assertThat(IgnoredVariables.warnings(plain, loaded(plain), ClusterConfig.DEFAULTS))
                .isEmpty();
        assertThat(IgnoredVariables.warnings(changed, loaded(changed), ClusterConfig.DEFAULTS))
                .map(warning -> warning.split(" ", -1)[2])
                .containsExactly("SYNCHRONOUS_MODE", "TLS_ENABLED", "POSTGRES_DB");
    }

    @Test
    void theClusterConfigOverridesTheInitialSettingsOfANewClusterOnly() throws Exception {
        assertThat(
                        agent(
                                        "CLUSTER_CONFIG",
                                        "{ttl: 9, failsafe_mode: null, postgresql: {parameters: {work_mem: 7MB}}}")
                                .bootstrap()
                                .dynamic()
                                .toString())
                .contains("ttl=9", "work_mem=7MB", "archive_mode=on")
                .doesNotContain("failsafe");
        assertThat(errors(with("CLUSTER_CONFIG", "[1")))
                .singleElement()
                .asString()
                .contains("CLUSTER_CONFIG");

        Files.writeString(Files.createDirectory(root.resolve("data")).resolve("PG_VERSION"), "17");
        assertThat(agent("CLUSTER_CONFIG", "[1").bootstrap().dynamic().toString())
                .contains("ttl=20");
    }

    @Test
    void aRestoreReplacesTheFirstDatabaseAndKeepsItsSecretsOutOfTheCommand() throws Exception {
        var _ =
                agent(
                        "POSTGRES_DB",
                        "shop",
                        "RESTORE_FROM",
                        "/mnt/old",
                        "RESTORE_PASSPHRASE",
                        "hush");

        assertThat(root.resolve("patroni.yml"))
                .content()
                .contains("node-restore")
                .doesNotContain("post_bootstrap", "hush");
        assertThat(InitialRestore.read(root.resolve("data")).value("RESTORE_PASSPHRASE"))
                .isEqualTo("hush");
        assertThat(errors(with("RESTORE_AT", "latest")))
                .singleElement()
                .asString()
                .contains("RESTORE_FROM: found nothing");
    }
}
