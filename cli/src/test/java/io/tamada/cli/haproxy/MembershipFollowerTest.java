package io.tamada.cli.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.haproxy.HaproxyConfig;
import io.tamada.haproxy.HaproxyRuntime;
import io.tamada.haproxy.ProxyBackend;
import io.tamada.haproxy.ProxyMember;
import io.tamada.haproxy.ProxySettings;
import io.tamada.haproxy.ProxySlots;
import io.tamada.haproxy.RuntimeResponse;
import io.tamada.haproxy.ServerState;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `haproxy-config --follow` with a real HAProxy and simulated REST APIs.
@Timeout(120)
final class MembershipFollowerTest {

    @TempDir Path directory;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final Agent one = new Agent("db1");
    private final Agent two = new Agent("db2");
    private final Agent three = new Agent("db3");
    private @Nullable Process haproxy;

    /// A REST API that answers `GET /cluster`. Its port also stands in for PostgreSQL's.
    private final class Agent {

        private final String name;
        private final HttpServer server;
        private final int port;
        private volatile String cluster = "";

        Agent(String name) throws IOException {
            this.name = name;
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            port = server.getAddress().getPort();
            server.createContext(
                    "/cluster",
                    exchange -> {
                        try (exchange) {
                            exchange.sendResponseHeaders(200, 0);
                            exchange.getResponseBody()
                                    .write(cluster.getBytes(StandardCharsets.UTF_8));
                        }
                    });
            server.start();
            resources.add(() -> server.stop(0));
        }

        /// The first of the members is the leader.
        void reports(String scope, int timeline, Agent... members) {
            String list =
                    Stream.of(members)
                            .map(agent -> agent.json(agent.equals(members[0]), timeline))
                            .collect(Collectors.joining(","));
            cluster = "{\"scope\": \"%s\", \"members\": [%s]}".formatted(scope, list);
        }

        private String json(boolean leads, int timeline) {
            return """
            {"name": "%s", "role": "%s", "timeline": %d, "host": "localhost", "port": %d,
             "api_url": "http://localhost:%4$d/patroni"}\
            """
                    .formatted(name, leads ? "leader" : "replica", timeline, port);
        }
    }

    MembershipFollowerTest() throws IOException {}

    @BeforeEach
    void startWithOneMemberAndTwoSlots() throws Exception {
        var listen =
                new ProxySettings.ProxyListen(
                        "127.0.0.1", FreePorts.next(), FreePorts.next(), FreePorts.next());
        Files.writeString(
                file(),
                HaproxyConfig.render(
                        ProxySettings.defaults()
                                .withListen(listen)
                                .withSlots(2)
                                .withMaxConnections(77)
                                .withRuntimeSocket(directory.resolve("admin.sock")),
                        ProxySlots.of(
                                List.of(new ProxyMember("db1", "127.0.0.1", one.port, one.port)),
                                2)));
        one.reports("main", 1, one);
        startHaproxy();
    }

    @AfterEach
    void stopEverything() throws Exception {
        stopHaproxy();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private Path file() {
        return directory.resolve("haproxy.cfg");
    }

    private HaproxyRuntime runtime() {
        return new HaproxyRuntime(directory.resolve("admin.sock"), Duration.ofSeconds(10));
    }

    private void startHaproxy() throws Exception {
        String program =
                Files.isExecutable(Path.of("/usr/sbin/haproxy")) ? "/usr/sbin/haproxy" : "haproxy";
        Path output = directory.resolve("haproxy.log");
        Process started =
                new ProcessBuilder(program, "-db", "-f", file().toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        haproxy = started;
        while (runtime().send("show info") instanceof RuntimeResponse.Failed) {
            assertThat(started.waitFor(Duration.ofMillis(20)))
                    .as(Files.readString(output))
                    .isFalse();
        }
    }

    private void stopHaproxy() throws InterruptedException {
        if (haproxy != null) {
            haproxy.destroyForcibly().waitFor();
        }
    }

    /// A follower that is configured with the first member only.
    private MembershipFollower follower() throws IOException {
        List<URI> seeds = List.of(URI.create("http://127.0.0.1:" + one.port));
        ClusterPoller poller = new ClusterPoller(null);
        return new MembershipFollower(
                seeds,
                poller,
                new ProxyUpdater(
                        runtime(), file(), "echo >>'" + directory.resolve("reloads") + "'"),
                MembersFile.nextTo(file(), seeds),
                log::add);
    }

    private List<Integer> servedPorts() throws IOException {
        return runtime().servers().stream()
                .filter(server -> server.backend() == ProxyBackend.PRIMARY)
                .filter(server -> server.admission() == ServerState.AdminState.READY)
                .map(ServerState::port)
                .toList();
    }

    @Test
    void aNewMemberIsAddedWithoutAReloadAndSurvivesARestartOfHaproxy() throws Exception {
        one.reports("main", 1, one, two);

        follower().cycle(Duration.ZERO);

        assertThat(servedPorts()).containsExactly(one.port, two.port);
        stopHaproxy();
        startHaproxy();
        assertThat(servedPorts()).containsExactly(one.port, two.port);
        assertThat(file()).content().contains("maxconn 77");
        assertThat(directory.resolve("reloads")).doesNotExist();
    }

    @Test
    void afterARebootTheClusterIsFoundAlthoughTheConfiguredMemberIsGone() throws Exception {
        one.reports("main", 1, one, two);
        follower().cycle(Duration.ZERO);
        stopHaproxy();
        one.server.stop(0);
        two.reports("main", 2, two, three);

        MembershipFollower restarted = follower();
        restarted.cycle(Duration.ZERO);
        restarted.cycle(KnownMembers.REMOVAL_DELAY);
        startHaproxy();

        assertThat(servedPorts()).containsExactlyInAnyOrder(two.port, three.port);
        assertThat(log).filteredOn(line -> line.startsWith("cannot update the running")).hasSize(1);
    }

    @Test
    void neitherAnIsolatedFormerLeaderNorAnotherClusterChangesTheServers() throws Exception {
        one.reports("main", 1, one, two);
        MembershipFollower follower = follower();
        follower.cycle(Duration.ZERO);

        one.reports("main", 1, one);
        two.reports("main", 2, two);
        follower.cycle(Duration.ofMinutes(1));
        follower.cycle(Duration.ofMinutes(2));
        assertThat(servedPorts()).containsExactly(two.port);

        one.reports("other", 9, one, three);
        two.server.stop(0);
        follower.cycle(Duration.ofMinutes(3));
        follower.cycle(Duration.ofMinutes(4));
        assertThat(servedPorts()).containsExactly(two.port);
        assertThat(log).anyMatch(line -> line.contains("belongs to cluster other"));
    }

    @Test
    void tooFewSlotsCauseOneReloadEvenIfItHasNoEffect() throws Exception {
        one.reports("main", 1, one, two, three);
        MembershipFollower follower = follower();

        follower.cycle(Duration.ZERO);
        follower.cycle(Duration.ofMinutes(5));

        assertThat(Files.readAllLines(directory.resolve("reloads"))).hasSize(1);
        assertThat(log.getLast()).startsWith("HAProxy must be reloaded");
        stopHaproxy();
        startHaproxy();
        assertThat(servedPorts()).containsExactly(one.port, two.port, three.port);
    }

    @Test
    void aFileThatWasNotGeneratedIsRefusedAndLeftUnchanged() throws Exception {
        String own = "listen postgres\n    server db1 10.0.0.1:5432\n";
        Files.writeString(file(), own);
        StringWriter errors = new StringWriter();

        int code =
                new CommandLine(new HaproxyConfigCommand())
                        .setErr(new PrintWriter(errors))
                        .execute(
                                "--follow",
                                "--from=http://127.0.0.1:" + one.port,
                                "--config-file=" + file(),
                                "--runtime-socket=" + directory.resolve("admin.sock"));

        assertThat(code).isEqualTo(2);
        assertThat(errors.toString()).contains(file() + ": found no backend 'primary'");
        assertThat(file()).hasContent(own);
    }
}
