package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.testcontainers.containers.Container.ExecResult;

/// A single PostgreSQL with data becomes the first node of a cluster.
@EnabledIfSystemProperty(named = "tamada.containers", matches = "true")
class AdoptedVolumeTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void aStandaloneVolumeIsTheFirstNodeAndOthersJoinIt() throws Exception {
        String volume = "standalone-" + ProcessHandle.current().pid();
        makeServer(volume);
        try (Fleet fleet = new Fleet()) {
            fleet.with("MIN_NODES", "1").start(1, volume);
            try (SteadyWriter writer = SteadyWriter.begin(fleet::addresses, TIMEOUT)) {
                fleet.with("MIN_NODES", "3").start(2);
                fleet.start(3);
                fleet.awaitHealthy(3, 3, TIMEOUT);
                assertThat(writer.end()).isEmpty();
            }
            for (int node = 1; node <= 3; node++) {
                ExecResult found =
                        fleet.node(node)
                                .run("psql", "-U", "postgres", "-Atc", "SELECT a FROM kept");
                assertThat(found.getStdout().strip()).as(found.getStderr()).isEqualTo("42");
            }
            assertThat(
                            fleet.node(1)
                                    .run("ls", "/var/lib/postgresql/data.tamada/before-tamada")
                                    .getStdout())
                    .contains("postgresql.conf", "pg_hba.conf", "way-back.txt");
        }
    }

    /// As somebody has it who has run PostgreSQL alone so far.
    private static void makeServer(String volume) {
        String script =
                "chown postgres /var/lib/postgresql && cd / && setpriv --reuid=postgres"
                        + " --regid=postgres --init-groups sh -ec '"
                        + "initdb -D /var/lib/postgresql/data -A trust >/dev/null;"
                        + " pg_ctl -D /var/lib/postgresql/data -o \"-k /tmp\" -w start >/dev/null;"
                        + " psql -h /tmp -c \"ALTER ROLE postgres PASSWORD $$"
                        + Sql.PASSWORD
                        + "$$\" -c \"CREATE TABLE kept AS SELECT 42 AS a\";"
                        + " pg_ctl -D /var/lib/postgresql/data -w stop >/dev/null'";
        String _ =
                Launched.run(
                        Launched.As.CALLER,
                        Path.of("/"),
                        TIMEOUT,
                        List.of(
                                "docker",
                                "run",
                                "--rm",
                                "--volume",
                                volume + ":/var/lib/postgresql",
                                "--entrypoint",
                                "sh",
                                NodeContainer.IMAGE,
                                "-ec",
                                script.replace("$$", "\\$\\$")));
    }
}
