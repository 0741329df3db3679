package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// `tamada node` as containers run it, but for the containers: every node has a loopback address of
/// its own and the same ports.
@Thorough
class ManagedEtcdNodesTest {

    private static final Duration FROM_NOTHING = Duration.ofMinutes(3);
    private static final Duration FOLLOWED = Duration.ofMinutes(2);

    private final LoopbackNodes nodes = new LoopbackNodes(Map.of());
    private final int writes = nodes.proxyPort();

    @AfterEach
    void cleanUp() throws IOException {
        nodes.close();
    }

    private void write(String value) {
        Await.until(
                "a write through HAProxy",
                FOLLOWED,
                () ->
                        Sql.peek(writes, "INSERT INTO t VALUES ('" + value + "') RETURNING 1")
                                .equals("1"),
                () -> nodes.members() + nodes.tails());
    }

    @Test
    void threeBecomeAClusterAFourthJoinsOneDiesAndOneLeaves() throws Exception {
        for (int node = 1; node <= 3; node++) {
            nodes.start(node);
        }
        nodes.awaitHealthy(3, FROM_NOTHING);
        Await.until(
                "HAProxy to lead to the primary",
                FOLLOWED,
                () -> Sql.peek(writes, "SELECT pg_is_in_recovery()").equals("f"),
                () -> Sql.peek(writes, "SELECT pg_is_in_recovery()") + nodes.tails());
        Sql.execute(writes, "CREATE TABLE t (a text)");
        write("three");

        // Node 1 can stream before it has an etcd member.
        nodes.awaitVoters(3, FOLLOWED);
        // An agent that dies alone leaves etcd and HAProxy to the next one, which looks after them.
        nodes.agent(1).kill();
        Launched second = nodes.start(1);
        nodes.awaitHealthy(3, FOLLOWED);
        assertThat(second.output())
                .contains("etcd is already running", "HAProxy is already running");
        nodes.killProxy();
        write("again");

        Launched fourth = nodes.start(4);
        nodes.awaitHealthy(4, FOLLOWED);

        Launched leave = nodes.launch(4, "leave");
        assertThat(leave.exitWithin(FOLLOWED)).as(leave.output()).isZero();
        assertThat(fourth.exitWithin(FOLLOWED)).isZero();
        Await.until(
                "the others to forget who has left",
                FOLLOWED,
                () -> nodes.cluster().path("membership").path("nodes").size() == 3,
                () -> nodes.cluster().path("membership").toString());

        // Nodes get their votes one after the other; two voters cannot spare one.
        nodes.awaitVoters(3, FOLLOWED);
        // Node 1 has the proxy that is asked here.
        int victim = nodes.named(" leader running").getFirst().startsWith("node2 ") ? 2 : 3;
        nodes.kill(victim);
        write("two");
        assertThat(Sql.column(writes, "SELECT a FROM t ORDER BY a")).contains("three", "two");
    }

    @Test
    void twoContainersAndAWitnessFailOver() throws Exception {
        for (int node = 1; node <= 3; node++) {
            nodes.set("PATRONI_SITE", "zone " + node);
            nodes.set("TAMADA_WITNESS", Boolean.toString(node == 1));
            nodes.start(node);
        }
        Await.until(
                "three votes and a primary",
                FROM_NOTHING,
                () ->
                        nodes.voters() == 3
                                && nodes.named(" streaming").size() == 1
                                && Sql.peek(writes, "SELECT pg_is_in_recovery()").equals("f"),
                () -> nodes.members() + nodes.tails());
        assertThat(nodes.cluster().at("/witnesses/0/site").asString("")).isEqualTo("zone 1");
        Sql.execute(writes, "CREATE TABLE t (a text)");
        Await.until(
                "the table on both servers",
                FOLLOWED,
                () ->
                        Sql.peek(
                                        writes,
                                        "SELECT replay_lsn >= pg_current_wal_flush_lsn() FROM pg_stat_replication")
                                .equals("t"),
                nodes::tails);

        nodes.kill(nodes.named(" leader running").getFirst().startsWith("node2 ") ? 2 : 3);

        write("one");
    }
}
