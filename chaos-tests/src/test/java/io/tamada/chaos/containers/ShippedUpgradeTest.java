package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Launched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades packaged nodes and containers from PostgreSQL 15 to 17, as the manual describes.
@Shipped
@Thorough
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ShippedUpgradeTest {

    /// Debian 13 has PostgreSQL 17, and Debian 12 has PostgreSQL 15.
    private static final String SUITE = "trixie-and-bookworm";

    private static final String FORMER_IMAGE = "tamadatest-former-version";
    private static final String IMAGE = "tamadatest-two-versions";
    private static final String VERSION = " -Atc 'SHOW server_version_num'";

    @RegisterExtension final Machines machines = new Machines(SUITE);

    @BeforeAll
    static void buildBaseImage() {
        BareMachine.buildImage(
                "debian:%s-slim".formatted(SUITE),
                """
                FROM debian:trixie-slim
                RUN echo deb http://deb.debian.org/debian bookworm main >/etc/apt/sources.list.d/bookworm.list
                """);
    }

    private List<BareMachine> createCluster() {
        List<BareMachine> all = machines.bootWithPackage(3, "postgresql-15 pgbouncer pgbackrest");
        all.forEach(machine -> machine.run("systemctl disable --now pgbouncer"));
        BareMachine first = all.getFirst();
        String join =
                Machines.setUp(
                        first,
                        "tamada setup --ttl 20 --synchronous on --bin-dir /usr/lib/postgresql/15/bin");
        Machines.setUp(all.get(1), join);
        Machines.setUp(all.get(2), join);
        first.run("chown postgres: /mnt/backup && tamada backup setup --to /mnt/backup");
        first.run("tamada pooling on && tamada db create shop && tamada db attach shop --app web");
        return all;
    }

    /// Returns a command line with the variables that the application has now.
    private static String psql(BareMachine machine) {
        return "psql '%s'"
                .formatted(machine.run("tamada db run web -- printenv DATABASE_URL").strip());
    }

    private static void reboot(BareMachine machine) {
        machine.powerOff();
        machine.powerOn();
    }

    @Test
    void packagedNodesAreUpgradedInPlaceAndSurviveAFailover() {
        List<BareMachine> all = createCluster();
        BareMachine db2 = all.get(1);
        String psql = psql(db2);
        assertThat(db2.run(psql + VERSION)).startsWith("15");

        Machines.underWriter(db2, psql, () -> db2.run("tamada upgrade run --to 17"));

        assertThat(db2.run(psql + VERSION)).startsWith("17");
        db2.await("tamada list", "Sync Standby");
        db2.run(psql + " -c 'CREATE TABLE later AS SELECT 42 AS n'");
        all.getFirst().powerOff();
        db2.await(psql + " -Atc 'INSERT INTO later VALUES (1)'", "INSERT");
        all.getFirst().powerOn();
        db2.await("tamada list", Machines.TWO_STREAM);
        assertThat(db2.run(psql + " -Atc 'SELECT sum(n) FROM later'")).startsWith("43");
        db2.await("tamada backup verify && echo verified", "verified");

        db2.run("tamada upgrade confirm --confirm main");
        BareMachine db3 = all.get(2);
        db3.run(
                "DEBIAN_FRONTEND=noninteractive apt-get -qq remove postgresql-15 postgresql-client-15");
        reboot(db3);
        db3.await("tamada list", Machines.TWO_STREAM);
    }

    @Test
    void packagedNodesAreUpgradedByChangeoverAndRebootBeforeTheConfirmation() {
        List<BareMachine> all = createCluster();
        BareMachine db2 = all.get(1);
        String former = psql(db2);

        Machines.underWriter(
                db2,
                former,
                () -> {
                    db2.runInBackground(
                            "root",
                            "sh",
                            "-c",
                            "tamada upgrade run --to 17 --changeover --plan small >/tmp/upgrade 2>&1; echo exit code $? >>/tmp/upgrade");
                    // The whole changeover can take longer than the timeout of one wait.
                    db2.await("cat /tmp/upgrade", "Block DDL|exit code");
                    db2.await("cat /tmp/upgrade", "exit code");
                    assertThat(db2.run("cat /tmp/upgrade")).contains("exit code 0");
                });

        assertThat(db2.run(former + VERSION)).startsWith("17");
        all.forEach(BareMachine::powerOff);
        all.forEach(BareMachine::powerOn);
        db2.await(former + " -c 'INSERT INTO beats VALUES (now())'", "INSERT");
        assertThat(db2.run(former + VERSION)).startsWith("17");
        db2.await("tamada list main-17", Machines.TWO_STREAM);

        String present = psql(db2);
        assertThat(present).isNotEqualTo(former);
        db2.await("tamada upgrade confirm --confirm main", "has no databases");
        assertThat(db2.run(present + " -Atc 'SELECT count(*) > 100 FROM beats'")).startsWith("t");
    }

    @Test
    void containersAreReplacedWithAnImageOfBothVersionsAndUpgraded(@TempDir Path directory)
            throws IOException {
        buildNodeImage(FORMER_IMAGE, "15", "");
        buildNodeImage(IMAGE, "17", "15");
        Path override =
                Files.writeString(directory.resolve("image.yaml"), servicesWith(FORMER_IMAGE));
        try (var compose = new Compose("three-node.yaml", override.toString())) {
            compose.run("up", "--no-build", "--detach");
            compose.awaitMembers("node1", 3);
            compose.inside("node1", "tamada", "db", "create", "shop");
            query(compose, "CREATE TABLE kept AS SELECT 42 AS n");

            Files.writeString(override, servicesWith(IMAGE));
            for (String node : List.of("node3", "node2", "node1")) {
                compose.run("up", "--no-build", "--detach", "--no-deps", node);
                compose.awaitMembers(node, 3);
            }
            assertThat(query(compose, "SHOW server_version_num")).startsWith("15");

            compose.inside("node2", "tamada", "upgrade", "run", "--to", "17");
            compose.run("up", "--no-build", "--detach", "--no-deps", "--force-recreate", "node1");
            compose.awaitMembers("node1", 3);
            compose.inside("node2", "tamada", "upgrade", "confirm", "--confirm", "my-postgres");

            assertThat(query(compose, "SHOW server_version_num")).startsWith("17");
            assertThat(query(compose, "TABLE kept")).isEqualTo("42");
        }
    }

    private static String query(Compose compose, String sql) {
        return compose.inside("node2", "tamada", "db", "psql", "shop", "--", "-XAtc", sql).strip();
    }

    private static void buildNodeImage(String tag, String major, String previous) {
        Launched.run(
                Launched.As.CALLER,
                Objects.requireNonNull(AgentProgram.launcher().getParent()),
                Duration.ofMinutes(10),
                List.of(
                        "docker",
                        "build",
                        "--quiet",
                        "--build-arg=PROGRAM=stage",
                        "--build-arg=DEBIAN=%s-slim".formatted(SUITE),
                        "--build-arg=PG_MAJOR=" + major,
                        "--build-arg=PG_PREVIOUS=" + previous,
                        "--file=docker/Dockerfile",
                        "--tag=" + tag,
                        "."));
    }

    private static String servicesWith(String image) {
        return "services: {node1: {image: %1$s}, node2: {image: %1$s}, node3: {image: %1$s}}"
                .formatted(image);
    }
}
