package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Two regions that are 40 ms apart, while an application writes with the addresses of both.
@Tag("slow")
@Thorough
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class RegionTest {

    private static final List<Integer> EAST = List.of(1, 2, 3);
    private static final List<Integer> WEST = List.of(4, 5);

    @SuppressWarnings("NullAway.Init")
    private MachineLab lab;

    @SuppressWarnings("NullAway.Init")
    private LabApplication application;

    @BeforeAll
    static void requireTools() throws IOException, InterruptedException {
        assumeTrue(
                new ProcessBuilder(
                                        "sh",
                                        "-c",
                                        "/usr/bin/python3 -c 'import psycopg' && /usr/sbin/iptables -V")
                                .start()
                                .waitFor()
                        == 0,
                "python3-psycopg or iptables is not installed");
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
    }

    @Test
    void thePrimaryMovesThereAndBackAndSurvivesTheLossOfItsRegion() throws IOException {
        createRegions();
        followsAFailover();

        switchTo(4, EAST.getFirst());
        switchTo(1, WEST.getFirst());
        assertThat(lab.tamada(1, "backup verify")).contains("has succeeded");

        loseEast();
        bringEastBack();
    }

    private void createRegions() throws IOException {
        lab = new MachineLab(5);
        Path repository = Files.createDirectory(lab.place().resolve("backup"));
        Launched.giveToPostgres(repository);
        lab.setUp(1, "");
        lab.setUp(2, "--join 192.0.2.11");
        lab.setUp(3, "--join 192.0.2.11");
        lab.tamada(1, "config edit --yes -s tamada.backup.proof_interval=0");
        lab.tamada(1, "db create shop");
        lab.tamada(1, "db psql shop -- -Xc 'CREATE TABLE sale (id uuid)'");
        for (int node : WEST) {
            lab.delay(node, EAST, Duration.ofMillis(40));
        }

        String line =
                lab.tamada(1, "cluster region add West --local-name east")
                        .lines()
                        .toList()
                        .getLast()
                        .replaceFirst(" \\S*tamada setup ", " tamada setup ")
                        .replaceFirst(" --output \\S+", "");
        lab.configure(4, line);
        assertThatThrownBy(() -> lab.configure(5, line))
                .hasMessageContaining("a token that has been used");
        lab.startAgent(4);
        lab.await("the standby leader", () -> lab.responds(4, "standby-leader"));
        lab.setUp(5, "--join 192.0.2.14");
        awaitStreaming(4);

        // The standby region learns of a repository that is added later, with its passphrase.
        lab.run(
                1,
                "TAMADA_BACKUP_PASSPHRASE=0123456789abcdef tamada -c n1/main.yml backup setup --to "
                        + repository);
        lab.await("the repository", () -> lab.tamada(4, "backup status").contains("(encrypted)"));

        assertThat(lab.get(lab.primary(), "metrics"))
                .contains("tamada_region_streaming{", "tamada_region_lag_bytes{");

        String east = lab.tamada(1, "db url shop --for psycopg");
        assertThat(lab.tamada(4, "db psql shop -- -XAtc 'SELECT count(*) FROM sale'"))
                .isEqualTo("0");
        application = new LabApplication(lab, LabApplication.LabDriver.PSYCOPG, withWest(east));
        application.awaitCommitAfter(System.nanoTime());

        for (String refused :
                List.of(
                        "cluster promote --force",
                        "config edit -p work_mem=9MB --yes",
                        "cluster region promote --yes")) {
            assertThatThrownBy(() -> lab.tamada(4, refused)).hasMessageContaining("region");
        }
        for (String refused :
                List.of(
                        "rotate api --yes",
                        "cluster region switch --yes",
                        "cluster region add north")) {
            assertThatThrownBy(() -> lab.tamada(1, refused)).hasMessageContaining("west");
        }
    }

    private static String withWest(String printed) {
        String both =
                printed.replaceFirst("(.*)192.0.2.13(.*\\n)", "$0$1\\192.0.2.14$2$1\\192.0.2.15$2");
        assertThat(both).isNotEqualTo(printed);
        return both;
    }

    private void followsAFailover() {
        var _ = lab.powerOff(1);
        application.awaitCommitAfter(System.nanoTime());
        List<String> rows = application.rows().toList();
        lab.await("the rows in west", () -> rowsOn(4).containsAll(rows));
        boot(List.of(1));
        lab.await("n1 to stream", () -> lab.responds(1, "replica"));
    }

    private void switchTo(int node, int formerNode) {
        awaitStreaming(node);
        String login = login(formerNode);
        long nanos = System.nanoTime();
        assertThat(lab.tamada(node, "cluster region switch --yes")).contains("no commit was lost");
        application.awaitCommitAfter(System.nanoTime());
        System.out.printf(
                "the switch to n%d stopped commits for %.1f s%n",
                node, application.longestInterruptionAfter(nanos).toMillis() / 1e3);
        assertPrimaryIn(node);
        List<String> rows = application.rows().toList();
        assertThat(rowsOn(lab.primary())).containsAll(rows);
        lab.await(
                "the former primary region to follow", () -> rowsOn(formerNode).containsAll(rows));
        assertThat(login(node)).isEqualTo(login);
        assertThat(lab.tamada(node, "backup create")).contains("has succeeded");
        assertThat(lab.tamada(node, "backup status")).contains("Gaps:        none");
    }

    /// The regions are separated first, so the last rows reach west only through the repository.
    private void loseEast() {
        awaitStreaming(4);
        application.setRunning(false);
        for (int node : WEST) {
            lab.run(node, "for n in 1 2 3; do iptables -I INPUT -s 192.0.2.1$n -j DROP; done");
        }
        int primary = lab.primary();
        query(primary, "CREATE TABLE archived (id int)");
        assertThat(lab.tamada(primary, "backup create")).contains("has succeeded");
        query(primary, "CREATE TABLE lost (id int)");
        List<String> rows = application.rows().toList();
        for (int node : EAST) {
            var _ = lab.powerOff(node);
        }

        lab.await(
                "west to notice", () -> lab.tamada(4, "cluster region").contains("not responding"));
        assertThat(lab.tamada(4, "cluster region promote --yes"))
                .contains("The last commit that has reached this region", "has succeeded");
        assertPrimaryIn(4);
        assertThat(query(lab.primary(), TABLES)).isEqualTo("archived sale");
        assertThat(rowsOn(lab.primary())).containsAll(rows);
        application.setRunning(true);
        application.awaitCommitAfter(System.nanoTime());
        assertThat(lab.tamada(4, "backup verify")).contains("has succeeded");
    }

    private static final String TABLES =
            "SELECT string_agg(relname, chr(32) ORDER BY relname) FROM pg_stat_user_tables";

    private void bringEastBack() {
        for (int node : WEST) {
            lab.run(node, "for n in 1 2 3; do iptables -D INPUT -s 192.0.2.1$n -j DROP; done");
        }
        application.setRunning(false);
        boot(EAST);
        lab.await(
                "east to be read-only",
                () ->
                        lab.get(1, "v1/region").contains("superseded")
                                && EAST.stream()
                                        .allMatch(
                                                it ->
                                                        lab.responds(it, "standby-leader")
                                                                || lab.responds(it, "replica")));
        application.setRunning(true);
        assertPrimaryIn(4);
        assertThat(query(1, TABLES)).contains("lost");

        lab.tamada(1, "cluster region follow --yes");
        assertThat(query(1, TABLES)).as("when the command has succeeded").doesNotContain("lost");
        List<String> rows = application.rows().toList();
        for (int node : EAST) {
            lab.await("the rows on n" + node, () -> rowsOn(node).containsAll(rows));
            assertThat(query(node, TABLES)).isEqualTo("archived sale");
        }
        assertThat(lab.tamada(1, "doctor || true")).contains("OK    region east");
    }

    private String login(int node) {
        return lab.tamada(node, "db url shop").replaceFirst("@.*", "");
    }

    private void boot(List<Integer> nodes) {
        for (int node : nodes) {
            lab.powerOn(node);
            lab.startAgent(node);
        }
    }

    private void awaitStreaming(int node) {
        lab.await(
                "the standby region to stream",
                () -> lab.get(node, "v1/region").contains("\"streaming\":true"));
    }

    private void assertPrimaryIn(int node) {
        assertThat(IntStream.rangeClosed(1, 5).filter(it -> lab.responds(it, "primary")))
                .singleElement()
                .isIn(EAST.contains(node) ? EAST : WEST);
    }

    private Set<String> rowsOn(int node) {
        return query(node, "TABLE sale").lines().collect(Collectors.toSet());
    }

    /// Queries the server of this node, whatever its role is.
    private String query(int node, String sql) {

        return lab.run(
                node,
                "setpriv --reuid=postgres psql -XAtq -h $PWD/n%d -d shop -c '%s'"
                        .formatted(node, sql));
    }
}
