package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs `compose/app.yaml` with the commands that its first lines give.
@Shipped
@Thorough
class ExampleApplicationTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Compose compose = new Compose("three-node.yaml", "app.yaml");
    private final Path variables = compose.directory().resolve("app/web.env");

    @AfterEach
    void close() throws IOException {
        compose.close();
        Files.deleteIfExists(variables);
    }

    private String tamada(String node, String arguments) {
        return compose.inside(
                node,
                "sh",
                "-c",
                "tamada %s 2>/tmp/notes || { cat /tmp/notes; false; }".formatted(arguments));
    }

    private String log() {
        return compose.run("logs", "--no-log-prefix", "app");
    }

    /// Returns the logs of the nodes and the application's errors, in the order of their times.
    private String history() {
        return compose.run("logs", "--timestamps", "--no-color")
                .lines()
                .filter(line -> !line.contains("acknowledged "))
                .sorted(Comparator.comparing(line -> line.substring(line.indexOf('|') + 1)))
                .collect(Collectors.joining("\n"));
    }

    private void publish(String text) throws IOException {
        Path next = Files.writeString(variables.resolveSibling("web.env.new"), text);
        Files.move(next, variables, StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitOrders(String login) {
        int from = log().length();
        Await.until(
                "three orders as " + login,
                TIMEOUT,
                () -> log().substring(from).lines().filter(it -> it.endsWith(login)).count() >= 3,
                compose::logs);
    }

    /// Returns the service of the leader, which is part of its host name.
    private String awaitSynchronousLeader() {
        compose.awaitMembers("node1", 3);
        return Await.value(
                "a synchronous standby",
                TIMEOUT,
                () -> {
                    String list = tamada("node1", "list -f tsv");
                    return list.contains("Sync Standby")
                            ? new Await.Seen.Yes<>(
                                    list.replaceFirst("(?s).*-(node\\d)-[^\n]*\tLeader.*", "$1"))
                            : new Await.Seen.NotYet<>(list);
                });
    }

    @Test
    void theApplicationKeepsWritingThroughEveryRotationASwitchoverAndAFailover() throws Exception {
        compose.run("up", "--no-build", "--detach");
        compose.awaitPrimary();
        awaitSynchronousLeader();
        tamada(
                "node1",
                "edit-config --force -s 'tamada.client_address=[node1:6432, node2:6432, node3:6432]'");
        Await.until(
                "the first database",
                TIMEOUT,
                () -> Compose.peek(() -> tamada("node1", "db list")).contains("ready"),
                compose::logs);
        publish(tamada("node1", "db attach shop --app web"));
        awaitOrders("shop_web_a");

        tamada("node1", "db rotate shop");
        publish(tamada("node1", "db env web"));
        awaitOrders("shop_web_b");
        String apiPassword = tamada("node1", "rotate show api");
        for (String what : List.of("replication", "superuser", "secret", "secret --finish")) {
            tamada("node2", "rotate " + what);
            awaitOrders("shop_web_b");
        }
        tamada("node1", "switchover --force");
        awaitOrders("shop_web_b");
        assertThat(log()).as(this::history).doesNotContain("failed");

        // A container that is recreated with the new secret keeps the derived password.
        compose.useClusterSecret(tamada("node1", "rotate show secret").strip());
        String leader = awaitSynchronousLeader();
        compose.run("kill", leader);
        awaitOrders("shop_web_b");
        compose.run("up", "--no-build", "--detach", "--no-deps", leader);
        awaitSynchronousLeader();
        assertThat(tamada(leader, "rotate show api")).isEqualTo(apiPassword);

        int before = log().length();
        tamada(leader, "rotate api");
        awaitOrders("shop_web_b");
        assertThat(log().substring(before)).as(this::history).doesNotContain("failed");
        List<String> acknowledged =
                log().lines()
                        .filter(line -> line.startsWith("acknowledged"))
                        .map(line -> line.split(" ", -1)[1])
                        .toList();
        assertThat(tamada(leader, "db psql shop -- -XAtc 'SELECT id FROM orders'").lines())
                .containsAll(acknowledged);
    }
}
