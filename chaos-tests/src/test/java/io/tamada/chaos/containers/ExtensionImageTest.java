package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Builds an image with pgvector, PostGIS and another locale as the manual does, and takes their
/// indexes through a failover, a backup and a restore into a new cluster.
@Shipped
@Thorough
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ExtensionImageTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(10);
    private static final String IMAGE = "tamadatest-extensions";

    private static final String NODES =
            """
            x-node: &node {image: %s, environment: {%s}}
            services: {node1: *node, node2: *node, node3: *node}
            """;

    private static final String TABLE =
            """
            CREATE EXTENSION vector;
            CREATE EXTENSION postgis;
            CREATE TABLE places (name text COLLATE "de_DE.utf8" PRIMARY KEY, taste vector(2), spot geometry);
            CREATE INDEX ON places USING hnsw (taste vector_l2_ops);
            CREATE INDEX ON places USING gist (spot);
            INSERT INTO places VALUES ('Zug', '[0,1]', 'POINT(0 1)'), ('Aachen', '[9,9]', 'POINT(9 9)')
            """;

    private static final String NEAREST =
            """
            SELECT (SELECT name FROM places ORDER BY taste <-> '[5,5]' LIMIT 1)
                || (SELECT name FROM places ORDER BY spot <-> 'POINT(5 5)'::geometry LIMIT 1)
            """;

    @Test
    void theExtensionsSurviveAFailoverAndARestore(@TempDir Path directory) throws Exception {
        Path nodes = Files.writeString(directory.resolve("nodes.yaml"), NODES.formatted(IMAGE, ""));
        try (Compose compose = new Compose("three-node.yaml", "backup.yaml", nodes.toString())) {
            buildImage(compose.directory().resolve(".."));
            compose.useTemplate();
            compose.run("up", "--no-build", "--detach");
            compose.awaitFailoverReadiness();
            compose.awaitPrimary();
            Sql.execute(compose.writes(), TABLE);
            Await.until(
                    "the first backup",
                    TIMEOUT,
                    () ->
                            Compose.peek(() ->
                                            compose.inside("node1", "tamada", "backup", "status"))
                                    .contains("Restorable:  from"),
                    compose::logs);

            String former = compose.leader();
            compose.run("kill", former);
            compose.awaitPrimary();
            Sql.execute(
                    compose.writes(), "INSERT INTO places VALUES ('Ulm', '[5,4]', 'POINT(5 4)')");
            compose.run("start", former);
            compose.awaitFailoverReadiness();
            Await.until(
                    "a backup after the failover",
                    TIMEOUT,
                    () ->
                            !Compose.peek(() ->
                                            compose.inside("node1", "tamada", "backup", "create"))
                                    .startsWith("error: "),
                    compose::logs);

            compose.run("down");
            run(directory, "docker volume rm tamadatest_node1 tamadatest_node2 tamadatest_node3");
            String restore = "RESTORE_FROM: /mnt/backup, TAMADA_BACKUP_REPOSITORY: /mnt/backup/new";
            Files.writeString(nodes, NODES.formatted(IMAGE, restore));
            compose.run("up", "--no-build", "--detach");
            compose.awaitPrimary();

            Sql.execute(compose.writes(), "ALTER DATABASE postgres SET enable_seqscan = off");
            assertThat(Sql.peek(compose.writes(), NEAREST)).isEqualTo("UlmUlm");
        }
    }

    private static void buildImage(Path checkout) {
        run(
                checkout,
                "docker build --file docker/Dockerfile --tag %s --build-arg PROGRAM=stage --build-arg LOCALES=de_DE.UTF-8 --build-arg PACKAGES='postgresql-17-pgvector postgresql-17-postgis-3' ."
                        .formatted(IMAGE));
    }

    private static void run(Path directory, String command) {
        var _ =
                Launched.run(
                        Launched.As.CALLER, directory, BUILD_TIMEOUT, List.of("sh", "-c", command));
    }
}
