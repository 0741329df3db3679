package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.backup.BackedUpCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rotates the cluster's passwords while members are down, join, and die.
@Tag("slow")
@Thorough
class PasswordRotationTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static String password(TestNode node, String account) {
        return Launched.run(
                        Launched.As.CALLER,
                        node.directory(),
                        TIMEOUT,
                        List.of(
                                AgentProgram.launcher().toString(),
                                "-c",
                                node.configFile().toString(),
                                "rotate",
                                "show",
                                account))
                .strip();
    }

    private static boolean accepts(TestNode node, String user, String password) {
        String url = "jdbc:postgresql://127.0.0.1:%d/postgres".formatted(node.postgresPort());
        try (Connection _ = DriverManager.getConnection(url, user, password)) {
            return true;
        } catch (SQLException _) {
            return false;
        }
    }

    /// The fixture's own check logs in with the original password.
    private static void awaitStreaming(BackedUpCluster nodes) {
        TestNode primary = nodes.primary();
        for (TestNode standby : nodes.cluster().others(primary)) {
            Await.until(
                    standby + " to stream",
                    TIMEOUT,
                    () ->
                            standby.rest("/replica").status() == 200
                                    && primary.rest("/patroni")
                                            .json()
                                            .path("replication")
                                            .valueStream()
                                            .anyMatch(it ->
                                                    it.path("application_name")
                                                                    .asString("")
                                                                    .equals(standby.name())
                                                            && it.path("state")
                                                                    .asString("")
                                                                    .equals("streaming")),
                    () ->
                            standby.rest("/replica")
                                    + " "
                                    + primary.rest("/patroni")
                                    + " "
                                    + standby.agent().tail(8));
        }
    }

    private static void awaitPassword(TestNode node, String user, String password) {
        Await.until(
                "the password on " + node,
                TIMEOUT,
                () -> accepts(node, user, password),
                () -> node.agent().tail(8));
    }

    @Test
    void membersThatWereDownOrJoinLaterCatchUp() {
        BackedUpCluster nodes = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2));
        TestCluster cluster = nodes.cluster();
        TestNode leader = nodes.primary();
        TestNode absent = cluster.others(leader).getFirst();
        assertThat(nodes.run("rotate", "api").output()).contains("has no password");
        assertThat(absent.stop(TIMEOUT)).isZero();

        for (String account : List.of("superuser", "replication", "superuser")) {
            nodes.succeed("rotate", account);
        }
        String superuser = password(leader, "superuser");
        assertThat(accepts(leader, "postgres", superuser)).isTrue();
        assertThat(accepts(leader, "postgres", Sql.PASSWORD)).isFalse();
        assertThat(accepts(leader, "replicator", Sql.REPLICATION_PASSWORD)).isFalse();
        assertThat(cluster.etcd().prefix("/") + leader.agent().output()).doesNotContain(superuser);

        absent.start();
        TestNode joined = cluster.addNode("joined");
        nodes.addSecretFile(joined);
        joined.start();
        awaitStreaming(nodes);
        for (TestNode node : cluster.nodes()) {
            assertThat(password(node, "superuser")).isEqualTo(superuser);
            awaitPassword(node, "postgres", superuser);
        }

        // The procedure of editing the file keeps working after a rotation.
        leader.editConfig(text -> text.replace(Sql.PASSWORD, "chosen"));
        leader.agent().signal(TestSignal.HUP);
        awaitPassword(joined, "postgres", "chosen");
        Await.until(
                "the new password",
                TIMEOUT,
                () -> password(joined, "superuser").equals("chosen"),
                () -> joined.agent().tail(8));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aScheduledRotationSurvivesTheDeathOfTheLeader(int step) {
        BackedUpCluster nodes = BackedUpCluster.start(CLUSTERS, BackedUpCluster.plan(2));
        TestNode first = nodes.primary();
        var _ =
                nodes.launch(
                        Map.of(),
                        List.of("edit-config", "--force", "-s", "tamada.rotation.interval=90d"));
        Await.until(
                "step " + step,
                TIMEOUT,
                () -> first.agent().output().contains("step %d of 3 (running)".formatted(step)),
                () -> first.agent().tail(8));
        first.killHard();

        TestNode second = nodes.cluster().others(first).getFirst();
        Await.until(
                "both rotations",
                TIMEOUT,
                () ->
                        second.agent()
                                .output()
                                .contains("has finished: The superuser password has been changed"),
                () -> second.agent().tail(8));
        first.start();
        awaitStreaming(nodes);
        awaitPassword(first, "replicator", password(second, "replication"));
        assertThat(accepts(first, "replicator", Sql.REPLICATION_PASSWORD)).isFalse();
        assertThat(password(first, "superuser"))
                .isEqualTo(password(second, "superuser"))
                .isNotEqualTo(Sql.PASSWORD);
    }
}
