package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Replaces the binary of running servers as a package manager does.
@Tag("slow")
class ReplacedBinariesTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void theRemedyAndTheMaintenanceWindowRestartTheServers() throws IOException, SQLException {
        TestCluster cluster =
                CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(2).withEtcdMembers(1));
        Path programs = Files.createDirectory(cluster.directory().resolve("programs"));
        TestBinaries.linkInto(programs);
        cluster.nodes().forEach(node -> node.placeProgramsIn(programs));
        TestNode leader = cluster.start().awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        TestNode standby = cluster.others(leader).getFirst();
        assertThat(status(leader).findValues("replaced_files")).hasToString("[[], []]");
        assertPublishesCollations(cluster, leader, standby);

        TestBinaries.replaceServerIn(programs);

        awaitMetric(leader, 1);
        awaitMetric(standby, 1);
        String doctor = cluster.tamada("doctor");
        Matcher remedy =
                Pattern.compile(
                                "WARN .*programs/postgres\\); run tamada restart (.* "
                                        + standby.name()
                                        + ")\n")
                        .matcher(doctor);
        assertThat(remedy.find()).as(doctor).isTrue();
        cluster.tamada("restart", (remedy.group(1) + " --yes").split(" ", -1));
        awaitMetric(standby, 0);
        awaitMetric(leader, 1);

        assertThatThrownBy(() ->
                        cluster.tamada(
                                "config", "edit", "--yes", "-s", "tamada.maintenance.day=someday"))
                .hasMessageContaining("a day of the week such as sunday");
        assertThat(cluster.tamada("config", "edit", "--yes", "-s", "tamada.maintenance.time=22:30"))
                .contains("22:30");
        ZonedDateTime now = ZonedDateTime.now(ZoneId.of("Asia/Tokyo"));
        cluster.tamada(
                "config",
                "edit",
                "--yes",
                "-s",
                "tamada.maintenance.day=" + now.getDayOfWeek(),
                "-s",
                "tamada.maintenance.time=%tR".formatted(now),
                "-s",
                "tamada.maintenance.time_zone=asia/tokyo");

        Await.until(
                "the end of the restart",
                TIMEOUT,
                () -> standby.rest("/v1/maintenance").body().contains("\"succeeded\""),
                () -> standby.rest("/v1/maintenance").body());
        assertThat(cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT)).isSameAs(standby);
        assertThat(status(leader).findValues("replaced_files")).hasToString("[[], []]");
        assertThat(status(leader).at("/last_run/message").asString(""))
                .endsWith("Restarted " + leader.name() + ".");
        assertThat(cluster.tamada("events", "--shared"))
                .contains("maintenance_started", "maintenance_completed");
    }

    private static void assertPublishesCollations(
            TestCluster cluster, TestNode leader, TestNode standby) throws SQLException {
        String icu =
                Sql.column(
                                leader.postgresPort(),
                                "SELECT collversion FROM pg_collation WHERE collname = 'und-x-icu'")
                        .getFirst();
        for (String key : new String[] {"status", "members/" + standby.name()}) {
            Await.until(
                    "the collation versions in " + key,
                    TIMEOUT,
                    () ->
                            cluster.etcd()
                                    .value(cluster.key(key))
                                    .contains("\"icu\":\"" + icu + "\""),
                    () -> cluster.etcd().value(cluster.key(key)));
        }
    }

    private static JsonNode status(TestNode node) {
        return node.rest("/v1/maintenance").json();
    }

    private static void awaitMetric(TestNode node, int value) {
        Pattern line = Pattern.compile("\ntamada_postgres_binaries_replaced\\{.*} " + value);
        Await.until(
                "the metric of %s to be %d".formatted(node, value),
                TIMEOUT,
                () -> line.matcher(node.rest("/metrics").body()).find(),
                () -> status(node).toString());
    }
}
