package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.command.ShellWord;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades clusters that `tamada setup` has created to another major version, with `pg_upgrade`.
@Tag("slow")
class InPlaceUpgradeTest {

    private static final Path WRITER =
            AgentProgram.launcher().resolveSibling("compose/app/writer.sh");
    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(4);

    @SuppressWarnings("NullAway.Init")
    private SetupNodes nodes;

    @SuppressWarnings("NullAway.Init")
    private Launched writer;

    private int nodeCount;

    @AfterEach
    void close() throws IOException {
        if (writer != null) {
            writer.kill();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    /// Creates a cluster with an application that writes through the poolers.
    private void start(int major, int count) {
        nodes = new SetupNodes(TestBinaries.ofVersion(major));
        nodeCount = count;
        String join = nodes.first(count > 1 ? "--synchronous on" : "").lastLine();
        for (int node = 2; node <= count; node++) {
            nodes.run(join + nodes.own(node));
        }
        nodes.tamada(1, "pooling on");
        nodes.tamada(1, "db create shop");
        // The application opens a connection for each order, which has to wait in the pooler too.
        nodes.tamada(
                1,
                "db attach shop --app web | sed 's/connect_timeout=[0-9]*/connect_timeout=100/' >web.env");
        writer = nodes.start("exec sh %s ./web.env".formatted(WRITER));
        awaitWrites();
    }

    private List<String> acknowledged() {
        return writer.output()
                .lines()
                .filter(it -> it.startsWith("acknowledged"))
                .map(it -> it.split(" ", -1)[1])
                .toList();
    }

    private void awaitWrites() {
        int before = acknowledged().size();
        Await.until(
                "three more orders",
                SetupNodes.TIMEOUT,
                () -> acknowledged().size() >= before + 3,
                () -> writer.tail(10));
    }

    private String sql(String query) {
        return nodes.run(
                        ". ./web.env; psql -XAtc %s \"$DATABASE_URL\""
                                .formatted(ShellWord.of(query)))
                .output()
                .strip();
    }

    private void assertRuns(int major) {
        awaitWrites();
        List<String> acknowledged = acknowledged();
        assertThat(sql("SHOW server_version_num")).startsWith(String.valueOf(major));
        assertThat(sql("SELECT id FROM orders").lines()).containsAll(acknowledged);
    }

    private void awaitStandbys() {
        nodes.await(
                "[ $(curl -sk --noproxy '*' https://127.0.0.1:%d/cluster | grep -o '\"streaming\"' | wc -l) = %d ]"
                        .formatted(nodes.api, nodeCount - 1),
                OPERATION_TIMEOUT);
    }

    private Path state(int node) {
        return Path.of(nodes.data(node) + ".tamada");
    }

    private String log(int node) {
        try {
            return Files.readString(state(node).resolve("node/patroni.log"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void assertNoFilesAreLeft() {
        for (int node = 1; node <= nodeCount; node++) {
            Path files = state(node).resolve("upgrade");
            Await.until(
                    files + " to be removed",
                    SetupNodes.TIMEOUT,
                    () -> Files.notExists(files),
                    () -> "it exists");
        }
    }

    /// Rolls back, and forgets the orders that are lost by that.
    private void rollBack(int major) {
        writer.kill();
        assertThat(nodes.tamada(1, "upgrade rollback --confirm main"))
                .contains("Every change since", "rolled back");
        writer = nodes.start("exec sh %s ./web.env".formatted(WRITER));
        assertRuns(major);
    }

    @Test
    void noPooledTransactionFailsAndAStandbyKeepsTheOldVersion() {
        var _ = TestBinaries.ofVersion(17);
        start(15, 2);

        assertThat(nodes.tamada(2, "upgrade run --to 17"))
                .contains("db2 keeps the data of PostgreSQL 15");

        assertRuns(17);
        assertThat(writer.output()).doesNotContain("failed");
        assertThat(sql("SELECT count(*) > 0 FROM pg_stats WHERE tablename = 'orders'"))
                .isEqualTo("t");
        assertThat(nodes.data(2).resolve("PG_VERSION")).hasContent("17");
        nodes.assertRefused(1, "upgrade run --to 18", 1, "Run tamada upgrade confirm first");
        nodes.tamada(1, "upgrade confirm --confirm main");
        assertNoFilesAreLeft();
    }

    @Test
    @Thorough
    void threeNodesAreUpgradedRolledBackAndUpgradedTwice() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        var _ = TestBinaries.ofVersion(18);
        start(15, 3);
        nodes.tamada(
                1,
                "db psql shop -- -c 'CREATE EXTENSION ltree VERSION \"1.1\"' -c 'CREATE TABLE odd (p regproc)'");
        nodes.assertRefused(2, "upgrade check --to 17", 1, "reg*");
        nodes.assertRefused(2, "upgrade run --to 99", 1, "PostgreSQL 99 is not installed");
        nodes.assertRefused(2, "upgrade run --to 0", 2, "to: found 0");
        nodes.assertRefused(2, "upgrade rollback --confirm main", 1, "no unconfirmed upgrade");
        sql("DROP TABLE odd");
        System.out.println(nodes.tamada(2, "upgrade check --to 17"));
        assertNoFilesAreLeft();

        List<String> beforeUpgrade = acknowledged();
        System.out.println(nodes.tamada(2, "upgrade run --to 17"));
        assertRuns(17);
        assertThat(writer.output()).doesNotContain("failed");
        assertThat(
                        sql(
                                "SELECT installed_version = default_version FROM pg_available_extensions WHERE name = 'ltree'"))
                .isEqualTo("t");
        sql("CREATE TABLE later ()");

        rollBack(15);
        assertThat(sql("SELECT id FROM orders").lines()).containsAll(beforeUpgrade);
        assertThat(sql("SELECT to_regclass('later') IS NULL")).isEqualTo("t");
        nodes.tamada(1, "upgrade confirm --confirm main");

        // A member that is down keeps its old data until it returns.
        int standby = leader() % 3 + 1;
        int other = standby % 3 + 1;
        nodes.stop(standby);
        nodes.tamada(other, "upgrade run --to 17");
        Launched returned = nodes.start("tamada agent " + nodes.file(standby));
        awaitStandbys();
        assertThat(nodes.data(standby).resolve("PG_VERSION")).hasContent("17");
        nodes.tamada(1, "upgrade confirm --confirm main");

        int failures = writer.output().split("failed", -1).length;
        nodes.tamada(1, "upgrade run --to 18");
        assertRuns(18);
        assertThat(writer.output().split("failed", -1)).hasSize(failures);
        nodes.await(
                "curl -sk --noproxy '*' https://127.0.0.1:%d/cluster | grep -q sync_standby"
                        .formatted(nodes.api));
        nodes.destroy(leader());
        assertRuns(18);
        returned.kill();
    }

    private int leader() {
        return ApiJson.parse(nodes.tamada(1, "list -f json"))
                .valueStream()
                .filter(member -> member.path("Role").asText().equals("Leader"))
                .mapToInt(member -> Integer.parseInt(member.path("Member").asText().substring(2)))
                .findFirst()
                .orElseThrow();
    }

    /// Debian 12 has no pgBackRest that supports a later version than 15.
    @Test
    @Thorough
    void aSingleNodeKeepsACopyAndItsBackupsContinue() throws IOException {
        var _ = TestBinaries.ofVersion(15);
        start(14, 1);
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        nodes.tamada(1, "backup setup --to " + repository);
        assertThat(nodes.tamada(1, "upgrade check --to 15")).contains("the primary copies");

        assertThat(nodes.tamada(1, "upgrade run --to 15"))
                .contains("db1 keeps the data of PostgreSQL 14");
        assertRuns(15);
        awaitProvenBackup();

        rollBack(14);
        awaitProvenBackup();
    }

    private void awaitProvenBackup() {
        nodes.await("tamada -c db1.yml backup list -f json | grep -q label", OPERATION_TIMEOUT);
        nodes.await("tamada -c db1.yml backup verify", OPERATION_TIMEOUT);
    }

    /// Starts an upgrade, and returns its ID.
    private String begin() {
        return nodes.tamada(1, "upgrade run --to 17 --no-wait")
                .replaceFirst("(?s).*Started operation (\\w+).*", "$1");
    }

    private void awaitStep(String operation, int step) {
        String line = "Operation %s, step %d of".formatted(operation, step);
        Await.until(
                line,
                OPERATION_TIMEOUT,
                () -> log(1).contains(line) || log(2).contains(line),
                () -> log(1));
    }

    private String awaitResult(String operation) {
        Launched wait = nodes.start("tamada -c db1.yml operation wait " + operation);
        var _ = wait.exitWithin(OPERATION_TIMEOUT);
        return wait.output()
                .strip()
                .lines()
                .filter(it -> it.contains("Operation " + operation))
                .toList()
                .getLast();
    }

    @Test
    @Thorough
    void anInterruptedUpgradeIsUndoneOrContinues() {
        var _ = TestBinaries.ofVersion(17);
        start(15, 2);
        String password = nodes.tamada(1, "rotate show api");
        for (int step = 1; step <= 3; step++) {
            String operation = begin();
            awaitStep(operation, step);
            nodes.run(
                    "curl -fsk --noproxy '*' -u tamada:%s -X POST https://127.0.0.1:%d/v1/operations/%s/cancel"
                            .formatted(password, nodes.api, operation));
            assertThat(awaitResult(operation)).contains("was cancelled");
            assertRuns(15);
            awaitStandbys();
            assertNoFilesAreLeft();
        }
        assertThat(writer.output()).doesNotContain("failed");

        String undone = begin();
        killLeadersAgentIn(undone, 1, 2, 3);
        assertThat(awaitResult(undone)).contains("has failed");
        assertRuns(15);
        awaitStandbys();
        assertNoFilesAreLeft();

        String continued = begin();
        killLeadersAgentIn(continued, 4, 5, 6, 7, 8, 9);
        assertThat(awaitResult(continued)).contains("has succeeded");
        assertRuns(17);
        awaitStandbys();
    }

    private void killLeadersAgentIn(String operation, int... steps) {
        int leader = leader();
        for (int step : steps) {
            awaitStep(operation, step);
            Await.until(
                    "an agent on db" + leader,
                    SetupNodes.TIMEOUT,
                    () -> nodes.hasAgent(leader),
                    () -> log(leader));
            TestSignal.KILL.to(nodes.agentPid(leader));
        }
    }
}
