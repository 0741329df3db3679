package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Upgrades clusters that `tamada setup` has created to another major version, with `pg_upgrade`.
@Tag("slow")
class InPlaceUpgradeTest {

    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(4);
    private static final String UPGRADE = "upgrade run --to 17";
    private static final String ROLLBACK = "upgrade rollback --confirm main";
    private static final int SWITCH_STEP = 5;

    @SuppressWarnings("NullAway.Init")
    private SetupNodes nodes;

    @SuppressWarnings("NullAway.Init")
    private PooledApplication application;

    private int nodeCount;

    @AfterEach
    void close() throws IOException {
        if (application != null) {
            application.stop();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    /// Creates a cluster with an application that writes through the poolers.
    private void start(int major, int count) {
        nodes = new SetupNodes(TestBinaries.ofVersion(major));
        nodeCount = count;
        nodes.createCluster(count);
        nodes.tamada(1, "pooling on");
        nodes.tamada(1, "db create shop");
        application = new PooledApplication(nodes);
        application.awaitWrites();
    }

    private void awaitStandbys() {
        var _ =
                Await.value(
                        "the standbys to stream",
                        SetupNodes.TIMEOUT,
                        () -> {
                            JsonNode members = nodes.members();
                            if (Collections.frequency(
                                                    members.findValuesAsString("state"),
                                                    "streaming")
                                            == nodeCount - 1
                                    && members.findValuesAsString("role")
                                            .contains("sync_standby")) {
                                return new Await.Seen.Yes<>(members);
                            }
                            // Each request starts a process.
                            Await.pause(Duration.ofMillis(500));
                            return new Await.Seen.NotYet<>(members.toString());
                        });
    }

    private void assertNoFilesAreLeft() {
        for (int node = 1; node <= nodeCount; node++) {
            Path files = Path.of(nodes.data(node) + ".tamada", "upgrade");
            Await.until(
                    files + " to be removed",
                    SetupNodes.TIMEOUT,
                    () -> Files.notExists(files),
                    () -> "it exists");
        }
    }

    /// Rolls back, and forgets the orders that are lost by that.
    private void rollBack(int major) {
        application.stop();
        assertThat(nodes.tamada(1, "upgrade rollback --confirm main"))
                .contains("Every change since", "rolled back");
        application.restart();
        application.assertRuns(major);
    }

    @Test
    void noPooledTransactionFailsAndAStandbyKeepsTheOldVersion() throws Exception {
        var _ = TestBinaries.ofVersion(17);
        start(15, 2);
        application.sql(WatchfulSchema.text());
        application.sql(
                "CREATE EXTENSION intarray; ALTER DATABASE shop SET role = shop_owner; ALTER DATABASE shop SET exit_on_error = on");

        List<String> beforeUpgrade = application.acknowledged();
        assertThat(nodes.tamada(2, "upgrade run --to 17 --dry-run")).contains("Plan:", "dry run");
        assertThat(nodes.tamada(2, "upgrade run --to 17"))
                .contains("db2 keeps the data of PostgreSQL 15");

        application.assertRuns(17);
        assertThat(application.output()).doesNotContain("failed");
        assertThat(application.sql("SELECT count(*) > 0 FROM pg_stats WHERE tablename = 'orders'"))
                .isEqualTo("t");
        WatchfulSchema.assertIntact(sql -> application.sql("SET LOCAL exit_on_error = off;" + sql));
        application.sql("DROP EXTENSION intarray");
        assertThat(nodes.data(2).resolve("PG_VERSION")).hasContent("17");
        for (String ending : List.of("rollback", "confirm")) {
            assertThat(nodes.tamada(1, "upgrade %s --confirm main --dry-run".formatted(ending)))
                    .contains("Plan:", "dry run");
        }
        nodes.assertRefused(1, "upgrade run --to 18", 1, "Run tamada upgrade confirm first");
        nodes.assertRefused(
                1, "shrink --to 0 --plan", 1, "db2 cannot be removed while the upgrade");
        nodes.assertRefused(2, "leave", 1, "db2 cannot be removed while the upgrade");

        application.sql("CREATE TABLE later ()");
        rollBack(15);
        assertThat(application.sql("SELECT id FROM orders").lines()).containsAll(beforeUpgrade);
        assertThat(application.sql("SELECT to_regclass('later') IS NULL")).isEqualTo("t");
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
        nodes.assertRefused(2, "upgrade check --to 17 --cluster shpo", 2, "no cluster named shpo");
        nodes.assertRefused(2, "db create orders --cluster shpo", 2, "no cluster named shpo");
        nodes.assertRefused(2, "upgrade rollback --confirm main", 1, "no unconfirmed upgrade");
        application.sql(
                "DROP TABLE odd; CREATE VIEW outdated AS SELECT buffers_backend FROM pg_stat_bgwriter");
        nodes.assertRefused(
                2,
                "upgrade check --to 17",
                1,
                "PostgreSQL 17 rejects the view public.outdated in the database shop: column");
        application.sql("DROP VIEW outdated");
        assertThat(nodes.tamada(2, "upgrade check --to 17"))
                .contains("accepts all objects")
                .containsPattern(
                        "standbys: the cluster will have no standby for about \\d+ s, while 2 standbys copy \\d+\\.\\d MB each");
        assertNoFilesAreLeft();

        List<String> beforeUpgrade = application.acknowledged();
        nodes.tamada(2, "upgrade run --to 17");
        application.assertRuns(17);
        assertThat(application.output()).doesNotContain("failed");
        assertThat(
                        application.sql(
                                "SELECT installed_version = default_version FROM pg_available_extensions WHERE name = 'ltree'"))
                .isEqualTo("t");
        application.sql("CREATE TABLE later ()");

        rollBack(15);
        assertThat(application.sql("SELECT id FROM orders").lines()).containsAll(beforeUpgrade);
        assertThat(application.sql("SELECT to_regclass('later') IS NULL")).isEqualTo("t");
        nodes.tamada(1, "upgrade confirm --confirm main");

        // A member that is down keeps its old data until it returns.
        int standby = nodes.leader() % 3 + 1;
        int other = standby % 3 + 1;
        nodes.stop(standby);
        nodes.tamada(other, "upgrade run --to 17");
        Launched returned = nodes.start("tamada agent " + nodes.file(standby));
        awaitStandbys();
        assertThat(nodes.data(standby).resolve("PG_VERSION")).hasContent("17");
        nodes.tamada(1, "upgrade confirm --confirm main");

        int failures = application.output().split("failed", -1).length;
        nodes.tamada(1, "upgrade run --to 18");
        application.assertRuns(18);
        assertThat(application.output().split("failed", -1)).hasSize(failures);
        awaitStandbys();
        nodes.destroy(nodes.leader());
        application.assertRuns(18);
        returned.kill();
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
        application.assertRuns(15);
        awaitProvenBackup();

        rollBack(14);
        awaitProvenBackup();

        // Each change of the version has begun an archive of its own.
        assertThat(archives(repository)).containsExactly("14-1", "14-3", "15-2");
        String former =
                nodes.tamada(1, "backup list")
                        .lines()
                        .filter(line -> line.contains("(PostgreSQL 15)"))
                        .findFirst()
                        .orElseThrow();
        nodes.tamada(1, "backup delete --force " + former.split(" ", -1)[1]);
        assertThat(archives(repository)).containsExactly("14-1", "14-3");
        nodes.tamada(1, "edit-config --force -s tamada.backup.retention=1s");
        nodes.await("tamada -c db1.yml backup create", OPERATION_TIMEOUT);
        assertThat(archives(repository)).containsExactly("14-3");
        awaitProvenBackup();
    }

    @Test
    @Thorough
    void aTimeBeforeTheUpgradeIsRestoredWithTheFormerBinaries() throws IOException {
        var _ = TestBinaries.ofVersion(15);
        Path newer = TestBinaries.ofVersion(17);
        nodes = new SetupNodes(TestBinaries.ofVersion(14));
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        nodes.first("--backup-to " + repository);
        String before =
                nodes.run(
                                nodes.psql(
                                        1,
                                        "CREATE TABLE note AS SELECT 'old' AS word",
                                        "SELECT pg_sleep(1)",
                                        "SELECT now()"))
                        .lastLine();
        nodes.run(nodes.psql(1, "UPDATE note SET word = 'new'"));
        nodes.tamada(1, "upgrade run --to 15");
        awaitProvenBackup();
        String at = " --at '%s'".formatted(before);
        String query = "SELECT word, current_setting('server_version_num')::int / 10000 FROM note";

        assertThat(nodes.tamada(1, "backup status")).contains("PostgreSQL 14");
        nodes.assertRefused(1, "restore --in-place --confirm main" + at, 2, "ran PostgreSQL 14");
        nodes.tamada(1, "restore --to-dir rescue" + at);
        try {
            assertThat(
                            nodes.run(
                                            "psql -XAt -h $PWD/rescue/data -p 5432 -U postgres -c \"%s\""
                                                    .formatted(query))
                                    .lastLine())
                    .isEqualTo("old|14");
        } finally {
            nodes.tamada(1, "restore --to-dir rescue --remove");
        }

        nodes.destroy(1);
        String setup =
                "tamada setup --restore-from %s --backup-to same --port %d --api-port %d --etcd-port %d"
                                .formatted(repository, nodes.postgres, nodes.api, FreePorts.pair())
                        + at
                        + nodes.own(1).replaceFirst("--bin-dir \\S+", "");
        nodes.run("mkdir lone && ln -s %s lone/bin".formatted(newer));
        assertThat(nodes.attempt(setup + " --bin-dir $PWD/lone/bin").output())
                .contains("Install the package postgresql-14");
        nodes.run("PATH=%s:$PATH; %s".formatted(newer, setup));
        assertThat(nodes.run(nodes.psql(1, query)).lastLine()).isEqualTo("old|14");
        awaitProvenBackup();
    }

    private static List<String> archives(Path repository) throws IOException {
        try (Stream<Path> files = Files.walk(repository)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("\\d+-\\d"))
                    .sorted()
                    .toList();
        }
    }

    private void awaitProvenBackup() {
        nodes.await("tamada -c db1.yml backup list -f json | grep -q label", OPERATION_TIMEOUT);
        nodes.await("tamada -c db1.yml backup verify", OPERATION_TIMEOUT);
    }

    /// A container has no `bin_dir`, and the new version comes first in its `PATH`.
    @Test
    @Thorough
    void withoutBinDirTheDataSelectsTheBinaries() throws IOException {
        Path newest = TestBinaries.ofVersion(17);
        start(15, 2);
        for (int node = 2; node >= 1; node--) {
            nodes.stop(node);
            nodes.edit(node, text -> text.replaceFirst(" *bin_dir:.*\\n", ""));
        }
        DurableFiles.deleteContents(nodes.data(2));
        for (int node = 1; node <= 2; node++) {
            var _ =
                    nodes.start(
                            "PATH=%s:$PATH tamada agent %s".formatted(newest, nodes.file(node)));
        }
        awaitStandbys();
        application.assertRuns(15);

        nodes.tamada(1, UPGRADE);
        application.assertRuns(17);
        rollBack(15);
    }

    @Test
    @Thorough
    void theHostFollowsTheVersionOfADedicatedCluster() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        nodes = new SetupNodes(TestBinaries.ofVersion(15));
        nodes.first("");
        nodes.allowClusters(1);
        nodes.tamada(1, "cluster create shop");

        nodes.tamada(1, UPGRADE + " --cluster shop");

        nodes.await(
                "tamada -c db1.yml cluster info shop | grep -q 'PostgreSQL 17'", OPERATION_TIMEOUT);
        nodes.tamada(1, "cluster fork shop copy");
        assertThat(nodes.clusters(1).resolve("copy/PG_VERSION")).hasContent("17");
        nodes.tamada(1, "cluster follow shop reports");
        nodes.assertRefused(
                1, "upgrade rollback --cluster shop --confirm shop", 1, "while it has followers");
    }

    /// Starts an operation, and returns its ID.
    private String begin(String command) {
        return nodes.tamada(1, command + " --no-wait")
                .replaceFirst("(?s).*Started operation (\\w+).*", "$1");
    }

    /// Returns false if the operation has failed before it reached the step.
    private boolean reaches(String operation, int step) {
        String line = "Operation %s, step %d of".formatted(operation, step);
        awaitLog(line, "Operation %s has f".formatted(operation));
        return isLogged(line);
    }

    private void awaitStep(String operation, int step) {
        assertThat(reaches(operation, step)).as("%s reaches step %d", operation, step).isTrue();
    }

    private boolean isLogged(String text) {
        return nodes.agentLog(1).contains(text) || nodes.agentLog(2).contains(text);
    }

    private void awaitLog(String... alternatives) {
        Await.until(
                alternatives[0],
                OPERATION_TIMEOUT,
                () -> Stream.of(alternatives).anyMatch(this::isLogged),
                () -> nodes.agentLog(1).lines().toList().getLast());
    }

    /// Creates a cluster whose leader keeps its lock while its agent restarts on a busy machine.
    ///
    /// @return the password of the REST API.
    private String startForInterruptions() {
        var _ = TestBinaries.ofVersion(17);
        start(15, 2);
        nodes.tamada(1, "edit-config --force -s ttl=60");
        return nodes.tamada(1, "rotate show api");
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

    /// Requests a cancellation, and returns the HTTP status. The command would start too slowly.
    private String cancel(int node, String operation, String password) {
        return nodes.run(
                        "curl -sk --noproxy '*' -o /dev/null -w '%%{http_code}' -u tamada:%s -X POST https://127.0.0.%d:%d/v1/operations/%s/cancel"
                                .formatted(password, node, nodes.api, operation))
                .output()
                .strip();
    }

    private void assertUndone(String operation, String result) {
        assertThat(awaitResult(operation)).contains(result);
        application.assertRuns(15);
        awaitStandbys();
        assertNoFilesAreLeft();
    }

    @Test
    @Thorough
    void anInterruptedUpgradeIsUndoneOrContinues() {
        String password = startForInterruptions();
        for (int step = 1; step < SWITCH_STEP; step++) {
            String operation = begin(UPGRADE);
            awaitStep(operation, step);
            assertThat(cancel(1, operation, password)).isEqualTo("202");
            assertUndone(operation, "was cancelled");
        }

        // The switch waits for a standby that does not respond, after pg_upgrade has succeeded.
        int leader = nodes.leader();
        long standby = nodes.agentPid(leader % 2 + 1);
        String linked = begin(UPGRADE);
        awaitStep(linked, SWITCH_STEP - 1);
        TestSignal.STOP.to(standby);
        awaitStep(linked, SWITCH_STEP);
        String status = cancel(leader, linked, password);
        TestSignal.CONT.to(standby);
        assertThat(status).isEqualTo("202");
        assertUndone(linked, "was cancelled");
        assertThat(application.output()).doesNotContain("failed");

        String undone = begin(UPGRADE);
        for (int step = 1; step < SWITCH_STEP; step++) {
            // A step that was interrupted is either repeated or undone.
            if (!reaches(undone, step)) {
                assertUndone(undone, "has failed");
                leader = nodes.leader();
                undone = begin(UPGRADE);
                awaitStep(undone, step);
            }
            killAgent(leader);
        }
        assertUndone(undone, "has failed");

        leader = nodes.leader();
        String continued = begin(UPGRADE);
        awaitLog("Passing the point of no return");
        for (int step = SWITCH_STEP; step <= 10; step++) {
            awaitStep(continued, step);
            killAgent(leader);
            assertThat(cancel(leader % 2 + 1, continued, password)).isEqualTo("409");
        }
        assertThat(awaitResult(continued)).contains("has succeeded");
        application.assertRuns(17);
        awaitStandbys();
    }

    @Test
    @Thorough
    void anInterruptedRollbackIsUndoneOrContinues() {
        String password = startForInterruptions();
        List<String> beforeUpgrade = application.acknowledged();
        nodes.tamada(1, UPGRADE);

        for (int step = 1; step <= 3; step++) {
            String cancelled = begin(ROLLBACK);
            awaitStep(cancelled, step);
            assertThat(cancel(1, cancelled, password)).isEqualTo("202");
            assertThat(awaitResult(cancelled)).contains("was cancelled");
            application.assertRuns(17);
            awaitStandbys();
        }

        application.stop();
        String continued = begin(ROLLBACK);

        // For the rehearsal, and from the switch on, the member that has kept the old version is
        // the one that matters.
        for (int step = 1; step <= 7; step++) {
            awaitStep(continued, step);
            killAgent(step == 1 || step == 3 ? 1 : 2);
        }
        assertThat(awaitResult(continued)).contains("has succeeded");
        application.restart();
        application.assertRuns(15);
        assertThat(application.sql("SELECT id FROM orders").lines()).containsAll(beforeUpgrade);
        awaitStandbys();

        String confirmation = begin("upgrade confirm --confirm main");
        awaitStep(confirmation, 1);
        killAgent(2);
        assertThat(awaitResult(confirmation)).contains("has succeeded");
        assertNoFilesAreLeft();
    }

    private void killAgent(int node) {
        Await.until(
                "an agent on db" + node,
                SetupNodes.TIMEOUT,
                () -> nodes.hasAgent(node),
                () -> nodes.agentLog(node));
        TestSignal.KILL.to(nodes.agentPid(node));
    }
}
