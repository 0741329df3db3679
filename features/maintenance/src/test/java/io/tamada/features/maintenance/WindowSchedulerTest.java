package io.tamada.features.maintenance;

import static io.tamada.core.cluster.EventKind.MAINTENANCE_COMPLETED;
import static io.tamada.core.cluster.EventKind.MAINTENANCE_FAILED;
import static io.tamada.core.cluster.EventKind.MAINTENANCE_SKIPPED;
import static io.tamada.core.cluster.EventKind.MAINTENANCE_STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.CollationVersions;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowSchedulerTest {

    private static final MaintenanceWindow WINDOW =
            new MaintenanceWindow(
                    DayOfWeek.SUNDAY, LocalTime.of(3, 0), Duration.ofHours(2), ZoneOffset.UTC);

    private final ClusterScene scene = new ClusterScene();
    private final FakeCluster cluster = new FakeCluster();
    private final List<DurableOperation> operations = new ArrayList<>();
    private final Map<String, WindowScheduler> schedulers = new HashMap<>();
    private List<String> replaced = List.of("a", "b");
    private @Nullable String collationChange;
    private @Nullable String updating;
    private @Nullable ProblemException refusal;
    private Instant now = Instant.parse("2027-01-03T03:00:00Z");

    @BeforeEach
    void connect() {
        cluster.view = () -> scene.view;
        cluster.handler =
                (member, _) -> {
                    String name = member.name().value();
                    return FakeCluster.ok(
                            new ServerBinaries(
                                    name,
                                    replaced.contains(name) ? List.of("/bin/postgres") : List.of(),
                                    collationChange,
                                    null,
                                    name.equals(updating)));
                };
    }

    @Test
    void restartsTheAffectedMembersOnlyInTheWindow() throws UnavailableException {
        now = now.minusSeconds(1);
        tick();
        assertThat(operations).isEmpty();

        now = now.plusSeconds(1);
        tick();

        assertThat(operations).hasSize(1);
        assertThat(operations.getFirst().parameters().path("members")).hasToString("[\"a\",\"b\"]");
        assertThat(cluster.events).containsExactly(MAINTENANCE_STARTED);
    }

    @Test
    void doesNothingWithoutReplacedBinaries() throws UnavailableException {
        replaced = List.of();
        tick();
        now = now.plus(WINDOW.duration());
        tick();

        assertThat(operations).isEmpty();
        assertThat(cluster.events).isEmpty();
    }

    @Test
    void theNextLeaderReportsTheResultEvenAfterTheWindow() throws UnavailableException {
        tick();
        scene.elect("b");
        now = now.plus(WINDOW.duration());
        tick();
        finish(OperationState.SUCCEEDED);
        tick();

        assertThat(cluster.events).containsExactly(MAINTENANCE_STARTED, MAINTENANCE_COMPLETED);
    }

    @Test
    void aFailedRestartIsRepeatedOnlyInTheNextWindow() throws UnavailableException {
        tick();
        finish(OperationState.FAILED);
        tick();
        assertThat(operations).hasSize(1);
        assertThat(cluster.events).containsExactly(MAINTENANCE_STARTED, MAINTENANCE_FAILED);

        now = now.plus(Duration.ofDays(7));
        tick();
        assertThat(operations).hasSize(2);
    }

    @Test
    void aRestartThatTheFormerLeaderDidNotRecordIsNotRepeated() throws UnavailableException {
        start(Map.of());
        finish(OperationState.FAILED);
        tick();

        assertThat(operations).hasSize(1);
        assertThat(cluster.events).containsExactly(MAINTENANCE_STARTED, MAINTENANCE_FAILED);
    }

    @Test
    void startsWhenTheClusterHasRecovered() throws UnavailableException {
        var healthy = scene.view;
        scene.disconnect("c");
        tick();
        scene.view = healthy;
        tick();

        assertThat(cluster.events).containsExactly(MAINTENANCE_STARTED);
    }

    @ParameterizedTest
    @CsvSource({
        "pause, The cluster is paused",
        "unhealthy, c is not healthy",
        "absent, The agent of d is down",
        "unreachable, The REST API of c is not responding",
        "operation, (backup) is active",
        "updating, Packages are being installed on c",
        "library, because the C library changes",
        "differing, c has other collation versions",
        "refused, A switchover is scheduled"
    })
    void anObstacleSkipsTheWindowWithOneEvent(String obstacle, String reason)
            throws UnavailableException {
        var usual = cluster.handler;
        switch (obstacle) {
            case "pause" ->
                    scene.view = scene.view.withConfig(ClusterConfig.DEFAULTS.withPause(true));
            case "unhealthy" -> scene.disconnect("c");
            case "absent" ->
                    scene.view =
                            scene.view.withStatus(
                                    scene.view.status().withRetainSlots(List.of("d")));
            case "unreachable" ->
                    cluster.handler =
                            (member, request) ->
                                    member.name().value().equals("c")
                                            ? new WebRequests.WebResult.NoResponse("timeout")
                                            : usual.respond(member, request);
            case "operation" ->
                    operations.add(
                            DurableOperation.planned(
                                    "1",
                                    "backup",
                                    "schedule",
                                    ApiJson.parse("{}"),
                                    List.of(),
                                    now));
            case "updating" -> updating = "c";
            case "library" -> collationChange = "the C library changes from 2.36 to 2.41";
            case "differing" -> {
                scene.change("a", it -> it.withCollations(new CollationVersions("2.36", null)));
                scene.change("c", it -> it.withCollations(new CollationVersions("2.41", null)));
            }
            default -> refusal = new ProblemException(409, "operation_not_possible", reason);
        }
        tick();
        assertThat(cluster.events).isEmpty();
        now = now.plus(WINDOW.duration());
        tick();

        assertThat(cluster.events).containsExactly(MAINTENANCE_SKIPPED);
        assertThat(
                        Objects.requireNonNull(WindowScheduler.record(cluster.access("a")).find())
                                .message())
                .contains(reason);
        assertThat(operations).noneMatch(it -> it.actor().equals(WindowScheduler.ACTOR));
    }

    /// Runs each member's scheduler several times, because none may repeat an action.
    private void tick() throws UnavailableException {
        for (String name : List.of("a", "b", "c", "a", "b", "c", "a", "b", "c")) {
            schedulers
                    .computeIfAbsent(
                            name,
                            _ ->
                                    new WindowScheduler(
                                            cluster.access(name), () -> operations, this::start))
                    .tick(WINDOW, now);
        }
    }

    private String start(Map<String, Object> parameters) {
        if (refusal != null) {
            throw refusal;
        }
        String id = "restart" + operations.size();
        operations.add(
                DurableOperation.planned(
                        id,
                        "rolling-restart",
                        WindowScheduler.ACTOR,
                        ApiJson.MAPPER.valueToTree(parameters),
                        List.of(),
                        now));
        return id;
    }

    private void finish(OperationState state) {
        operations.replaceAll(it -> it.withState(state));
    }
}
