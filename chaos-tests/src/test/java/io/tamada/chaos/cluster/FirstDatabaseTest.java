package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.server.Sessions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Initializes a new cluster from the variables and the scripts of a container.
@Tag("slow")
class FirstDatabaseTest {

    private static final String PASSWORD = "it's a \"pass\\word\" ä $HOME";

    @TempDir Path scripts;

    private static String query(LoopbackNodes nodes, String sql) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:%d/My-Shop".formatted(nodes.postgresPort());
        try (Connection connection = DriverManager.getConnection(url, "web app", PASSWORD)) {
            return String.valueOf(Sessions.one(connection, sql));
        }
    }

    @Test
    void theScriptsRunOnceAndTheirObjectsBelongToTheUser() throws Exception {
        Files.setPosixFilePermissions(scripts, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(
                scripts.resolve("1 schema.sql"),
                "CREATE EXTENSION pageinspect; CREATE TABLE t (n int);");
        Files.writeString(
                scripts.resolve("2.sh"),
                "psql --username \"$POSTGRES_USER\" --dbname \"$POSTGRES_DB\" -c 'INSERT INTO t VALUES (1)'");
        Files.writeString(scripts.resolve("README"), "This is not a script.");
        try (var nodes =
                new LoopbackNodes(
                        Map.of(
                                "MIN_NODES",
                                "1",
                                "LOCATIONS",
                                "127.0.0.1",
                                "POSTGRES_DB",
                                "My-Shop",
                                "POSTGRES_USER",
                                "web app",
                                "POSTGRES_PASSWORD",
                                PASSWORD,
                                "POSTGRES_INITDB_SCRIPTS",
                                scripts.toString()))) {
            for (int start = 0; start < 2; start++) {
                Launched agent = nodes.start(1);
                Await.until(
                        "a primary",
                        TestCluster.BOOTSTRAP,
                        () -> nodes.isPrimary(1) || !agent.isAlive(),
                        nodes::tails);
                assertThat(agent.isAlive()).as(nodes.tails()).isTrue();
                Await.until(
                        "the adoption of the database",
                        TestCluster.BOOTSTRAP,
                        () ->
                                Sql.peek(
                                                nodes.postgresPort(),
                                                "SELECT document ->> 'ready' FROM tamada_catalog.databases")
                                        .equals("true"),
                        nodes::tails);
                assertThat(query(nodes, "SELECT count(*) FROM t")).isEqualTo("1");
                assertThat(query(nodes, "SELECT tableowner FROM pg_tables WHERE tablename = 't'"))
                        .isEqualTo("web app");
                assertThat(query(nodes, "SHOW is_superuser")).isEqualTo("off");
                assertThat(
                                query(
                                        nodes,
                                        "SELECT has_database_privilege('public', 'My-Shop', 'CONNECT')"))
                        .isEqualTo("f");
                assertThat(agent.output()).doesNotContain(PASSWORD);
                agent.signal(TestSignal.TERM);
                assertThat(agent.exitWithin(TestCluster.BOOTSTRAP)).isZero();
            }
        }
    }
}
