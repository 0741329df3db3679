package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.rest.api.ApiJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Triggers the health checks that need time, or another version of ICU. The cluster's
/// REST API has no password, so `tamada doctor` shows the findings without names.
@Tag("slow")
@Thorough
class HealthTrendsTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void aFillingDiskAndADisconnectedStandbyAreReported() throws Exception {
        TestCluster cluster = CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(2));
        Path disk = Files.createDirectory(cluster.directory().resolve("disk"));
        Assumptions.assumeTrue(
                shell(
                                cluster,
                                "mount -t tmpfs -o size=300m,mode=777 tmpfs '%s' && echo mounted || true"
                                        .formatted(disk))
                        .contains("mounted"),
                "This user cannot mount a file system.");
        cluster.atEnd(() -> shell(cluster, "umount -l '%s'".formatted(disk)));
        TestNode primary = cluster.nodes().getFirst();
        TestNode standby = cluster.nodes().getLast();
        primary.placeDataIn(disk.resolve("data"));
        cluster.startEtcd();
        primary.start();
        cluster.awaitOnePrimaryAndStreaming(1, TestCluster.BOOTSTRAP);
        standby.start();
        cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        awaitGrade(primary, "replication lag", "OK");

        standby.stop(TIMEOUT);
        Sql.execute(
                primary.postgresPort(),
                "CREATE TABLE filler AS SELECT repeat('x', 1000) FROM generate_series(1, 40000)");
        awaitGrade(primary, "data disk", "WARN");
        awaitGrade(primary, "replication lag", "WARN");
        assertThat(cluster.tamada("doctor"))
                .contains(
                        " data disk: full in ",
                        "enlarge the disk",
                        "behind; it is not connected to the leader",
                        "names and commands are shown only with the password");
        assertThat(primary.rest("/metrics").body())
                .containsPattern("tamada_disk_until_full_seconds.* \\d")
                .containsPattern("tamada_standby_lag_seconds.* \\d\\d");

        shell(cluster, "mount -o remount,size=100g '%s'".formatted(disk));
        standby.start();
        awaitGrade(primary, "data disk", "OK");
        awaitGrade(primary, "replication lag", "OK");
    }

    @Test
    void aStandbyWithAnotherIcuIsReported() {
        TestCluster cluster = CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(2));
        // These programs load a library that makes ICU report another version.
        Path other = cluster.directory().resolve("other-icu");
        shell(
                cluster,
                """
                set -e; mkdir -m 755 other-icu; cd other-icu; ln -s '%1$s'/* .; rm postgres
                name=$(grep -ao 'ucol_getVersion[_0-9]*' '%1$s/postgres' | head -1)
                echo "void $name(void *c, char *v) { v[0] = v[1] = 9; v[2] = v[3] = 0; }" | cc -shared -fPIC -xc -o icu.so -
                { echo '#!/bin/sh'; echo "LD_PRELOAD='$PWD/icu.so' exec '%1$s/postgres'" '"$@"'; } >postgres
                chmod 755 postgres icu.so\
                """
                        .formatted(TestBinaries.POSTGRES));
        TestNode standby = cluster.nodes().getLast();
        standby.placeProgramsIn(other);
        cluster.startEtcd();
        cluster.nodes().getFirst().start();
        cluster.awaitOnePrimaryAndStreaming(1, TestCluster.BOOTSTRAP);
        standby.start();
        cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);

        awaitGrade(standby, "collation versions", "WARN");
        assertThat(cluster.tamada("doctor"))
                .containsPattern(
                        "WARN  "
                                + standby.name()
                                + " collation versions: this member has .*ICU 9.9");
        assertThat(standby.rest("/metrics").body())
                .containsPattern("tamada_collation_differs_from_leader\\S* 1");

        standby.stop(TIMEOUT);
        standby.editConfig(
                text -> text.replace(other.toString(), TestBinaries.POSTGRES.toString()));
        standby.start();
        cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        awaitGrade(standby, "checksums", "OK");
        assertThat(cluster.tamada("doctor")).doesNotContain(standby.name() + " collation versions");
    }

    private static void awaitGrade(TestNode node, String check, String grade) {
        Supplier<String> report = () -> node.rest("/v1/health?member=" + node.name()).body();
        Await.until(
                check + " to be " + grade,
                TIMEOUT,
                () ->
                        ApiJson.parse(report.get())
                                .path("findings")
                                .valueStream()
                                .anyMatch(it ->
                                        it.path("check").asString("").equals(check)
                                                && it.path("grade").asString("").equals(grade)),
                report);
    }

    private static String shell(TestCluster cluster, String line) {
        return Launched.run(
                Launched.As.CALLER, cluster.directory(), TIMEOUT, List.of("sh", "-c", line));
    }
}
