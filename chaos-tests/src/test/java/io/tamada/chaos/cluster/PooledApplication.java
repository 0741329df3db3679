package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ShellWord;
import java.nio.file.Path;
import java.util.List;

/// The example application, which writes orders into the database `shop` through the poolers. Its
/// variables are in the file `web.env`.
final class PooledApplication {

    private static final Path WRITER =
            AgentProgram.launcher().resolveSibling("compose/app/writer.sh");

    private final SetupNodes nodes;
    private Launched writer;

    /// Attaches the application and starts it.
    PooledApplication(SetupNodes nodes) {
        this.nodes = nodes;
        // The application opens a connection for each order, which has to wait in the pooler too.
        nodes.tamada(
                1,
                "db attach shop --app web | sed 's/connect_timeout=[0-9]*/connect_timeout=100/' >web.env");
        writer = launch(nodes);
    }

    private static Launched launch(SetupNodes nodes) {
        return nodes.start("exec sh %s ./web.env".formatted(WRITER));
    }

    void stop() {
        writer.kill();
    }

    /// Starts the application again, which then has no output and no acknowledged orders.
    void restart() {
        stop();
        writer = launch(nodes);
        awaitWrites();
    }

    String output() {
        return writer.output();
    }

    List<String> acknowledged() {
        return output().lines()
                .filter(it -> it.startsWith("acknowledged"))
                .map(it -> it.split(" ", -1)[1])
                .toList();
    }

    void awaitWrites() {
        int before = acknowledged().size();
        Await.until(
                "three more orders",
                SetupNodes.TIMEOUT,
                () -> acknowledged().size() >= before + 3,
                () -> writer.tail(10));
    }

    SetupNodes.Result attemptSql(String query) {
        return nodes.attempt(
                ". ./web.env; psql -XAtq -c %s \"$DATABASE_URL\"".formatted(ShellWord.of(query)));
    }

    String sql(String query) {
        SetupNodes.Result result = attemptSql(query);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output().strip();
    }

    /// Asserts that the application writes to this major version, and has lost no order.
    void assertRuns(int major) {
        awaitWrites();
        List<String> acknowledged = acknowledged();
        assertThat(sql("SHOW server_version_num")).startsWith(String.valueOf(major));
        assertThat(sql("SELECT id FROM orders").lines()).containsAll(acknowledged);
    }
}
