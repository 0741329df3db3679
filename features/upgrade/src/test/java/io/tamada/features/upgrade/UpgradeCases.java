package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.PairCase;
import io.tamada.features.operations.model.OperationState;
import java.util.List;
import java.util.function.Function;

/// The operations of an upgrade in place in the tests of all pairs.
public final class UpgradeCases {
    public static final List<PairCase> ALL =
            List.of(
                    of(UpgradeCheckOperation.KIND, UpgradeCases::check),
                    of(InPlaceUpgradeOperation.KIND, UpgradeCases::upgrade),
                    of(UpgradeConfirmOperation.KIND, UpgradeCases::confirmation),
                    of(UpgradeRollbackOperation.KIND, UpgradeCases::rollback));

    private UpgradeCases() {}

    private static PairCase of(String kind, Function<UpgradeModel, PairCase.PreparedCase> setup) {
        return new PairCase(
                kind,
                PairCase.SetupPhase.VERSION,
                cluster -> setup.apply(cluster.part(UpgradeModel.class, UpgradeModel::new)));
    }

    private static PairCase.PreparedCase check(UpgradeModel model) {
        return new PairCase.PreparedCase(
                model.check(),
                operation -> {
                    assertThat(model.nodes())
                            .as("the trial cluster is removed")
                            .allMatch(node -> node.owner == null);
                    assertThat(operation.result()).doesNotContain("cannot be upgraded");
                });
    }

    private static PairCase.PreparedCase upgrade(UpgradeModel model) {
        return new PairCase.PreparedCase(
                model.upgrade(),
                operation -> model.assertEnded(operation, UpgradeModel.OLD, UpgradeModel.NEW));
    }

    private static PairCase.PreparedCase confirmation(UpgradeModel model) {
        return new PairCase.PreparedCase(
                model.upgraded().confirmation(),
                operation -> {
                    assertThat(operation.state()).isEqualTo(OperationState.SUCCEEDED);
                    assertThat(model.nodes())
                            .as("the kept data is deleted")
                            .allMatch(node -> node.kept == null);
                });
    }

    private static PairCase.PreparedCase rollback(UpgradeModel model) {
        return new PairCase.PreparedCase(
                model.upgraded().rollback(),
                operation -> model.assertEnded(operation, UpgradeModel.NEW, UpgradeModel.OLD));
    }
}
