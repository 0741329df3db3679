package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Imports from other versions under a writer, and while parts of the cluster fail.
@Tag("slow")
class ImportFaultsTest {

    @Thorough
    @ParameterizedTest
    @CsvSource({"11, 15", "13, 17", "17, 17", "14, 18"})
    void everyVersionIsImportedByBothMethods(int source, int target) throws Exception {
        try (var lab =
                new ImportLab(TestBinaries.ofVersion(target), TestBinaries.ofVersion(source))) {
            lab.nodes.createCluster(1);
            lab.createShop("shop");
            try (var shop = new ImportedShop(lab.source, "shop")) {
                shop.awaitOrders();
                lab.db("import shop --from shop.url");
                lab.finish("shop", shop, "");
            }
            lab.db("import dumped --from shop.url --method dump --yes");
            lab.assertImported("dumped", "shop");
        }
    }

    /// The standbys receive nothing of the last orders, which the source will not send again.
    @Test
    void aFailoverThatLosesAppliedRowsLeadsToANewCopy() throws Exception {
        try (var lab = new ImportLab(TestBinaries.POSTGRES, TestBinaries.POSTGRES)) {
            SetupNodes nodes = lab.nodes;
            String join = nodes.first("--synchronous off").lastLine();
            nodes.run(join + nodes.own(2));
            nodes.run(join + nodes.own(3));
            nodes.tamada(1, "config edit --force -s ttl=10 -s loop_wait=1 -s retry_timeout=4");
            lab.createShop("shop");
            lab.node = 2;
            try (var shop = new ImportedShop(lab.source, "shop")) {
                lab.db("import shop --from shop.url");
                nodes.run(
                        nodes.psql(1, "SELECT pid FROM pg_stat_replication")
                                + " | xargs kill -STOP");
                shop.awaitOrders();
                String position = lab.source.administer("shop", "SELECT pg_current_wal_lsn()");
                nodes.await(
                        "psql -XAtc \"SELECT confirmed_flush_lsn >= '%s' FROM pg_replication_slots\" %s | grep -qx t"
                                .formatted(position, lab.source.applicationUrl("shop")));
                nodes.destroy(1);
                nodes.await("tamada -c db2.yml db psql nothing 2>&1 | grep -q 'no database'");
                lab.node =
                        nodes.attempt(nodes.psql(2, "SELECT pg_is_in_recovery()"))
                                        .lastLine()
                                        .equals("f")
                                ? 2
                                : 3;
                lab.awaitStatus("shop", "State: *In step");
                assertThat(nodes.agentLog(lab.node)).contains("Copying the database again");
                lab.finish("shop", shop, "");
            }
        }
    }

    @Test
    @Thorough
    void anImportSurvivesAKilledAgentAndARestartOfTheSource() throws Exception {
        try (var lab = new ImportLab(TestBinaries.POSTGRES, TestBinaries.POSTGRES)) {
            lab.nodes.createCluster(1);
            lab.createShop("shop");
            lab.source.execute(
                    "shop",
                    "CREATE TABLE ballast (id int PRIMARY KEY); INSERT INTO ballast SELECT generate_series(1, 3000000)");
            try (var shop = new ImportedShop(lab.source, "shop")) {
                lab.db("import shop --from shop.url --no-wait");
                lab.nodes.await(
                        lab.nodes.psql(
                                        1,
                                        "SELECT pid FROM pg_stat_activity WHERE query ~ '^(COPY|ALTER TABLE).*ballast'")
                                + " | grep -q .");
                TestSignal.KILL.to(lab.nodes.agentPid(1));
                lab.awaitStatus("shop", "State: *In step");
                lab.source.stop();
                lab.source.start();
                lab.finish("shop", shop, "");
                assertThat(lab.query("shop", "SELECT count(*) FROM ballast")).isEqualTo("3000000");
            }
        }
    }

    @Test
    @Thorough
    void anImportStopsBeforeTheDiskIsFull() throws Exception {
        try (var lab = new ImportLab(TestBinaries.POSTGRES, TestBinaries.POSTGRES)) {
            Path disk = Files.createDirectory(lab.nodes.data(1));
            Assumptions.assumeTrue(
                    lab.nodes
                                    .attempt(
                                            "mount -t tmpfs -o size=400m,mode=700,uid=$(id -u postgres) none '%s'"
                                                    .formatted(disk))
                                    .code()
                            == 0,
                    "no file system can be mounted");
            try {
                lab.nodes.createCluster(1);
                lab.createShop("shop");
                lab.source.execute(
                        "shop",
                        "CREATE TABLE ballast AS SELECT id, repeat('x', 1000) AS body FROM generate_series(1, 400000) AS id; ALTER TABLE ballast ADD PRIMARY KEY (id)");
                lab.assertRefused("import shop --from shop.url", 2, "FAIL  disk space");
                lab.assertRefused(
                        "import shop --from shop.url --accept 'disk space in shop'",
                        1,
                        "is almost full");
                lab.assertNothingLeft("shop");
                assertThat(
                                lab.superuser(
                                        "SELECT pg_postmaster_start_time() < (SELECT min(backend_start) FROM pg_stat_activity WHERE backend_type = 'walwriter') - interval '5 s'"))
                        .as("the server has crashed")
                        .isEqualTo("f");
                lab.db("create other");
            } finally {
                lab.nodes.run("umount -l '%s'".formatted(disk));
            }
        }
    }
}
