package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.ApiJson;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Creates a cluster while its source runs an operation of its own.
class SourceClaimsTest {

    private static final String NAME = "copy";

    private static final Map<String, ResourceClaims> CLAIMS =
            Map.of(
                    "restore",
                            ResourceClaims.replacing(
                                    ClusterResource.DATA,
                                    ClusterResource.SERVERS,
                                    ClusterResource.REPOSITORY),
                    "upgrade",
                            ResourceClaims.replacing(
                                    ClusterResource.DATA, ClusterResource.MAJOR_VERSION),
                    "rotation",
                            ResourceClaims.replacing(
                                    ClusterResource.SERVERS,
                                    ClusterResource.password("replication")),
                    "restart", ResourceClaims.replacing(ClusterResource.SERVERS),
                    "backup", ResourceClaims.replacing(ClusterResource.REPOSITORY).asRoutine(),
                    "import",
                            ResourceClaims.replacing(ClusterResource.database("sales"))
                                    .needing(ClusterResource.DATA));

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    private ModelRun<HostModel> start(CreationKind kind, String parameters) {
        var model = new HostModel(directory);
        model.add("live").withRepository().takeBackup();
        return model.start(
                LifecycleCases.creation(kind),
                "{'name': 'copy', 'nodes': 2, %s}".formatted(parameters));
    }

    private static void beginInSource(ModelRun<HostModel> run, String kind) {
        DurableOperation other =
                DurableOperation.planned(
                        "7",
                        kind,
                        "ann",
                        ApiJson.MAPPER.createObjectNode(),
                        List.of(OperationStep.of(kind, "", kind, Duration.ofMinutes(1))),
                        Instant.EPOCH);
        ResourceClaims held = Objects.requireNonNull(CLAIMS.get(kind));
        run.model().cluster("live").conflicts = wanted -> Admission.conflict(wanted, other, held);
    }

    private static void assertEnd(ModelRun<HostModel> run, boolean succeeds)
            throws InterruptedException {
        DurableOperation end = run.finish();
        assertThat(end.state())
                .as(end.result())
                .isEqualTo(succeeds ? OperationState.SUCCEEDED : OperationState.FAILED);
        if (succeeds) {
            run.model().assertRunning(NAME);
        } else {
            assertThat(end.result()).contains("tamada operation cancel 7 --cluster live");
            run.model().assertGone(NAME, HostModel.OPERATION_ID);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    FORK   | 'source': 'live'                               | restore  | false
                    FORK   | 'source': 'live'                               | upgrade  | false
                    FORK   | 'source': 'live'                               | rotation | true
                    FORK   | 'source': 'live'                               | backup   | true
                    FORK   | 'source': 'live'                               | import   | true
                    FORK   | 'source': 'live', 'at': '2027-01-01T00:00:00Z' | restore  | true
                    FORK   | 'source': 'live', 'at': '2027-01-01T00:00:00Z' | upgrade  | false
                    FOLLOW | 'source': 'live'                               | restore  | true
                    FOLLOW | 'source': 'live'                               | restart  | true
                    FOLLOW | 'source': 'live'                               | upgrade  | false
                    FOLLOW | 'source': 'live'                               | rotation | false
                    CREATE | 'identity_of': 'live'                          | restore  | true
                    CREATE | 'identity_of': 'live'                          | rotation | false
                    """)
    void anActiveOperationOfTheSourceRefusesOnlyWhatItWouldDamage(
            CreationKind kind, String parameters, String other, boolean succeeds)
            throws InterruptedException {
        ModelRun<HostModel> run = start(kind, parameters);
        beginInSource(run, other);

        assertEnd(run, succeeds);
    }

    @ParameterizedTest
    @CsvSource({"copy, false", "start, true"})
    void aLaterRestoreEndsAForkUnlessItsCopyIsComplete(String action, boolean succeeds)
            throws InterruptedException {
        ModelRun<HostModel> run = start(CreationKind.FORK, "'source': 'live'");
        run.runUntil(it -> Objects.requireNonNull(it.currentStep()).action().equals(action));
        beginInSource(run, "restore");

        assertEnd(run, succeeds);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    FORK   | 'source': 'live', 'at': '2027-01-01T00:00:00Z' | SUCCEEDED
                    FORK   | 'source': 'live'                               | RUNNING
                    FOLLOW | 'source': 'live'                               | RUNNING
                    """)
    void onlyAForkOfABackupProceedsIfTheOperationsOfTheSourceCannotBeRead(
            CreationKind kind, String parameters, OperationState expected)
            throws InterruptedException {
        ModelRun<HostModel> run = start(kind, parameters);
        run.model().cluster("live").areOperationsUnreadable = true;

        DurableOperation end = run.finish();

        assertThat(end.state()).as(end.result()).isEqualTo(expected);
        run.model().cluster("live").areOperationsUnreadable = false;
        assertEnd(run, true);
    }
}
