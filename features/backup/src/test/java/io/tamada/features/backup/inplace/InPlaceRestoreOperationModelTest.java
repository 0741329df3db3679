package io.tamada.features.backup.inplace;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Timeline;
import io.tamada.features.backup.FakeRepository;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.ApiJson;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InPlaceRestoreOperationModelTest extends OperationContract<RestoreModel> {

    private static final InPlaceRestoreRequest REQUEST =
            new InPlaceRestoreRequest("2027-01-31T14:30:00Z", null, null, null);

    private final ModelScenario<RestoreModel> scenario = new ModelScenario<>(this::start);

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    @Override
    protected ModelRun<RestoreModel> start() {
        return start(new RestoreModel(directory), "first");
    }

    @Override
    protected void assertApplied(ModelRun<RestoreModel> run) {
        assertSettled(run, true);
        FakeRepository repository = run.model().repository;
        FakeRepository.StoredBackup taken = repository.backups.getLast();
        assertThat(repository.backupsOf(run.operation())).containsExactly(taken);
        assertThat(taken.segment().timeline())
                .isEqualTo(run.model().view().restore().minimumTimeline().id());
        assertThat(repository.directories())
                .isEqualTo(repository.labels())
                .allSatisfy(repository::assertRestorable);
        assertThat(run.model().db1.hasFiles("first")).isFalse();
        assertThat(run.model().events)
                .doesNotHaveDuplicates()
                .doesNotContain(EventKind.RESTORE_FAILED, EventKind.BACKUP_FAILED);
    }

    @Override
    protected void assertUndone(ModelRun<RestoreModel> run) {
        assertSettled(run, false);
        assertThat(run.model().repository.directories()).hasSize(5);
        assertThat(run.model().db1.hasFiles("first")).isFalse();
        assertThat(run.model().events)
                .doesNotHaveDuplicates()
                .isSubsetOf(EventKind.RESTORE_STARTED, EventKind.RESTORE_FAILED);
    }

    private static ModelRun<RestoreModel> start(RestoreModel model, String id) {
        return ModelRun.start(model, id, ApiJson.MAPPER.valueToTree(REQUEST));
    }

    private static void assertSettled(ModelRun<RestoreModel> run, boolean isRestored) {
        RestoreModel model = run.model();
        DurableOperation operation = run.operation();
        model.runLoops();
        model.runLoops();
        assertThat(operation.state().isFinished()).as(operation.toString()).isTrue();
        assertThat(operation.state() == OperationState.SUCCEEDED)
                .as(operation.toString())
                .isEqualTo(isRestored);
        assertThat(model.view().restore().stoppedBy()).isNull();
        assertThat(model.running())
                .allMatch(node -> node.isRunning && node.hasRestoredData == isRestored)
                .filteredOn(node -> node.isPrimary)
                .hasSize(1);
    }

    @Test
    void completesAndSaysHowToReturn() throws InterruptedException {
        scenario.undisturbed(
                run -> {
                    assertSettled(run, true);
                    assertThat(run.model().events)
                            .containsExactly(
                                    EventKind.RESTORE_STARTED,
                                    EventKind.RESTORE_COMPLETED,
                                    EventKind.BACKUP_COMPLETED);
                    assertThat(run.operation().result())
                            .contains("on timeline 2")
                            .endsWith("--timeline 1");
                });
    }

    @Test
    void succeedsWithoutTheBackupIfThatFails() throws InterruptedException {
        ModelRun<RestoreModel> run = start();
        run.model().repository.failing = "backup"::equals;

        assertThat(run.finish().steps().getLast().message())
                .contains("No backup was taken", "Connection refused");
        assertSettled(run, true);
        assertThat(run.model().events).endsWith(EventKind.BACKUP_FAILED);
    }

    @Test
    void completesOrIsUndoneIfTheLeaderComesBack() throws InterruptedException {
        scenario.afterEveryCrash(
                run -> {
                    run.model().killLeader(false);
                    assertSettled(run, run.finish().isPastPointOfNoReturn());
                });
    }

    @Test
    void neverReturnsToTheFormerDataAfterThePointOfNoReturn() throws InterruptedException {
        scenario.afterEveryCrash(
                run -> {
                    RestoreModel model = run.model();
                    boolean isTooLate = run.operation().isPastPointOfNoReturn();
                    model.killLeader(true);
                    run.finish();
                    if (isTooLate) {
                        assertThat(model.db2.isPrimary && !model.db2.hasRestoredData).isFalse();
                        model.db1.isUp = true;
                        run.finish();
                    }
                    assertSettled(run, isTooLate);
                });
    }

    @Test
    void canBeRepeatedOnAStandbyIfTheRestoredLeaderIsLost() throws InterruptedException {
        var cluster = new RestoreModel(directory);
        ModelRun<RestoreModel> first = start(cluster, "first");
        first.runUntil(DurableOperation::isPastPointOfNoReturn);
        cluster.killLeader(true);
        assertThat(first.finish().problem()).contains("db1 is down", "--abandon");

        ModelRun<RestoreModel> second = start(cluster, "second");
        second.finish();
        assertSettled(second, true);
        assertThat(cluster.view().restore().minimumTimeline().id()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "backup, The backup is damaged",
        "archive, The repository is unreachable",
        "pause, The cluster is paused",
        "promotion, has been promoted"
    })
    void isUndoneAfterAFailure(String fault, String reason) throws InterruptedException {
        var cluster = new RestoreModel(directory);
        cluster.isBackupDamaged = fault.equals("backup");
        cluster.isArchiveFailing = fault.equals("archive");
        ModelRun<RestoreModel> run = start(cluster, "first");
        run.move(6);
        if (fault.equals("pause")) {
            cluster.config = RestoreModel.config("\"pause\":true,");
        } else if (fault.equals("promotion")) {
            cluster.put("timeline", "3");
        }
        run.finish();
        assertSettled(run, false);
        assertThat(run.operation().result()).contains(reason);
        assertThat(cluster.view().restore()).isEqualTo(RestoreBarrier.NONE);
        assertThat(cluster.events)
                .containsExactly(EventKind.RESTORE_STARTED, EventKind.RESTORE_FAILED);
    }

    @Test
    void refusesWhatItCannotDoSafely() {
        var cluster = new RestoreModel(directory);
        ClusterView view = cluster.view();
        Member patroni = view.members().getLast().withIdentity(null);
        assertThat(
                        List.of(
                                view.withConfig(ClusterConfig.DEFAULTS),
                                view.withConfig(RestoreModel.config("\"pause\":true,")),
                                view.withConfig(
                                        RestoreModel.config(
                                                "\"standby_cluster\":{\"host\":\"source\"},")),
                                view.withLeader(null),
                                view.withMembers(List.of(view.members().getFirst(), patroni))))
                .allMatch(
                        it ->
                                InPlaceRestoreOperation.plan(REQUEST, RepositoryNumber.FIRST, it)
                                        instanceof PlanResult.NotPossible);
        assertThat(
                        List.of(
                                new InPlaceRestoreRequest(null, null, null, null),
                                new InPlaceRestoreRequest("latest", null, null, null),
                                new InPlaceRestoreRequest("30m ago", null, null, null),
                                new InPlaceRestoreRequest("0/3000028", 0, null, null)))
                .allMatch(
                        it ->
                                InPlaceRestoreOperation.plan(it, RepositoryNumber.FIRST, view)
                                        instanceof PlanResult.InvalidParameters);
    }

    @Test
    void choosesATimelineThatNeitherEtcdNorTheArchiveKnows() {
        var cluster = new RestoreModel(directory);
        Catalog catalog = new CatalogSketch().wal(1, 1, 2).failover(1, 4, 2).build();
        assertThat(InPlaceRules.unusedTimeline(cluster.view(), catalog).id()).isEqualTo(5);
        cluster.put("timeline", "7");
        assertThat(InPlaceRules.unusedTimeline(cluster.view(), catalog).id()).isEqualTo(8);
    }

    @Test
    void ignoresTheBarrierOfAnotherCluster() {
        var cluster = new RestoreModel(directory);
        cluster.put(
                "tamada/restore", "{\"system\":\"7450000000000000002\",\"minimum_timeline\":9}");
        assertThat(cluster.view().restore().excludes(Timeline.FIRST)).isFalse();
    }
}
