package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Follows and forks a host cluster whose nodes run without systemd.
@Tag("slow")
@Isolated("it starts several clusters")
class ForksAndFollowersTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String FOLLOWER_SLOTS =
            "SELECT count(*) FROM pg_replication_slots WHERE slot_name LIKE 'tamada_follower_%'";

    private final SetupNodes nodes = new SetupNodes(TestBinaries.ofVersion(15));

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    /// Runs a command that may take longer than most, and returns its output.
    private String operate(int node, String arguments) {
        return nodes.operate(node, arguments, TIMEOUT);
    }

    /// Returns a command line that runs SQL on one server, and verifies it with the host's CA
    /// unless the shell variable `CA` names another file.
    private static String psql(int node, int port, String password, String sql) {
        return "PGSSLROOTCERT=${CA:-db1-ca.pem} PGPASSWORD=%s psql 'host=127.0.0.%d port=%d user=postgres dbname=postgres sslmode=verify-full' -XqAt -v ON_ERROR_STOP=1 -c \"%s\""
                .formatted(password, node, port, sql);
    }

    private String query(int node, int port, String password, String sql) {
        return nodes.run(psql(node, port, password, sql)).output().strip();
    }

    private void awaitValue(int node, int port, String password, String sql, String value) {
        nodes.await(
                "[ \"$(%s)\" = '%s' ]".formatted(psql(node, port, password, sql), value), TIMEOUT);
    }

    private String password(int node, String cluster) {
        return nodes.run(
                        "tamada -c '%s/%s.yml' rotate show superuser"
                                .formatted(nodes.clusters(node), cluster))
                .lastLine();
    }

    private String backupRepository() throws IOException {
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        operate(1, "backup setup --to " + repository);
        return repository.toString();
    }

    /// The publisher is the cluster itself, so that a copy's subscription would connect to it.
    private void subscribe(String password) {
        query(
                1,
                nodes.postgres,
                password,
                "CREATE SUBSCRIPTION feed CONNECTION 'host=127.0.0.1 port=%d user=postgres password=%s' PUBLICATION absent WITH (connect = false)"
                        .formatted(nodes.postgres, password));
        query(1, nodes.postgres, password, "ALTER SUBSCRIPTION feed ENABLE");
    }

    private void assertNoSubscriptionHasRun(String cluster) {
        nodes.run(
                "! grep -rs --include='*.log' 'logical replication apply worker' '%s/%s' '%1$s/%2$s.tamada'"
                        .formatted(nodes.clusters(1), cluster));
    }

    @Test
    @Thorough
    void aFollowerFollowsItsSourceThroughARestore() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        backupRepository();
        String password = nodes.tamada(1, "rotate show superuser");
        int port = nodes.firstClusterPort();
        String rows = "SELECT string_agg(n::text, ' ' ORDER BY n) FROM notes";
        operate(1, "cluster follow main reports");
        query(1, nodes.postgres, password, "CREATE TABLE notes AS SELECT 1 AS n");
        String time = query(1, nodes.postgres, password, "SELECT now()");
        query(1, nodes.postgres, password, "INSERT INTO notes VALUES (2)");
        awaitValue(1, port, password, rows, "1 2");

        operate(1, "restore --in-place --confirm main --at '%s'".formatted(time));
        query(1, nodes.postgres, password, "INSERT INTO notes VALUES (3)");

        awaitValue(1, port, password, rows, "1 3");
        nodes.await("tamada -c db1.yml cluster list | grep 'follows main (streaming'", TIMEOUT);
    }

    @Test
    @Thorough
    void anEmptyClusterOfAnotherVersionTakesTheIdentityOfItsSource() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        operate(1, "rotate superuser");
        String password = nodes.tamada(1, "rotate show superuser");

        nodes.run(
                "curl -fsS --cacert db1-ca.pem -u tamada:$(tamada -c db1.yml rotate show api) -H 'Content-Type: application/json' -d '%s' https://127.0.0.1:%d/v1/operations"
                        .formatted(
                                "{\"kind\": \"create-cluster\", \"parameters\": {\"name\": \"next\", \"version\": 17, \"identity_of\": \"main\"}}",
                                nodes.api));

        nodes.await("tamada -c db1.yml cluster info next | grep 'State: *running'", TIMEOUT);
        assertThat(query(1, nodes.firstClusterPort(), password, "SHOW server_version"))
                .startsWith("17.");
    }

    @Test
    @Thorough
    void aFollowerIsReadOnlyUntilItUnfollowsAndThenHasItsOwnPasswordsAndBackups()
            throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        String repository = backupRepository();
        operate(1, "rotate replication");
        String password = nodes.tamada(1, "rotate show superuser");
        query(1, nodes.postgres, password, "CREATE TABLE notes AS SELECT 1 AS n");
        subscribe(password);

        assertThat(operate(1, "cluster follow main reports"))
                .contains(
                        "The cluster reports follows main", "tamada.slot_wal_budget is set to 50%");
        query(1, nodes.postgres, password, "INSERT INTO notes VALUES (2)");
        awaitValue(1, nodes.firstClusterPort(), password, "SELECT count(*) FROM notes", "2");
        assertThat(
                        nodes.attempt(
                                        psql(
                                                1,
                                                nodes.firstClusterPort(),
                                                password,
                                                "INSERT INTO notes VALUES (3)"))
                                .output())
                .contains("read-only");
        assertThat(nodes.tamada(1, "cluster list"))
                .containsPattern("reports follows main \\(streaming, lag \\d");
        nodes.assertRefused(1, "rotate superuser", 1, "while it has followers");
        nodes.assertRefused(1, "rotate secret", 1, "while it has followers");
        nodes.assertRefused(1, "cluster follow reports second", 1, "follows another cluster");
        nodes.assertRefused(1, "cluster unfollow main", 2, "expected a follower");
        assertThat(Path.of(repository, "clusters")).doesNotExist();

        long receiver =
                Long.parseLong(
                        query(
                                1,
                                nodes.firstClusterPort(),
                                password,
                                "SELECT pid FROM pg_stat_wal_receiver"));
        TestSignal.STOP.to(receiver);
        query(1, nodes.postgres, password, "CREATE TABLE late AS SELECT generate_series(1, 1000)");
        assertThat(nodes.tamada(1, "cluster unfollow reports --dry-run"))
                .contains("promoted after it has caught up")
                .doesNotContain("may be lost");
        TestSignal.CONT.to(receiver);
        assertThat(operate(1, "cluster unfollow reports")).contains("independent and writable");
        String own = password(1, "reports");
        assertThat(query(1, nodes.firstClusterPort(), own, "SELECT count(*) FROM late"))
                .isEqualTo("1000");
        assertThat(nodes.attempt(psql(1, nodes.firstClusterPort(), password, "SELECT 1")).output())
                .contains("password authentication failed");
        query(1, nodes.firstClusterPort(), own, "INSERT INTO notes VALUES (3)");
        assertThat(
                        query(
                                1,
                                nodes.firstClusterPort(),
                                own,
                                "SELECT subenabled, current_setting('max_logical_replication_workers') FROM pg_subscription"))
                .isEqualTo("f|4");
        assertNoSubscriptionHasRun("reports");
        awaitValue(1, nodes.postgres, password, FOLLOWER_SLOTS, "0");
        assertThat(query(1, nodes.postgres, password, "SELECT count(*) FROM notes")).isEqualTo("2");
        nodes.await(
                "tamada -c db1.yml cluster info reports | grep 'Backups: *1 in %s/clusters/reports-'"
                        .formatted(repository),
                TIMEOUT);
        operate(1, "rotate superuser");
    }

    @Test
    @Thorough
    void aForkHasTheDataOfItsSourceAtThePresentOrAtATimeAndNothingElse() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        nodes.assertRefused(1, "cluster fork main past --at someday", 2, "--at: found 'someday'");
        nodes.assertRefused(1, "cluster fork absent past", 2, "no cluster named absent");
        nodes.assertRefused(1, "cluster fork main past --at '1m ago'", 1, "no backup repository");
        nodes.tamada(1, "db create orders");
        nodes.tamada(1, "db attach orders --app web");
        String repository = backupRepository();
        String password = nodes.tamada(1, "rotate show superuser");
        subscribe(password);
        query(1, nodes.postgres, password, "CREATE TABLE notes AS SELECT 1 AS n");
        String time = query(1, nodes.postgres, password, "SELECT now()");
        query(1, nodes.postgres, password, "INSERT INTO notes VALUES (2)");

        operate(1, "cluster fork main staging");
        assertIsIndependentFork("staging", nodes.firstClusterPort(), password, "2");
        nodes.await(
                "tamada -c db1.yml cluster info staging | grep 'Backups: *1 in %s/clusters/staging-'"
                        .formatted(repository),
                TIMEOUT);
        operate(1, "cluster destroy staging --confirm staging --no-backup");

        operate(1, "cluster fork main past --at '%s'".formatted(time));
        assertIsIndependentFork("past", nodes.firstClusterPort(), password, "1");
        assertThat(query(1, nodes.postgres, password, "SELECT count(*) FROM notes")).isEqualTo("2");
        assertThat(nodes.run("find repository/archive -name '00000002*'").output()).isEmpty();
        nodes.assertRefused(
                1,
                "cluster fork main early --at 2001-01-01T00:00Z",
                1,
                "Restore the backups of the source");
        assertThat(nodes.clusters(1).resolve("early")).doesNotExist();
    }

    @Test
    @Thorough
    void aForkThatIsDownAffectsOnlyItsOwnApplications() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        nodes.tamada(1, "db create orders");
        nodes.tamada(1, "db attach orders --app web");
        operate(1, "cluster fork main staging");
        nodes.tamada(1, "db attach orders --app qa --cluster staging");
        for (Map.Entry<String, String> attached :
                Map.of("web", "main", "qa", "staging").entrySet()) {
            assertThat(
                            nodes.tamada(
                                    1,
                                    "db run %s -- sh -c 'psql -XAt \"$DATABASE_URL\" -c \"SHOW cluster_name\"'"
                                            .formatted(attached.getKey())))
                    .isEqualTo(attached.getValue());
        }
        assertThat(nodes.tamada(1, "db psql orders -- -XAtc 'SHOW cluster_name'"))
                .as("the original takes precedence")
                .isEqualTo("main");
        assertThat(nodes.tamada(1, "db show orders --cluster staging")).doesNotContain("web");

        // The agent does not start a paused cluster's server again.
        nodes.tamada(1, "pause staging --wait");
        Processes.killInstance(nodes.clusters(1).resolve("staging"));

        assertThat(nodes.tamada(1, "db env web"))
                .contains("DB_USER=orders_web_a", "The fork staging cannot be read");
        assertThat(nodes.attempt("tamada -c db1.yml db env qa").output())
                .contains("The application may have variables from that cluster")
                .doesNotContain("DB_USER");
    }

    private void assertIsIndependentFork(
            String name, int port, String sourcePassword, String rows) {
        assertThat(nodes.attempt(psql(1, port, sourcePassword, "SELECT 1")).output())
                .contains("certificate verify failed");
        String ownCa = "CA='%s/%s-ca.pem'; ".formatted(nodes.clusters(1), name);
        String own = password(1, name);
        assertThat(nodes.attempt(ownCa + psql(1, port, sourcePassword, "SELECT 1")).output())
                .contains("password authentication failed");
        assertThat(
                        nodes.run(
                                        ownCa
                                                + psql(
                                                        1,
                                                        port,
                                                        own,
                                                        "SELECT count(*) FROM notes; SELECT subenabled, subslotname FROM pg_subscription; INSERT INTO notes VALUES (0)"))
                                .output()
                                .lines())
                .containsExactly(rows, "f|");
        assertNoSubscriptionHasRun(name);

        assertThat(
                        nodes.tamada(
                                1,
                                "db psql orders --cluster %s -- -XAtc 'SELECT 1'".formatted(name)))
                .isEqualTo("1");
        for (String command : List.of("db url orders", "db env web")) {
            Matcher login =
                    Pattern.compile("postgresql://([^@]+)@").matcher(nodes.tamada(1, command));
            assertThat(login.find()).isTrue();
            assertThat(
                            nodes.attempt(
                                            "psql postgresql://%s@127.0.0.1:%d/orders -c 'SELECT 1'"
                                                    .formatted(login.group(1), port))
                                    .output())
                    .contains("password authentication failed");
        }
        assertThat(nodes.tamada(1, "cluster info " + name))
                .contains("orders")
                .doesNotContain("web");
    }

    @Test
    @Thorough
    void aFollowerSurvivesInterruptionsAndFollowsASwitchoverAndAFailover() throws IOException {
        String join = nodes.first("").lastLine();
        nodes.run(join + nodes.own(2));
        nodes.run(join + nodes.own(3));
        nodes.allowClusters(1, 2, 3);
        String password = nodes.tamada(1, "rotate show superuser");
        query(1, nodes.postgres, password, "CREATE TABLE notes AS SELECT 1 AS n");

        String canceled = startOperation(2, "cluster follow main reports --nodes 1");
        awaitValue(1, nodes.postgres, password, FOLLOWER_SLOTS, "1");
        operate(2, "operation cancel " + canceled);
        assertThat(nodes.clusters(1)).isEmptyDirectory();
        assertThat(nodes.tamada(1, "show-config")).doesNotContain("tamada_follower");

        // The agent of db1 leads the source, and is the only one that can copy to its machine.
        String resumed = startOperation(2, "cluster follow main reports --nodes 1");
        nodes.await(
                "ls -d '%s'/reports.tamada/copy || ls '%1$s'/reports.yml"
                        .formatted(nodes.clusters(1)),
                TIMEOUT);
        TestSignal.KILL.to(nodes.agentPid(1));
        operate(2, "operation wait " + resumed);
        for (int node = 1; node <= 3; node++) {
            awaitValue(node, nodes.postgres, password, FOLLOWER_SLOTS, "1");
        }

        int target = leader() == 2 ? 3 : 2;
        nodes.await("tamada -c db1.yml switchover --force --candidate db" + target, TIMEOUT);
        query(target, nodes.postgres, password, "INSERT INTO notes VALUES (2)");
        awaitValue(1, nodes.firstClusterPort(), password, "SELECT count(*) FROM notes", "2");

        // Until the new leader has a synchronous standby, no other member may be promoted.
        nodes.await("tamada -c db1.yml list | grep -E 'Sync Standby|Quorum Standby'", TIMEOUT);
        nodes.destroy(target);
        int survivor = 5 - target;
        for (int node : List.of(1, survivor)) {
            awaitValue(node, nodes.postgres, password, "SELECT count(*) FROM notes", "2");
        }
        nodes.await(
                psql(1, nodes.postgres, password, "INSERT INTO notes VALUES (3)")
                        + " || "
                        + psql(survivor, nodes.postgres, password, "INSERT INTO notes VALUES (3)"),
                TIMEOUT);
        awaitValue(1, nodes.firstClusterPort(), password, "SELECT count(*) FROM notes", "3");

        operate(1, "cluster destroy reports --confirm reports");
        for (int node : List.of(1, survivor)) {
            awaitValue(node, nodes.postgres, password, FOLLOWER_SLOTS, "0");
        }
    }

    @Test
    @Thorough
    void aDedicatedSourceDropsTheSlotOfAStoppedFollowerAndCannotBeDestroyedBeforeIt()
            throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        operate(1, "cluster create shop");
        operate(1, "cluster follow shop reports");
        nodes.assertRefused(
                1,
                "cluster destroy shop --confirm shop --no-backup",
                1,
                "is the source of reports");
        String password = password(1, "shop");
        String ca = "CA='%s/shop-ca.pem'; ".formatted(nodes.clusters(1));
        int followerPort = nodes.firstClusterPort() + 10;

        // The follower's server is stopped while the source writes more WAL than its budget.
        nodes.tamada(
                1,
                "edit-config shop --force -s tamada.slot_wal_budget=32MB -p wal_keep_size=16MB -p max_wal_size=32MB -p min_wal_size=32MB");
        nodes.tamada(1, "pause reports --wait");
        String receiver =
                nodes.run(
                                ca
                                        + psql(
                                                1,
                                                followerPort,
                                                password,
                                                "SELECT pid FROM pg_stat_wal_receiver"))
                        .lastLine();
        TestSignal.STOP.to(Long.parseLong(receiver));
        nodes.run(
                ca
                        + psql(
                                1,
                                nodes.firstClusterPort(),
                                password,
                                "SELECT pg_terminate_backend(pid) FROM pg_stat_replication"));
        String recycle =
                ca
                        + psql(
                                1,
                                nodes.firstClusterPort(),
                                password,
                                "SELECT pg_logical_emit_message(true, 'x', 'x'); SELECT pg_switch_wal(); CHECKPOINT");
        String first =
                nodes.run(
                                ca
                                        + psql(
                                                1,
                                                nodes.firstClusterPort(),
                                                password,
                                                "SELECT pg_walfile_name(pg_current_wal_insert_lsn())"))
                        .lastLine();
        nodes.await(
                "%s && ! test -e '%s/shop/pg_wal/%s'".formatted(recycle, nodes.clusters(1), first),
                TIMEOUT);
        TestSignal.CONT.to(Long.parseLong(receiver));
        nodes.tamada(1, "resume reports --wait");
        nodes.await(
                "tamada -c db1.yml cluster list | grep 'reports follows shop (not streaming'",
                TIMEOUT);
        nodes.await(
                "tamada -c db1.yml doctor | grep 'The replication from shop to reports has failed'",
                TIMEOUT);

        assertThat(nodes.tamada(1, "cluster unfollow reports --dry-run"))
                .contains("Acknowledged commits may be lost");

        // The agent is killed after the point of no return.
        String unfollow = startOperation(1, "cluster unfollow reports");
        nodes.await("! test -e '%s/reports/standby.signal'".formatted(nodes.clusters(1)), TIMEOUT);
        nodes.assertRefused(1, "operation cancel " + unfollow, 1, "cannot be cancelled");
        TestSignal.KILL.to(nodes.agentPid(1));
        nodes.await("tamada -c db1.yml operation wait " + unfollow, TIMEOUT);
        assertThat(password(1, "reports")).isNotEqualTo(password);
        assertThat(nodes.tamada(1, "show-config shop")).doesNotContain("tamada_follower");
        operate(1, "cluster destroy shop --confirm shop --no-backup");

        String fork = startOperation(1, "cluster fork reports staging");
        nodes.await(
                "ls -d '%s'/staging.tamada/copy || ls '%1$s'/staging.yml"
                        .formatted(nodes.clusters(1)),
                TIMEOUT);
        operate(1, "operation cancel " + fork);
        assertThat(nodes.clusters(1).resolve("staging")).doesNotExist();
        assertThat(Processes.withArgument(nodes.clusters(1) + "/staging")).isEmpty();
    }

    @Test
    @Thorough
    void aFollowerStopsInsteadOfWritingToATablespaceOfItsSource() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        String password = nodes.tamada(1, "rotate show superuser");
        operate(1, "cluster follow main reports");
        Path tablespace = Files.createDirectory(nodes.place.resolve("tablespace"));
        Launched.giveToPostgres(tablespace);

        query(
                1,
                nodes.postgres,
                password,
                "CREATE TABLESPACE more LOCATION '%s'".formatted(tablespace));

        nodes.await(
                "grep -rs --include='*.log' 'could not create symbolic link' '%s'"
                        .formatted(nodes.clusters(1)));
        assertThat(nodes.clusters(1).resolve("reports/pg_tblspc")).isEmptyDirectory();
        nodes.assertRefused(1, "cluster fork main staging", 1, "main has tablespaces");
        operate(1, "cluster destroy reports --confirm reports");
        assertThat(nodes.clusters(1)).isEmptyDirectory();
    }

    @Test
    @Thorough
    void aFollowerAndAForkWithTwoNodesHaveASynchronousStandbyOnceTheyAreWritable()
            throws IOException {
        nodes.run(nodes.first("").lastLine() + nodes.own(2));
        nodes.allowClusters(1, 2);
        operate(1, "rotate superuser");
        String password = nodes.tamada(1, "rotate show superuser");
        query(1, nodes.postgres, password, "CREATE TABLE notes AS SELECT 1 AS n");

        operate(2, "cluster follow main reports");
        assertThat(Files.getPosixFilePermissions(nodes.clusters(2).resolve("reports/pg_tblspc")))
                .doesNotContain(PosixFilePermission.OWNER_WRITE);
        operate(1, "switchover reports --force");
        query(1, nodes.postgres, password, "INSERT INTO notes VALUES (2)");
        awaitValue(1, nodes.firstClusterPort(), password, "SELECT count(*) FROM notes", "2");
        operate(1, "cluster unfollow reports");
        nodes.await("tamada -c db1.yml cluster info reports | grep 'Quorum Standby.*streaming'");
        nodes.await("stat -c %%a '%s/reports/pg_tblspc' | grep 700".formatted(nodes.clusters(1)));
        operate(1, "cluster destroy reports --confirm reports --no-backup");

        assertThat(operate(2, "cluster fork main staging")).contains("Quorum Standby");
    }

    /// A base backup and a restart both wait for a checkpoint, so a stopped checkpointer holds an
    /// operation in the middle of a step.
    @Test
    @Thorough
    void aCopyInProgressIsCanceledOrResumedAndAnUnfollowIsUndone() throws IOException {
        nodes.first("");
        nodes.allowClusters(1);
        String password = nodes.tamada(1, "rotate show superuser");
        subscribe(password);

        long checkpointer = stopCheckpointer(nodes.postgres, password);
        String canceled = startOperation(1, "cluster follow main reports");
        awaitBaseBackup("reports");
        operate(1, "operation cancel " + canceled);
        assertThat(Processes.withArgument(nodes.clusters(1) + "/reports")).isEmpty();
        assertThat(nodes.clusters(1)).isEmptyDirectory();
        awaitValue(1, nodes.postgres, password, FOLLOWER_SLOTS, "0");

        String resumed = startOperation(1, "cluster follow main reports");
        long orphan = awaitBaseBackup("reports");
        TestSignal.KILL.to(nodes.agentPid(1));
        Await.until(
                "the next agent to end the first base backup",
                TIMEOUT,
                () -> !Processes.withArgument("--pgdata=" + nodes.clusters(1)).contains(orphan),
                () -> Processes.title(orphan));
        TestSignal.CONT.to(checkpointer);
        nodes.await("tamada -c db1.yml operation wait " + resumed, TIMEOUT);

        checkpointer = stopCheckpointer(nodes.firstClusterPort(), password);
        String unfollow = startOperation(1, "cluster unfollow reports");
        nodes.await(
                "tamada -c '%s/reports.yml' operation list | grep rolling-restart"
                        .formatted(nodes.clusters(1)));
        nodes.tamada(1, "operation cancel --no-wait " + unfollow);
        TestSignal.CONT.to(checkpointer);
        nodes.await(
                "tamada -c db1.yml operation wait %s 2>&1 | grep 'was cancelled'"
                        .formatted(unfollow),
                TIMEOUT);
        awaitValue(
                1,
                nodes.firstClusterPort(),
                password,
                "SELECT pg_is_in_recovery(), current_setting('max_logical_replication_workers')",
                "t|4");
        nodes.await("tamada -c db1.yml cluster list | grep 'reports follows main (streaming'");
    }

    private long stopCheckpointer(int port, String password) {
        long pid =
                Long.parseLong(
                        query(
                                1,
                                port,
                                password,
                                "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"));
        TestSignal.STOP.to(pid);
        return pid;
    }

    /// Returns the process ID of `pg_basebackup`.
    private long awaitBaseBackup(String cluster) {
        String argument = "--pgdata=" + nodes.clusters(1).resolve(cluster);
        Await.until(
                "pg_basebackup to run",
                TIMEOUT,
                () -> !Processes.withArgument(argument).isEmpty(),
                () -> argument);
        return Processes.withArgument(argument).getFirst();
    }

    /// Returns the ID of the operation.
    private String startOperation(int node, String arguments) {
        return nodes.tamada(node, arguments + " --no-wait -f json")
                .replaceFirst("(?s).*?\"id\" : \"(\\w+)\".*", "$1");
    }

    private int leader() {
        return Integer.parseInt(
                nodes.tamada(1, "list -f tsv")
                        .replaceFirst("(?s).*\tdb(\\d)\t[^\n]*Leader.*", "$1"));
    }
}
