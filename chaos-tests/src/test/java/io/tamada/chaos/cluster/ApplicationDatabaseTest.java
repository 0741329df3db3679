package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.platform.os.FreePorts;
import io.tamada.postgres.server.Sessions;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Gives the example application its database on nodes that `tamada setup` has created.
@Tag("slow")
class ApplicationDatabaseTest {

    private static final Path WRITER =
            AgentProgram.launcher().resolveSibling("compose/app/writer.sh");

    private final SetupNodes nodes = new SetupNodes();

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    /// Runs `tamada db` on a node, and returns its standard output.
    private String db(int node, String arguments) {
        return nodes.run(
                        "tamada -c db%d.yml db %s 2>notes || { cat notes; false; }"
                                .formatted(node, arguments))
                .output()
                .strip();
    }

    private static void awaitOrders(Launched writer, String login) {
        int from = writer.output().length();
        Await.until(
                "three orders as " + login,
                SetupNodes.TIMEOUT,
                () ->
                        writer.output()
                                        .substring(from)
                                        .lines()
                                        .filter(it -> it.endsWith(login))
                                        .count()
                                >= 3,
                () -> writer.tail(10));
    }

    private static String jdbc(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return String.valueOf(Sessions.one(connection, query));
        }
    }

    @Test
    void theApplicationKeepsWritingThroughRotationsASwitchoverAndAFailover() throws Exception {
        String join = nodes.first("--synchronous on").lastLine();
        nodes.run(join + nodes.own(2));
        nodes.run(join + nodes.own(3));
        nodes.run(
                "tamada -c db1.yml config edit --force -s ttl=10 -s loop_wait=1 -s retry_timeout=4");

        // A standby passes the request on to the leader.
        String created = db(3, "create shop --extension pg_trgm");
        assertThat(created).contains("127.0.0.1:", ",127.0.0.3:", "sslmode=verify-full");
        assertThat(nodes.place.resolve("notes")).content().contains("tamada access ca-certificate");
        String directUrl = db(1, "url shop");
        String directJdbcUrl = db(1, "url shop --format jdbc");
        assertThat(jdbc(directJdbcUrl, "SELECT current_user = 'shop_owner'")).isEqualTo("t");
        assertThat(db(2, "psql shop --read-only -- -XAtc 'SELECT pg_is_in_recovery()'"))
                .isEqualTo("t");
        assertThat(
                        nodes.run(
                                        "curl -sk --noproxy '*' https://127.0.0.1:%d/v1/databases/shop/variables"
                                                .formatted(nodes.api))
                                .output())
                .contains("401")
                .doesNotContain("DB_PASSWORD");
        assertThat(nodes.attempt("tamada -c db2.yml db create other --owner postgres"))
                .satisfies(it -> assertThat(it.code()).isEqualTo(2))
                .satisfies(it -> assertThat(it.output()).contains("is a superuser"));

        nodes.run("tamada -c db1.yml config pooling on");
        db(1, "attach shop --app web >web.env");
        assertThat(
                        nodes.attempt(
                                "tamada -c db1.yml db run web -- sh -c 'echo $DB_USER $DB_PORT; exit 7'"))
                .isEqualTo(new SetupNodes.Result(7, "shop_web_a " + nodes.pooler + "\n"));
        Launched writer = nodes.start("exec sh %s ./web.env".formatted(WRITER));
        try {
            awaitOrders(writer, "shop_web_a");
            db(2, "rotate shop --app web");
            awaitOrders(writer, "shop_web_a");
            db(2, "env web >new.env && mv new.env web.env");
            awaitOrders(writer, "shop_web_b");
            db(2, "rotate shop --finish");
            for (String account : List.of("replication", "superuser", "api")) {
                nodes.run("tamada -c db2.yml rotate " + account);
                awaitOrders(writer, "shop_web_b");
            }
            rotateSecret();
            awaitOrders(writer, "shop_web_b");
            nodes.run("tamada -c db1.yml switchover --force");
            awaitOrders(writer, "shop_web_b");
            assertThat(writer.output()).doesNotContain("failed");

            int leader = awaitSynchronousLeader();
            nodes.destroy(leader);
            awaitOrders(writer, "shop_web_b");
            int survivor = leader % 3 + 1;
            assertThat(db(survivor, "url shop"))
                    .as("the URL still names the member that is down")
                    .contains("127.0.0.%d:%d".formatted(leader, nodes.pooler))
                    .startsWith(directUrl.substring(0, directUrl.indexOf('@')));
        } finally {
            writer.kill();
        }

        List<String> acknowledged =
                writer.output()
                        .lines()
                        .filter(it -> it.startsWith("acknowledged"))
                        .map(it -> it.split(" ", -1)[1])
                        .toList();
        assertThat(
                        nodes.run("psql -XAtc 'SELECT id FROM orders' '%s'".formatted(directUrl))
                                .output()
                                .lines())
                .containsAll(acknowledged);
        assertThat(jdbc(directJdbcUrl, "SELECT pg_is_in_recovery()")).isEqualTo("f");
        String password = directUrl.replaceFirst(".*?//.*?:(.*?)@.*", "$1");
        assertThat(nodes.attempt("grep -rl --devices=skip %s db*".formatted(password)).output())
                .as("files of the nodes that contain the password")
                .isEmpty();
    }

    @Test
    @Thorough
    void doctorWarnsAboutAdoptedDatabasesThatShareTheirOwner() {
        nodes.first("");
        nodes.run(
                nodes.psql(
                        1,
                        "CREATE ROLE legacy",
                        "CREATE DATABASE crm OWNER legacy",
                        "CREATE DATABASE payroll OWNER legacy"));
        db(1, "create crm --adopt");

        nodes.await(
                "tamada -c db1.yml doctor | tr -s ' \\n' ' ' | grep 'WARN.*crm and payroll are not separated.*pg_dump --no-owner'");
    }

    private void rotateSecret() {
        nodes.run("tamada -c db2.yml rotate secret");
        for (int node = 1; node <= 3; node++) {
            nodes.run("tamada -c db%d.yml access ca-certificate --publish".formatted(node));
        }
        nodes.run("tamada -c db2.yml rotate secret --finish");
    }

    private int awaitSynchronousLeader() {
        String cluster = "curl -sk --noproxy '*' https://127.0.0.1:%d/cluster".formatted(nodes.api);
        nodes.await(
                cluster
                        + " | grep -q sync_standby && [ $("
                        + cluster
                        + " | grep -o '\"streaming\"' | wc -l) -ge 2 ]");
        return nodes.leader();
    }

    @Test
    @Thorough
    void aDroppedDatabaseAndItsPasswordsComeBackWithARestore() throws Exception {
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        String join = nodes.first("").lastLine();
        nodes.run("tamada -c db1.yml backup setup --to " + repository);
        nodes.run("tamada -c db1.yml config edit --force -s 'tamada.databases=[{name: shop}]'");
        nodes.await("tamada -c db1.yml db psql shop -- -c 'CREATE TABLE orders AS SELECT 7'");
        String url = db(1, "url shop");
        nodes.run("tamada -c db1.yml config edit --force -s tamada.databases=null");

        nodes.await("tamada -c db1.yml db drop shop --now --force");
        assertThat(db(1, "list")).contains("has no databases");
        JsonNode backups =
                ApiJson.parse(nodes.run("tamada -c db1.yml backup list -f json").output());
        JsonNode last = backups.get(backups.size() - 1);
        assertThat(last.path("note").asString("")).isEqualTo("before the database shop is dropped");

        // The new machine has only the repository and the cluster secret.
        nodes.stop(1);
        nodes.destroy(1);
        nodes.run(
                "%s tamada setup --restore-from %s --backup-to none --at %s --ttl 20 --port %d --api-port %d --etcd-port %d %s"
                        .formatted(
                                join.substring(0, join.indexOf(' ')),
                                repository,
                                last.path("label").asString(""),
                                nodes.postgres,
                                nodes.api,
                                FreePorts.pair(),
                                nodes.own(1)));
        nodes.await(
                "tamada -c db1.yml events --cluster | grep 'shop is disabled, and will be dropped'");
        db(1, "undrop shop");
        assertThat(db(1, "url shop")).isEqualTo(url);
        assertThat(nodes.run("psql -XAtc 'TABLE orders' '%s'".formatted(url)).output())
                .isEqualTo("7\n");
    }
}
