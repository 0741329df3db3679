package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/// A cluster that follows another one: it copies it, follows it through a failover of its own
/// leader, and is promoted when the setting goes.
@Tag("slow")
@Isolated("it starts two clusters")
class StandbyClusterTest {

    private static final Duration BACK = Duration.ofSeconds(60);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static TestNode awaitStandbyLeader(TestCluster cluster) {
        AtomicReference<@Nullable TestNode> found = new AtomicReference<>();
        Await.until(
                "a standby leader whom the others follow",
                BACK,
                () -> {
                    int following = 0;
                    found.set(null);
                    for (TestNode node : cluster.nodes()) {
                        if (node.rest("/standby-leader").status() == 200) {
                            found.set(node);
                        } else if (node.rest("/replica").status() == 200
                                && node.rest("/patroni")
                                        .body()
                                        .contains("\"replication_state\":\"streaming\"")) {
                            following++;
                        }
                    }
                    return found.get() != null && following == cluster.nodes().size() - 1;
                },
                () -> cluster.nodes().getFirst().rest("/cluster").body());
        return Objects.requireNonNull(found.get());
    }

    private static void awaitRows(TestNode node, String rows) {
        Await.until(
                node + " to have " + rows + " rows",
                BACK,
                () -> Sql.peek(node.postgresPort(), "SELECT count(*) FROM far").equals(rows),
                () -> Sql.peek(node.postgresPort(), "SELECT count(*) FROM far"));
    }

    private static void awaitConnectionName(TestNode source, String pattern) {
        String names =
                "SELECT string_agg(application_name, ',') FROM pg_stat_replication WHERE state = 'streaming'";
        Await.until(
                "a standby named " + pattern,
                BACK,
                () -> Sql.peek(source.postgresPort(), names).matches(pattern),
                () -> Sql.peek(source.postgresPort(), names));
    }

    @Test
    void theLeaderUsesItsPlainNameWhileTheSlotOfThatNameIsALeftover() throws Exception {
        ClusterPlan oneNode = ClusterPlan.threeNodes().withNodes(1);
        TestNode source =
                CLUSTERS.planned(oneNode.withDcs("ignore_slots", "[{name: node1}]"))
                        .start()
                        .awaitOnePrimaryAndStreaming(1, BACK);
        int port = source.postgresPort();
        Sql.execute(port, "SELECT pg_create_physical_replication_slot('node1', true)");
        Sql.execute(port, "CREATE TABLE far AS SELECT 1 AS n");
        CLUSTERS.planned(
                        oneNode.withDcs(
                                "standby_cluster", "{host: 127.0.0.1, port: %d}".formatted(port)))
                .start();
        awaitConnectionName(source, "node1");

        Sql.execute(
                port, "SELECT pg_replication_slot_advance('node1', pg_current_wal_flush_lsn())");
        awaitConnectionName(source, "node1@.+");
    }

    @Test
    @Thorough
    void aStandbyClusterFollowsFailsOverAndIsPromoted() throws Exception {
        TestCluster site = CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(2)).start();
        TestNode main = site.awaitOnePrimaryAndStreaming(2, BACK);
        Sql.execute(main.postgresPort(), "CREATE TABLE far AS SELECT 1 AS n");

        TestCluster other =
                CLUSTERS.planned(
                        ClusterPlan.threeNodes()
                                .withNodes(2)
                                .withDcs(
                                        "standby_cluster",
                                        "{host: 127.0.0.1, port: %d}"
                                                .formatted(main.postgresPort())));
        other.start();
        TestNode leader = awaitStandbyLeader(other);
        TestNode second = other.others(leader).getFirst();
        awaitRows(second, "1");
        assertThat(leader.rest("/primary").status()).isEqualTo(503);
        assertThat(leader.rest("/patroni").json().path("role").asString(""))
                .isEqualTo("standby_leader");

        leader.killHard();
        Await.until(
                "the other member to lead the standby cluster",
                BACK,
                () -> second.rest("/standby-leader").status() == 200,
                () -> second.rest("/patroni").body());
        Sql.execute(main.postgresPort(), "INSERT INTO far VALUES (2)");
        awaitRows(second, "2");
        leader.start();
        assertThat(awaitStandbyLeader(other)).isSameAs(second);

        assertThat(other.tamada("promote-cluster", "--force"))
                .contains("Acknowledged commits may be lost", "cluster is successfully promoted");
        assertThat(other.awaitOnePrimaryAndStreaming(2, BACK)).isSameAs(second);
        Sql.execute(second.postgresPort(), "INSERT INTO far VALUES (3)");
        awaitRows(leader, "3");

        // The first site has gone on by itself, and is to follow the other one now.
        Sql.execute(main.postgresPort(), "INSERT INTO far VALUES (-1), (-2), (-3)");
        assertThat(
                        site.tamada(
                                "demote-cluster",
                                "--host",
                                "127.0.0.1",
                                "--port",
                                Integer.toString(second.postgresPort()),
                                "--force"))
                .contains("cluster is successfully demoted");
        awaitStandbyLeader(site);
        for (TestNode node : site.nodes()) {
            awaitRows(node, "3");
        }
    }
}
