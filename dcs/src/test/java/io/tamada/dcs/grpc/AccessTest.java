package io.tamada.dcs.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.core.net.HostPort;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.EtcdClientSettings.EtcdProtocol;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.RangeResult;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.dcs.kv.Txn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Users with passwords, and TLS.
@Tag("slow")
final class AccessTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void aUserReadsWhatItsRoleAllowsAndComesBackAfterItsTokenIsForgotten() throws IOException {
        try (EtcdServer server = withUsers();
                EtcdConnection connection =
                        EtcdConnection.open(as(server.settings(), "tamada", "secret"))) {
            assertThat(read(connection, "/service/x")).isInstanceOf(KvResult.Answered.class);
            assertThat(read(connection, "/other"))
                    .isInstanceOfSatisfying(
                            KvResult.NotApplied.class,
                            refused ->
                                    assertThat(refused.cause())
                                            .isEqualTo(KvResult.NotAppliedCause.REJECTED));
            server.kill();
            server.start();
            assertThat(read(connection, "/service/x")).isInstanceOf(KvResult.Answered.class);
        }
    }

    @Test
    void aDenialNamesTheGrantThatEndsIt() {
        try (EtcdServer server = withUsers();
                EtcdConnection connection =
                        EtcdConnection.open(as(server.settings(), "tamada", "secret"))) {
            String root = "--user=root:top";
            server.ctl(
                    root, "role", "grant-permission", "ha", "--prefix=true", "readwrite", "/pg/a/");
            ClusterKeys keys = new ClusterKeys("pg", "a");
            Txn write =
                    new Txn(
                            List.of(new Txn.Compare.ModRevisionIs(keys.config, 0)),
                            List.of(new Txn.Op.Put(keys.secrets, Bytes.utf8("x"), 0)),
                            List.of());
            String grant = "role grant-permission ha --prefix=true readwrite /pg/a.tamada-";

            assertThat(connection.cluster().members(TIMEOUT)).isInstanceOf(EtcdResult.Done.class);
            assertThatThrownBy(() -> connection.kv().txn(write, TIMEOUT).orThrow())
                    .hasMessageEndingWith("etcdctl " + grant);
            for (KeyRange range : keys.outside()) {
                assertThatThrownBy(() -> connection.kv().range(range, TIMEOUT).orThrow())
                        .hasMessageEndingWith("etcdctl " + grant);
            }
            assertThatThrownBy(() -> read(connection, "/pg/b/config").orThrow())
                    .hasMessageEndingWith("readwrite /pg/b/");

            server.ctl((root + " " + grant).split(" ", -1));
            assertThat(connection.kv().txn(write, TIMEOUT)).isInstanceOf(KvResult.Answered.class);
            assertThat(keys.outside())
                    .allMatch(
                            it -> connection.kv().range(it, TIMEOUT) instanceof KvResult.Answered);
        }
    }

    /// etcd forgets a user's tokens when its password changes.
    @Test
    void anotherPasswordCountsFromThenOnWhenItIsNeeded() {
        try (EtcdServer server = withUsers();
                EtcdConnection connection =
                        EtcdConnection.open(as(server.settings(), "tamada", "secret"))) {
            assertThat(read(connection, "/service/x")).isInstanceOf(KvResult.Answered.class);
            connection.identify(() -> as(server.settings(), "tamada", "next"));
            assertThat(read(connection, "/service/x")).isInstanceOf(KvResult.Answered.class);
            server.ctl("--user=root:top", "user", "delete", "tamada");
            server.ctl("--user=root:top", "user", "add", "tamada:next");
            server.ctl("--user=root:top", "user", "grant-role", "tamada", "ha");
            assertThat(read(connection, "/service/x")).isInstanceOf(KvResult.Answered.class);
        }
    }

    @Test
    void aUserWatches() throws InterruptedException {
        try (EtcdServer server = withUsers();
                EtcdConnection connection =
                        EtcdConnection.open(as(server.settings(), "tamada", "secret"))) {
            CountDownLatch woken = new CountDownLatch(1);
            connection.watch(
                    Bytes.utf8("/service/"), (_, _, _) -> woken.countDown(), woken::countDown);
            assertThat(woken.await(5, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aWrongPasswordIsNamedByItsUserOnly() {
        try (EtcdServer server = withUsers();
                EtcdConnection connection =
                        EtcdConnection.open(as(server.settings(), "tamada", "guess"))) {
            assertThat(read(connection, "/service/x"))
                    .isInstanceOfSatisfying(
                            KvResult.NotApplied.class,
                            refused ->
                                    assertThat(refused.reason())
                                            .contains("user tamada")
                                            .doesNotContain("guess"));
        }
    }

    @Test
    void aPasswordIsNotNeededWhereEtcdWantsNone() {
        try (EtcdServer server = EtcdServer.started();
                EtcdConnection connection =
                        EtcdConnection.open(as(server.settings(), "tamada", "secret"))) {
            assertThat(read(connection, "/service/x")).isInstanceOf(KvResult.Answered.class);
        }
    }

    @Test
    void aPasswordIsNeverPrinted() {
        EtcdClientSettings plain = EtcdClientSettings.plain(List.of(new HostPort("::1", 2379)));
        assertThat(as(plain, "tamada", "secret").toString())
                .contains("tamada", "[::1]:2379")
                .doesNotContain("secret");
    }

    @Test
    void tlsWithAClientCertificateWorksAndAnotherAuthorityIsRefused(@TempDir Path directory) {
        Certificates ours = Certificates.in(directory.resolve("ours")).withOlderKeys();
        Certificates others = Certificates.in(directory.resolve("others"));
        try (EtcdServer server =
                EtcdServer.started(
                        "--cert-file",
                        ours.file("server.pem").toString(),
                        "--key-file",
                        ours.file("server-key.pem").toString(),
                        "--client-cert-auth",
                        "--trusted-ca-file",
                        ours.file("ca.pem").toString())) {
            try (EtcdConnection connection = EtcdConnection.open(ours.settings(server))) {
                assertThat(read(connection, "/k")).isInstanceOf(KvResult.Answered.class);
            }
            try (EtcdConnection connection = EtcdConnection.open(others.settings(server))) {
                assertThat(read(connection, "/k"))
                        .isInstanceOfSatisfying(
                                KvResult.NotApplied.class,
                                refused ->
                                        assertThat(refused.reason())
                                                .containsIgnoringCase("certificat"));
            }
        }
    }

    @Test
    void certificatesThatAreRenewedOnDiskCountWithoutANewConnection(@TempDir Path directory)
            throws IOException {
        Certificates ours = Certificates.in(directory.resolve("ours"));
        Certificates next = Certificates.in(directory.resolve("next"));
        try (EtcdServer server =
                        EtcdServer.started(
                                "--cert-file",
                                ours.file("server.pem").toString(),
                                "--key-file",
                                ours.file("server-key.pem").toString(),
                                "--client-cert-auth",
                                "--trusted-ca-file",
                                ours.file("ca.pem").toString());
                EtcdConnection connection = EtcdConnection.open(ours.settings(server))) {
            assertThat(read(connection, "/k")).isInstanceOf(KvResult.Answered.class);
            server.kill();
            for (String file :
                    List.of(
                            "ca.pem",
                            "server.pem",
                            "server-key.pem",
                            "client.pem",
                            "client-key.pem")) {
                Files.copy(next.file(file), ours.file(file), StandardCopyOption.REPLACE_EXISTING);
            }
            server.start();
            server.awaitReady();
            assertThat(read(connection, "/k")).isInstanceOf(KvResult.Answered.class);
        }
    }

    @Test
    void aCertificateFileThatIsMissingOrWrongIsNamed(@TempDir Path directory) throws IOException {
        Path missing = directory.resolve("none.pem");
        assertThatThrownBy(() -> EtcdConnection.open(withAuthority(missing)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("etcd3.cacert")
                .hasMessageContaining(missing.toString());
        Path wrong = Files.writeString(directory.resolve("wrong.pem"), "not a certificate");
        assertThatThrownBy(() -> EtcdConnection.open(withAuthority(wrong)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("etcd3.cacert");
    }

    /// An authority with one certificate for the server and one for a client.
    private record Certificates(Path directory) {

        static Certificates in(Path directory) {
            Certificates made = new Certificates(directory);
            try {
                Files.createDirectories(directory);
                Files.writeString(made.file("san"), "subjectAltName=IP:127.0.0.1,DNS:localhost");
            } catch (IOException failed) {
                throw new IllegalStateException(failed);
            }
            made.openssl(
                    "req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=authority -keyout ca-key.pem"
                            + " -out ca.pem");
            made.signed("server");
            made.signed("client");
            return made;
        }

        /// As older tools write them, and Patroni's HTTP library reads them.
        private Certificates withOlderKeys() {
            openssl("rsa -in client-key.pem -traditional -out older.pem");
            openssl("pkey -in older.pem -noout");
            try {
                assertThat(Files.readString(file("older.pem"))).contains("BEGIN RSA PRIVATE KEY");
                Files.copy(
                        file("older.pem"),
                        file("client-key.pem"),
                        StandardCopyOption.REPLACE_EXISTING);
            } catch (IOException failed) {
                throw new IllegalStateException(failed);
            }
            return this;
        }

        private void signed(String name) {
            openssl(
                    "req -newkey rsa:2048 -nodes -subj /CN=%1$s -keyout %1$s-key.pem -out %1$s.csr"
                            .formatted(name));
            openssl(
                    "x509 -req -in %1$s.csr -CA ca.pem -CAkey ca-key.pem -CAcreateserial -days 2 -extfile san -out %1$s.pem"
                            .formatted(name));
        }

        private void openssl(String arguments) {
            EtcdServer.run("sh", "-c", "cd '" + directory + "' && openssl " + arguments);
        }

        Path file(String name) {
            return directory.resolve(name);
        }

        EtcdClientSettings settings(EtcdServer server) {
            return new EtcdClientSettings(
                    List.of(server.address()),
                    EtcdProtocol.HTTPS,
                    null,
                    null,
                    file("ca.pem"),
                    file("client.pem"),
                    file("client-key.pem"));
        }
    }

    private static EtcdServer withUsers() {
        EtcdServer server = EtcdServer.started();
        server.ctl("user", "add", "root:top");
        server.ctl("user", "grant-role", "root", "root");
        server.ctl("user", "add", "tamada:secret");
        server.ctl("role", "add", "ha");
        server.ctl("role", "grant-permission", "ha", "--prefix=true", "readwrite", "/service/");
        server.ctl("user", "grant-role", "tamada", "ha");
        server.ctl("auth", "enable");
        return server;
    }

    private static EtcdClientSettings as(EtcdClientSettings plain, String user, String password) {
        return new EtcdClientSettings(
                plain.endpoints(), plain.protocol(), user, password, null, null, null);
    }

    private static EtcdClientSettings withAuthority(@Nullable Path cacert) {
        return new EtcdClientSettings(
                List.of(new HostPort("localhost", 2379)),
                EtcdProtocol.HTTPS,
                null,
                null,
                cacert,
                null,
                null);
    }

    private static KvResult<RangeResult> read(EtcdConnection connection, String key) {
        return connection.kv().range(new KeyRange.Key(Bytes.utf8(key)), TIMEOUT);
    }
}
