package io.tamada.features.backup.inplace;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.RestoreBarrier;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.FakeRepository;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.PlanResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InPlaceRestoreOperationModelTest extends OperationContract<RestoreModel> {

    private static final InPlaceRestoreRequest REQUEST = RestoreModel.REQUEST;

    private final ModelScenario<RestoreModel> scenario = new ModelScenario<>(this::start);

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    @Override
    protected ModelRun<RestoreModel> start() {
        return start(model(), "first");
    }

    @Override
    protected void assertApplied(ModelRun<RestoreModel> run) {
        assertSettled(run, true);
        FakeRepository repository = run.model().repository;
        FakeRepository.StoredBackup taken = repository.backups.getLast();
        assertThat(repository.backupsOf(run.operation())).containsExactly(taken);
        assertThat(taken.segment().timeline())
                .isEqualTo(run.model().cluster.view().restore().minimumTimeline().id());
        assertThat(repository.directories())
                .isEqualTo(repository.labels())
                .allSatisfy(repository::assertRestorable);
        assertThat(run.model().site(db1(run.model())).hasFiles("first")).isFalse();
        assertThat(run.model().events)
                .doesNotHaveDuplicates()
                .doesNotContain(EventKind.RESTORE_FAILED, EventKind.BACKUP_FAILED);
    }

    @Override
    protected void assertUndone(ModelRun<RestoreModel> run) {
        assertSettled(run, false);
        assertThat(run.model().repository.directories()).hasSize(5);
        assertThat(run.model().site(db1(run.model())).hasFiles("first")).isFalse();
        assertThat(run.model().events)
                .doesNotHaveDuplicates()
                .isSubsetOf(EventKind.RESTORE_STARTED, EventKind.RESTORE_FAILED);
    }

    private static ModelRun<RestoreModel> start(RestoreModel model, String id) {
        return model.request().start(id);
    }

    private RestoreModel model() {
        var backups = BackupClusterModel.of(directory);
        backups.addHistory();
        return new RestoreModel(backups);
    }

    private static ClusterConfig config(String fields) {
        String json =
                "{%s\"tamada\":{\"backup\":{\"repository\":\"/mnt/backup\"}}}".formatted(fields);
        return Objects.requireNonNull(ClusterConfigCodec.decode(Bytes.utf8(json), _ -> {}));
    }

    private static ModelMember db1(RestoreModel model) {
        return model.cluster.member("db1");
    }

    private static void assertSettled(ModelRun<RestoreModel> run, boolean isRestored) {
        RestoreModel model = run.model();
        DurableOperation operation = run.operation();
        model.cluster.settle();
        assertThat(operation.state().isFinished()).as(operation.toString()).isTrue();
        assertThat(operation.state() == OperationState.SUCCEEDED)
                .as(operation.toString())
                .isEqualTo(isRestored);
        model.assertServing(isRestored);
    }

    @Test
    void completesAndSaysHowToReturn() throws InterruptedException {
        scenario.undisturbed(run -> {
            assertSettled(run, true);
            assertThat(run.model().events)
                    .containsExactly(
                            EventKind.RESTORE_STARTED,
                            EventKind.RESTORE_COMPLETED,
                            EventKind.BACKUP_COMPLETED);
            assertThat(run.operation().result()).contains("on timeline 2").endsWith("--timeline 1");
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
    @Tag("slow")
    void completesOrIsUndoneIfTheLeaderComesBack() throws InterruptedException {
        scenario.afterEveryCrash(run -> {
            run.model().cluster.crash(db1(run.model()));
            assertSettled(run, run.finish().isPastPointOfNoReturn());
        });
    }

    @Test
    @Tag("slow")
    void neverReturnsToTheFormerDataAfterThePointOfNoReturn() throws InterruptedException {
        scenario.afterEveryCrash(run -> {
            RestoreModel model = run.model();
            boolean isTooLate = run.operation().isPastPointOfNoReturn();
            model.cluster.lose(db1(model));
            run.finish();
            if (isTooLate) {
                ModelMember primary = model.cluster.primary();
                assertThat(primary != null && !model.hasRestoredData(primary)).isFalse();
                db1(model).isUp = true;
                run.finish();
            }
            assertSettled(run, isTooLate);
        });
    }

    @Test
    void canBeRepeatedOnAStandbyIfTheRestoredLeaderIsLost() throws InterruptedException {
        var model = model();
        ModelRun<RestoreModel> first = start(model, "first");
        first.runUntil(DurableOperation::isPastPointOfNoReturn);
        model.cluster.lose(db1(model));
        assertThat(first.finish().problem()).contains("db1 is down", "--abandon");

        ModelRun<RestoreModel> second = start(model, "second");
        second.finish();
        assertSettled(second, true);
        assertThat(model.cluster.view().restore().minimumTimeline().id()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "backup, The backup is damaged",
        "archive, The repository is unreachable",
        "pause, The cluster is paused",
        "promotion, has been promoted"
    })
    void isUndoneAfterAFailure(String fault, String reason) throws InterruptedException {
        var model = model();
        model.isBackupDamaged = fault.equals("backup");
        model.isArchiveFailing = fault.equals("archive");
        ModelRun<RestoreModel> run = start(model, "first");
        run.move(6);
        if (fault.equals("pause")) {
            model.cluster.configure("{'pause': true}");
        } else if (fault.equals("promotion")) {
            model.cluster.put("timeline", "3");
        }
        run.finish();
        assertSettled(run, false);
        assertThat(run.operation().result()).contains(reason);
        assertThat(model.cluster.view().restore()).isEqualTo(RestoreBarrier.NONE);
        assertThat(model.events)
                .containsExactly(EventKind.RESTORE_STARTED, EventKind.RESTORE_FAILED);
    }

    @Test
    void refusesWhatItCannotDoSafely() {
        var model = model();
        ClusterView view = model.cluster.view();
        Member patroni = view.members().getLast().withIdentity(null);
        assertThat(
                        List.of(
                                view.withConfig(ClusterConfig.DEFAULTS),
                                view.withConfig(config("\"pause\":true,")),
                                view.withConfig(
                                        config("\"standby_cluster\":{\"host\":\"source\"},")),
                                view.withLeader(null),
                                view.withMembers(List.of(view.members().getFirst(), patroni))))
                .allMatch(it ->
                        InPlaceRestoreOperation.plan(REQUEST, RepositoryNumber.FIRST, it)
                                instanceof PlanResult.NotPossible);
        assertThat(
                        List.of(
                                new InPlaceRestoreRequest(null, null, null, null),
                                new InPlaceRestoreRequest("latest", null, null, null),
                                new InPlaceRestoreRequest("30m ago", null, null, null),
                                new InPlaceRestoreRequest("0/3000028", 0, null, null)))
                .allMatch(it ->
                        InPlaceRestoreOperation.plan(it, RepositoryNumber.FIRST, view)
                                instanceof PlanResult.InvalidParameters);
    }

    @Test
    void choosesATimelineThatNeitherEtcdNorTheArchiveKnows() {
        var model = model();
        Catalog catalog = new CatalogSketch().wal(1, 1, 2).failover(1, 4, 2).build();
        assertThat(InPlaceRules.unusedTimeline(model.cluster.view(), catalog).id()).isEqualTo(5);
        model.cluster.put("timeline", "7");
        assertThat(InPlaceRules.unusedTimeline(model.cluster.view(), catalog).id()).isEqualTo(8);
    }

    @Test
    void ignoresTheBarrierOfAnotherCluster() {
        var model = model();
        model.cluster.put(
                "tamada/restore", "{\"system\":\"7450000000000000002\",\"minimum_timeline\":9}");
        assertThat(model.cluster.view().restore().excludes(Timeline.FIRST)).isFalse();
    }
}
