package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole sites lose their power while an application writes with the printed URL.
@Tag("slow")
@Thorough
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class SiteFailureTest {

    private static final String JOIN = "--join 192.0.2.11 --site ";

    @SuppressWarnings("NullAway.Init")
    private MachineLab lab;

    @SuppressWarnings("NullAway.Init")
    private LabApplication application;

    @BeforeAll
    static void requireDriver() throws IOException, InterruptedException {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "/usr/bin/python3 -c 'import psycopg'")
                                .start()
                                .waitFor()
                        == 0,
                "python3-psycopg is not installed");
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
    }

    @Test
    void fiveNodesSurviveTheLossOfThePrimarysSite() throws IOException {
        lab = new MachineLab(5);
        lab.setUp(1, "--synchronous quorum --site a");
        lab.setUp(2, JOIN + "a");
        lab.setUp(3, JOIN + "b");
        assertThat(lab.tamada(1, "doctor || true"))
                .contains("two sites cannot fail over automatically");
        lab.setUp(4, JOIN + "b");
        lab.setUp(5, JOIN + "c");
        startApplication();
        lab.awaitSafeSites(1, 3);
        assertThat(query(1, "SHOW synchronous_standby_names"))
                .contains("n3", "n4", "n5")
                .doesNotContain("n2");

        lose(1, 2);

        int primary = lab.primary();
        assertThat(primary).isBetween(3, 5);
        assertNoRowIsLost(primary);
        boot(1, 2);
        lab.awaitSafeSites(primary, 3);
        lab.tamada(primary, "switchover --force --site a");
        assertThat(lab.primary()).isBetween(1, 2);
        assertNoRowIsLost(lab.primary());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--synchronous on", "--fast-failover"})
    void twoNodesAndAWitnessSurviveTheLossOfEachMachine(String options) throws IOException {
        lab = new MachineLab(3);
        lab.setUp(1, options + " --site a");
        lab.setUp(2, JOIN + "b");
        lab.setUp(3, JOIN + "c --witness");
        startApplication();
        var pooled =
                new LabApplication(
                        lab,
                        LabApplication.LabDriver.HIKARI,
                        lab.tamada(1, "db url shop --for jdbc"));
        pooled.awaitCommitAfter(System.nanoTime());
        assertThat(lab.processes(3, "postgres -D")).isEmpty();
        assertThat(lab.tamada(3, "list")).contains("Witness: n3");

        // The witness fails first, then the primary, and then the standby.
        for (int node : List.of(3, 1, 1)) {
            lab.awaitSafeSites(lab.primary(), 3);
            long nanos = System.nanoTime();
            lose(node);
            pooled.awaitCommitAfter(System.nanoTime());
            assertThat(pooled.longestInterruptionAfter(nanos))
                    .as("the interruption for JDBC with the jar")
                    .isLessThan(application.longestInterruptionAfter(nanos).plusSeconds(10));
            assertNoRowIsLost(lab.primary());
            boot(node);
        }
    }

    private void startApplication() throws IOException {
        lab.tamada(1, "db create shop");
        query(1, "CREATE TABLE sale (id uuid)");
        application =
                new LabApplication(
                        lab,
                        LabApplication.LabDriver.PSYCOPG,
                        lab.tamada(1, "db url shop --for psycopg"));
        application.awaitCommitAfter(System.nanoTime());
    }

    private String query(int node, String sql) {
        return lab.tamada(node, "db psql shop --direct -- -XAtc '%s'".formatted(sql));
    }

    private void lose(int... nodes) {
        long nanos = System.nanoTime();
        IntStream.of(nodes)
                .forEach(node -> {
                    var _ = lab.powerOff(node);
                });
        application.awaitCommitAfter(System.nanoTime());
        System.out.printf(
                "without the nodes %s, commits stopped for %.1f s%n",
                Arrays.toString(nodes),
                application.longestInterruptionAfter(nanos).toMillis() / 1e3);
    }

    private void boot(int... nodes) {
        for (int node : nodes) {
            lab.powerOn(node);
            lab.startAgent(node);
        }
        for (int node : nodes) {
            lab.await(
                    "n%d to be ready".formatted(node),
                    () ->
                            lab.responds(node, "readiness")
                                    && !lab.run(node, "ss -Hltn sport :2479").isBlank());
        }
    }

    private void assertNoRowIsLost(int primary) {
        List<String> acknowledged = application.rows().toList();
        assertThat(acknowledged).isNotEmpty();
        assertThat(query(primary, "TABLE sale").lines().collect(Collectors.toSet()))
                .containsAll(acknowledged);
    }
}
