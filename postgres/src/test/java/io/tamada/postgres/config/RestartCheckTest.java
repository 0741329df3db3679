package io.tamada.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.os.PosixClock;
import io.tamada.postgres.TestInstance;
import io.tamada.postgres.Unprivileged;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Things that break between two starts, without the running server noticing.
@Unprivileged
@Tag("slow")
class RestartCheckTest {

    @TempDir Path root;

    private static void assertFound(TestInstance node, String expected) throws Exception {
        assertThat(node.control.restartCheck().whyNoStart())
                .singleElement()
                .asString()
                .contains(expected);
    }

    private static void assertFoundWhileMissing(TestInstance node, Path file) throws Exception {
        Path away = Files.move(file, node.root.resolve("away"));
        assertFound(node, String.valueOf(file.getFileName()));
        Files.move(away, file);
    }

    private static void assertFoundWithLine(
            TestInstance node, String name, String line, String expected) throws Exception {
        Path file = node.settings.dataDirectory().resolve(name);
        String before = Files.readString(file);
        Files.writeString(file, before + line + "\n");
        assertFound(node, expected);
        Files.writeString(file, before);
    }

    private static void chmod(Path file, String mode) throws Exception {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    @Test
    void whatWouldPreventTheNextStartIsFoundWhileTheServerRuns() throws Exception {
        Path key = root.resolve("server.key");
        Path certificate = root.resolve("server.crt");
        Path authority = root.resolve("ca.crt");
        assertThat(
                        new ProcessBuilder(
                                        "openssl",
                                        "req",
                                        "-x509",
                                        "-newkey",
                                        "ec",
                                        "-pkeyopt",
                                        "ec_paramgen_curve:prime256v1",
                                        "-nodes",
                                        "-subj",
                                        "/CN=n",
                                        "-keyout",
                                        key.toString(),
                                        "-out",
                                        certificate.toString())
                                .redirectError(ProcessBuilder.Redirect.DISCARD)
                                .start()
                                .waitFor())
                .isZero();
        chmod(key, "rw-------");
        Files.copy(certificate, authority);
        try (TestInstance node =
                new TestInstance(
                        root,
                        "node-a",
                        TestInstance.parameters(
                                Map.of(
                                        "wrok_mem",
                                        "8MB",
                                        "ssl",
                                        "on",
                                        "ssl_key_file",
                                        key.toString(),
                                        "ssl_cert_file",
                                        certificate.toString(),
                                        "ssl_ca_file",
                                        authority.toString())))) {
            node.bootstrap();
            Path data = node.settings.dataDirectory();
            String started = node.awaitStatus(_ -> true).postmasterStart();
            assertThat(node.control.restartCheck().whyNoStart()).isEmpty();
            assertThat(node.control.restartCheck().ignored())
                    .containsExactly("unrecognized configuration parameter \"wrok_mem\"");

            chmod(key, "rw-r--r--");
            assertFound(node, "server.key\" has group or world access");
            chmod(key, "rw-------");
            assertFoundWhileMissing(node, certificate);
            assertFoundWhileMissing(node, authority);
            assertFoundWhileMissing(node, data.resolve("postgresql.base.conf"));
            assertFoundWhileMissing(node, data.resolve("pg_hba.conf"));
            assertFoundWhileMissing(node, data.resolve("pg_twophase"));
            assertFoundWithLine(node, "pg_hba.conf", "host all all all md5:", "pg_hba.conf: line");
            assertFoundWithLine(node, "postgresql.base.conf", "include 'gone.conf'", "gone.conf");
            assertFoundWithLine(node, "postgresql.base.conf", "this is no setting", "syntax error");
            String auto = "postgresql.auto.conf";
            assertFoundWithLine(node, auto, "shared_preload_libraries = 'gone'", "\"gone\"");
            assertFoundWithLine(
                    node, auto, "unix_socket_directories = '" + root + "/gone'", "/gone");
            assertFoundWithLine(node, auto, "hba_file = '" + root + "/gone.conf'", "gone.conf");

            chmod(data, "rwxr-xr-x");
            assertFound(node, "chmod 0700");
            for (int round = 0; round < 2; round++) {
                Monotonic now = new PosixClock().now();
                node.probeResults.demand();
                node.awaitStatus(status -> status.askedAt().isAtOrAfter(now));
            }
            assertThat(node.control.observe().directory())
                    .as("the agent keeps the server running")
                    .isInstanceOf(DataDirectory.Ready.class);
            chmod(data, "rwx------");

            Files.writeString(
                    data.resolve("pg_ident.conf"), "a server starts with this line\nbad\n");
            assertThat(node.control.restartCheck().whyNoStart()).isEmpty();
            assertThat(node.awaitStatus(_ -> true).postmasterStart()).isEqualTo(started);
        }
    }

    @Test
    void anUnplannedStartRestoresADeletedBaseConfiguration() throws Exception {
        try (TestInstance node = new TestInstance(root, "node-a")) {
            node.bootstrap();
            Path base = node.settings.dataDirectory().resolve("postgresql.base.conf");
            String original = Files.readString(base);
            node.succeed(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            Files.delete(base);
            node.succeed(new PostgresCommand.StartAsPrimary());
            assertThat(Files.readString(base)).isNotEmpty().isEqualTo(original);
        }
    }
}
