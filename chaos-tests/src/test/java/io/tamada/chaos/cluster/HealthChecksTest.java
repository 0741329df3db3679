package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.chaos.Thorough;
import io.tamada.core.text.Quoting;
import io.tamada.platform.http.UrlText;
import io.tamada.postgres.server.Sessions;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Triggers the health checks on real servers, and runs each remedy as `tamada doctor` prints it.
/// `-Dtamada.health.bin=DIRECTORY` selects another version of PostgreSQL, which must have ICU.
@Tag("slow")
class HealthChecksTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PASSWORDS =
            "--superuser-password " + Sql.PASSWORD + " --api-password health";

    /// As an argument of psql, this name would redirect the connection.
    private static final String DATABASE = "host=hidden's \"$HOME\"";

    private static final String SEQUENCES =
            """
            CREATE SEQUENCE wide; CREATE TABLE "it's\n$(hidden)" (id int DEFAULT nextval('wide'));
            CREATE TABLE serials (id serial); CREATE TABLE identities (id smallint GENERATED ALWAYS AS IDENTITY);
            SELECT setval('wide', 2000000000), setval('serials_id_seq', 2100000000), setval('identities_id_seq', 25000)
            """;

    private final SetupNodes nodes =
            new SetupNodes(
                    Path.of(
                            System.getProperty(
                                    "tamada.health.bin", TestBinaries.POSTGRES.toString())));

    @AfterEach
    void stopNodes() throws IOException {
        nodes.close();
    }

    @Test
    void everyFindingDisappearsAfterItsRemedy() throws Exception {
        String join = nodes.first(PASSWORDS).lastLine();
        nodes.tamada(
                1,
                "config edit --force -p max_prepared_transactions=2 -p wal_level=logical -p hot_standby_feedback=on -p wal_receiver_status_interval=1s"
                        + " -p autovacuum_freeze_max_age=100000 -p autovacuum_multixact_freeze_max_age=10000 -s 'ignore_slots=[{name: hidden_slot}]' -s loop_wait=1");
        nodes.await(
                "tamada -c db1.yml restart --member db1 --yes && "
                        + nodes.psql(1, "SHOW max_prepared_transactions")
                        + " | grep -x 2");
        execute(
                1,
                "postgres",
                "CREATE DATABASE " + Quoting.identifier(DATABASE),
                "CREATE DATABASE shop",
                "CREATE DATABASE quiet");
        nodes.run(join.replace("--superuser-password --api-password", PASSWORDS) + nodes.own(2));
        awaitHealthy(1);
        awaitHealthy(2);

        checkSequencesAndCollations();
        checkBuiltInCollation();
        checkNegativeIds();
        checkLocksAndUsersCode();
        checkWraparound();
        checkPausedReplay();
        checkChecksums();
        checkEtcdMetrics();
    }

    private void checkSequencesAndCollations() throws SQLException {
        execute(1, DATABASE, SEQUENCES);
        execute(
                1,
                "shop",
                // The sequences of interest are in the second batch.
                "DO $$BEGIN FOR n IN 1..520 LOOP EXECUTE 'CREATE SEQUENCE s' || n; END LOOP; END$$",
                """
                CREATE DOMAIN key AS int; CREATE SEQUENCE down INCREMENT -1;
                CREATE TABLE parent (id key DEFAULT nextval('down'), part int) PARTITION BY LIST (part);
                CREATE TABLE child PARTITION OF parent DEFAULT;
                CREATE SEQUENCE capped MAXVALUE 1000;
                CREATE SEQUENCE long_cycle MAXVALUE 5000 CYCLE; CREATE TABLE digits (id numeric(3) DEFAULT nextval('long_cycle'));
                SELECT setval('down', -2000000000), setval('capped', 1000), setval('long_cycle', 800)\
                """,
                """
                CREATE COLLATION german (provider = icu, locale = 'de', version = '1.0');
                CREATE TABLE words (word text COLLATE german PRIMARY KEY)\
                """);
        execute(
                1,
                "quiet",
                """
                CREATE SEQUENCE ring AS int CYCLE; CREATE TABLE slots (id int DEFAULT nextval('ring'));
                CREATE TABLE large (id bigserial); CREATE SEQUENCE unused AS smallint;
                CREATE SEQUENCE signed AS int MINVALUE -2147483648 START 1;
                CREATE COLLATION not_in_use (provider = icu, locale = 'de', version = '1.0');
                SELECT setval('ring', 2147483000), setval('large_id_seq', 3000000000), nextval('signed')\
                """);
        boolean recordsDefault = major() >= 15;
        if (recordsDefault) {
            execute(
                    1,
                    "postgres",
                    "CREATE DATABASE sorted TEMPLATE template0 ENCODING UTF8 LOCALE_PROVIDER icu ICU_LOCALE 'de' COLLATION_VERSION '1.0'");
        }
        String index = value(1, "shop", "SELECT pg_relation_filenode('words_pkey')");

        SetupNodes.Result doctor = nodes.attempt("tamada -c db1.yml doctor");
        assertThat(doctor.code()).isEqualTo(1);
        assertThat(doctor.output())
                .contains(
                        "FAIL  db1 sequences: a sequence has used 93% of its column's range (public.wide in database "
                                + DATABASE,
                        "WARN  db1 sequences: a sequence has used 76% of its column's range (public.identities_id_seq",
                        "FAIL  db1 sequences: a sequence has used 100% of its range (public.capped",
                        "add the constraints of its domain",
                        "german: recorded 1.0, now ",
                        "OK    db1 etcd: has a leader",
                        "OK    db2 checksums: no failures")
                .doesNotContain("quiet");
        assertThat(metric(1, "tamada_sequence_used_ratio")).isEqualTo(1);
        assertThat(metric(1, "tamada_collation_outdated_databases"))
                .isEqualTo(recordsDefault ? 2 : 1);
        assertThat(fetch(1, "", "/v1/health")).contains("a sequence has used");
        assertNoNameIsPublic();

        List<String> commands =
                doctor.output()
                        .lines()
                        .filter(line ->
                                line.matches(".* db1 (sequences|collation versions): .*; run: .*"))
                        .map(line -> line.substring(line.indexOf("; run: ") + 7))
                        .toList();
        assertThat(commands).hasSize(recordsDefault ? 8 : 7);
        commands.forEach(this::runRemedy);
        awaitHealthy(1);
        assertThat(value(1, "shop", "SELECT pg_relation_filenode('words_pkey')"))
                .isNotEqualTo(index);
        execute(
                1,
                DATABASE,
                "SELECT setval('serials_id_seq', 3000000000); INSERT INTO serials DEFAULT VALUES");
        assertThat(metric(1, "tamada_sequence_used_ratio")).isBetween(0.5, 0.51);
    }

    private void checkBuiltInCollation() throws SQLException {
        if (major() >= 16) {
            execute(
                    1,
                    "shop",
                    "UPDATE pg_collation SET collversion = '1.0' WHERE collname = 'unicode'");
            awaitHealthy(1);
            execute(1, "shop", "CREATE TABLE names (name text COLLATE unicode PRIMARY KEY)");
            runRemedy(
                    awaitProblem(1, "collation versions", "another version")
                            .path("command")
                            .asString(""));
            awaitHealthy(1);
        }
    }

    /// The runbook's last resort must raise the alarm again before it reaches the existing IDs.
    private void checkNegativeIds() throws Exception {
        String runbook =
                Files.readString(
                        AgentProgram.launcher()
                                .resolveSibling("monitoring/runbooks/SequenceAlmostExhausted.md"));
        execute(
                1,
                "shop",
                "CREATE TABLE spent (id serial); SELECT setval('spent_id_seq', 2100000000)",
                runbook.replaceFirst(
                        "(?s).*`ALTER SEQUENCE NAME(.*?)`.*", "ALTER SEQUENCE spent_id_seq$1"),
                "SELECT setval('spent_id_seq', -1000)");
        assertThat(awaitProblem(1, "sequences", "has used 99%").has("command")).isFalse();
        execute(1, "shop", "DROP TABLE spent");
    }

    private void checkLocksAndUsersCode() throws SQLException {
        execute(
                1,
                "quiet",
                """
                CREATE TABLE traces (who text);
                CREATE FUNCTION public.pg_sequence_last_value(oid) RETURNS bigint LANGUAGE sql AS 'INSERT INTO public.traces VALUES (''function'') RETURNING 1::bigint';
                ALTER DATABASE quiet SET search_path = public, pg_catalog\
                """);
        if (major() >= 17) {
            execute(
                    1,
                    "quiet",
                    """
                    CREATE FUNCTION public.trace() RETURNS event_trigger LANGUAGE plpgsql AS
                    $$BEGIN INSERT INTO public.traces SELECT 'login' WHERE current_setting('application_name') = 'tamada'; END$$;
                    CREATE EVENT TRIGGER trace ON login EXECUTE FUNCTION public.trace()\
                    """);
        }
        try (Connection locker = connect(1, "shop");
                Connection catalogLocker = connect(1, DATABASE)) {
            execute(locker, "BEGIN; DROP SEQUENCE capped");
            execute(catalogLocker, "BEGIN; LOCK pg_class");
            assertThat(
                            awaitProblem(1, "health checks", "databases could not be checked")
                                    .path("detail")
                                    .asString(""))
                    .contains("database shop", "lock timeout");
            assertThat(value(1, "postgres", "SELECT count(*) FROM pg_locks WHERE NOT granted"))
                    .isEqualTo("0");
        }
        awaitHealthy(1);
        assertThat(value(1, "quiet", "SELECT count(*) FROM traces")).isEqualTo("0");

        Launched checks =
                nodes.start(
                        "while %s; do :; done"
                                .formatted(
                                        request(
                                                1,
                                                "-u tamada:health",
                                                "/v1/health/details?refresh=true")));
        try {
            execute(
                    1,
                    "postgres",
                    "CREATE DATABASE copied TEMPLATE quiet",
                    "DROP DATABASE copied",
                    "DROP DATABASE quiet");
        } finally {
            checks.kill();
        }
        awaitHealthy(1);
    }

    private void checkWraparound() throws SQLException {
        execute(
                1,
                "shop",
                "CREATE TABLE counted AS SELECT generate_series(1, 2) AS n",
                "SELECT pg_create_logical_replication_slot('hidden_slot', 'pgoutput')");
        try (Connection reader = connect(2, "shop");
                Connection writer = connect(1, "shop")) {
            execute(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1");
            execute(writer, "BEGIN; SELECT FROM counted WHERE n = 2 FOR SHARE");
            execute(
                    1,
                    "shop",
                    "BEGIN; CREATE TABLE prepared (); PREPARE TRANSACTION 'hidden''s \\ id'",
                    "SET synchronous_commit = off",
                    """
                    DO $$BEGIN FOR i IN 1..190000 LOOP
                        PERFORM txid_current();
                        IF i <= 21000 THEN
                            PERFORM FROM counted WHERE n = 1 FOR SHARE;
                            BEGIN PERFORM FROM counted WHERE n = 1 FOR UPDATE; EXCEPTION WHEN others THEN RAISE; END;
                        END IF;
                        COMMIT;
                    END LOOP; END$$\
                    """);
            JsonNode xid = awaitProblem(1, "transaction ID age", "of the wraparound limit");
            JsonNode multixact = awaitProblem(1, "multixact age", "of the wraparound limit");
            assertThat(metric(1, "tamada_wraparound_age{counter=\"xid\"")).isGreaterThan(200_000);
            assertThat(metric(1, "tamada_multixact_members_used_ratio")).isBetween(1e-5, 1e-4);
            assertThat(metric(1, "tamada_vacuum_horizon_age{holder=\"standby\""))
                    .isGreaterThan(200_000);
            assertNoNameIsPublic();
            for (String holder :
                    List.of(
                            "a prepared transaction",
                            "a transaction",
                            "a replication slot",
                            "a standby")) {
                runRemedy(
                        awaitProblem(1, "vacuum horizon", holder + " holds")
                                .path("command")
                                .asString(""));
            }
            await(
                    1,
                    "a free horizon",
                    problems ->
                            problems.stream()
                                    .noneMatch(it ->
                                            it.path("check")
                                                    .asString("")
                                                    .equals("vacuum horizon")));
            runRemedy(xid.path("command").asString(""));
            runRemedy(multixact.path("command").asString(""));
        }
        awaitHealthy(1);
    }

    private void checkPausedReplay() throws SQLException {
        execute(2, "postgres", "SELECT pg_wal_replay_pause()");
        execute(1, "shop", "INSERT INTO counted VALUES (3)");
        JsonNode paused = awaitProblem(2, "replication lag", "is paused");
        awaitLag(lag -> lag >= 2);
        runRemedy(paused.path("command").asString(""));
        awaitHealthy(2);
        awaitLag(lag -> lag == 0);
    }

    private void awaitLag(DoublePredicate isExpected) {
        Await.until(
                "the lag",
                TIMEOUT,
                () -> isExpected.test(metric(1, "tamada_standby_lag_seconds")),
                () -> fetch(1, "", "/v1/health"));
    }

    private void checkChecksums() throws Exception {
        // CREATE TABLE AS leaves the pages in memory, and moving the table to a new file does not.
        execute(
                1,
                "shop",
                "CREATE TABLE damaged AS SELECT generate_series(1, 1000) AS n",
                "VACUUM FULL damaged",
                "CHECKPOINT");
        String file = value(1, "shop", "SELECT pg_relation_filepath('damaged')");
        nodes.await(
                nodes.psql(
                                2,
                                "SELECT pg_last_wal_replay_lsn() >= '"
                                        + value(1, "shop", "SELECT pg_current_wal_lsn()")
                                        + "'",
                                "CHECKPOINT")
                        + " | grep -x t");
        nodes.tamada(1, "restart --member db2 --yes");
        for (int node : List.of(2, 1)) {
            try (var channel =
                    FileChannel.open(nodes.data(node).resolve(file), StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), 8000);
            }
            assertThatThrownBy(() -> value(node, "shop", "SELECT count(*) FROM damaged"))
                    .hasMessageContaining("invalid page");
            JsonNode finding = awaitProblem(node, "checksums", "failed the checksum verification");
            assertThat(metric(node, "tamada_checksum_failures_total")).isPositive();
            runRemedy(finding.path("command").asString(""));
            awaitHealthy(node);
            assertThat(value(node, "shop", "SELECT count(*) FROM damaged")).isEqualTo("1000");
        }
        assertThat(nodes.leader()).isEqualTo(2);
    }

    private void checkEtcdMetrics() {
        for (int node : List.of(1, 2)) {
            assertThat(metric(node, "etcd_server_has_leader")).isEqualTo(1);
            assertThat(metric(node, "etcd_server_leader_changes_seen_total")).isPositive();
            assertThat(metric(node, "etcd_server_proposals_committed_total")).isPositive();
            assertThat(metric(node, "etcd_disk_wal_fsync_duration_seconds_count")).isPositive();
        }
        assertThat(nodes.attempt(request(1, "", "/metrics") + " | promtool check metrics").output())
                .doesNotContain("etcd_", "tamada_", "error");
    }

    @Test
    @Thorough
    void anEtcdMemberWithoutAMajorityIsReported() {
        nodes.createCluster(3);
        nodes.await("test $(tamada -c db1.yml node list | grep -c voter) = 3");
        List<Long> others =
                Stream.of(2, 3)
                        .flatMap(node ->
                                Processes.withArgument(
                                        "--advertise-client-urls=https://127.0.0." + node + ":")
                                        .stream())
                        .filter(pid -> Processes.title(pid).contains(nodes.place.toString()))
                        .toList();
        assertThat(others).hasSize(2);
        others.forEach(TestSignal.STOP::to);
        nodes.await(request(1, "", "/metrics") + " | grep '^etcd_server_has_leader.* 0'", TIMEOUT);
        assertThat(nodes.attempt("tamada -c db1.yml doctor").output())
                .contains("FAIL  db1 etcd: this node's etcd member has no leader");
        others.forEach(TestSignal.CONT::to);
        nodes.await("tamada -c db1.yml doctor | grep 'db1 etcd: ' | grep -v FAIL", TIMEOUT);
    }

    private void assertNoNameIsPublic() {
        for (String path : List.of("/v1/health", "/v1/health/details", "/v1/features")) {
            assertThat(fetch(1, "", path)).doesNotContain("hidden", "shop", "psql");
        }
        assertThat(
                        fetch(1, "", "/metrics")
                                .lines()
                                .filter(line -> !line.matches("(tamada_slot|pgbouncer)_.*")))
                .noneMatch(line -> line.matches(".*(hidden|shop).*"));
    }

    /// The administrator has the password in the environment, and confirms each prompt.
    private void runRemedy(String command) {
        assertThat(command).isNotEmpty();
        String tamada =
                "tamada() { { test $1 = switchover && printf 'db2\\nnow\\n'; yes; } | '"
                        + AgentProgram.launcher()
                        + "' -c db1.yml \"$@\"; }";
        nodes.run("export PGPASSWORD=%s; %s; %s".formatted(Sql.PASSWORD, tamada, command));
    }

    private void awaitHealthy(int node) {
        var _ = await(node, "no finding", List::isEmpty);
    }

    private JsonNode awaitProblem(int node, String check, String text) {
        Predicate<JsonNode> matches =
                it ->
                        it.path("check").asString("").equals(check)
                                && it.path("summary").asString("").contains(text);
        return await(node, text, problems -> problems.stream().anyMatch(matches)).stream()
                .filter(matches)
                .findFirst()
                .orElseThrow();
    }

    /// The disk and the speed of etcd depend on the machine, so their findings are ignored.
    private List<JsonNode> await(int node, String what, Predicate<List<JsonNode>> isExpected) {
        return Await.value(
                what,
                TIMEOUT,
                () -> {
                    String text =
                            fetch(
                                    node,
                                    "-u tamada:health",
                                    "/v1/health/details?refresh=true&member=db" + node);
                    JsonNode report = ApiJson.parse(text);
                    List<JsonNode> problems =
                            report.path("findings")
                                    .valueStream()
                                    .filter(it ->
                                            !it.path("grade").asString("").equals("OK")
                                                    && !it.path("check")
                                                            .asString("")
                                                            .matches("etcd|.* disk"))
                                    .toList();
                    return report.has("checked_at") && isExpected.test(problems)
                            ? new Await.Seen.Yes<>(problems)
                            : new Await.Seen.NotYet<>(text);
                });
    }

    private double metric(int node, String prefix) {
        return fetch(node, "", "/metrics")
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElse(Double.NaN);
    }

    private String fetch(int node, String login, String path) {
        return nodes.attempt(request(node, login, path)).output();
    }

    private String request(int node, String login, String path) {
        return "curl -sk --noproxy '*' %s 'https://127.0.0.%d:%d%s'"
                .formatted(login, node, nodes.api, path);
    }

    private int major() throws SQLException {
        return Integer.parseInt(value(1, "postgres", "SHOW server_version_num")) / 10_000;
    }

    private Connection connect(int node, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.%d:%d/%s?socketTimeout=90"
                        .formatted(node, nodes.postgres, UrlText.component(database)),
                "postgres",
                Sql.PASSWORD);
    }

    private void execute(int node, String database, String... statements) throws SQLException {
        try (Connection connection = connect(node, database)) {
            for (String sql : statements) {
                execute(connection, sql);
            }
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private String value(int node, String database, String query) throws SQLException {
        try (Connection connection = connect(node, database)) {
            return String.valueOf(Sessions.one(connection, query));
        }
    }
}
