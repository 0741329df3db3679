package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The way through pg_upgrade in docs/how-to/upgrade.md, step by step. It takes the same major
/// version for the new one, which pg_upgrade treats like any other.
@Thorough
class UpgradeTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String BIN = TestBinaries.POSTGRES + "/";

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static void run(TestNode node, String... line) {
        Launched.run(Launched.As.POSTGRES, node.directory(), SOON, List.of(line));
    }

    @Test
    void aClusterComesThroughPgUpgradeWithItsDataAndItsConfiguration() throws Exception {
        TestCluster cluster = CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(2)).start();
        TestNode leader = cluster.awaitOnePrimaryAndStreaming(2, SOON);
        TestNode other = cluster.others(leader).getFirst();
        Sql.execute(leader.postgresPort(), "CREATE TABLE kept AS SELECT 42 AS a");
        cluster.tamada("edit-config", "-s", "maximum_lag_on_failover=7654321", "--force");

        assertThat(other.stop(SOON)).isZero();
        assertThat(leader.stop(SOON)).isZero();
        Path old = leader.dataDirectory();
        Path upgraded = old.resolveSibling("data-next");
        run(leader, BIN + "initdb", "--data-checksums", "-U", "postgres", "-D", upgraded + "");
        run(
                leader,
                "env",
                "PGPASSWORD=" + Sql.PASSWORD,
                BIN + "pg_upgrade",
                "--old-bindir=" + BIN,
                "--new-bindir=" + BIN,
                "--old-datadir=" + old,
                "--new-datadir=" + upgraded,
                "--username=postgres",
                "--socketdir=" + leader.directory());
        for (String file : List.of("pg_hba.conf", "pg_ident.conf", "patroni.dynamic.json")) {
            Files.copy(
                    old.resolve(file),
                    upgraded.resolve(file),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
            Launched.giveToPostgres(upgraded.resolve(file));
        }
        String scope = cluster.scope();
        cluster.tamadaWithInput(scope + "\nYes I am aware\n", "NO=MORE", "remove", scope);

        leader.placeDataIn(upgraded);
        leader.start();
        assertThat(cluster.awaitOnePrimaryAndStreaming(1, SOON)).isSameAs(leader);
        other.placeDataIn(other.dataDirectory().resolveSibling("data-next"));
        other.start();

        assertThat(cluster.awaitOnePrimaryAndStreaming(2, SOON)).isSameAs(leader);
        assertThat(Sql.peek(other.postgresPort(), "SELECT a FROM kept")).isEqualTo("42");
        assertThat(cluster.tamada("show-config")).contains("maximum_lag_on_failover: 7654321");
    }
}
