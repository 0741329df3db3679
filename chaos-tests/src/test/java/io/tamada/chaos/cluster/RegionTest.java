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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

/// Two regions that are 40 ms apart, while an application writes with the addresses of both.
@Tag("slow")
@Thorough
@Isolated("it starts two clusters")
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class RegionTest {

    private static final List<Integer> EAST = List.of(1, 2, 3);
    private static final List<Integer> WEST = List.of(4, 5);
    private static final Duration DELAY = Duration.ofMillis(40);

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
        aCancelledSwitchResumesTheWrites();
        aSwitchSurvivesTheFailureOfItsRunner();

        switchTo(4, EAST.getFirst());
        switchTo(1, WEST.getFirst());
        assertThat(lab.tamada(1, "backup verify")).contains("has succeeded");

        loseEast();
        bringEastBack();
        removeEast();
    }

    /// The primary would keep the slot for the failed leader longer than this test waits.
    @Test
    void theNextLeaderOfTheStandbyRegionTakesOverTheSlot() throws IOException {
        lab = new MachineLab(4);
        lab.setUp(1, "");
        lab.tamada(1, "config edit --yes -p wal_sender_timeout=1h");
        lab.tamada(1, "db create shop");
        lab.configure(2, addWest());
        lab.startAgent(2);
        lab.await("the standby leader", () -> lab.responds(2, "standby-leader"));
        lab.setUp(3, "--join 192.0.2.12");
        lab.setUp(4, "--join 192.0.2.12 --witness");
        lab.await("three votes", () -> lab.tamada(2, "node list").split("voter", -1).length == 4);
        lab.await("n3 to stream", () -> lab.responds(3, "replica"));
        awaitStreaming(2);

        var _ = lab.powerOff(2);
        query(1, "CREATE TABLE later (id int)");

        lab.await("the table in west", () -> query(3, TABLES).equals("later"));
        assertThat(lab.responds(3, "standby-leader")).isTrue();

        aRegionThatReturnsAfterTheRemovalOfTheLinkAcceptsNoWrites();
    }

    private void aRegionThatReturnsAfterTheRemovalOfTheLinkAcceptsNoWrites() {
        var _ = lab.powerOff(1);
        assertThat(lab.tamada(3, "cluster region promote --yes"))
                .contains("Acknowledged commits may be lost");
        lab.await(
                "the event",
                () ->
                        lab.tamada(3, "events --shared")
                                .contains("Acknowledged commits may be lost"));
        lab.tamada(3, "cluster region remove --yes");

        boot(List.of(1));
        lab.await(
                "east to be superseded",
                () -> {
                    assertThat(lab.responds(1, "primary")).isFalse();
                    return lab.responds(1, "standby-leader");
                });
        lab.await(
                "the advice",
                () -> lab.tamada(1, "cluster region").contains("add it again in west"));
        assertThat(lab.responds(3, "primary")).isTrue();
    }

    /// Returns the command line for the first node of the new region.
    private String addWest() {
        return MachineLab.printedSetup(lab.tamada(1, "cluster region add West --local-name east"));
    }

    private void createRegions() throws IOException {
        lab = new MachineLab(5);
        Path repository = Files.createDirectory(lab.place().resolve("backup"));
        Launched.giveToPostgres(repository);
        lab.setUp(1, "--pooling");
        lab.setUp(2, "--join 192.0.2.11");
        lab.setUp(3, "--join 192.0.2.11");
        lab.tamada(1, "config edit --yes -s tamada.backup.proof_interval=0");
        lab.tamada(1, "db create shop");
        lab.tamada(1, "db psql shop -- -Xc 'CREATE TABLE sale (id uuid)'");
        for (int node : WEST) {
            lab.delay(node, EAST, DELAY);
        }

        String line = addWest();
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
                        "upgrade check --to 17",
                        "cluster demote --force --host 192.0.2.14 --port 5432",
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

    /// Starts a switch that cannot finish, because no WAL arrives, and returns its ID.
    private String beginStalledSwitch() {
        awaitStreaming(4);
        for (int node : WEST) {
            lab.run(
                    node,
                    "for n in 1 2 3; do iptables -I INPUT -s 192.0.2.1$n -p tcp --sport 5432 -j DROP; done");
        }
        Matcher id =
                Pattern.compile("\\b\\p{XDigit}{8}\\b")
                        .matcher(lab.tamada(4, "cluster region switch --yes --no-wait"));
        assertThat(id.find()).isTrue();
        lab.await(
                "east to step down",
                () ->
                        lab.get(1, "v1/region").contains("\"role\":\"stepping_down")
                                && lab.primary() == 0);
        return id.group();
    }

    private void letWalArrive() {
        for (int node : WEST) {
            lab.run(
                    node,
                    "for n in 1 2 3; do iptables -D INPUT -s 192.0.2.1$n -p tcp --sport 5432 -j DROP; done");
        }
    }

    private void aCancelledSwitchResumesTheWrites() {
        String id = beginStalledSwitch();
        long nanos = System.nanoTime();
        lab.tamada(4, "operation cancel --yes " + id);
        application.awaitCommitAfter(System.nanoTime());
        System.out.printf(
                "commits resumed %.1f s after the cancellation%n",
                (System.nanoTime() - nanos) / 1e9);
        assertPrimaryIn(1);
        letWalArrive();
        assertNoRowIsLost();
    }

    /// The switch may be completed or undone, depending on the time that the node needs to start.
    private void aSwitchSurvivesTheFailureOfItsRunner() throws IOException {
        String id = beginStalledSwitch();
        var _ = lab.powerOff(4);
        letWalArrive();
        assertThat(lab.primary()).isZero();
        lab.powerOn(4);
        lab.run(4, "iptables -F");
        lab.delay(4, EAST, DELAY);
        lab.startAgent(4);

        application.awaitCommitAfter(System.nanoTime());
        boolean hasSwitched =
                lab.tamada(4, "operation wait %s || true".formatted(id))
                        .contains("no commit was lost");
        assertPrimaryIn(hasSwitched ? 4 : 1);
        assertNoRowIsLost();
        if (hasSwitched) {
            switchTo(1, 4);
        }
    }

    private void assertNoRowIsLost() {
        List<String> rows = application.rows().toList();
        assertThat(rowsOn(lab.primary())).containsAll(rows);
    }

    /// East becomes an independent cluster, which must not write to the repository of west.
    private void removeEast() {
        lab.tamada(4, "cluster region remove --yes");
        application.setRunning(false);
        lab.tamada(1, "cluster region remove --yes");
        lab.await(
                "the slot to be dropped",
                () ->
                        !query(lab.primary(), "TABLE pg_replication_slots")
                                .contains("tamada_region"));
        assertPrimaryIn(4);
        lab.tamada(1, "cluster promote --force");
        lab.await(
                "a primary in east",
                () -> EAST.stream().anyMatch(it -> lab.responds(it, "primary")));

        assertThatThrownBy(() -> lab.tamada(1, "backup create"))
                .hasMessageContaining("another cluster");
        assertThat(lab.tamada(4, "backup verify")).contains("has succeeded");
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
            // Each segment takes longer than the server's restore_command waits for it.
            editRestoreScript(node, "2i case $1 in *.*) ;; *) sleep 11 ;; esac # slow");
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
                .contains(
                        "The last commit that has reached this region",
                        "has all archived WAL",
                        "has succeeded");
        WEST.forEach(node -> editRestoreScript(node, "/# slow$/d"));
        assertPrimaryIn(4);
        assertThat(query(lab.primary(), TABLES)).isEqualTo("archived sale");
        assertThat(rowsOn(lab.primary())).containsAll(rows);
        application.setRunning(true);
        application.awaitCommitAfter(System.nanoTime());
        assertThat(lab.tamada(4, "backup verify")).contains("has succeeded");
    }

    private void editRestoreScript(int node, String edit) {
        lab.run(
                node,
                "sed -i '%s' n%d/main.tamada/backup/pgbackrest-restore".formatted(edit, node));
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
                                        .allMatch(it ->
                                                lab.responds(it, "standby-leader")
                                                        || lab.responds(it, "replica")));
        application.setRunning(true);
        assertPrimaryIn(4);
        assertThat(query(1, TABLES)).contains("lost");

        // A leader that was only a standby must be rewound too.
        int standby =
                EAST.stream()
                        .filter(it ->
                                !lab.responds(it, "standby-leader")
                                        && query(it, TABLES).contains("lost"))
                        .findFirst()
                        .orElseThrow();
        lab.tamada(1, "switchover --yes --candidate n" + standby);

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
