package io.tamada.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.command.AgentInvocation;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.ShellWord;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/// Runs the options that all commands share against a real etcd, which has two clusters whose
/// members do not respond.
@Tag("slow")
@Isolated("a command replaces the log handlers of the whole process")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(120)
class CommandBehaviorTest {

    private static final EtcdServer ETCD = EtcdServer.started();

    @TempDir static Path directory;

    private record CommandResult(int code, String out, String err) {

        JsonNode json() throws IOException {
            return Json.MAPPER.readTree(out);
        }
    }

    @BeforeAll
    static void registerClusters() throws IOException {
        for (String cluster : List.of("main", "other")) {
            ETCD.ctl("put", "/service/%s/leader".formatted(cluster), cluster + "1");
            ETCD.ctl(
                    "put",
                    "/service/%s/config".formatted(cluster),
                    "{\"of\": \"%s\"}".formatted(cluster));
            ETCD.ctl(
                    "put",
                    "/service/%s/members/%1$s1".formatted(cluster),
                    "{\"api_url\": \"http://127.0.0.1:1/patroni\", \"role\": \"primary\", \"state\": \"running\"}");
        }
        Files.writeString(file(), "scope: main\netcd3: {host: '%s'}\n".formatted(ETCD.address()));
    }

    @AfterAll
    static void stopEtcd() {
        ETCD.close();
    }

    private static Path file() {
        return directory.resolve("ctl.yml");
    }

    private static CommandResult tamada(String line) {
        String[] arguments = ("-c " + file() + " " + line).split(" ", -1);
        var out = new StringWriter();
        var err = new StringWriter();
        int code =
                CommandLines.forArguments(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(arguments);
        return new CommandResult(code, out.toString(), err.toString());
    }

    /// Runs the program on a pseudoterminal, on which the answer is typed.
    private static CommandResult onTerminal(String line, String answer) throws Exception {
        String command =
                "%s -cp \"$CLASSES\" %s -c %s %s"
                        .formatted(
                                ShellWord.of(System.getProperty("java.home") + "/bin/java"),
                                Main.class.getName(),
                                ShellWord.of(file().toString()),
                                line);
        var builder = new ProcessBuilder("script", "-qec", command, "/dev/null");
        builder.environment().put("CLASSES", System.getProperty("java.class.path"));
        Process script = builder.redirectErrorStream(true).start();
        try (var keyboard = script.getOutputStream()) {
            keyboard.write((answer + "\n").getBytes(UTF_8));
            keyboard.flush();
            String screen = new String(script.getInputStream().readAllBytes(), UTF_8);
            return new CommandResult(script.waitFor(), screen, "");
        } finally {
            script.destroy();
        }
    }

    @Test
    void anIrreversibleCommandPromptsOnlyOnATerminal() throws Exception {
        for (String name : List.of("ann", "bob", "eve")) {
            assertThat(tamada("access create %s --role viewer".formatted(name)).code()).isZero();
        }

        CommandResult declined = onTerminal("access revoke ann", "n");
        assertThat(declined.out()).contains("permanently? [y/N]", "Nothing was changed");
        assertThat(declined.code()).isEqualTo(1);
        assertThat(tamada("access list").out()).contains("ann", "bob", "eve");

        assertThat(onTerminal("access revoke ann", "y").code()).isZero();
        assertThat(onTerminal("access revoke bob --yes", "n").out()).doesNotContain("[y/N]");
        assertThat(tamada("access revoke eve").code()).isZero();
        assertThat(tamada("access list").out()).doesNotContain("ann", "bob", "eve");
    }

    @Test
    void yesDoesNotReplaceANameThatMustBeTyped() throws Exception {
        assertThat(onTerminal("cluster remove other --yes", "y").out())
                .contains("Cluster names specified do not match");
        assertThat(ETCD.ctl("get", "/service/other/leader")).contains("other1");
    }

    @ParameterizedTest
    @CsvSource({
        "config show, main",
        "config show other, other",
        "config show --cluster other, other",
        "show-config --cluster other, other"
    })
    void theOptionAndTheArgumentSelectTheSameCluster(String line, String cluster)
            throws IOException {
        assertThat(tamada(line + " --format json").json().path("of").asString(""))
                .isEqualTo(cluster);
    }

    @ParameterizedTest
    @CsvSource({
        "backup list --cluster other, other1",
        "expand --cluster empty, There is no cluster named empty",
        "expand --cluster empty pooling, There is no cluster named empty"
    })
    void aCommandWithoutTheArgumentCanActOnAnotherClusterInEtcd(String line, String message) {
        assertThat(tamada(line).err()).contains(message);
    }

    @Test
    void aRequestGoesToAMemberOfTheNamedCluster() {
        assertThat(tamada("restart --cluster other --yes").out())
                .contains("restart for member other1");
    }

    @ParameterizedTest
    @CsvSource({
        "config show main --cluster other, found the argument CLUSTER too",
        "operation show main 3f9a1c07 --cluster other, found the argument CLUSTER too",
        "restart main other1 --cluster other --yes, found the argument CLUSTER too",
        "cluster flush main switchover --cluster other, found the argument CLUSTER too",
        "why --cluster other, -c FILE",
        "node remove main1 --cluster other, -c FILE",
        "expand ha --synchronous on --replication sync, found --replication too",
        "db create shop --dry-run, only with --dedicated",
        "restart --dry-run --yes, only with --rolling"
    })
    void anOptionThatWouldBeIgnoredIsRefused(String line, String message) {
        CommandResult result = tamada(line);
        assertThat(result.err()).contains(message);
        assertThat(result.code()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "doctor, /findings/0/grade, OK",
        "doctor, /cluster, main",
        "why --cluster main, /leader, main1",
        "why, /unreachable/main1, is not responding",
        "explain E730, /0/code, E730",
        "version --all, /members/main1, failed to get version",
        "rotate secret --dry-run, /steps/0, ' '"
    })
    void theStandardOutputIsOneDocument(String line, String pointer, String expected)
            throws IOException {
        CommandResult result = tamada(line + " --format json");
        assertThat(result.out()).matches("(?s)[\\[{].*[\\]}]\n");
        assertThat(result.json().at(pointer).asString("")).contains(expected);
    }

    @Test
    void theWordAfterTheClusterOptionOfEventsIsAMember() {
        ETCD.ctl(
                "put",
                "/service/main.tamada-events",
                "{\"events\": [{\"member\": \"main1\", \"text\": \"first\"}, {\"member\": \"main2\", \"text\": \"second\"}]}");

        assertThat(tamada("events --cluster main1").out())
                .contains("first")
                .doesNotContain("second");
        assertThat(tamada("events --cluster other").err()).contains("use -c NAME");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    backup setup --to s3://backups/pg --encrypt --yes | Warning: archive_mode is off on live1
                    backup setup --to /mnt/new --yes                  | Warning: The cluster is backed up to /mnt/old
                    backup setup --to /mnt/old --take-over            | Warning: This cluster takes over /mnt/old
                    db create reports --dedicated                     | Create the dedicated cluster reports
                    db create reports --dedicated --format json       | "steps"
                    db create shop --dedicated                        | Keep the dedicated cluster shop
                    db drop shop --now --confirm shop                 | at once. Destroy the cluster shop
                    """)
    void aDryRunOnlyReads(String line, String expected) throws IOException {
        // One document serves as the readiness of the member, a database, and the list of them.
        byte[] response =
                """
                {"member": "live1", "archive_mode": "off", "archive_command": "none", "database": DB, "databases": [DB]}
                """
                        .replace(
                                "DB",
                                "{\"name\": \"shop\", \"cluster\": \"shop\", \"dedicated\": true, \"applications\": []}")
                        .getBytes(UTF_8);
        List<String> methods = new CopyOnWriteArrayList<>();
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext(
                "/",
                exchange -> {
                    methods.add(exchange.getRequestMethod());
                    exchange.getResponseHeaders().add("Content-Type", "application/json");
                    exchange.sendResponseHeaders(200, response.length);
                    exchange.getResponseBody().write(response);
                    exchange.close();
                });
        api.start();
        try {
            ETCD.ctl("put", "/service/live/leader", "live1");
            ETCD.ctl(
                    "put",
                    "/service/live/config",
                    "{\"tamada\": {\"backup\": {\"repository\": \"/mnt/old\"}}}");
            ETCD.ctl(
                    "put",
                    "/service/live/members/live1",
                    "{\"api_url\": \"http://127.0.0.1:%d/patroni\", \"role\": \"primary\", \"state\": \"running\"}"
                            .formatted(api.getAddress().getPort()));
            Path live =
                    Files.writeString(
                            directory.resolve("live.yml"),
                            "scope: live\netcd3: {host: '%s'}\n".formatted(ETCD.address()));
            List<String> before = contentsWithoutAuditLog();

            CommandResult result = tamada(line + " --dry-run -c " + live);

            assertThat(result.out()).as(result.err()).contains(expected);
            assertThat(result.code()).isZero();
            assertThat(methods).containsOnly("GET");
            assertThat(contentsWithoutAuditLog()).isEqualTo(before);
        } finally {
            api.stop(0);
        }
    }

    @Test
    void aDryRunOfAnEditShowsAndChecksTheChange() throws IOException {
        List<String> before = contentsWithoutAuditLog();

        CommandResult valid = tamada("config edit -s ttl=40 --yes --dry-run");

        assertThat(valid.out()).contains("+ttl: 40", "dry run");
        assertThat(valid.code()).isZero();
        assertThat(tamada("config edit -s ttl=soon --dry-run").code()).isEqualTo(1);
        assertThat(contentsWithoutAuditLog()).isEqualTo(before);
    }

    @Test
    void aDryRunOfASwitchoverChecksTheCandidateWithoutAPrompt() throws IOException {
        byte[] status =
                "{\"state\": \"running\", \"role\": \"replica\", \"timeline\": 1, \"xlog\": {\"received_location\": 1, \"replayed_location\": 1}}"
                        .getBytes(UTF_8);
        List<String> methods = new CopyOnWriteArrayList<>();
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext(
                "/",
                exchange -> {
                    methods.add(exchange.getRequestMethod());
                    exchange.sendResponseHeaders(200, status.length);
                    exchange.getResponseBody().write(status);
                    exchange.close();
                });
        api.start();
        try {
            String member =
                    "{\"api_url\": \"http://127.0.0.1:%d/patroni\", \"role\": \"%s\", \"state\": \"running\"}";
            int port = api.getAddress().getPort();
            ETCD.ctl("put", "/service/trio/leader", "a");
            ETCD.ctl("put", "/service/trio/members/a", member.formatted(port, "primary"));
            ETCD.ctl("put", "/service/trio/members/b", member.formatted(port, "replica"));
            ETCD.ctl("put", "/service/trio/members/down", member.formatted(1, "replica"));

            CommandResult possible = tamada("switchover trio --candidate b --dry-run");
            CommandResult refused = tamada("switchover trio --candidate down --dry-run");

            assertThat(possible.out()).as(possible.err()).contains("b would become the leader");
            assertThat(possible.code()).isZero();
            assertThat(refused.err()).contains("not possible", "down is unavailable");
            assertThat(refused.code()).isEqualTo(1);
            assertThat(tamada("switchover trio --scheduled 2020-01-01 --dry-run").err())
                    .contains("in the past");
            assertThat(methods).containsOnly("GET");
        } finally {
            api.stop(0);
        }
    }

    @Test
    void theVariablesOfTheMainClusterDoNotRedirectACommandForAnotherOne() throws IOException {
        for (String head : List.of("", "# " + DedicatedFiles.MARK + "\n")) {
            var invocation =
                    new AgentInvocation(
                            "root",
                            Map.of(
                                    "PATRONICTL_CONFIG_FILE",
                                    file().toString(),
                                    "PATRONI_SCOPE",
                                    "main"),
                            () -> true);
            Path other = directory.resolve("other.yml");
            try {
                Files.writeString(
                        other,
                        head + "scope: other\netcd3: {host: '%s'}\n".formatted(ETCD.address()));
                var out = new StringWriter();
                String[] arguments = {"-c", "other", "list"};
                CommandLine line =
                        CommandLines.forArguments(arguments).setOut(new PrintWriter(out, true));

                assertThat(invocation.run(() -> line.execute(arguments))).isZero();
                assertThat(out.toString()).contains("other1").doesNotContain("main1");
            } finally {
                Files.delete(other);
            }
        }
    }

    @Test
    void aCommandInTheAgentIsNotAuditedIfItsCallerHasGivenUp() {
        for (String user : List.of("waiting", "gone")) {
            var invocation = new AgentInvocation(user, Map.of(), () -> user.equals("waiting"));
            int _ = invocation.run(() -> tamada("db url shop").code());
        }

        assertThat(tamada("access audit --format jsonl").out())
                .containsOnlyOnce("local user waiting")
                .doesNotContain("local user gone");
    }

    @Test
    void aStoppedMemberOfAnExternalEtcdIsNotRecommendedForRemoval() {
        ETCD.ctl("put", "/service/pair/status", "{\"optime\": 1, \"retain_slots\": [\"db2\"]}");

        assertThat(tamada("list pair").out())
                .contains("The agent of db2 is stopped")
                .doesNotContain("node remove");
    }

    private static List<String> contentsWithoutAuditLog() throws IOException {
        return Json.MAPPER
                .readTree(ETCD.ctl("get", "--prefix", "/", "--write-out=json"))
                .path("kvs")
                .valueStream()
                .filter(it ->
                        !new String(Base64.getDecoder().decode(it.path("key").asString("")), UTF_8)
                                .contains("audit"))
                .map(JsonNode::toString)
                .toList();
    }

    @Test
    void aDryRunStartsNoOperation() {
        assertThat(tamada("rotate secret --dry-run").out()).contains("Plan:\n  1. ", "dry run");
        assertThat(tamada("operation list --format json").out().strip()).matches("\\[ ?]");
    }
}
