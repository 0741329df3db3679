package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Journey;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.command.ShellWord;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A cluster gets a follower and a fork, and is then replaced by a changeover to PostgreSQL 17.
@Order(3)
class ClustersJourneyTest {

    @RegisterExtension final LabJourney journey = new LabJourney("dedicated clusters");

    @Journey
    void aClusterIsFollowedForkedAndReplaced() throws IOException {

        var _ = TestBinaries.ofVersion(17);
        journey.createMachines(1, TestBinaries.ofVersion(15));
        journey.step(
                "create one node",
                () -> {
                    Launched.giveToPostgres(
                            Files.createDirectory(
                                    journey.lab().place().resolve("n1/main.clusters")));
                    journey.createCluster(1, "--pooling");
                });
        journey.plannedStep(
                "follow the cluster",
                () -> {
                    journey.tamada("cluster follow main reports");
                    journey.application()
                            .sql(
                                    "CREATE TABLE note (n int PRIMARY KEY); INSERT INTO note VALUES (1)");
                    journey.lab()
                            .await(
                                    "the table in the follower",
                                    () ->
                                            query(
                                                            "reports",
                                                            "SELECT count(*) FROM pg_tables WHERE tablename = 'note'")
                                                    .equals("1"));
                    assertThat(query("reports", "SELECT pg_is_in_recovery()")).isEqualTo("t");
                });
        journey.plannedStep(
                "destroy the follower",
                () -> {
                    journey.tamada("cluster destroy reports --confirm reports");
                    journey.lab()
                            .await(
                                    "the slot to be dropped",
                                    () ->
                                            journey.peek(
                                                            1,
                                                            "SELECT count(*) FROM pg_replication_slots")
                                                    .equals("0"));
                });
        journey.plannedStep(
                "fork the cluster, and change the fork",
                () -> {
                    journey.tamada("cluster fork main staging");
                    journey.application().sql("INSERT INTO note VALUES (2)");
                    assertThat(query("staging", "DELETE FROM note RETURNING n")).isEqualTo("1");
                    assertThat(journey.application().sql("SELECT sum(n) FROM note")).isEqualTo("3");
                    journey.tamada("cluster destroy staging --confirm staging --no-backup");
                });
        journey.plannedStep(
                "change over to a new cluster",
                () -> {
                    journey.tamada("upgrade run --to 17 --changeover --plan small");
                    assertThat(journey.application().sql("SHOW server_version")).startsWith("17.");
                });
        journey.step(
                "connect to the new cluster, and confirm",
                () -> {
                    journey.connectApplication();
                    journey.tamada("upgrade confirm --confirm main --force");
                    assertThat(journey.tamada("db show shop")).containsPattern("Cluster: +main-17");
                    assertThat(journey.application().sql("SHOW server_version")).startsWith("17.");
                });
    }

    /// Queries the database `shop` of a dedicated cluster as its superuser.
    private String query(String cluster, String sql) {
        int port =
                ApiJson.parse(journey.tamada("cluster info %s --format json".formatted(cluster)))
                        .path("port")
                        .asInt(0);
        return journey.lab()
                .run(
                        1,
                        "PGPASSWORD=$(tamada -c n1/main.clusters/%s.yml rotate show superuser) psql -XAtq -h 192.0.2.11 -p %d -U postgres -d shop -c %s"
                                .formatted(cluster, port, ShellWord.of(sql)));
    }
}
