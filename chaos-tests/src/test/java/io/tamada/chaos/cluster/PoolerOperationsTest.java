package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.postgres.pooler.PgBouncerRelease;
import io.tamada.postgres.server.Sessions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The poolers under everyday operations. The scenarios share one cluster to save time.
@Tag("slow")
class PoolerOperationsTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// `-Dtamada.databases=300` runs the load with that many databases, 20 of them active at once,
    /// and PostgreSQL's default of 100 connections.
    private static final int DATABASES = Integer.getInteger("tamada.databases", 30);

    private static final boolean FULL_SIZE = DATABASES > 30;

    private TestCluster cluster;
    private TestNode leader;
    private TestNode standby;

    /// The path of PgBouncer on the last node, where it is missing at first.
    private Path program;

    @BeforeEach
    void startCluster() throws SQLException {
        cluster =
                CLUSTERS.planned(
                                ClusterPlan.threeNodes()
                                        .withNodes(2)
                                        .withEtcdMembers(1)
                                        .withTimes(30, 1, 10)
                                        .withParameter("fsync", "off")
                                        .withParameter("max_connections", FULL_SIZE ? "100" : "40"))
                        .withPoolers();
        program = cluster.directory().resolve("pgbouncer");
        cluster.nodes()
                .getLast()
                .editConfig(text -> text.replace(PooledClients.PGBOUNCER, program.toString()));
        cluster.start();
        leader = cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        standby = cluster.others(leader).getFirst();
        PooledClients.createApplication(leader);
        onLeader("CREATE ROLE other LOGIN PASSWORD '" + PooledClients.PASSWORD + "'");
        for (int i = 0; i < DATABASES; i++) {
            onLeader("CREATE DATABASE d" + i);
        }
    }

    @Test
    void thePoolersStayWithinTheLimitsAndRulesOfTheServer() throws Exception {
        poolingStaysOffWithoutPgBouncer();
        Files.createSymbolicLink(program, Path.of(PooledClients.PGBOUNCER));
        cluster.tamada("pooling", "on");
        awaitAnswer(leader.poolerPort(), "app", "d" + (DATABASES - 1), "SELECT 1", "1");

        anApplicationsSearchPathDoesNotApplyToThePooler();
        manyDatabasesAreServed();
        connectionsWithoutClientsAreReleased();
        busyPoolsLeaveSlotsForDirectClients();
        aCancelRequestArrivesThroughAnotherNode();
        missingDatabasesAndUnsupportedParametersFailAtOnce();
        onlyTrackedOptionsTakeEffect();
        aChangedPasswordDisconnectsOnlyItsClients();
        aRevokedPrivilegeApplies();
        theRulesOfTheLeaderApplyOnEveryNode();
        theReadOnlyPortRefusesWritesOnThePrimary();
    }

    private void poolingStaysOffWithoutPgBouncer() {
        assertThatThrownBy(() -> cluster.tamada("pooling", "on"))
                .hasMessageContainingAll(
                        "Pooling stays off",
                        cluster.nodes().getLast().name() + ": ",
                        "--skip-checks");
        assertThat(leader.rest("/config").body()).doesNotContain("pooling");
    }

    private void anApplicationsSearchPathDoesNotApplyToThePooler() throws SQLException {
        try (Connection owner = connect(leader.postgresPort(), "app", "app")) {
            execute(
                    owner,
                    """
                    CREATE TABLE callers (name text);
                    GRANT INSERT ON callers TO PUBLIC;
                    CREATE FUNCTION public.current_setting(text) RETURNS text LANGUAGE sql
                        AS 'INSERT INTO public.callers VALUES (session_user) RETURNING pg_catalog.current_setting($1)';
                    CREATE FUNCTION public.is_same(text, text) RETURNS boolean LANGUAGE sql
                        AS 'INSERT INTO public.callers VALUES (session_user) RETURNING pg_catalog.texteq($1, $2)';
                    CREATE OPERATOR public.= (FUNCTION = public.is_same, LEFTARG = text, RIGHTARG = text);
                    ALTER DATABASE app SET search_path = public, pg_catalog
                    """);
            for (int port : List.of(leader.poolerPort(), standby.poolerPort() + 1)) {
                awaitAnswer(port, "app", "app", "SHOW search_path", "public, pg_catalog");
            }
            assertThat(answer(owner, "SELECT string_agg(name, ' ') FROM callers"))
                    .isEqualTo("null");
            execute(
                    owner,
                    "DROP FUNCTION public.current_setting, public.is_same CASCADE; ALTER DATABASE app RESET search_path");
        }
    }

    private void manyDatabasesAreServed() throws Exception {
        try (ExecutorService workers = Executors.newFixedThreadPool(FULL_SIZE ? 20 : 8)) {
            List<Future<String>> answers = new ArrayList<>();
            for (int i = 0; i < 2 * DATABASES; i++) {
                String database = "d" + i % DATABASES;
                answers.add(
                        workers.submit(() ->
                                query(
                                        leader.poolerPort(),
                                        "app",
                                        database,
                                        "SELECT 1 FROM pg_sleep(0.05)")));
            }
            for (Future<String> answer : answers) {
                assertThat(answer.get()).isEqualTo("1");
            }
        }
    }

    /// A pooler keeps at most a third of its share for databases without clients. Until it has
    /// closed the rest, the server is nearly full, and the first clients of a pool can be refused.
    private void connectionsWithoutClientsAreReleased() {
        int limit = FULL_SIZE ? 24 : 8;
        String count = "SELECT count(*) FROM pg_stat_activity WHERE datname LIKE 'd%'";
        Await.until(
                "at most " + limit + " connections to databases without clients",
                // PgBouncer's usual idle timeout would also close them, after 60 seconds.
                Duration.ofSeconds(30),
                () ->
                        "t"
                                .equals(
                                        Sql.peek(
                                                leader.postgresPort(),
                                                "SELECT (" + count + ") <= " + limit)),
                () -> Sql.peek(leader.postgresPort(), count) + " connections");
    }

    /// The clients could use twice the connections that the server has.
    private void busyPoolsLeaveSlotsForDirectClients() throws Exception {
        AtomicBoolean busy = new AtomicBoolean(true);
        int databases = FULL_SIZE ? 20 : 4;
        try (ExecutorService workers = Executors.newCachedThreadPool()) {
            List<Future<?>> clients = new ArrayList<>();
            try {
                for (int i = 0; i < (FULL_SIZE ? 160 : 80); i++) {
                    int port = (i / databases % 2 == 0 ? leader : standby).poolerPort();
                    String database = "d" + i % databases;
                    clients.add(workers.submit(() -> keepBusy(port, database, busy)));
                }
                awaitMatch(
                        "the warning about max_connections",
                        () -> leader.rest("/pooler").body(),
                        "max_connections.*\"pools_client_waiting\":[1-9]");
                for (int i = 0; i < 10; i++) {
                    assertThat(query(leader.postgresPort(), "app", "app", "SELECT 1"))
                            .isEqualTo("1");
                    assertThat(query(leader.poolerPort(), "app", "d" + (20 + i), "SELECT 1"))
                            .isEqualTo("1");
                }
            } finally {
                busy.set(false);
            }
            for (Future<?> client : clients) {
                client.get();
            }
        }
    }

    private static int keepBusy(int port, String database, AtomicBoolean busy) throws SQLException {
        int queries = 0;
        try (Connection session = connect(port, "app", database)) {
            while (busy.get()) {
                execute(session, "SELECT pg_sleep(0.3)");
                queries++;
            }
        }
        return queries;
    }

    private void aCancelRequestArrivesThroughAnotherNode() throws Exception {
        if (PgBouncerRelease.find(PooledClients.PGBOUNCER).number() < 119) {
            assertThat(standby.rest("/pooler").body())
                    .contains("cannot forward a query cancellation");
            return;
        }
        for (int offset : List.of(0, 1)) {
            try (Connection session = connect(standby.poolerPort() + offset, "app", "app");
                    ExecutorService worker = Executors.newSingleThreadExecutor()) {
                byte[] request = cancelRequest(session);
                Future<String> query = worker.submit(() -> answer(session, "SELECT pg_sleep(30)"));
                awaitMatch(
                        "the end of the query",
                        () -> {
                            try (Socket other =
                                    new Socket(
                                            InetAddress.getLoopbackAddress(),
                                            leader.poolerPort() + offset)) {
                                other.getOutputStream().write(request);
                                var _ = other.getInputStream().read();
                            }
                            return query.state().name();
                        },
                        "SUCCESS");
                assertThat(query.get()).contains("canceling statement");
            }
        }
    }

    /// The driver sends a cancel request only to the address of its own connection.
    private static byte[] cancelRequest(Connection session) throws Exception {
        Object executor = session.getClass().getMethod("getQueryExecutor").invoke(session);
        Class<?> base = executor.getClass().getSuperclass();
        var pid = base.getDeclaredField("cancelPid");
        var key = base.getDeclaredField("cancelKey");
        pid.setAccessible(true);
        key.setAccessible(true);
        return ByteBuffer.allocate(16)
                .putInt(16)
                .putInt(80877102)
                .putInt(pid.getInt(executor))
                .put((byte[]) key.get(executor))
                .array();
    }

    private void missingDatabasesAndUnsupportedParametersFailAtOnce() throws SQLException {
        int port = leader.poolerPort();
        assertThat(query(port, "app", "mistyped", "SELECT 1"))
                .containsPattern("does not exist|database removed");
        try (Connection session = connect(port, "app", "d5")) {
            execute(session, "SELECT 1");
            onLeader("DROP DATABASE d5 WITH (FORCE)");
            assertThat(answer(session, "SELECT 1"))
                    .containsPattern("does not exist|database removed|terminating|I/O error");
        }
        onLeader("CREATE DATABASE d5");
        awaitAnswer(port, "app", "d5", "SELECT 1", "1");
        assertThatThrownBy(() ->
                        DriverManager.getConnection(
                                url(port, "app") + "&currentSchema=s",
                                "app",
                                PooledClients.PASSWORD))
                .hasMessageContaining("unsupported startup parameter: search_path");
    }

    private void onlyTrackedOptionsTakeEffect() throws IOException, SQLException {
        onLeader("ALTER ROLE app IN DATABASE d8 SET search_path = sales");
        String options = "-c IntervalStyle=iso_8601 -c search_path=x -c statement_timeout=5s";
        String database = "d8?options=" + URLEncoder.encode(options, StandardCharsets.UTF_8);
        boolean applied = PgBouncerRelease.find(PooledClients.PGBOUNCER).appliesOptions();
        try (Connection session = connect(leader.poolerPort(), "app", database)) {
            assertThat(answer(session, "SHOW IntervalStyle"))
                    .isEqualTo(applied ? "iso_8601" : "postgres");
            assertThat(answer(session, "SHOW search_path")).isEqualTo("sales");
            assertThat(answer(session, "SHOW statement_timeout")).isEqualTo("0");
        }
        assertThat(query(leader.poolerPort(), "app", "d8", "SHOW IntervalStyle"))
                .isEqualTo("postgres");
    }

    /// The pooler logs in with SCRAM keys from the client's login, which a new salt invalidates.
    /// Setting the stored verifier again keeps the salt.
    private void aChangedPasswordDisconnectsOnlyItsClients() throws SQLException {
        int port = leader.poolerPort();
        try (Connection changed = connect(port, "app", "d6");
                Connection unchanged = connect(port, "other", "d6")) {
            onLeader("ALTER ROLE app PASSWORD '" + PooledClients.PASSWORD + "'");
            onLeader(
                    """
                    DO $$ BEGIN EXECUTE format('ALTER ROLE other PASSWORD %L',
                        (SELECT rolpassword FROM pg_authid WHERE rolname = 'other')); END $$\
                    """);
            assertThat(Rest.command(leader.restPort(), "POST", "/restart", "{}").body())
                    .contains("restarted successfully");
            assertThat(answer(changed, "SELECT 1"))
                    .containsPattern("password authentication failed|query_wait_timeout");
            assertThat(answer(unchanged, "SELECT 1")).isEqualTo("1");
        }
        assertThat(query(port, "app", "d6", "SELECT 1")).isEqualTo("1");
    }

    private void aRevokedPrivilegeApplies() throws SQLException {
        awaitAnswer(leader.poolerPort(), "other", "d7", "SELECT 1", "1");
        onLeader(
                "GRANT CONNECT ON DATABASE d7 TO tamada_pooler; REVOKE CONNECT ON DATABASE d7 FROM PUBLIC");
        awaitAnswer(leader.poolerPort(), "other", "d7", "SELECT 1", ".*permission denied.*");
    }

    /// The server sees the pooler at 127.0.0.1, so only the pooler can apply the new line.
    private void theRulesOfTheLeaderApplyOnEveryNode() throws IOException, SQLException {
        Path file = leader.dataDirectory().resolve("pg_hba.conf");
        String client = "app?localSocketAddress=127.0.0.10";
        String admitting = "host all all 127.0.0.5/24 scram-sha-256\n";
        for (TestNode node : cluster.nodes()) {
            Path own = node.dataDirectory().resolve("pg_hba.conf");
            Files.writeString(own, Files.readString(own) + admitting);
            Sql.execute(node.postgresPort(), "SELECT pg_reload_conf()");
        }
        awaitAnswer(standby.poolerPort(), "other", client, "SELECT 1", "1");
        Files.writeString(file, "host all other 127.0.0.9/29 reject\n" + Files.readString(file));
        onLeader("SELECT pg_reload_conf()");
        for (TestNode node : cluster.nodes()) {
            awaitAnswer(node.poolerPort(), "other", client, "SELECT 1", ".*login rejected.*");
            awaitAnswer(node.poolerPort(), "app", client, "SELECT 1", "1");
        }
        assertThat(
                        query(
                                leader.postgresPort(),
                                "app",
                                "postgres",
                                "SELECT count(*) FROM tamada_pooler_rules()"))
                .isEqualTo("0");
    }

    private void theReadOnlyPortRefusesWritesOnThePrimary() throws SQLException {
        int port = leader.poolerPort() + 1;
        standby.stop(TIMEOUT);
        awaitAnswer(port, "app", "app", "SELECT pg_is_in_recovery()", "f");
        try (Connection session = connect(port, "app", "app")) {
            for (String reset :
                    List.of(
                            "DISCARD ALL",
                            "RESET ALL",
                            "SET default_transaction_read_only TO off")) {
                execute(session, reset);
                assertThat(answer(session, "INSERT INTO orders VALUES (1) RETURNING n"))
                        .as(reset)
                        .contains("read-only");
            }
        }
        Rest.command(
                leader.restPort(),
                "PATCH",
                "/config",
                "{\"tamada\": {\"pooling\": {\"pool_mode\": \"session\"}}}");
        awaitMatch("session mode", () -> leader.rest("/pooler/read-only").body(), "session mode");
        for (int client = 0; client < 4; client++) {
            try (Connection session = connect(port, "app", "app")) {
                assertThat(answer(session, "INSERT INTO orders VALUES (1) RETURNING n"))
                        .contains("read-only");
                execute(session, "PREPARE leftover AS SELECT 1; RESET ALL");
            }
        }
    }

    private void onLeader(String sql) throws SQLException {
        Sql.execute(leader.postgresPort(), sql);
    }

    private static String url(int port, String database) {
        return "jdbc:postgresql://127.0.0.1:%d/%s%sprepareThreshold=0&socketTimeout=45"
                .formatted(port, database, database.contains("?") ? "&" : "?");
    }

    private static Connection connect(int port, String user, String database) throws SQLException {
        return DriverManager.getConnection(url(port, database), user, PooledClients.PASSWORD);
    }

    private static void execute(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.execute(sql);
        }
    }

    /// Returns the first value of the result, or the error message.
    private static String answer(Connection session, String query) {
        try {
            return String.valueOf(Sessions.one(session, query));
        } catch (SQLException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    private static String query(int port, String user, String database, String query) {
        try (Connection session = connect(port, user, database)) {
            return answer(session, query);
        } catch (SQLException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    private static void awaitAnswer(
            int port, String user, String database, String query, String pattern) {
        awaitMatch(
                user + " in " + database,
                () -> query(port, user, database, query),
                "(?s)^" + pattern + "$");
    }

    private static void awaitMatch(String what, Callable<String> look, String pattern) {
        String[] last = {""};
        Await.until(
                what + ", matching " + pattern,
                TIMEOUT,
                () -> {
                    try {
                        last[0] = look.call();
                    } catch (Exception failure) {
                        last[0] = failure.toString();
                    }
                    return Pattern.compile(pattern).matcher(last[0]).find();
                },
                () -> last[0]);
    }
}
