package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs a short scenario on every version of PostgreSQL that is installed or that `micromamba` can
/// install, with this machine's etcd and HAProxy: `./tamada test --versions`. Each run records its
/// row for `scripts/versions-page`. `-Dtamada.versions=17,18` selects versions.
@EnabledIfSystemProperty(named = "tamada.versions", matches = ".+")
class VersionsTest {

    private static final Duration BACK = Duration.ofSeconds(60);
    private static final Duration FETCHED = Duration.ofMinutes(10);
    private static final int FAILOVER_SLOTS = 17;

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private final List<String> shown = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {13, 14, 15, 16, 17, 18, 19})
    void aClusterIsMadeWritesMovesLosesItsLeaderAndGetsItBack(int major) throws Exception {
        String chosen = System.getProperty("tamada.versions", "");
        assumeTrue(chosen.equals("true") || List.of(chosen.split(",", -1)).contains("" + major));
        Path binDirectory = programs(major);
        assertThat(TestBinaries.isServer(binDirectory))
                .as("PostgreSQL %d is installed, or micromamba can install it", major)
                .isTrue();
        boolean keepsSlots = major >= FAILOVER_SLOTS;
        ClusterPlan plan =
                ClusterPlan.threeNodes()
                        .withNodes(2)
                        .withDcs("synchronous_mode", "'on'")
                        .withParameter("wal_level", "logical");
        TestCluster cluster =
                CLUSTERS.planned(
                        keepsSlots ? plan.withParameter("sync_replication_slots", "'on'") : plan);
        for (TestNode node : cluster.nodes()) {
            node.placeProgramsIn(binDirectory);
        }
        cluster.start();
        TestNode first = settled(cluster);
        shown.add("bootstrap, standby");
        int port = cluster.proxy().writePort();
        Await.until(
                "a session by way of HAProxy",
                BACK,
                () -> Sql.peek(port, "SELECT 1").equals("1"),
                () -> Sql.peek(port, "SELECT 1"));
        Sql.execute(port, "CREATE TABLE kept AS SELECT 1 AS a");
        assertThat(Sql.peek(first.postgresPort(), "SELECT sync_state FROM pg_stat_replication"))
                .isEqualTo("sync");
        shown.add("synchronous write through HAProxy");
        if (keepsSlots) {
            Sql.execute(
                    port,
                    "SELECT pg_create_logical_replication_slot('feed', 'pgoutput', failover => true)");
            awaitSlot(cluster, first);
        }

        assertThat(cluster.tamada("switchover", "--force")).contains("switched over");
        TestNode second = settled(cluster);
        assertThat(second).isNotSameAs(first);
        if (keepsSlots) {
            awaitSlot(cluster, second);
        }
        shown.add("switchover");

        // Of no use to anybody else: what carries it away is stopped.
        TestSignal.STOP.to(Processes.withTitle(second.dataDirectory(), "walsender"));
        Sql.execute(
                second.postgresPort(),
                "SET synchronous_commit = local; INSERT INTO kept VALUES (2)");
        second.killHard();
        assertThat(cluster.awaitPrimaryOtherThan(second, BACK)).isSameAs(first);
        Sql.execute(first.postgresPort(), "SET synchronous_commit = local; CHECKPOINT");
        shown.add("failover");
        second.start();
        assertThat(settled(cluster)).isSameAs(first);
        assertThat(second.agent().output()).contains("pg_rewind");
        Sql.execute(first.postgresPort(), "INSERT INTO kept VALUES (3)");
        for (TestNode node : cluster.nodes()) {
            Await.until(
                    "what was acknowledged, and no more, to be on " + node,
                    BACK,
                    () -> rows(node).equals(List.of("1", "3")),
                    () -> rows(node).toString());
        }
        shown.add("rewind");
        if (keepsSlots) {
            awaitSlot(cluster, first);
            shown.add("failover slot");
        }
        recordRow(binDirectory);
    }

    private void recordRow(Path binDirectory) throws IOException {
        String row =
                "| %s | %s | %s | %s |%n"
                        .formatted(
                                TestBinaries.version(binDirectory + "/postgres", "--version"),
                                TestBinaries.version("etcd", "--version"),
                                TestBinaries.version("/usr/sbin/haproxy", "-v"),
                                String.join(", ", shown));
        System.out.print(row);
        Path records = AgentProgram.launcher().resolveSibling(".build/complete/versions");
        Files.writeString(
                Files.createDirectories(records).resolve("version-test"),
                row,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private static TestNode settled(TestCluster cluster) {
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        cluster.awaitSynchronousStandbys("sync", 1, BACK);
        return primary;
    }

    /// The primary has the slot, and its standby keeps it in step. Somebody has to read it: before
    /// that a standby has no more than a temporary one.
    private static void awaitSlot(TestCluster cluster, TestNode primary) {
        String read =
                "SELECT end_lsn FROM pg_log_standby_snapshot(),"
                        + " pg_replication_slot_advance('feed', pg_current_wal_flush_lsn())";
        String kept = "SELECT synced AND NOT temporary FROM pg_replication_slots";
        TestNode standby = cluster.others(primary).getFirst();
        Await.until(
                "the slot to be kept by " + standby,
                BACK,
                () -> {
                    assertThat(Sql.peek(primary.postgresPort(), read)).contains("/");
                    return Sql.peek(
                                    standby.postgresPort(),
                                    kept + " WHERE slot_name = 'feed' AND failover")
                            .equals("t");
                },
                () ->
                        Sql.peek(
                                standby.postgresPort(),
                                "SELECT s::text FROM pg_replication_slots s WHERE failover"));
    }

    private static List<String> rows(TestNode node) {
        try {
            return Sql.column(node.postgresPort(), "SELECT a FROM kept ORDER BY a");
        } catch (SQLException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /// Those that are installed, or else those of conda-forge, which stay for the next time.
    private static Path programs(int major) {
        Path installed = TestBinaries.installed(major);
        if (TestBinaries.isServer(installed)) {
            return installed;
        }
        Path fetched = AgentProgram.launcher().resolveSibling(".build/versions/" + major);
        if (!Files.exists(fetched)) {
            try {
                var _ =
                        Launched.run(
                                Launched.As.CALLER,
                                Path.of("/tmp"),
                                FETCHED,
                                List.of(
                                        "micromamba",
                                        "create",
                                        "--yes",
                                        "--prefix",
                                        fetched.toString(),
                                        "--channel",
                                        "conda-forge",
                                        "postgresql=" + major));
            } catch (AssertionError unavailable) {
                System.out.println("micromamba has none: " + unavailable);
            }
        }
        return fetched.resolve("bin");
    }
}
