package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.command.ShellWord;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/// Upgrades clusters by logical replication to a new cluster, while an application writes through
/// the poolers of the old one.
@Tag("slow")
@Isolated("it starts two clusters")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ChangeoverTest {

    private static final Duration OPERATION_TIMEOUT = Duration.ofMinutes(8);

    /// The number of the step that opens the new cluster.
    private static final int POINT_OF_NO_RETURN = 11;

    private static final int STEPS = 12;
    private static final String CHANGEOVER = "upgrade run --to 17 --changeover --plan small";

    private static final String REPLICATION_ROLE =
            "SELECT rolbypassrls, rolconfig, pg_has_role(oid, 'pg_read_all_data', 'USAGE'), has_database_privilege(oid, 'shop', 'CONNECT') FROM pg_roles WHERE rolname = 'tamada_replicator'";

    private static final String SCHEMA =
            """
            CREATE EXTENSION pg_trgm;
            ALTER DATABASE shop SET exit_on_error = on;
            CREATE TABLE "odd ""name?" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED);
            INSERT INTO "odd ""name?" SELECT FROM generate_series(1, 1000);
            ALTER TABLE "odd ""name?" ENABLE ROW LEVEL SECURITY;
            CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY HASH (id);
            CREATE TABLE part PARTITION OF parts FOR VALUES WITH (MODULUS 1, REMAINDER 0);
            INSERT INTO parts VALUES (7);
            CREATE SEQUENCE restarted; ALTER SEQUENCE restarted RESTART WITH 500;
            CREATE MATERIALIZED VIEW z_inner AS SELECT id FROM parts;
            CREATE MATERIALIZED VIEW a_outer AS SELECT id + 1 AS id FROM z_inner;
            """;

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

    private void startHost(int major, int count) throws IOException {
        nodes = new SetupNodes(TestBinaries.ofVersion(major));
        nodeCount = count;
        nodes.createCluster(count);
        nodes.allowClusters(IntStream.rangeClosed(1, count).toArray());
        nodes.tamada(1, "pooling on");
    }

    private void startWithApplication(int major, int count) throws IOException {
        startHost(major, count);
        nodes.tamada(1, "db create shop");
        startApplication();
    }

    private void startApplication() {
        application = new PooledApplication(nodes);
        application.awaitWrites();
    }

    /// Logs in to the servers on a port with the application's login, and tries to write.
    private SetupNodes.Result writeDirectly(int port) {
        return nodes.attempt(
                ". ./web.env; psql -XAtq -c 'SET default_transaction_read_only = off' -c 'DELETE FROM orders WHERE false' \"$(echo \"$DATABASE_URL\" | sed -E 's/(127.0.0.[0-9]):[0-9]+/\\1:%d/g')&target_session_attrs=primary\""
                        .formatted(port));
    }

    private void assertRuns(int major) {
        application.assertRuns(major);
        assertThat(
                        application.sql(
                                "SELECT to_regnamespace('tamada_changeover') IS NULL, count(*) FROM pg_replication_slots WHERE slot_type = 'logical'"))
                .isEqualTo("t|0");
        application.sql("CREATE TABLE ddl_works (); DROP TABLE ddl_works");
    }

    private String operate(String arguments) {
        return nodes.operate(1, arguments, OPERATION_TIMEOUT);
    }

    private int port(String cluster) {
        return ApiJson.parse(nodes.tamada(1, "cluster info %s --format json".formatted(cluster)))
                .path("port")
                .asInt(0);
    }

    @Test
    void noPooledTransactionFailsAndTheOldClusterIsClosed() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 1);
        superuserSql("ALTER SYSTEM SET DateStyle = German");
        superuserSql("ALTER SYSTEM SET IntervalStyle = iso_8601");
        superuserSql("SELECT pg_reload_conf()");
        operate(CHANGEOVER);
        assertRuns(17);
        assertThat(
                        application.sql(
                                "SELECT extract(month FROM '03.04.2027'::date), '1 day'::interval"))
                .isEqualTo("4|P1D");
        assertThat(application.output()).doesNotContain("failed");
        assertThat(writeDirectly(nodes.postgres).output()).contains("is not permitted to log in");
    }

    @Test
    @Thorough
    void theHostIsReplacedAndItsPoolersFollowTheNewPrimary() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 2);
        application.sql(SCHEMA);
        application.sql(
                "CREATE TABLE keyless (n int); CREATE UNLOGGED TABLE volatile (n int PRIMARY KEY); SELECT lo_create(4711)");
        assertThat(nodes.tamada(2, "upgrade check --to 17"))
                .contains(
                        "replica identity: public.keyless",
                        "unlogged tables would be lost: public.volatile",
                        "large objects would be lost: 4711")
                .contains("An upgrade in place is possible", "A changeover is not possible");
        nodes.assertRefused(2, "upgrade run --to 17 --changeover", 1, "public.keyless");
        nodes.assertRefused(
                2, "upgrade run --to 17 --changeover --name 'No name'", 2, "name: found");
        nodes.assertRefused(2, "upgrade run --to 17 --changeover --dry-run", 1, "not possible");
        nodes.assertRefused(2, "upgrade run --to 17 --plan small", 2, "expected --changeover");
        application.sql(
                "ALTER TABLE keyless REPLICA IDENTITY FULL; ALTER TABLE volatile SET LOGGED; SELECT lo_unlink(4711)");
        // A switchover before the copy would reset this sequence.
        application.sql("CREATE UNLOGGED SEQUENCE tickets; SELECT setval('tickets', 700)");

        operate(CHANGEOVER);

        assertThat(application.sql("SELECT nextval('tickets')")).isEqualTo("701");
        assertRuns(17);
        assertThat(application.output()).doesNotContain("failed");
        assertThat(
                        application.sql(
                                "INSERT INTO \"odd \"\"name?\" DEFAULT VALUES RETURNING twice > 2000, nextval('restarted'), (TABLE a_outer)"))
                .isEqualTo("t|500|8");
        assertThat(writeDirectly(nodes.postgres).output()).contains("is not permitted to log in");
        assertThat(nodes.tamada(2, "cluster info main-17"))
                .contains("Sync Standby", "attached to web");
        assertThat(nodes.tamada(2, "cluster list")).containsPattern("main +. replaced");
        nodes.assertRefused(1, "rotate replication", 1, "takes part in a changeover");
        nodes.assertRefused(1, "db create blog", 1, "during its changeover");

        nodes.tamada(1, "switchover main-17 --force");
        assertRuns(17);

        Launched client =
                nodes.start(
                        ". ./web.env; exec psql -X \"$DATABASE_URL\" -c 'SELECT pg_sleep(600)'");
        nodes.await(
                "for n in 1 2; do curl -sk --noproxy '*' https://127.0.0.$n:%d/pooler; done | grep -q 'pools_client_active\":[1-9]'"
                        .formatted(nodes.api));
        nodes.assertRefused(
                1, "upgrade confirm --confirm main", 1, "Clients still reach the database shop");
        client.kill();
        nodes.tamada(2, "db env web >new.env && mv new.env web.env");
        assertThat(nodes.run("cat web.env").output()).contains(":" + (port("main-17") + 4));
        application.restart();
        nodes.await("tamada -c db1.yml upgrade confirm --confirm main", OPERATION_TIMEOUT);
        assertRuns(17);
        nodes.tamada(1, "db create blog");
        assertThat(nodes.tamada(1, "db list"))
                .containsPattern("shop +. main-17")
                .containsPattern("blog +. main ")
                .doesNotContain("replaced");
        assertThat(nodes.tamada(1, "db psql blog -- -XAtc 'SHOW server_version_num'"))
                .startsWith("15");
    }

    @Test
    @Thorough
    void aDedicatedClusterIsReplacedRolledBackAndReplacedAgain() throws IOException {
        var _ = TestBinaries.ofVersion(18);
        startHost(17, 1);
        operate("db create shop --dedicated");
        startApplication();
        int oldPort = port("shop");
        operate("upgrade run --cluster shop --to 18 --changeover");
        assertRuns(18);
        assertThat(writeDirectly(oldPort).output()).contains("is not permitted to log in");
        assertThat(nodes.tamada(1, "upgrade --cluster shop")).contains("shop-18 has replaced shop");

        application.sql("CREATE TABLE later ()");
        assertThat(operate("upgrade rollback --cluster shop --confirm shop")).contains("is lost");
        application.restart();
        assertRuns(17);
        assertThat(application.sql("SELECT to_regclass('later') IS NULL")).isEqualTo("t");
        assertThat(writeDirectly(port("shop-18")).output()).contains("is not permitted to log in");
        assertThat(writeDirectly(oldPort).code()).isZero();
        nodes.assertRefused(
                1, "upgrade rollback --cluster shop --confirm shop-18", 1, "rolled back already");
        assertThat(operate("upgrade confirm --cluster shop --confirm shop-18"))
                .contains("shop-18 no longer exists");

        operate("upgrade run --cluster shop --to 18 --changeover --name store");
        assertRuns(18);
        assertThat(application.output()).doesNotContain("failed");
        List<String> before = application.acknowledged();
        nodes.tamada(1, "db env web >new.env && mv new.env web.env");
        application.restart();
        operate("upgrade confirm --cluster store --confirm shop --force");
        assertRuns(18);
        assertThat(application.sql("SELECT id FROM orders").lines()).containsAll(before);
        assertThat(nodes.tamada(1, "cluster list")).contains("store").doesNotContain("shop");
    }

    @Test
    @Thorough
    void theCheckNamesWhatStaysBehindAndOnlyAcceptedDifferencesPass() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 1);
        // A drop adds triggers to the catalog, which is copied too.
        nodes.tamada(1, "db create idle");
        nodes.tamada(1, "db drop idle --now --force");
        nodes.tamada(
                1,
                "edit-config --force -p 'archive_command=test -e %p' -s 'tamada.backup.schedule=0 3 * * *'");
        superuserSql("ALTER SYSTEM SET jit = off");
        superuserSql(
                "CREATE EXTENSION postgres_fdw; CREATE SERVER back FOREIGN DATA WRAPPER postgres_fdw OPTIONS (port '%d')"
                        .formatted(nodes.postgres));
        application.sql(
                "CREATE TABLE parent (a int PRIMARY KEY); CREATE TABLE child (b int PRIMARY KEY) INHERITS (parent); ALTER TABLE parent ADD c int;"
                        + "INSERT INTO child VALUES (1, 2, 3); CREATE UNLOGGED TABLE cart (n int); INSERT INTO cart VALUES (1)");

        assertThat(nodes.tamada(1, "upgrade check --to 17"))
                .contains("FAIL  table public.child in shop: differs in its order of the columns")
                .contains(
                        "WARN  archive:",
                        "included files: jit",
                        "tamada.backup.schedule",
                        "refuse their logins: back")
                .contains("A changeover is not possible");
        String child = " --accept 'table public.child in shop'";
        nodes.assertRefused(1, CHANGEOVER + child, 1, "public.cart");
        nodes.assertRefused(1, CHANGEOVER + " --accept tabel", 1, "no difference named tabel");
        operate(CHANGEOVER + child + " --accept 'rows of table public.cart in shop'");

        assertRuns(17);
        assertThat(application.sql("SELECT a, b, c, (SELECT count(*) FROM cart) FROM child"))
                .isEqualTo("1|2|3|0");
        nodes.assertRefused(1, "upgrade confirm --confirm main", 1, "discards its WAL");
    }

    private String log() {
        return IntStream.rangeClosed(1, nodeCount)
                .mapToObj(nodes::agentLog)
                .collect(Collectors.joining());
    }

    /// The agent logs a step when it has checked it for the first time.
    private void awaitStep(String operation, int step) {
        String line = "Operation %s, step %d of".formatted(operation, step);
        Await.until(
                line,
                OPERATION_TIMEOUT,
                () -> {
                    String log = log();
                    assertThat(log).doesNotContain("Operation %s has failed".formatted(operation));
                    return log.contains(line);
                },
                this::log);
    }

    private String awaitResult(String operation) {
        Launched wait = nodes.start("tamada -c db1.yml operation wait " + operation);
        var _ = wait.exitWithin(OPERATION_TIMEOUT);
        return wait.output();
    }

    private void assertIsUndone() {
        assertRuns(15);
        assertThat(nodes.clusters(1)).isEmptyDirectory();
        assertThat(nodes.tamada(1, "show-config")).doesNotContain("changeover", "ignore_slots");
    }

    @Test
    @Thorough
    void aCancellationInAnyStepLeavesTheOldClusterInService() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 1);
        String password = nodes.tamada(1, "rotate show api");
        for (int step = 1; step < POINT_OF_NO_RETURN; step++) {
            String operation = begin(CHANGEOVER);
            awaitStep(operation, step);
            post(password, "/%s/cancel".formatted(operation), "{}");
            assertThat(awaitResult(operation)).contains("was cancelled");
            assertIsUndone();
        }
    }

    @Test
    @Thorough
    void changesThatCannotBeReplicatedAreBlockedOrUndoTheChangeover() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 1);
        String operation = begin(CHANGEOVER);
        awaitStep(operation, 7);
        // A long transaction keeps the changeover from shutting the applications out.
        Launched reader =
                nodes.start(
                        ". ./web.env; exec psql -X \"$DATABASE_URL\" -c 'SELECT pg_sleep(600)'");
        assertThat(application.attemptSql("CREATE TABLE blocked ()").output())
                .contains("CREATE TABLE is not allowed while");
        assertThat(application.attemptSql("DROP TABLE orders").output())
                .contains("DROP TABLE is not allowed while");
        application.sql("CREATE TEMP TABLE scratch (n int PRIMARY KEY); DROP TABLE scratch");
        Await.until(
                "the wait for the transaction",
                OPERATION_TIMEOUT,
                () -> log().contains("10 of 12 (running): Waiting for the transaction"),
                this::log);
        assertThat(writeDirectly(port("main-17")).output()).contains("is not permitted to log in");
        application.sql("SELECT lo_create(4711)");
        application.sql(
                "SET ROLE NONE; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(600)'");
        reader.kill();
        assertThat(awaitResult(operation))
                .contains("has failed", "large objects would be lost: 4711");
        assertIsUndone();
    }

    @Test
    @Thorough
    void theChangeoverContinuesWhenTheLeadersAgentIsKilledInEveryStep() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 1);
        // A promotion would undo the changeover, so the agent must return before its lease expires.
        nodes.tamada(1, "edit-config --force -s ttl=90");
        killAgentInEveryStep(begin(CHANGEOVER), STEPS);
        assertRuns(17);
        assertThat(writeDirectly(nodes.postgres).output()).contains("is not permitted to log in");
    }

    @Test
    @Thorough
    void anErrorOfTheReplicationStaysOutOfThePublicRecord() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 1);
        // Only the new version rejects the row, with an error that quotes its value.
        application.sql(
                "CREATE DOMAIN card AS text CHECK (CASE WHEN version() ~ '^PostgreSQL 15' THEN true ELSE VALUE::int > 0 END);"
                        + "CREATE TABLE cards (number card PRIMARY KEY); INSERT INTO cards VALUES ('hush')");

        String operation = begin(CHANGEOVER);

        assertThat(awaitResult(operation)).contains("has failed");
        assertThat(log()).contains("\"hush\"");
        assertThat(
                        nodes.run(
                                        "curl -fsk --noproxy '*' https://127.0.0.1:%d/v1/operations/%s"
                                                .formatted(nodes.api, operation))
                                .output())
                .contains("The replication of the database shop keeps failing")
                .doesNotContain("hush");
    }

    private String begin(String command) {
        return ApiJson.parse(nodes.tamada(1, command + " --no-wait --format json"))
                .path("id")
                .asString("");
    }

    private void killAgentInEveryStep(String operation, int steps) {
        for (int step = 1; step <= steps; step++) {
            awaitStep(operation, step);
            Await.until("the agent", SetupNodes.TIMEOUT, () -> nodes.hasAgent(1), this::log);
            TestSignal.KILL.to(nodes.agentPid(1));
        }
        assertThat(awaitResult(operation)).contains("has succeeded");
    }

    @Test
    @Thorough
    void theRollbackAndTheConfirmationSurviveInterruptions() throws IOException {
        var _ = TestBinaries.ofVersion(17);
        startWithApplication(15, 1);
        nodes.tamada(1, "edit-config --force -s ttl=90");
        superuserSql(
                "ALTER ROLE tamada_replicator BYPASSRLS; ALTER ROLE tamada_replicator SET statement_timeout = 3600000");
        String replicationRole = superuserSql(REPLICATION_ROLE);
        operate(CHANGEOVER);
        int newPort = port("main-17");

        application.stop();
        killAgentInEveryStep(begin("upgrade rollback --confirm main"), 2);
        application.restart();
        assertRuns(15);
        assertThat(writeDirectly(newPort).output()).contains("is not permitted to log in");
        assertThat(superuserSql(REPLICATION_ROLE)).isEqualTo(replicationRole);

        killAgentInEveryStep(begin("upgrade confirm --confirm main-17"), 5);
        assertIsUndone();

        operate(CHANGEOVER);
        nodes.tamada(1, "db env web >new.env && mv new.env web.env");
        application.restart();
        cancelConfirmation();
        killAgentInEveryStep(begin("upgrade confirm --confirm main --force"), 4);
        assertRuns(17);
        assertThat(nodes.tamada(1, "cluster list")).doesNotContain("replaced");
    }

    /// The confirmation waits in its first step while the agent of the new cluster is frozen.
    private void cancelConfirmation() {
        String password = nodes.tamada(1, "rotate show api");
        List<Long> agent = List.copyOf(Processes.withArgument(nodes.clusters(1) + "/main-17.yml"));
        assertThat(agent).isNotEmpty();
        agent.forEach(TestSignal.STOP::to);
        String operation = beginConfirmation(password, "main", "main-17");
        post(password, "/%s/cancel".formatted(operation), "{}");
        agent.forEach(TestSignal.CONT::to);
        assertThat(awaitResult(operation)).contains("was cancelled");
        assertThat(superuserSql("SELECT datname FROM pg_database")).contains("shop");
        assertRuns(17);
    }

    /// The versions are those that Debian's pgBackRest supports.
    @Test
    @Thorough
    void bothClustersAreKeptUntilTheConfirmationAndTheBackupsAfterIt() throws IOException {
        var _ = TestBinaries.ofVersion(15);
        startHost(14, 1);
        operate("db create shop --dedicated");
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        nodes.tamada(1, "backup setup --to " + repository);
        nodes.tamada(1, "edit-config shop --force -s ttl=90 -s 'tamada.databases=[blog]'");
        nodes.await("tamada -c db1.yml db list | grep blog", OPERATION_TIMEOUT);
        nodes.await(
                "tamada -c db1.yml cluster info shop | grep 'Backups: *1 in'", OPERATION_TIMEOUT);
        startApplication();
        operate("upgrade run --cluster shop --to 15 --changeover --name store");
        assertThat(nodes.tamada(1, "show-config store")).doesNotContain("blog");

        String refusal = "takes part in a changeover";
        for (String cluster : List.of("shop", "store")) {
            nodes.assertRefused(
                    1,
                    "cluster destroy %s --confirm %1$s --no-backup".formatted(cluster),
                    1,
                    refusal);
            nodes.await(
                    "tamada -c '%s/%s.yml' restore --in-place --at '1s ago' --confirm %2$s 2>&1 | grep -q '%3$s'"
                            .formatted(nodes.clusters(1), cluster, refusal),
                    OPERATION_TIMEOUT);
        }
        assertThat(nodes.tamada(1, "cluster list")).containsPattern("shop +. replaced");
        assertRuns(15);

        nodes.await(
                "tamada -c '%s/shop.yml' operation list >operations && ! grep running operations"
                        .formatted(nodes.clusters(1)),
                OPERATION_TIMEOUT);
        nodes.tamada(1, "db env web >new.env && mv new.env web.env");
        application.restart();
        operate("upgrade confirm --cluster store --confirm shop --force");
        assertRuns(15);
        assertThat(nodes.tamada(1, "show-config store")).contains("blog");
        assertThat(nodes.tamada(1, "cluster list"))
                .doesNotContain("| shop")
                .contains("The backups of the destroyed cluster shop are kept");
        nodes.tamada(1, "db detach shop --app web");
        nodes.tamada(1, "cluster destroy store --confirm store --no-backup");
    }

    private String beginConfirmation(String password, String replaced, String replacement) {
        String request =
                "{\"kind\": \"confirm-changeover\", \"parameters\": {\"replaced\": \"%s\", \"replacement\": \"%s\", \"force\": true}}"
                        .formatted(replaced, replacement);
        return ApiJson.parse(post(password, "", request)).path("id").asString("");
    }

    /// Sends a request below `/v1/operations`. A command would start too slowly.
    private String post(String password, String path, String body) {
        return nodes.run(
                        "curl -fsk --noproxy '*' -u tamada:%s -H 'Content-Type: application/json' -d %s https://127.0.0.1:%d/v1/operations%s"
                                .formatted(password, ShellWord.of(body), nodes.api, path))
                .output();
    }

    private String superuserSql(String query) {
        return nodes.run(
                        "PGPASSWORD=$(tamada -c db1.yml rotate show superuser) psql -XAt -h 127.0.0.1 -p %d -U postgres -c %s"
                                .formatted(nodes.postgres, ShellWord.of(query)))
                .output();
    }
}
