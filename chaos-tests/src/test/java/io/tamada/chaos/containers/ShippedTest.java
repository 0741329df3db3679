package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a newcomer starts first, as it is shipped: each compose file, and the demo in a container.
@Shipped
@Thorough
@Timeout(value = 9, unit = TimeUnit.MINUTES)
class ShippedTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void threeNodesOutliveTheDeathOfTheirFirstLeader() throws Exception {
        try (Compose compose = new Compose("three-node.yaml", "backup.yaml")) {
            compose.useTemplate();
            compose.run("up", "--no-build", "--detach");
            outlivesItsLeader(compose, List.of("node1", "node2", "node3"), compose.writes());
            assertThat(Sql.peek(compose.writes(), "SHOW ssl")).isEqualTo("on");
            assertThat(shell(compose, "tamada config show")).contains("synchronous_mode: quorum");
            restoresItsBackup(compose);
        }
    }

    /// This is the only test of pgBackRest 2.55 with PostgreSQL 17, the versions in the image.
    private static void restoresItsBackup(Compose compose) {
        Supplier<String> status = () -> Compose.peek(() -> shell(compose, "tamada backup status"));
        Await.until(
                "the first backup",
                TIMEOUT,
                () -> status.get().contains("Restorable:  from"),
                () -> status.get() + compose.logs());
        assertThat(shell(compose, "postgres --version; pgbackrest version"))
                .contains("(PostgreSQL) 17.", "pgBackRest 2.55");
        assertThat(
                        shell(
                                compose,
                                """
                                url=$(tamada restore --to-dir /tmp/rescue | sed -n 's/^URL: //p')
                                psql -Atc "SELECT 'newest: ' || max(n) FROM kept" "${url:?}"
                                tamada restore --to-dir /tmp/rescue --remove
                                """))
                .contains("newest: 43");
        // The leader starts a test restore of its own after the first backup.
        String verified =
                Await.value(
                        "a test restore that does not conflict with another operation",
                        TIMEOUT,
                        () -> {
                            String output =
                                    Compose.peek(() -> shell(compose, "tamada backup verify"));
                            return output.contains("is still active")
                                    ? new Await.Seen.NotYet<>(output)
                                    : new Await.Seen.Yes<>(output);
                        });
        assertThat(verified).doesNotStartWith("error: ").contains("has succeeded");
    }

    private static String shell(Compose compose, String script) {
        return compose.inside("node1", "sh", "-ec", script);
    }

    @Test
    void nodesBesideAnEtcdOfTheirOwnOutliveTheDeathOfTheirLeader() throws Exception {
        try (Compose compose = new Compose("external-etcd.yaml")) {
            compose.useTemplate();
            compose.run("up", "--no-build", "--detach");
            String published = compose.run("port", "haproxy-1", "5000").strip();
            int port = Integer.parseInt(published.substring(published.lastIndexOf(':') + 1));
            outlivesItsLeader(compose, List.of("postgres-1", "postgres-2", "postgres-3"), port);
        }
    }

    /// @param port where a proxy takes writes.
    private static void outlivesItsLeader(Compose compose, List<String> nodes, int port)
            throws Exception {
        Duration written =
                awaitWrite(compose, port, "CREATE TABLE IF NOT EXISTS kept AS SELECT 42 AS n");
        String first = nodes.getFirst();
        Duration safe =
                Await.until(
                        "a cluster that outlives a death",
                        TIMEOUT,
                        () -> {
                            String list = list(compose, first);
                            return list.contains("Quorum Standby")
                                    && !list.contains("cannot tolerate a node failure");
                        },
                        () -> list(compose, first) + compose.logs());

        String leader = nodes.stream().filter(compose::isLeader).findFirst().orElseThrow();
        compose.run("kill", leader);
        Duration away = awaitWrite(compose, port, "INSERT INTO kept VALUES (43)");
        System.out.printf(
                "writable after %s, safe %s later, written again %s after a leader's death%n",
                written, safe, away);
        assertThat(Sql.column(port, "SELECT n FROM kept")).contains("42", "43");

        compose.run("start", leader);
        compose.awaitMembers(first, nodes.size());
    }

    private static String list(Compose compose, String node) {
        return Compose.peek(() -> compose.inside(node, "tamada", "list"));
    }

    /// With a new connection each time, as a client that has just been cut off.
    private static Duration awaitWrite(Compose compose, int port, String command) {
        return Await.until(
                "a write through the proxy",
                TIMEOUT,
                () -> isDone(port, command),
                () -> Sql.peek(port, "SELECT 1") + compose.logs());
    }

    private static boolean isDone(int port, String command) {
        try {
            Sql.execute(port, command);
            return true;
        } catch (SQLException notYet) {
            return false;
        }
    }

    /// As root, which in a container may not look into the processes of others.
    @Test
    void everyKeyOfTheDemoWorksInAContainerAndNothingRunsOn() {
        List<String> script =
                List.of(
                        "-c",
                        "mkfifo /tmp/keys; sleep 600 >/tmp/keys &"
                                + " script --quiet --return --command 'tamada demo --nodes 2' /dev/null </tmp/keys;"
                                + " echo \"ended with $?; left: $(cat /proc/[0-9]*/comm | grep -E"
                                + " 'java|postgres|etcd|haproxy|tamada' | tr '\\n' ' ')\"");
        try (BareMachine machine =
                BareMachine.start(
                        "tamadatest-demo", NodeContainer.IMAGE, script, "--entrypoint", "sh")) {
            machine.awaitLog("Ready after");
            press(machine, "k", "it was the leader");
            machine.awaitLog("writes resumed after");
            press(machine, "r", "was restarted");
            press(machine, "+", "from 2 node(s) to 3");
            press(machine, "-", "node3 was removed");
            press(machine, "q", "Everything is stopped and removed.");
            machine.awaitLog("ended with 0; left: \r?\n");
        }
    }

    private static void press(BareMachine machine, String key, String answer) {
        machine.run("printf %s " + key + " >/tmp/keys");
        machine.awaitLog(Pattern.quote(answer));
    }
}
