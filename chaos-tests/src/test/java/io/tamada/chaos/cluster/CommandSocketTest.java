package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.chaos.cluster.SetupNodes.Result;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/// Runs commands inside the agent of a real node, and in processes of their own.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class CommandSocketTest {

    private static final int NOT_ANSWERED = 75;

    /// Java cannot start with this option, so a command that works was answered without it.
    private static final String WITHOUT_JAVA = "JAVA_TOOL_OPTIONS=-XX:+NoSuchOption ";

    /// The agent does not have this variable, so it runs no command for this caller.
    private static final String WITHOUT_AGENT = "PATRONI_LOG_LEVEL=INFO ";

    private static final String LIST = "tamada -c db1.yml list";

    private final SetupNodes nodes = new SetupNodes();
    private String build = "";

    @BeforeAll
    void start() throws IOException {
        var _ = nodes.first("");
        nodes.tamada(1, "db create shop");
        Path program = AgentProgram.launcher().resolveSibling("target/dist").toRealPath();
        build = String.valueOf(program.getFileName());
        // Every user can run this copy.
        nodes.run("install -m 755 '%s/libexec/tamada-client' .".formatted(program));
    }

    @AfterAll
    void close() throws IOException {
        nodes.close();
    }

    @Test
    void bothPathsPrintTheSameAndExitWithTheSameCode() {
        for (String line :
                List.of(
                        LIST,
                        "tamada status -e -f json -c ./db1.yml",
                        "PATRONICTL_CONFIG_FILE=$PWD/db1.yml tamada list --site nowhere",
                        "TZ=Asia/Tokyo COLUMNS=40 tamada -c db1.yml why",
                        "tamada -c db1.yml why nobödy",
                        "tamada -c db1.yml db url shop",
                        "tamada db url shop --for jdbc --read-only -c db1.yml",
                        "tamada -c db1.yml db url shop -f env --ca-file /etc/ca.pem",
                        "tamada -c db1.yml db url missing",
                        LIST + " >/dev/full")) {
            String marked = "{ %s; } 2>errors; code=$?; sed 's/^/stderr: /' errors; exit $code";
            assertThat(inAgent(marked.formatted(line)))
                    .as(line)
                    .isEqualTo(
                            nodes.attempt(
                                    "export " + WITHOUT_AGENT + ";" + marked.formatted(line)));
        }
        assertThat(inAgent(LIST).output()).contains("db1", "Leader");
        assertThat(nodes.run(WITHOUT_JAVA + "tamada --version"))
                .isEqualTo(nodes.run("tamada list --version"));
        assertThat(nodes.agentLog(1)).doesNotContain("switched to the etcd endpoint");
    }

    @Test
    void theAuditLogNamesTheCaller() {
        inAgent("SUDO_USER=alice tamada -c db1.yml db url shop --direct");
        nodes.run(WITHOUT_AGENT + "SUDO_USER=bob tamada -c db1.yml db url shop --direct");

        List<String> log = nodes.tamada(1, "access audit --format jsonl").lines().toList();
        assertThat(entryOf("alice", log)).isEqualTo(entryOf("bob", log)).contains("succeeded");
    }

    /// Returns the user's latest entry, without what differs between two runs.
    private static String entryOf(String user, List<String> log) {
        JsonNode entry =
                ApiJson.parse(
                        log.stream()
                                .filter(it -> it.contains(user + "@") && it.contains("succeeded"))
                                .findFirst()
                                .orElseThrow());
        return entry.propertyStream()
                .filter(field -> !List.of("id", "time").contains(field.getKey()))
                .toList()
                .toString()
                .replace(user, "USER");
    }

    @Test
    void whatDependsOnTheCallerIsLeftToTheCaller() {
        nodes.run("cp db1.yml copy.yml");
        for (String arguments :
                List.of(
                        "-c db1.yml list --timestamp",
                        "-c db1.yml list --watch 1",
                        "-c db1.yml list other",
                        "-c db1.yml list -d 127.0.0.1:1",
                        "-c db1.yml list --config-file=copy.yml",
                        "-c copy.yml list",
                        "-c db1.yml why --help",
                        "-c db1.yml why --no-such-option",
                        "-c db1.yml why --member ''",
                        "-c db1.yml db url shop --cluster other",
                        "-c db1.yml db list")) {
            assertNotAnswered(client(arguments));
        }
        assertNotAnswered(WITHOUT_AGENT + client("-c db1.yml list"));
        assertNotAnswered("DCS_URL=127.0.0.1:1 " + client("-c db1.yml list"));
        assertNotAnswered("./tamada-client 1 another-build -c db1.yml list");
        assertThat(nodes.run("cat db1.yml | tamada -c /dev/stdin list").output()).contains("db1");
    }

    @Test
    void anotherUserGetsNoPasswordEvenIfTheFilesAreOpen() {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can change users");
        String url = client("-c db1.yml db url shop");
        String files = " db1.yml '%s' '%s'".formatted(socket().getParent(), socket());
        assertThat(inAgent("runuser -u postgres -- " + url).output()).contains("postgresql://");
        assertNotAnswered("runuser -u nobody -- " + url);

        nodes.run("chmod o+rwx" + files);
        try {
            assertNotAnswered("runuser -u nobody -- " + url);
        } finally {
            nodes.run("chmod o-rwx" + files);
        }
    }

    @Test
    void manyCallersAndOneThatStallsDoNotHarmTheAgent() throws IOException {
        long agent = nodes.agentPid(1);
        String table = inAgent(LIST).output();

        nodes.run(
                "for n in $(seq 100); do { %s; echo $?; } >caller$n 2>&1 & done; wait"
                        .formatted(client("-c db1.yml list")));
        for (int caller = 1; caller <= 100; caller++) {
            assertThat(Files.readString(nodes.place.resolve("caller" + caller)))
                    .isIn(table + "0\n", NOT_ANSWERED + "\n");
        }

        inAgent(LIST);
        try (var stalled = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
            assertThat(Channels.newInputStream(stalled).read()).isEqualTo('b');
            assertThat(inAgent(LIST).output()).isEqualTo(table);
        }
        assertThat(nodes.agentPid(1)).isEqualTo(agent);
    }

    @Test
    void aLargeResponseOfEtcdIsLeftToTheCaller() {
        String table = inAgent(LIST).output();
        String etcdctl =
                ("etcdctl --cacert '%1$s/tls/authority.pem' --cert '%1$s/tls/node.pem' --key '%1$s/tls/node.pem'"
                                + " --endpoints https://$(sed -n 's/^ *- //p' '%1$s/etcd3.yml') ")
                        .formatted(socket().resolveSibling("node"));
        nodes.run("head -c 600000 /dev/zero | tr '\\0' x | " + etcdctl + "put /service/main/large");
        try {
            assertThat(nodes.attempt(client("-c db1.yml list")))
                    .isEqualTo(new Result(NOT_ANSWERED, ""));
            assertThat(nodes.run(LIST).output()).isEqualTo(table);
        } finally {
            nodes.run(etcdctl + "del /service/main/large");
        }
    }

    @Test
    void commandsWorkWhileTheAgentIsFrozenOrDead() {
        inAgent(LIST);
        long agent = nodes.agentPid(1);
        long init = ProcessHandle.of(agent).flatMap(ProcessHandle::parent).orElseThrow().pid();
        try {
            // The init process would start another agent at once.
            TestSignal.STOP.to(init);
            for (TestSignal signal : List.of(TestSignal.STOP, TestSignal.KILL)) {
                signal.to(agent);
                assertThat(nodes.attempt("timeout 1 " + client("-c db1.yml list")))
                        .isEqualTo(new Result(NOT_ANSWERED, ""));
                assertThat(nodes.run(LIST).output()).contains("db1", "Leader");
            }
        } finally {
            TestSignal.KILL.to(agent);
            TestSignal.CONT.to(init);
        }
        nodes.await(WITHOUT_JAVA + "tamada -c db1.yml why | grep -q L610");
    }

    /// On a busy machine, the agent may need more time for a command than it is allowed.
    private Result inAgent(String line) {
        return Await.value(
                "the agent to run " + line,
                Duration.ofMinutes(1),
                () -> {
                    Result result = nodes.attempt("export " + WITHOUT_JAVA + ";" + line);
                    return result.code() == NOT_ANSWERED || result.output().contains("NoSuchOption")
                            ? new Await.Seen.NotYet<>(result.output())
                            : new Await.Seen.Yes<>(result);
                });
    }

    /// The agent is first shown to be available, so that it is not merely busy.
    private void assertNotAnswered(String line) {
        inAgent(LIST);
        assertThat(nodes.attempt(line)).as(line).isEqualTo(new Result(NOT_ANSWERED, ""));
    }

    private String client(String arguments) {
        return "./tamada-client 1 %s %s".formatted(build, arguments);
    }

    private Path socket() {
        return Path.of(nodes.data(1) + ".tamada", "commands.sock");
    }
}
