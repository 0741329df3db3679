package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.config.DcsSettings;
import io.tamada.config.DcsSettings.DcsSettingsResult;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.etcd.EtcdServer;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.operations.command.NoWaitOption;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `tamada operation` and `tamada restart --rolling` against a real etcd without agents.
@Tag("slow")
@Isolated("a command replaces the log handlers of the whole process")
@Timeout(60)
class OperationCommandsTest {

    private static final String ID = "3f9a1c07";
    private static final AtomicInteger CLUSTERS = new AtomicInteger();
    private static final EtcdServer SERVER = EtcdServer.started();
    private static final EtcdConnection CONNECTION = EtcdConnection.open(SERVER.settings());

    private record CliRun(int code, String text) {

        void assertEnds(int expectedCode, String... parts) {
            assertThat(text).contains(parts).doesNotContain("\tat ");
            assertThat(code).as(text).isEqualTo(expectedCode);
        }
    }

    private final String scope = "shop" + CLUSTERS.incrementAndGet();
    private final OperationStore store =
            new OperationStore(
                    CONNECTION.kv(), new ClusterKeys("service", scope), InstantSource.system());
    private final Path config;

    OperationCommandsTest(@TempDir Path directory) throws IOException {
        config =
                Files.writeString(
                        directory.resolve("ctl.yml"),
                        "scope: %s\netcd3: {host: '%s'}\n".formatted(scope, SERVER.address()));
    }

    @AfterAll
    static void stopEtcd() {
        CONNECTION.close();
        SERVER.close();
    }

    private CliRun tamada(String arguments) {
        return tamada(arguments, new StringWriter());
    }

    /// Returns when the command is waiting for another operation, or has ended.
    private CompletableFuture<CliRun> queue(String arguments) throws InterruptedException {
        StringWriter text = new StringWriter();
        var command = CompletableFuture.supplyAsync(() -> tamada(arguments, text));
        while (!text.toString().contains("Waiting for operation") && !command.isDone()) {
            Thread.sleep(20);
        }
        return command;
    }

    private CliRun tamada(String arguments, StringWriter text) {
        PrintWriter writer = new PrintWriter(text, true);
        String line = arguments.replace("CLUSTER", scope) + " -c=" + config;
        int code = CommandLines.all().setOut(writer).setErr(writer).execute(line.split(" "));
        return new CliRun(code, text.toString());
    }

    private void put(String key, String value) {
        SERVER.ctl("put", "/service/%s/%s".formatted(scope, key), value);
    }

    private void putMember(String name, String role, String state) {
        put(
                "members/" + name,
                """
                {"api_url": "http://%s/patroni", "role": "%s", "state": "%s",
                 "replication_state": "streaming"}\
                """
                        .formatted(SERVER.address(), role, state));
    }

    private void putCluster() {
        put("leader", "a");
        putMember("a", "primary", "running");
        putMember("b", "replica", "running");
    }

    private void startOperation(boolean executed, boolean irreversible)
            throws OperationStoreException {
        OperationStep step =
                OperationStep.of("copy", "", "Copy the data", Duration.ofMinutes(1))
                        .withExecuted(executed)
                        .withIrreversible(irreversible);
        var parameters = ApiJson.MAPPER.createObjectNode();
        assertThat(
                        store.start(
                                DurableOperation.planned(
                                        ID,
                                        "backup",
                                        "ann",
                                        parameters,
                                        List.of(step),
                                        Instant.now()),
                                ResourceClaims.replacing(ClusterResource.SERVERS)))
                .isInstanceOf(OperationStore.StartResult.Created.class);
    }

    private void startOperation(String id, String kind, ResourceClaims claims)
            throws OperationStoreException {
        var parameters = ApiJson.MAPPER.createObjectNode();
        assertThat(
                        store.start(
                                DurableOperation.planned(
                                        id, kind, "ann", parameters, steps(""), Instant.now()),
                                claims))
                .isInstanceOf(OperationStore.StartResult.Created.class);
    }

    private static List<OperationStep> steps(String target) {
        return List.of(OperationStep.of("copy", target, "Copy the data", Duration.ofMinutes(1)));
    }

    private void startScheduledBackup() throws OperationStoreException {
        startOperation(
                ID, "backup", ResourceClaims.replacing(ClusterResource.REPOSITORY).asRoutine());
    }

    private OperationState state() throws OperationStoreException {
        return Objects.requireNonNull(store.find(ID)).operation().state();
    }

    @Test
    void listShowsTheOperationsInEachFormat() throws Exception {
        tamada("operation").assertEnds(0, "There are no operations.");
        tamada("operation list -f json").assertEnds(0, "[]");

        startOperation(false, false);

        tamada("operation list").assertEnds(0, ID, "backup", "running", "1/1", "ann");
        tamada("operation list CLUSTER -f tsv").assertEnds(0, ID + "\tbackup\trunning");
        tamada("operation list -f yaml").assertEnds(0, "kind: backup");
        assertThat(ApiJson.parse(tamada("operation list -f json").text()).at("/0/id").asString(""))
                .isEqualTo(ID);
        tamada("operation show CLUSTER 3F9A1C07").assertEnds(0, "Copy the data");
    }

    @Test
    void anOperationThatHasDoneNothingIsCancelledAtOnce() throws Exception {
        startOperation(false, false);
        tamada("operation wait --timeout 1ms " + ID).assertEnds(1, "has not finished");

        tamada("operation cancel " + ID).assertEnds(0, "was cancelled");

        assertThat(state()).isEqualTo(OperationState.CANCELLED);
        tamada("operation wait " + ID).assertEnds(1, "was cancelled");
    }

    @Test
    void cancelWithNoWaitLeavesTheUndoToTheAgents() throws Exception {
        startOperation(true, false);

        tamada("operation cancel --no-wait " + ID).assertEnds(0, "is being cancelled");

        assertThat(state()).isEqualTo(OperationState.CANCELLING);
    }

    @Test
    void afterThePointOfNoReturnAnOperationCanOnlyBeAbandoned() throws Exception {
        startOperation(true, true);
        tamada("operation cancel " + ID).assertEnds(1, "point of no return");
        assertThat(state()).isEqualTo(OperationState.RUNNING);

        tamada("operation cancel --abandon --force " + ID).assertEnds(0, "no longer active");

        assertThat(state()).isEqualTo(OperationState.FAILED);
        tamada("operation cancel " + ID).assertEnds(1, "already finished");
    }

    @Test
    void aRollingRestartWithNoWaitReturnsWhenAnAgentHasClaimedIt() throws Exception {
        putCluster();
        var command =
                CompletableFuture.supplyAsync(() -> tamada("restart --rolling --force --no-wait"));
        while (store.active().isEmpty() && !command.isDone()) {
            Thread.sleep(20);
        }
        assertThat(command).isNotDone();
        StoredOperation started = store.active().getFirst();

        assertThat(store.claim(started, "b", Duration.ofMinutes(1))).isNotNull();

        command.get().assertEnds(0, "3. Switch over from a", "Started operation " + started.id());
        tamada("restart --rolling --force").assertEnds(1, started.id(), "conflicts");
    }

    @Test
    void aQueuedBackupIsRefusedIfItsRegionWasDemotedMeanwhile() throws Exception {
        String dynamic =
                """
                {%s "tamada": {"backup": {"repository": "/backups"}, "region": {"id": "1",
                 "name": "east", "other": "west", "term": 1, "primary": "east", "handover": "%s"}}}\
                """;
        putCluster();
        put("config", dynamic.formatted("", ""));
        startScheduledBackup();
        var command = queue("backup create");

        put(
                "config",
                dynamic.formatted(
                        "\"standby_cluster\": {\"restore_command\": \"false\"},", "0a1b2c3d"));
        store.cancel(ID, "the demotion of this region");

        command.get()
                .assertEnds(1, "Waiting for operation " + ID, "A switch is moving the primary");
        assertThat(store.list()).hasSize(1);
    }

    @Test
    void anOperationStartsWithTheLatestPlanUnlessThatHasANewWarning() throws Exception {
        var claims = ResourceClaims.replacing(ClusterResource.DATA);
        var shown = new PlanResult.Planned(steps("a"), claims, List.of());
        var lossy = new PlanResult.Planned(steps("b"), claims, List.of("Commits will be lost."));
        var moved = new PlanResult.Planned(steps("b"), claims, List.of());
        var read = (DcsSettingsResult.Loaded) DcsSettings.read(config, null, Map.of());

        try (var client = new OperationClient(read.settings(), scope, _ -> {})) {
            assertThatThrownBy(() ->
                            client.run(
                                    "restore",
                                    Map.of(),
                                    shown,
                                    () -> lossy,
                                    new NoWaitOption(),
                                    true))
                    .hasMessageContaining("The cluster has changed");
            assertThat(store.list()).isEmpty();

            var command =
                    new FutureTask<>(() ->
                            client.run(
                                    "restore",
                                    Map.of(),
                                    shown,
                                    () -> moved,
                                    new NoWaitOption(),
                                    true));
            Thread.startVirtualThread(command);
            while (store.active().isEmpty() && !command.isDone()) {
                Thread.sleep(20);
            }
            StoredOperation started = store.active().getFirst();
            store.cancel(started.id(), "bob");

            assertThat(started.operation().steps()).isEqualTo(moved.steps());
            assertThatThrownBy(command::get).hasMessageContaining("was cancelled");
        }
    }

    @Test
    void nothingWaitsForABackupIfAnotherOperationRefusesItAnyway() throws Exception {
        putCluster();
        startScheduledBackup();
        startOperation("1", "import-database", ResourceClaims.NONE.needing(ClusterResource.DATA));

        var command = queue("upgrade run --to 18 --yes");
        store.cancel(ID, "bob");

        assertThat(command.get().text()).doesNotContain("Waiting for operation");
        assertThat(command.get().code()).isEqualTo(1);
    }

    @Test
    void theStateOfTheClusterCanPreventARollingRestart() throws Exception {
        putCluster();
        tamada("restart --rolling --force --pending").assertEnds(0, "No member has a pending");

        putMember("b", "replica", "stopped");
        put("config", "{\"pause\": true}");
        put("failover", "{\"leader\": \"a\", \"scheduled_at\": \"2999-01-01T00:00:00+00:00\"}");
        tamada("restart --rolling --force")
                .assertEnds(1, "is paused", "A switchover is scheduled", "b is not healthy");

        putMember("a", "primary", "stopped");
        tamada("restart --rolling --force").assertEnds(1, "no running leader");
        assertThat(store.list()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restart --rolling --force --any | --any cannot be used with --rolling",
                "restart --rolling --force --scheduled 2999-01-01T00:00 | --scheduled cannot",
                "restart --force --no-wait | only with --rolling",
                "restart --rolling --force CLUSTER z | expected one of a, b",
                "restart --rolling --force --pg-version new | expected a version",
                "restart --rolling --force --timeout soon | expected a positive time",
                "restart --rolling --force --wait 2h | limit of 60 minutes",
                "operation show | Missing required parameter",
                "operation show none | expected an ID",
                "operation wait none | expected an ID",
                "operation cancel none | expected an ID",
                "operation cancel none --abandon --force | expected an ID",
                "operation wait none --timeout soon | is not a time",
                "operation list -f xml | xml"
            })
    void badInputIsRefusedAndStartsNothing(String arguments, String message) throws Exception {
        if (arguments.startsWith("restart")) {
            putCluster();
        }
        tamada(arguments).assertEnds(2, message);
        assertThat(store.list()).isEmpty();
    }

    @Test
    void anOversizedIdIsNotQuotedInFull() {
        CliRun output = tamada("operation show " + "f".repeat(100_000));

        output.assertEnds(2, "expected an ID");
        assertThat(output.text()).hasSizeLessThan(200);
    }
}
