package io.tamada.chaos.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Clusters;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.TestSignal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A cluster whose commands for backups a test runs as an operator would.
public final class BackedUpCluster {

    public static final Duration TIMEOUT = Duration.ofMinutes(4);
    public static final String PASSPHRASE = "correct horse $taple 'battery'";

    /// @param output the standard output and the standard error.
    public record CommandOutcome(int code, String output) {}

    private static final AtomicInteger COMMANDS = new AtomicInteger();

    private final TestCluster cluster;
    private Path files;
    private @Nullable TestS3 s3;

    private BackedUpCluster(TestCluster cluster) {
        this.cluster = cluster;
        this.files = cluster.directory().resolve("repository");
    }

    /// Returns a plan with `archive_mode` on, as in a new cluster, and without automatic proofs.
    public static ClusterPlan plan(int nodes) {
        return ClusterPlan.threeNodes()
                .withNodes(nodes)
                .withTimes(10, 1, 4)
                .withParameter("archive_mode", "'on'")
                .withParameter("archive_command", "'true'")
                .withDcs("tamada", "{backup: {proof_interval: 0}}");
    }

    /// Starts a cluster that has no repository yet. Its nodes have a secret file.
    public static BackedUpCluster start(Clusters clusters, ClusterPlan plan) {
        return start(clusters.planned(plan));
    }

    /// Starts a cluster whose backups will read from a standby. That needs an API password.
    static BackedUpCluster startWithStandbyPort(Clusters clusters, ClusterPlan plan, int port) {
        TestCluster cluster =
                clusters.planned(
                        plan.withDcs(
                                "tamada",
                                "{backup: {proof_interval: 0, from_standby: true, standby_port: %d}}"
                                        .formatted(port)));
        String section = "restapi:\n  authentication: {username: api, password: api-secret}\n";
        cluster.nodes()
                .forEach(node -> node.editConfig(text -> text.replace("restapi:\n", section)));
        return start(cluster);
    }

    /// Starts a planned cluster, which the caller closes.
    public static BackedUpCluster start(TestCluster cluster) {
        var started = new BackedUpCluster(cluster);
        try {
            Files.writeString(started.secretFile(), "the secret of this cluster\n");
            Files.createDirectory(started.files);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        Launched.giveToPostgres(started.secretFile());
        Launched.giveToPostgres(started.files);
        cluster.nodes().forEach(started::addSecretFile);
        cluster.start().awaitOnePrimaryAndStreaming(cluster.nodes().size(), TestCluster.BOOTSTRAP);
        return started;
    }

    /// Names the secret file in the configuration of a node that has not been started.
    public void addSecretFile(TestNode node) {
        node.editConfig(text -> text + "tamada: {secret_file: %s}\n".formatted(secretFile()));
    }

    /// Makes the primary restore its proofs into this directory.
    public void useProofDirectory(Path directory) {
        TestNode node = primary();
        node.editConfig(text ->
                text.replace(
                        "tamada: {secret_file",
                        "tamada: {backup: {proof_directory: %s}, secret_file"
                                .formatted(directory)));
        node.agent().signal(TestSignal.HUP);
    }

    private Path secretFile() {
        return cluster.directory().resolve("secret");
    }

    /// Sets up backups to the directory [#files].
    public BackedUpCluster withDirectory() {
        succeed("backup", "setup", "--to", files.toString());
        return this;
    }

    /// Leaves all further backups to the test.
    BackedUpCluster withoutSchedules() {
        succeed(
                "edit-config",
                "--force",
                "-s",
                "tamada.backup.schedule=\"off\"",
                "-s",
                "tamada.backup.full_schedule=\"off\"");
        return this;
    }

    /// Starts an S3 server, and sets up encrypted backups to it.
    public BackedUpCluster withS3(String... options) {
        TestS3 server = new TestS3(cluster.directory());
        cluster.atEnd(server::close);
        s3 = server;
        files = server.files();
        List<String> arguments =
                new ArrayList<>(List.of("backup", "setup", "--to", TestS3.LOCATION));
        arguments.addAll(server.options());
        arguments.addAll(List.of(options));
        Launched command =
                launch(
                        Map.of(
                                "TAMADA_BACKUP_S3_KEY", TestS3.KEY,
                                "TAMADA_BACKUP_S3_SECRET", TestS3.SECRET,
                                "TAMADA_BACKUP_PASSPHRASE", PASSPHRASE),
                        arguments);
        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
        return this;
    }

    public TestCluster cluster() {
        return cluster;
    }

    public TestS3 s3() {
        return Objects.requireNonNull(s3);
    }

    /// Returns the directory that holds the files of the repository.
    public Path files() {
        return files;
    }

    /// Waits until a node is the primary, and returns it.
    public TestNode primary() {
        return Await.value(
                "a primary",
                TIMEOUT,
                () ->
                        cluster.nodes().stream()
                                .filter(node -> node.rest("/primary").status() == 200)
                                .findFirst()
                                .<Await.Seen<TestNode>>map(Await.Seen.Yes::new)
                                .orElseGet(() -> new Await.Seen.NotYet<>("there is none")));
    }

    /// Starts `tamada` with the file of the first node, and returns at once.
    public Launched launch(Map<String, String> variables, List<String> arguments) {
        List<String> line = new ArrayList<>();
        line.add(AgentProgram.launcher().toString());
        line.addAll(List.of("-c", cluster.nodes().getFirst().configFile().toString()));
        line.addAll(arguments);
        Path log = cluster.directory().resolve("command-" + COMMANDS.incrementAndGet() + ".log");
        return Launched.start(Launched.As.CALLER, cluster.directory(), log, variables, line);
    }

    public CommandOutcome run(String... arguments) {
        Launched command = launch(Map.of(), List.of(arguments));
        return new CommandOutcome(command.exitWithin(TIMEOUT), command.output());
    }

    /// Runs a command that must succeed, and returns its output.
    public String succeed(String... arguments) {
        CommandOutcome outcome = run(arguments);
        assertThat(outcome.code()).as(outcome.output()).isZero();
        return outcome.output();
    }

    /// Waits until the primary has archived every complete segment in the first repository. The
    /// agent's report can be older than the last segment, so this asks the server.
    public void awaitEmptyBacklog() {
        int port = primary().postgresPort();
        String waiting = "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";
        Await.until(
                "the archiving of all segments",
                TIMEOUT,
                () -> Sql.peek(port, waiting).equals("0"),
                this::events);
    }

    /// Reads the primary's `/v1/backups` until a fresh listing fulfills the condition.
    public JsonNode awaitOverview(String what, Predicate<JsonNode> condition) {
        return Await.value(
                what,
                TIMEOUT,
                () -> {
                    long askedNanos = System.nanoTime();
                    JsonNode overview = primary().rest("/v1/backups?max_age=0").json();
                    while (!overview.path("current").asBoolean(true)) {
                        var age =
                                BigDecimal.valueOf((System.nanoTime() - askedNanos) / 1_000_000, 3);
                        overview = primary().rest("/v1/backups?max_age=" + age).json();
                    }
                    if (overview.has("current") && condition.test(overview)) {
                        return new Await.Seen.Yes<>(overview);
                    }
                    // Each listing starts several processes.
                    Await.pause(Duration.ofMillis(500));
                    return new Await.Seen.NotYet<>(overview.toString());
                });
    }

    /// Waits until the recovery window has begun, which it does within a second after a backup.
    void awaitWindowStart() {
        String from =
                awaitOverview("a window", it -> it.findValue("from") != null)
                        .findValue("from")
                        .asString("");
        Await.until(
                "the window",
                TIMEOUT,
                () -> Instant.now().isAfter(Instant.parse(from)),
                () -> from);
    }

    /// Waits until the cluster has recorded an event of this kind.
    public void awaitEvent(String kind) {
        Await.until(
                "the event " + kind,
                TIMEOUT,
                () -> events().contains("\"" + kind + "\""),
                this::events);
    }

    /// Returns the cluster's events as they are stored in etcd.
    public String events() {
        return cluster.etcd().value("/service/" + cluster.scope() + ".tamada-events");
    }
}
