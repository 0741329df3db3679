package io.tamada.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tamada.dcs.etcd.FixedEtcd;
import io.tamada.platform.json.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks what commands refuse, and what they write to which stream, with stubs for etcd and for
/// the only member of the cluster `main`.
@Isolated("a command replaces the log handlers and reads the standard input of the whole process")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(60)
class CommandSafeguardsTest {

    private static final Map<String, String> RESPONSES =
            Map.ofEntries(
                    Map.entry("/v1/databases", "{\"databases\": []}"),
                    Map.entry(
                            "/v1/databases/orders",
                            "{\"database\": {\"name\": \"orders\", \"cluster\": \"sales\", \"applications\": []}}"),
                    Map.entry(
                            "/v1/databases/orders/drop",
                            "{\"state\": \"dropped\", \"at\": \"2027-01-31T00:00:00Z\"}"),
                    Map.entry(
                            "/v1/databases/blog", "{\"database\": {\"applications\": [\"web\"]}}"),
                    Map.entry(
                            "/v1/databases/wiki",
                            "{\"database\": {\"applications\": []}, \"declared\": true}"),
                    Map.entry(
                            "/v1/clusters/shop",
                            "{\"name\": \"shop\", \"plan\": {\"name\": \"small\"}, \"followers\": []}"),
                    Map.entry(
                            "/v1/topology/plan",
                            """
                            {"request": {"change": "pooling"}, "title": "Add pooling", "new_nodes": [], "adds": [], "removes": [], "settings": [],
                             "write_interruption": "none", "warnings": [], "steps": []}\
                            """),
                    Map.entry("/v1/topology", "{\"operation\": {\"id\": \"3f9a1c07\"}}"),
                    Map.entry("/pooler", "{\"state\": \"serving\", \"port\": 6432}"),
                    Map.entry("/pooler/read-only", "{\"state\": \"serving\", \"port\": 6433}"));

    private record CommandStreams(int code, String out, String err) {}

    private final HttpServer api =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private final FixedEtcd etcd;
    private final Path file;
    private volatile int deleteStatus = 200;

    CommandSafeguardsTest(@TempDir Path directory) throws IOException {
        int port = api.getAddress().getPort();
        etcd =
                new FixedEtcd(
                        Map.of(
                                "/service/main/leader", "db1",
                                "/service/main/config",
                                        "{\"tamada\": {\"pooling\": {\"enabled\": true}, \"changeover\": {\"source\": \"old\"}}}",
                                "/service/main/members/db1",
                                        """
                                        {"api_url": "http://127.0.0.1:%d/patroni", "role": "primary", "state": "running",
                                         "scheduled_restart": {"schedule": "2999-01-01T00:00:00+00:00"}}\
                                        """
                                                .formatted(port)));
        file =
                Files.writeString(
                        directory.resolve("node.yml"),
                        """
                        scope: main
                        name: db1
                        etcd3: {host: '%s'}
                        restapi: {listen: '127.0.0.1:%d'}
                        postgresql:
                          listen: 127.0.0.1:1
                          data_dir: %s
                          authentication:
                            superuser: {username: postgres, password: first}
                            replication: {username: replicator, password: second}
                        """
                                .formatted(etcd.address(), port, directory.resolve("data")));
        api.createContext("/", this::respond);
        api.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String method = exchange.getRequestMethod();
        if (!method.equals("GET")) {
            changes.add(path);
        }
        byte[] body = RESPONSES.getOrDefault(path, "{}").getBytes(UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(method.equals("DELETE") ? deleteStatus : 200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @AfterEach
    void stop() {
        api.stop(0);
        etcd.close();
    }

    private CommandStreams tamada(String line) {
        return tamada(line, "");
    }

    private CommandStreams tamada(String line, String input) {
        String[] arguments = ("-c " + file + " " + line).split(" ", -1);
        var out = new StringWriter();
        var err = new StringWriter();
        InputStream realIn = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
        try {
            int code =
                    CommandLines.forArguments(arguments)
                            .setOut(new PrintWriter(out, true))
                            .setErr(new PrintWriter(err, true))
                            .execute(arguments);
            return new CommandStreams(code, out.toString(), err.toString());
        } finally {
            System.setIn(realIn);
        }
    }

    @Test
    void aUsageErrorIsNotBuriedUnderTheHelp() {
        CommandStreams result = tamada("config edit --simulate");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err())
                .hasLineCount(2)
                .startsWith("Unknown option: '--simulate'")
                .endsWith("For usage, run: tamada config edit --help\n");
    }

    private static String field(CommandStreams result, String pointer) throws IOException {
        assertThat(result.code()).as(result.err()).isZero();
        return Json.MAPPER.readTree(result.out()).at(pointer).asString("");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    db drop orders --now --confirm staging           | 2 | found 'staging', expected the name of the database
                    db drop orders --confirm staging --dry-run       | 2 | found 'staging'
                    cluster destroy shop --confirm staging --dry-run | 2 | expected the name of the cluster, shop
                    upgrade rollback --confirm staging --dry-run     | 2 | expected the name of the cluster, old
                    rotate api secret                                | 2 | argument: found it before secret
                    rotate --no-wait show api                        | 2 | --no-wait: found it before show
                    node --client list                               | 2 | --client: found it before list
                    db --format yaml url orders                      | 2 | yaml
                    db create shop --dedicated --plan huge --dry-run | 2 | plan: found 'huge'
                    db create shop --dedicated --nodes -3 --dry-run  | 2 | nodes: found -3
                    db create shop --dedicated --version 7 --dry-run | 2 | version: found 7
                    db create main --dedicated --dry-run             | 1 | A cluster named main already exists
                    db drop blog --dry-run                           | 1 | Applications are attached to the database blog: web
                    db drop wiki --dry-run                           | 1 | is listed in tamada.databases
                    """)
    void aRefusedCommandChangesNothing(String line, int code, String message) {
        CommandStreams result = tamada(line);

        assertThat(result.err()).contains(message);
        assertThat(result.code()).isEqualTo(code);
        assertThat(changes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db drop orders --now --confirm orders",
                "db drop orders --now --confirm sales",
                "db drop orders --now --confirm main",
                "db --yes drop orders --now",
                "db -y drop orders --now --yes",
                "db -y drop --now -- orders"
            })
    void aConfirmedDropNeedsNoPrompt(String line) {
        CommandStreams result = tamada(line);

        assertThat(result.code()).as(result.err()).isZero();
        assertThat(changes).containsExactly("/v1/databases/orders/drop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rotate secret --cluster tpyo",
                "rotate --cluster tpyo secret --status",
                "rotate --cluster tpyo",
                "operation list tpyo",
                "operation show tpyo 3f9a1c07",
                "backup disable --cluster tpyo",
                "expand --cluster tpyo",
                "config show tpyo --history"
            })
    void aClusterThatDoesNotExistIsRefused(String line) {
        CommandStreams result = tamada(line);

        assertThat(result.err()).contains("There is no cluster named tpyo");
        assertThat(result.code()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "rotate --format json --dry-run secret, /steps/0, ' '",
        "rotate -f yaml secret --dry-run -f json, /steps/0, ' '",
        "expand -f json pooling --dry-run, /title, Add pooling",
        "cluster -f json topology, /0/Member, db1",
        "config pooling -f json, /poolers/1/status/port, 6433",
        "db create shop --dedicated --plan medium --dry-run -f json, /steps/0, shop"
    })
    void theFormatTakesEffect(String line, String pointer, String expected) throws IOException {
        assertThat(field(tamada(line), pointer)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"db", "access", "operation"})
    void aCommandWithoutItsSubcommandPrintsTheSameDocument(String name) {
        assertThat(tamada(name + " -f json"))
                .isEqualTo(tamada(name + " list -f json"))
                .extracting(CommandStreams::code)
                .isEqualTo(0);
    }

    @Test
    void aPromptAndItsPlanDoNotDisturbADocument() throws IOException {
        CommandStreams prompted = tamada("expand pooling --no-wait -f json", "y\n");

        assertThat(field(prompted, "/id")).isEqualTo("3f9a1c07");
        assertThat(prompted.err()).containsSubsequence("Add pooling", "Continue? [y/N]");
        assertThat(tamada("expand pooling --no-wait -f json --yes").err()).isEmpty();
        assertThat(tamada("expand pooling", "n\n").out())
                .contains("Add pooling", "Continue? [y/N]");
        assertThat(tamada("upgrade rollback -f json").err())
                .containsSubsequence("is lost", "Type old to continue");
    }

    @Test
    void removeSaysWhatElseItDeletes() {
        assertThat(tamada("cluster remove main").err())
                .contains("the secret store, the access tokens and the audit log");
    }

    @ParameterizedTest
    @CsvSource({"200, 0", "404, 0", "401, 1", "500, 1"})
    void flushFailsIfARestartStaysScheduled(int status, int code) {
        deleteStatus = status;

        assertThat(tamada("cluster flush restart --yes").code()).isEqualTo(code);
    }
}
