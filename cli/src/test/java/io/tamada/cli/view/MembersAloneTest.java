package io.tamada.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.cli.CommandLines;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Commands on a node from which no etcd is to be had.
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class MembersAloneTest {

    private static final String WHY =
            """
            {"decision": {"rule": "S120", "sentence": "the store does not answer",
                          "since": "2026-03-01T12:00:00.123456789Z"},
             "leads": false, "leader": "a", "store_failure": "refused",
             "leaders": [
               {"leader": "old", "timeline": 1,
                "began": {"at": "2026-03-01T10:00:00Z", "rule": "B440", "sentence": "first"},
                "ended": {"at": "2026-03-01T11:00:00Z", "rule": "R540", "sentence": "handing over"}},
               {"leader": "a", "timeline": 2,
                "began": {"at": "2026-03-01T11:00:01Z", "rule": "E710", "sentence": "won"}}]}\
            """;

    private static final String EVENTS =
            """
            [{"seq": 1, "time": "2026-03-01T12:00:00Z", "kind": "decision", "rule": "S120",
              "sentence": "the store does not answer"}]\
            """;

    private static final String CLUSTER =
            """
            {"membership": {"rule": {"code": "D030", "sentence": "etcd is unreachable"}, "nodes": [
              {"name": "a", "host": "h1", "etcd": "learner", "cannot_reach": 1},
              {"name": "b", "host": "h2", "etcd": "voter", "cannot_reach": 0}]}}\
            """;

    @TempDir Path directory;

    /// Bound but not listening, so that connections to it are refused.
    private final Socket refusing = new Socket();

    private String nodeSection = "";
    private boolean hasJoined = true;
    private final HttpServer server;
    private final StringWriter out = new StringWriter();
    private final StringWriter errors = new StringWriter();

    MembersAloneTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        answers("/cluster", CLUSTER);
        answers("/why", WHY);
        answers("/events", EVENTS);
        server.start();
    }

    private void answers(String path, String json) {
        byte[] answer = json.getBytes(StandardCharsets.UTF_8);
        server.createContext(
                path,
                exchange -> {
                    exchange.sendResponseHeaders(200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
    }

    @AfterEach
    void stop() throws IOException {
        refusing.close();
        server.stop(0);
    }

    private int run(String... arguments) throws IOException {
        Path file = directory.resolve("a.yml");
        int port = server.getAddress().getPort();
        Files.writeString(
                file,
                """
                scope: demo
                name: a
                etcd3: {hosts: "127.0.0.1:%d"}
                restapi: {listen: "127.0.0.1:%d", connect_address: "127.0.0.1:%d"}
                postgresql: {data_dir: %s/data, listen: "127.0.0.1:5499",
                             connect_address: "127.0.0.1:5499",
                             authentication: {superuser: {username: postgres},
                                              replication: {username: replicator}}}
                """
                                .formatted(refusing.getLocalPort(), port, port, directory)
                        + nodeSection);
        Path state = Files.createDirectories(directory.resolve("data.tamada"));
        Files.writeString(
                state.resolve("cluster.json"),
                """
                {"scope": "demo", "member": "a", "timeline": 2, "revision": 7,
                 "members": {"a": "http://127.0.0.1:%d/patroni", "b": "http://127.0.0.1:%d/patroni"},
                 "failsafe_mode": false, "ttl_ms": 30000}
                """
                        .formatted(port, refusing.getLocalPort()));
        if (!hasJoined) {
            Files.delete(state.resolve("cluster.json"));
        }
        CommandLine all = CommandLines.all();
        all.setOut(new PrintWriter(out, true));
        all.setErr(new PrintWriter(errors, true));
        String[] whole = new String[arguments.length + 2];
        whole[0] = "-c";
        whole[1] = file.toString();
        System.arraycopy(arguments, 0, whole, 2, arguments.length);
        return all.execute(whole);
    }

    @Test
    void whyIsAnsweredByTheMembersThatAnAgentHasRecorded() throws Exception {
        assertThat(run("why")).isZero();
        assertThat(out.toString())
                .startsWith("etcd is unreachable: ")
                .contains(
                        "The following information comes from the reachable members",
                        "a is the leader of demo (since 2026-03-01T11:00:01Z, on timeline 2).",
                        "S120: the store does not answer; it first made this decision at 2026-03-01T12:00:00.123Z",
                        "It cannot reach etcd: refused",
                        "The previous leader was old (from 2026-03-01T10:00:00Z",
                        "b: it is not responding (")
                .doesNotContain("  old: ", "recover-etcd");
    }

    @Test
    void eventsAreToldByTheMembersThatAnAgentHasRecorded() throws Exception {
        assertThat(run("events")).isZero();
        assertThat(out.toString()).contains("S120");
        assertThat(errors.toString())
                .contains("etcd is unreachable", "b is not responding", "events --file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "why", "membership", "doctor"})
    void aNodeWithManagedEtcdIsToldHowToRecoverTheMajority(String command) throws Exception {
        nodeSection = "tamada: {node: {secret: a-secret-for-this-test-only}}\n";
        Path node = Files.createDirectories(directory.resolve("data.tamada/node"));
        Files.writeString(node.resolve("node-id"), "n1");

        run(command);

        assertThat(out + "\n" + errors)
                .contains("no automatic failover", "powered off", "tamada node recover-etcd")
                .doesNotContain("tamada node remove b");
    }

    @Test
    void aNodeThatHasNeverJoinedIsNotToldToRecover() throws Exception {
        nodeSection = "tamada: {node: {secret: a-secret-for-this-test-only}}\n";
        hasJoined = false;
        Path node = Files.createDirectories(directory.resolve("data.tamada/node"));
        Files.writeString(node.resolve("node-id"), "n1");

        assertThat(run("list")).isOne();
        assertThat(errors.toString()).contains("has not joined").doesNotContain("recover-etcd");
    }

    @Test
    void membershipMarksTheNodeThatDoesNotAnswer() throws Exception {
        assertThat(run("membership")).isZero();
        assertThat(out.toString())
                .containsPattern("a .* learner .* cannot reach 1 node ")
                .containsPattern("b .* voter .* unreachable ");
    }
}
