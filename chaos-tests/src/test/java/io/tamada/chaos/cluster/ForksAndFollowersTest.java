package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Follows and forks a host cluster whose nodes run without systemd.
@Tag("slow")
@Thorough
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

    private void prepare(int... numbers) throws IOException {
        for (int node : numbers) {
            Launched.giveToPostgres(Files.createDirectory(nodes.clusters(node)));
        }
        nodes.tamada(1, "edit-config --force -s tamada.clusters.first_port=" + firstPort());
    }

    private int firstPort() {
        return 10_000 + nodes.postgres % 1000 * 4;
    }

    /// Runs a command that may take longer than most, and returns its output.
    private String operate(int node, String arguments) {
        Launched command = nodes.start("tamada -c db%d.yml %s".formatted(node, arguments));
        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
        return command.output();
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
    void anEmptyClusterOfAnotherVersionTakesTheIdentityOfItsSource() throws IOException {
        nodes.first("");
        prepare(1);
        operate(1, "rotate superuser");
        String password = nodes.tamada(1, "rotate show superuser");

        nodes.run(
                "curl -fsS --cacert db1-ca.pem -u tamada:$(tamada -c db1.yml rotate show api) -H 'Content-Type: application/json' -d '%s' https://127.0.0.1:%d/v1/operations"
                        .formatted(
                                "{\"kind\": \"create-cluster\", \"parameters\": {\"name\": \"next\", \"version\": 17, \"identity_of\": \"main\"}}",
                                nodes.api));

        nodes.await("tamada -c db1.yml cluster info next | grep 'State: *running'", TIMEOUT);
        assertThat(query(1, firstPort(), password, "SHOW server_version")).startsWith("17.");
    }

    @Test
    void aFollowerIsReadOnlyUntilItUnfollowsAndThenHasItsOwnPasswordsAndBackups()
            throws IOException {
        nodes.first("");
        prepare(1);
        String repository = backupRepository();
        operate(1, "rotate replication");
        String password = nodes.tamada(1, "rotate show superuser");
        query(1, nodes.postgres, password, "CREATE TABLE notes AS SELECT 1 AS n");
        subscribe(password);

        assertThat(operate(1, "cluster follow main reports"))
                .contains(
                        "The cluster reports follows main", "tamada.slot_wal_budget is set to 50%");
        query(1, nodes.postgres, password, "INSERT INTO notes VALUES (2)");
        awaitValue(1, firstPort(), password, "SELECT count(*) FROM notes", "2");
        assertThat(
                        nodes.attempt(
                                        psql(
                                                1,
                                                firstPort(),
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

        assertThat(operate(1, "cluster unfollow reports")).contains("independent and writable");
        String own = password(1, "reports");
        assertThat(nodes.attempt(psql(1, firstPort(), password, "SELECT 1")).output())
                .contains("password authentication failed");
        query(1, firstPort(), own, "INSERT INTO notes VALUES (3)");
        assertThat(
                        query(
                                1,
                                firstPort(),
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
    void aForkHasTheDataOfItsSourceAtThePresentOrAtATimeAndNothingElse() throws IOException {
        nodes.first("");
        prepare(1);
        nodes.assertRefused(
                1, "cluster fork main past --at yesterday", 2, "--at: found 'yesterday'");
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
        assertIsIndependentFork("staging", firstPort(), password, "2");
        nodes.await(
                "tamada -c db1.yml cluster info staging | grep 'Backups: *1 in %s/clusters/staging-'"
                        .formatted(repository),
                TIMEOUT);
        operate(1, "cluster destroy staging --confirm staging --no-backup");

        operate(1, "cluster fork main past --at '%s'".formatted(time));
        assertIsIndependentFork("past", firstPort(), password, "1");
        assertThat(query(1, nodes.postgres, password, "SELECT count(*) FROM notes")).isEqualTo("2");
        assertThat(nodes.run("find repository/archive -name '00000002*'").output()).isEmpty();
        nodes.assertRefused(
                1,
                "cluster fork main early --at 2001-01-01T00:00Z",
                1,
                "Restore the backups of the source");
        assertThat(nodes.clusters(1).resolve("early")).doesNotExist();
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
}
