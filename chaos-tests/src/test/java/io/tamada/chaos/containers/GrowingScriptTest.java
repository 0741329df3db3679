package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks which requests `compose/growing.sh serve` passes on to a mock of Docker.
class GrowingScriptTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory = Path.of("/nonexistent");

    private int requests;

    private Path state(String name) {
        return directory.resolve(".growing/test").resolve(name);
    }

    private Launched serve() throws IOException {
        Path script = directory.resolve("growing.sh");
        Files.copy(AgentProgram.launcher().resolveSibling("compose/growing.sh"), script);
        Path docker =
                Files.writeString(
                        directory.resolve("docker"),
                        "#!/bin/sh\necho \"$*\" | sed 's/.*nodes.yaml //' >>calls\n");
        Files.setPosixFilePermissions(docker, PosixFilePermissions.fromString("rwx------"));
        Launched server =
                Launched.start(
                        Launched.As.CALLER,
                        directory,
                        directory.resolve("serve.log"),
                        Map.of(
                                "COMPOSE_PROJECT_NAME",
                                "test",
                                "PATH",
                                directory + ":" + System.getenv("PATH")),
                        List.of("sh", script.toString(), "serve"));
        Await.until(
                "the script to start",
                TIMEOUT,
                () -> server.output().contains("Waiting"),
                server::output);
        return server;
    }

    /// Sends the requests, which are served in this order, and returns their results.
    private List<String> results(Launched server, String... words) throws IOException {
        var replies = new ArrayList<Path>();
        for (String request : words) {
            String id = "%016d".formatted(++requests);
            Files.createFile(state("requests/" + id + "." + request));
            replies.add(state("replies/" + id + ".result"));
        }
        var results = new ArrayList<String>();
        for (Path reply : replies) {
            Await.until("a reply", TIMEOUT, () -> Files.exists(reply), server::output);
            results.add(Files.readString(reply).strip());
        }
        return results;
    }

    @Test
    void onlyValidRequestsReachDocker() throws IOException {
        Launched server = serve();
        try {
            Files.createFile(state("requests/no-id.add.node7"));
            assertThat(
                            results(
                                    server,
                                    "add.proxy",
                                    "add.--all1",
                                    "add.node2 node3",
                                    "add.node2\nnode3",
                                    "add.*1",
                                    "remove...",
                                    "add." + "n".repeat(20) + "1",
                                    "exec.node1",
                                    "remove.node1"))
                    .allMatch(result -> result.startsWith("failed: "))
                    .endsWith("failed: node1 is the last node.");
            assertThat(results(server, "stop.node8", "remove.node8")).containsOnly("succeeded");
            assertThat(directory.resolve("calls")).doesNotExist();

            assertThat(results(server, "add.node2", "stop.node2", "stop.node2"))
                    .containsOnly("succeeded");
            assertThat(results(server, "add.node2", "remove.node2"))
                    .satisfiesExactly(
                            add -> assertThat(add).contains("node2 still has data"),
                            remove -> assertThat(remove).isEqualTo("succeeded"));
            assertThat(Files.readAllLines(directory.resolve("calls")))
                    .containsExactly(
                            "up --detach --no-deps --no-build --no-recreate --pull never node2",
                            "rm --stop --force node2",
                            "volume rm --force test_node2");
        } finally {
            server.kill();
        }
    }
}
