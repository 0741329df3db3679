package io.tamada.chaos.journeys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.chaos.JourneySteps;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.KeptLogs;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.command.ShellWord;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.JsonNode;

/// A journey on machines that `tamada setup` configures. After every step, the application must
/// commit, it must find every acknowledged row, and exactly one server must be a primary.
final class LabJourney implements AfterEachCallback {

    /// A shorter lease could expire while another journey keeps the processors busy.
    static final String TTL = "--ttl 10 ";

    static final String JOIN = "--join 192.0.2.11 ";
    static final String AGENT = "io.tamada.cli.Main";

    private final JourneySteps steps;
    private final Set<Integer> running = new TreeSet<>();
    private @Nullable MachineLab lab;
    private @Nullable JourneyApplication application;

    LabJourney(String name) {
        steps = new JourneySteps(name);
    }

    void createMachines(int count) throws IOException {
        createMachines(count, TestBinaries.POSTGRES);
    }

    void createMachines(int count, Path binaries) throws IOException {
        assumeTrue(
                "root".equals(System.getProperty("user.name")), "Network namespaces require root.");
        lab = new MachineLab(count, binaries);
        application = new JourneyApplication(lab);
    }

    MachineLab lab() {
        return Objects.requireNonNull(lab);
    }

    JourneyApplication application() {
        return Objects.requireNonNull(application);
    }

    // --- Steps ---

    /// Runs a step during which transactions may fail.
    void step(String name, Executable action) {
        run(
                name,
                () -> {
                    action.execute();
                    verify();
                });
    }

    /// Runs a step during which no transaction of the application may fail.
    void plannedStep(String name, Executable action) {
        run(
                name,
                () -> {
                    int before = application().failures().size();
                    action.execute();
                    verify();
                    assertThat(application().failures().stream().skip(before))
                            .as("the failed transactions")
                            .isEmpty();
                });
    }

    /// The message of a failure describes the nodes, because the kept logs may be out of reach.
    private void run(String name, Executable step) {
        try {
            steps.run(name, step);
        } catch (AssertionError failure) {
            String nodes = running.stream().map(this::describe).collect(Collectors.joining("\n"));
            throw new AssertionError(failure.getMessage() + "\n" + nodes, failure);
        }
    }

    private String describe(int node) {
        return lab().run(
                        node,
                        "ip -4 -br address show eth0; tail -vn 6 n%d/agent.log n%1$d/*/pooler/*/pgbouncer.log 2>/dev/null | cut -c1-200"
                                .formatted(node));
    }

    private void verify() {
        application().awaitCommit();
        application().assertNoRowIsLost();
        assertThat(primaries()).as("the servers that are not in recovery").hasSize(1);
    }

    // --- Machines ---

    /// Creates a node with these options of `tamada setup`.
    void setUp(int node, String options) {
        create(node, MachineLab.SETUP + options);
        lab().await("a primary", () -> !primaries().isEmpty());
    }

    /// Creates a node with the line of `tamada setup` that ends the output of another command.
    void setUpAsPrinted(int node, String output, String options) {
        create(node, MachineLab.printedSetup(output) + " " + options);
    }

    private void create(int node, String line) {
        running.add(node);
        lab().configure(node, line);
        lab().startAgent(node);
        lab().await("n%d to be ready".formatted(node), () -> lab().responds(node, "readiness"));
    }

    /// Creates the nodes from 1 to `count` and the database `shop`, and starts the application.
    void createCluster(int count, String options) throws IOException {
        setUp(1, TTL + options);
        for (int node = 2; node <= count; node++) {
            setUp(node, JOIN);
        }
        createShop();
    }

    void createShop() throws IOException {
        tamada("db create shop");
        tamada("db psql shop -- -Xc " + ShellWord.of(JourneyApplication.TABLE));
        connectApplication();
    }

    /// Gives the application the address that the cluster prints now.
    void connectApplication() throws IOException {
        application().connect(tamada("db url shop --for psycopg"), tamada("db url shop"));
    }

    /// The machine's packets are dropped from now on.
    void powerOff(int node) {
        var _ = lab().powerOff(node);
        running.remove(node);
    }

    void boot(int node) {
        lab().powerOn(node);
        lab().startAgent(node);
        running.add(node);
    }

    /// Returns a new directory that every node can use as a backup repository.
    Path newRepository(String name) throws IOException {
        Path directory = Files.createDirectory(lab().place().resolve(name));
        Launched.giveToPostgres(directory);
        return directory;
    }

    // --- The cluster ---

    /// Runs a command on the first running node, and returns its standard output.
    String tamada(String arguments) {
        return lab().tamada(running.iterator().next(), arguments);
    }

    /// Runs a command that must fail, and returns its message.
    String refusal(String arguments) {
        return lab().run(
                        running.iterator().next(),
                        "if tamada -c n%d/main.yml %s; then false; fi"
                                .formatted(running.iterator().next(), arguments));
    }

    /// Repeats a command until its output has the text, whatever its exit code is.
    void awaitOutput(String arguments, String text) {
        var _ =
                Await.value(
                        "\"%s\" in the output of tamada %s".formatted(text, arguments),
                        MachineLab.TIMEOUT,
                        () -> {
                            String output = tamada(arguments + " 2>&1 || true");
                            if (output.contains(text)) {
                                return new Await.Seen.Yes<>(output);
                            }
                            Await.pause(Duration.ofSeconds(1));
                            return new Await.Seen.NotYet<>(output);
                        });
    }

    /// Queries a server as the superuser, and returns an empty text if that fails.
    String peek(int node, String sql) {
        return lab().run(
                        node,
                        "PGCONNECT_TIMEOUT=5 setpriv --reuid=postgres psql -XAtq -h $PWD/n%d -d postgres -c %s 2>/dev/null || true"
                                .formatted(node, ShellWord.of(sql)));
    }

    private List<Integer> primaries() {
        return running.stream()
                .filter(node -> peek(node, "SELECT pg_is_in_recovery()").equals("f"))
                .toList();
    }

    int primary() {
        return Await.value(
                "one primary",
                MachineLab.TIMEOUT,
                () -> {
                    List<Integer> found = primaries();
                    return found.size() == 1
                            ? new Await.Seen.Yes<>(found.getFirst())
                            : new Await.Seen.NotYet<>(found.toString());
                });
    }

    /// Waits until the primary has this many streaming standbys, one of which is synchronous.
    void awaitStandbys(int count) {
        awaitCluster(
                "%d standbys".formatted(count),
                cluster ->
                        Collections.frequency(
                                                cluster.path("members").findValuesAsString("state"),
                                                "streaming")
                                        == count
                                && cluster.path("members").findValuesAsString("role").stream()
                                        .anyMatch(role -> role.endsWith("_standby")));
        int primary = primary();
        lab().await(
                        "%d connected standbys".formatted(count),
                        () ->
                                peek(
                                                primary,
                                                "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND application_name ~ '^n[0-9]$'")
                                        .equals(Integer.toString(count)));
    }

    /// Waits until etcd has three voting members that run, so that any one machine may fail.
    void awaitThreeVoters() {
        awaitCluster(
                "three voting etcd members",
                cluster ->
                        Collections.frequency(
                                        cluster.at("/membership/nodes").findValuesAsString("etcd"),
                                        "voter")
                                == 3);
        for (int node : running) {
            lab().await(
                            "etcd on n" + node,
                            () -> !lab().run(node, "ss -Hltn sport :2479").isBlank());
        }
    }

    void awaitCluster(String what, Predicate<JsonNode> holds) {
        var _ =
                Await.value(
                        what,
                        MachineLab.TIMEOUT,
                        () -> {
                            JsonNode cluster = ApiJson.parse(lab().get(primary(), "cluster"));
                            if (holds.test(cluster)) {
                                return new Await.Seen.Yes<>(cluster);
                            }
                            Await.pause(Duration.ofMillis(500));
                            return new Await.Seen.NotYet<>(cluster.toString());
                        });
    }

    /// Lets the primary's machine fail, and waits for its successor.
    ///
    /// @return the failed node.
    int losePrimary() {
        int former = primary();
        powerOff(former);
        assertThat(primary()).isNotEqualTo(former);
        return former;
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        if (lab != null) {
            try (MachineLab closing = lab) {
                if (context.getExecutionException().isPresent()) {
                    System.out.print(KeptLogs.copy(closing.place(), KeptLogs.directoryOf(context)));
                }
            }
        }
    }
}
