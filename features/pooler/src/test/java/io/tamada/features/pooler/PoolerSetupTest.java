package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.lease.LeaderLease;
import io.tamada.postgres.pooler.PooledServer;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolerSetupTest {

    private final Path directory;
    private final FakeNode node;
    private final PoolerSetup setup;

    PoolerSetupTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        node = new FakeNode(directory, 6432);
        setup =
                new PoolerSetup(
                        node::settings,
                        node.server().settings(),
                        node,
                        directory.resolve("pooler"));
        node.install("1.24.1");
        node.pooling(Fixtures.SETTINGS);
        node.startServer(true);
    }

    private @Nullable PoolerConfig refresh() {
        setup.refresh(node.scene.snapshot());
        return setup.config();
    }

    private PoolerConfig config() {
        return Objects.requireNonNull(refresh(), setup::problem);
    }

    @Test
    void theServerIsNeededOnlyForTheFirstConfiguration() {
        node.stopServer();
        assertThat(refresh()).isNull();
        assertThat(setup.problem()).contains("the local server");

        node.startServer(true);
        assertThat(config().server().rules()).isEqualTo(Fixtures.accepting("all"));
        assertThat(config().listen()).containsExactly("127.0.0.1");

        node.stopServer();
        node.scene.view =
                node.scene.view.withConfig(
                        ClusterConfig.DEFAULTS
                                .withPooling(Fixtures.SETTINGS)
                                .withJson(
                                        "{\"tamada\": {\"pooling\": {\"default_pool_size\": 7}}}"));
        assertThat(config().settings().poolSize()).isEqualTo(7);
    }

    @Test
    void aFailedQueryIsReportedAndKeepsTheConfiguration() {
        PoolerConfig before = config();
        node.failure = "too many clients";
        assertThat(refresh()).isEqualTo(before);
        assertThat(setup.problem()).contains("too many clients");
    }

    @Test
    void anErrorIsNoLongerReportedOnceItsCauseIsFixed() throws IOException {
        node.stopServer();
        Files.delete(node.program());
        assertThat(refresh()).isNull();
        assertThat(setup.problem()).contains(node.program().toString());

        node.install("1.24.1");
        assertThat(refresh()).isNull();
        assertThat(setup.problem()).contains("the local server");
    }

    @Test
    void anUpgradeOfPgBouncerIsDetectedWhenPoolingIsEnabledAgain() throws IOException {
        assertThat(config().release().version()).isEqualTo("1.24");
        node.pooling(ClusterPoolingSettings.OFF);
        assertThat(refresh()).isNull();

        node.install("1.25.0");
        node.pooling(Fixtures.SETTINGS);
        assertThat(config().release().version()).isEqualTo("1.25");
    }

    @ParameterizedTest
    @CsvSource({"1.20.1, true", "1.21.0, false"})
    void onlyAPrimaryWithTheLeaderLockProvidesTheRole(String version, boolean inAllDatabases)
            throws IOException {
        node.install(version);
        node.startServer(false);
        refresh();
        node.scene.lease = new LeaderLease.Held(node.scene.now().plus(Duration.ofSeconds(30)));
        node.startServer(true);
        refresh();
        assertThat(node.provisions).isEmpty();

        node.startServer(false);
        refresh();
        assertThat(node.provisions).containsExactly(inAllDatabases);
    }

    @Test
    void theLoginIsDerivedFromTheReplicationRoleWithoutItsClientCertificate() {
        InstanceSettings.DatabaseRole first = config().role();
        assertThat(first.name()).isEqualTo("tamada_pooler");
        assertThat(first.password()).isNotBlank().doesNotContain("rep-secret");
        node.reload("name: b", "name: c");
        assertThat(config().role()).isEqualTo(first);

        node.reload(
                "rep-secret",
                "other, sslmode: verify-ca, sslrootcert: /ca.pem, sslcert: /c.pem, sslkey: /c.key");
        assertThat(config().role().password()).isNotEqualTo(first.password());
        assertThat(config().role().options())
                .isEqualTo(Map.of("sslmode", "verify-ca", "sslrootcert", "/ca.pem"));
    }

    @Test
    void aMissingPasswordOrExecutableIsNamed() throws IOException {
        assertThat(setup.missingRequirement()).isNull();
        node.reload(", password: rep-secret", "");
        assertThat(setup.missingRequirement()).contains("replication needs a password");
        assertThat(refresh()).isNull();
        Files.delete(node.program());
        assertThat(setup.missingRequirement()).contains(node.program().toString());
    }

    @Test
    void aRenewedCaChangesTheConfigurationAndAMissingKeyIsAWarning() throws IOException {
        Path certificate = Files.writeString(directory.resolve("server.crt"), "certificate");
        Path key = Files.writeString(directory.resolve("server.key"), "key");
        Path authority = Files.writeString(directory.resolve("ca.crt"), "first");
        node.tls = new PooledServer.ServerTls(certificate, key, authority, false);
        PoolerConfig first = config();
        assertThat(first.certificate()).content().startsWith("certificate");
        assertThat(config()).isEqualTo(first);

        Files.writeString(authority, "the renewed one");
        assertThat(config()).isNotEqualTo(first);

        Files.delete(key);
        assertThat(config().certificate()).isEqualTo(first.certificate());
        assertThat(setup.warnings()).singleElement().asString().contains("server.key");
        Files.writeString(key, "key");
        refresh();
        assertThat(setup.warnings()).isEmpty();
    }
}
