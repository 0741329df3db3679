package io.tamada.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What follows from `tamada.node`.
class NodeReaderTest {

    @TempDir Path directory;

    private NodeDirectory place = new NodeDirectory(Path.of(""));

    @BeforeEach
    void prepare() throws IOException {
        place = new NodeDirectory(directory.resolve("data.tamada/node"));
        Files.createDirectories(place.path());
    }

    private String yaml(String name) {
        return """
        scope: shop
        name: %s
        tamada:
          node: {secret: 0123456789abcdef, hosts: [10.0.0.1, "fd00::2"], etcd_client_port: 3379}
        restapi:
          listen: 0.0.0.0:8008
          connect_address: 10.0.0.3:8008
          authentication: {username: admin}
        postgresql:
          listen: "*:5432"
          connect_address: 10.0.0.3:5432
          data_dir: %s
          authentication:
            superuser: {username: postgres}
            replication: {username: replicator}
            rewind: {username: rewinder, password: its own}
        """
                .formatted(name, directory.resolve("data"));
    }

    private static String password(PostgresqlSettings.DatabaseLogin login) {
        return Objects.requireNonNull(login.password()).reveal();
    }

    @Test
    void absentPasswordsFollowFromTheSecretAndAreTheSameOnEveryNode() {
        AgentSettings one = SettingsText.loaded(yaml("one"));
        AgentSettings two = SettingsText.loaded(yaml("two"));

        assertThat(one.postgresql().superuser()).isEqualTo(two.postgresql().superuser());
        assertThat(one.postgresql().replication()).isEqualTo(two.postgresql().replication());
        assertThat(one.rest().authentication()).isEqualTo(two.rest().authentication());
        assertThat(
                        List.of(
                                password(one.postgresql().superuser()),
                                password(one.postgresql().replication()),
                                Objects.requireNonNull(one.rest().authentication())
                                        .password()
                                        .reveal()))
                .doesNotHaveDuplicates()
                .allMatch(made -> made.matches("[0-9a-f]{64}"));
        assertThat(password(Objects.requireNonNull(one.postgresql().rewind())))
                .isEqualTo("its own");
    }

    @Test
    void whereEtcdIsStandsBesideTheDataForTheAgentAndForCommands() throws IOException {
        assertThat(SettingsText.loaded(yaml("one")).etcd3().hosts())
                .as("before the node has begun")
                .containsExactly(new HostPort("127.0.0.1", 3379));

        Files.writeString(
                place.etcdSection(), "etcd3: {hosts: ['10.0.0.2:3379'], protocol: https}");
        Etcd3Settings etcd = SettingsText.loaded(yaml("one")).etcd3();
        assertThat(etcd.hosts()).containsExactly(new HostPort("10.0.0.2", 3379));
        assertThat(etcd.protocol()).isEqualTo(Etcd3Settings.UrlScheme.HTTPS);

        Path file = Files.writeString(directory.resolve("tamada.yml"), yaml("one"));
        assertThat(DcsSettings.read(file, null, Map.of()))
                .isInstanceOfSatisfying(
                        DcsSettings.DcsSettingsResult.Loaded.class,
                        read -> {
                            assertThat(read.settings().etcd3()).isEqualTo(etcd);
                            assertThat(read.settings().authentication()).isNotNull();
                        });
    }

    @Test
    void anEtcdThatTheFileNamesIsOthers() {
        AgentSettings settings =
                SettingsText.loaded(yaml("one") + "etcd3: {hosts: ['10.0.0.9:2379']}");

        assertThat(settings.etcd3().hosts()).containsExactly(new HostPort("10.0.0.9", 2379));
        assertThat(Objects.requireNonNull(settings.tamada().node()).runsEtcd()).isFalse();
        assertThat(settings.tamada().joins()).isFalse();
    }

    @Test
    void onlyANodeWithTheMarkCreatesACluster() throws IOException {
        assertThat(SettingsText.loaded(yaml("one")).tamada().joins()).isTrue();

        Files.createFile(place.begin());
        assertThat(SettingsText.loaded(yaml("one")).tamada().joins()).isFalse();
    }

    @Test
    void aNodeSaysWhereOthersReachIt() {
        assertThat(SettingsText.errors(yaml("one").replace("  connect_address: 10.0.0.3:8008", "")))
                .singleElement()
                .asString()
                .contains(
                        "CONFIG.yml:",
                        "restapi.connect_address: found nothing, expected the address at which");
    }
}
