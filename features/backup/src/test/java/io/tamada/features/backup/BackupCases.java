package io.tamada.features.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.create.BackupOperation;
import io.tamada.features.backup.create.BackupRequest;
import io.tamada.features.backup.create.DeleteOperation;
import io.tamada.features.backup.create.ExpireOperation;
import io.tamada.features.backup.inplace.InPlaceRestoreOperation;
import io.tamada.features.backup.inplace.RestoreModel;
import io.tamada.features.backup.proof.ProofModel;
import io.tamada.features.backup.proof.ProofOperation;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.setup.BackupSetupOperation;
import io.tamada.features.backup.setup.BackupSetupRequest;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelPart;
import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/// The operations of both backup repositories in the tests of all pairs.
public final class BackupCases {
    public static final List<PairCase> ALL =
            Stream.of(RepositoryNumber.values())
                    .flatMap(number ->
                            Stream.of(
                                    of(number, BackupSetupOperation.KIND, BackupCases::move),
                                    of(number, BackupOperation.KIND, BackupCases::backup),
                                    of(
                                            number,
                                            DeleteOperation.KIND,
                                            model ->
                                                    removal(
                                                            model,
                                                            RepositoryWiring::deleteOperation,
                                                            new DeleteOperation.DeleteRequest(
                                                                    BackupClusterModel.OLD))),
                                    of(
                                            number,
                                            ExpireOperation.KIND,
                                            model ->
                                                    removal(
                                                            model,
                                                            RepositoryWiring::expireOperation,
                                                            new ExpireOperation.ExpireRequest(
                                                                    null, false, null))),
                                    of(number, ProofOperation.KIND, BackupCases::proof),
                                    of(number, InPlaceRestoreOperation.KIND, BackupCases::restore)))
                    .toList();

    /// The models that the cases of one pair share.
    private static final class RepositoryModels implements ModelPart {
        private final Map<RepositoryNumber, BackupClusterModel> byNumber =
                new EnumMap<>(RepositoryNumber.class);

        RepositoryModels(ModelCluster cluster) {
            cluster.install(this);
        }
    }

    private BackupCases() {}

    private static PairCase of(
            RepositoryNumber number,
            String kind,
            Function<BackupClusterModel, PairCase.PreparedCase> setup) {
        return new PairCase(
                number.named(kind),
                PairCase.SetupPhase.BACKUPS,
                cluster ->
                        setup.apply(
                                cluster.part(RepositoryModels.class, RepositoryModels::new)
                                        .byNumber
                                        .computeIfAbsent(
                                                number,
                                                _ -> {
                                                    var model =
                                                            new BackupClusterModel(cluster, number);
                                                    model.addHistory();
                                                    model.releaseOldBackups(6);
                                                    return model;
                                                })));
    }

    private static PairCase.PreparedCase move(BackupClusterModel model) {
        String location = "/mnt/" + model.repositoryNumber.named("new");
        return new PairCase.PreparedCase(
                model.request(
                        RepositoryWiring::setupOperation,
                        BackupSetupRequest.of(Repository.directory(location), true, false)),
                operation -> {
                    boolean isMoved = PairCase.hasSucceeded(operation);
                    assertThat(model.repositoryInUse())
                            .isSameAs(isMoved ? model.repositoryAt(location) : model.repository);
                    assertThat(Objects.requireNonNull(model.repositoryInUse()).acceptsVersion())
                            .as("the repository accepts the WAL of the cluster")
                            .isTrue();
                    assertBackedUp(model.repositoryAt(location), operation);
                });
    }

    private static PairCase.PreparedCase backup(BackupClusterModel model) {
        return new PairCase.PreparedCase(
                model.request(
                        RepositoryWiring::backupOperation, new BackupRequest(false, false, null)),
                operation -> assertBackedUp(model.repository, operation));
    }

    private static void assertBackedUp(FakeRepository repository, DurableOperation operation) {
        if (PairCase.hasSucceeded(operation)) {
            assertThat(repository.backupsOf(operation))
                    .as("the backup")
                    .singleElement()
                    .satisfies(it -> repository.assertRestorable(it.label()));
        }
    }

    private static PairCase.PreparedCase removal(
            BackupClusterModel model,
            Function<RepositoryWiring, OperationKind> kind,
            Object parameters) {
        return new PairCase.PreparedCase(
                model.request(kind, parameters),
                operation -> {
                    assertThat(model.repository.labels())
                            .allSatisfy(model.repository::assertRestorable);
                    assertThat(
                                    model.repository.labels().contains(BackupClusterModel.OLD)
                                            && PairCase.hasSucceeded(operation))
                            .as("the backup is still there")
                            .isFalse();
                });
    }

    private static PairCase.PreparedCase proof(BackupClusterModel backups) {
        var model = new ProofModel(backups);
        return new PairCase.PreparedCase(model.request(), model::assertNoFalseResult);
    }

    private static PairCase.PreparedCase restore(BackupClusterModel backups) {
        var model = new RestoreModel(backups);
        return new PairCase.PreparedCase(
                model.request(),
                operation -> model.assertServing(PairCase.hasSucceeded(operation)));
    }
}
