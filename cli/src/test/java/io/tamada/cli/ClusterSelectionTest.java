package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.dcs.etcd.EtcdServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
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
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Checks that every command acts on the cluster that `-c`, `--cluster` or the argument `CLUSTER`
/// names. The cases are derived from the tree of commands, so they include every new command.
@Tag("slow")
@Isolated("a command replaces the log handlers and reads the standard input of the whole process")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(60)
class ClusterSelectionTest {

    /// The commands that act on no existing cluster, or take its addresses or file as arguments.
    private static final Set<String> WITHOUT_CLUSTER =
            Set.of(
                    "config",
                    "config completion",
                    "config generate",
                    "config haproxy",
                    "config validate",
                    "demo",
                    "explain",
                    "help",
                    "node location-api");

    /// The arguments of the commands that would reject the generated ones, or would wait for an
    /// editor or an agent.
    private static final Map<String, String> ARGUMENTS =
            Map.of(
                    "cluster demote", "--host=127.0.0.1",
                    "config edit", "--yes --set=ttl=40",
                    "cluster flush", "restart",
                    "cluster query", "--command=SELECT",
                    "restore", "--in-place --at=2027-01-31T14:30:00Z",
                    "rotate secret", "--status",
                    "rotate show", "superuser",
                    "version", "--all");

    /// Part of the names and passwords of the configured cluster, which no command may use.
    private static final String WRONG = "wrong";

    private static final CommandLine ROOT = CommandLines.all();
    private static final EtcdServer ETCD = EtcdServer.started();
    private static final List<String> WRONG_REQUESTS = new CopyOnWriteArrayList<>();
    private static final List<HttpServer> APIS = new ArrayList<>();

    @TempDir static Path directory;

    private record CommandOutput(int code, String text) {}

    @BeforeAll
    static void startClusters() throws IOException {
        int port =
                startMember(
                        WRONG,
                        "{\"tamada\": {\"backup\": {\"repository\": \"/mnt/wrong\"}}}",
                        WRONG_REQUESTS);
        startMember("named", "{}", new CopyOnWriteArrayList<>());
        Files.writeString(
                directory.resolve("node.yml"),
                """
                scope: wrong
                name: wrong1
                etcd3: {host: '%s'}
                restapi: {listen: '127.0.0.1:%d'}
                postgresql:
                  listen: 127.0.0.1:1
                  data_dir: %s
                  authentication:
                    superuser: {username: postgres, password: wrong-password}
                    replication: {username: replicator, password: wrong-password}
                """
                        .formatted(ETCD.address(), port, directory.resolve("data")));
    }

    /// Registers a leader whose REST API records and rejects every request.
    private static int startMember(String cluster, String config, List<String> requests)
            throws IOException {
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext(
                "/",
                exchange -> {
                    requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                    exchange.sendResponseHeaders(404, -1);
                    exchange.close();
                });
        api.start();
        APIS.add(api);
        int port = api.getAddress().getPort();
        ETCD.ctl("put", "/service/%s/leader".formatted(cluster), cluster + "1");
        ETCD.ctl("put", "/service/%s/config".formatted(cluster), config);
        ETCD.ctl(
                "put",
                "/service/%s/members/%1$s1".formatted(cluster),
                "{\"api_url\": \"http://127.0.0.1:%d/patroni\", \"role\": \"primary\", \"state\": \"running\"}"
                        .formatted(port));
        return port;
    }

    @AfterAll
    static void stopClusters() {
        APIS.forEach(api -> api.stop(0));
        ETCD.close();
    }

    private static Stream<CommandSpec> commands() {
        return CommandLines.withSubcommands(ROOT).stream()
                .skip(1)
                .map(CommandLine::getCommandSpec)
                .filter(command -> !WITHOUT_CLUSTER.contains(name(command)));
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("tamada ".length());
    }

    /// Returns the command and its parents, beginning with the root.
    private static List<CommandSpec> path(CommandSpec command) {
        return Stream.iterate(command, it -> it != null, CommandSpec::parent).toList().reversed();
    }

    /// Returns a valid command line in which `option` follows the name of `owner`.
    private static String line(CommandSpec command, CommandSpec owner, String option) {
        List<String> words = new ArrayList<>();
        for (CommandSpec level : path(command)) {
            words.add(level.parent() == null ? "" : level.name());
            words.add(level.equals(owner) ? option : "");
        }
        String known = ARGUMENTS.get(name(command));
        if (known != null) {
            words.add(known);
        } else {
            command.requiredArgs().forEach(argument -> words.add(sample(argument)));
        }
        return String.join(" ", words).strip().replaceAll(" +", " ");
    }

    private static String sample(ArgSpec argument) {
        String value = argument.type() == int.class ? "17" : "named";
        return argument instanceof OptionSpec option ? option.longestName() + "=" + value : value;
    }

    static Stream<String> linesWithFile() {
        return commands()
                .flatMap(command ->
                        path(command).stream()
                                .filter(it -> it.findOption("--config-file") != null)
                                .map(it -> line(command, it, "--config-file=FILE")));
    }

    static Stream<String> linesWithCluster() {
        List<String> lines = new ArrayList<>();
        for (CommandSpec command : commands().filter(it -> !it.name().equals("setup")).toList()) {
            for (CommandSpec owner : path(command)) {
                OptionSpec option = owner.findOption("--cluster");
                if (option != null && option.type() == String.class) {
                    lines.add(line(command, owner, "--cluster=named"));
                }
            }
            if (!command.positionalParameters().isEmpty()
                    && !command.positionalParameters().getFirst().required()
                    && command.positionalParameters().getFirst().paramLabel().contains("CLUSTER")) {
                lines.add(line(command, command, "named"));
            }
        }
        return lines.stream();
    }

    private static CommandOutput tamada(String... arguments) {
        var bytes = new ByteArrayOutputStream();
        var stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var writer = new PrintWriter(stream, true, StandardCharsets.UTF_8);
        InputStream in = System.in;
        PrintStream err = System.err;
        System.setIn(InputStream.nullInputStream());
        System.setErr(stream);
        try {
            CommandLine line = CommandLines.forArguments(arguments).setOut(writer).setErr(writer);
            return new CommandOutput(
                    line.execute(arguments), bytes.toString(StandardCharsets.UTF_8));
        } finally {
            System.setIn(in);
            System.setErr(err);
        }
    }

    /// A command that ignores the option, or falls back to a default, cannot name the file.
    @ParameterizedTest
    @MethodSource("linesWithFile")
    void failsIfTheNamedFileIsMissing(String line) {
        String file = directory.resolve("missing.yml").toString();

        CommandOutput output = tamada(line.replace("=FILE", " " + file).split(" ", -1));

        assertThat(output.text()).contains(file);
        assertThat(output.code()).as(output.text()).isEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("linesWithCluster")
    void leavesTheConfiguredClusterAloneIfAnotherIsNamed(String line) {
        WRONG_REQUESTS.clear();
        String keys = ETCD.ctl("get", "--prefix", "/service/wrong/");

        CommandOutput output =
                tamada(("-c " + directory.resolve("node.yml") + " " + line).split(" ", -1));

        assertThat(WRONG_REQUESTS).isEmpty();
        assertThat(ETCD.ctl("get", "--prefix", "/service/wrong/")).isEqualTo(keys);
        assertThat(output.text().replace("expected wrong,", ""))
                .doesNotContain(WRONG, "Usage:", "Exception");
    }

    /// Shows that the other test would notice a command that uses the configured cluster.
    @Test
    void usesTheConfiguredClusterIfNoneIsNamed() {
        WRONG_REQUESTS.clear();
        String file = directory.resolve("node.yml").toString();

        assertThat(tamada("-c", file, "rotate", "show", "superuser").text()).contains(WRONG);
        assertThat(tamada("-c", file, "expand", "pooling").code()).isEqualTo(1);
        assertThat(WRONG_REQUESTS).isNotEmpty();
    }
}
