package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatroniProgramTest {

    @TempDir Path directory;

    private String file(int restPort) throws IOException {
        return Files.writeString(
                        directory.resolve("patroni.yml"),
                        """
                        scope: main
                        name: db1
                        etcd3: {host: '127.0.0.1:1'}
                        restapi: {listen: '127.0.0.1:%d', connect_address: 'db1:8008'}
                        postgresql:
                          listen: 127.0.0.1:1
                          connect_address: db1:5432
                          data_dir: /var/lib/postgresql/main
                          authentication: {replication: {username: replicator, password: a}}
                        """
                                .formatted(restPort))
                .toString();
    }

    @Test
    void aPortInUseIsAnErrorUnlessItIsIgnored() throws IOException {
        String file;
        try (var taken = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            file = file(taken.getLocalPort());
            assertThat(PatroniProgram.run("--validate-config", file)).isEqualTo(1);
            assertThat(PatroniProgram.run("--ignore-listen-port", "--validate-config", file))
                    .isZero();
            assertThat(PatroniProgram.run(file, "-i", "--validate")).isZero();
        }
        assertThat(PatroniProgram.run("--validate-config", file)).isZero();
    }

    @Test
    void onlyAnErrorInTheCommandLineHasTheExitCodeTwo() throws IOException {
        String invalid =
                Files.writeString(directory.resolve("invalid.yml"), "scope: main").toString();

        assertThat(PatroniProgram.run("--validate-config", invalid)).isEqualTo(1);
        assertThat(PatroniProgram.run("--validate-config", invalid + ".missing")).isEqualTo(1);
        assertThat(PatroniProgram.run("--generate-config", "--dsn", "no connection string"))
                .isEqualTo(1);
        assertThat(PatroniProgram.run("--validate-config", "--generate-config")).isEqualTo(2);
        assertThat(PatroniProgram.run("--unknown")).isEqualTo(2);
        assertThat(PatroniProgram.run(invalid, invalid)).isEqualTo(2);
    }

    @Test
    void aSampleReplacesTheFileAndIsValid() throws IOException {
        String file = file(1);

        assertThat(PatroniProgram.run("--generate-sample-config", file)).isZero();

        assertThat(Path.of(file)).content().contains("bootstrap:");
        assertThat(PatroniProgram.run("-i", "--validate-config", file)).isZero();
    }
}
