package io.tamada.features.upgrade;

import static io.tamada.features.upgrade.UpgradeModel.NEW;
import static io.tamada.features.upgrade.UpgradeModel.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.PlanResult;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(booleans = {false, true})
class UpgradeConfirmOperationModelTest extends OperationContract<UpgradeModel> {

    private final boolean isKeeperDown;

    UpgradeConfirmOperationModelTest(boolean isKeeperDown) {
        this.isKeeperDown = isKeeperDown;
    }

    @Override
    protected ModelRun<UpgradeModel> start() {
        UpgradeModel model = UpgradeModel.upgraded(3);
        assertThat(model.node(2).kept).isNotNull();
        if (isKeeperDown) {
            model.cluster.lose(model.node(2).member);
        }
        return model.confirmation().start("confirmation");
    }

    @Override
    protected void assertApplied(ModelRun<UpgradeModel> run) {
        UpgradeModel model = run.model();
        if (isKeeperDown) {
            model.node(2).member.isUp = true;
            model.settle();
        }
        assertThat(model.nodes()).allMatch(node -> node.kept == null);
        UpgradeModel.assertEnded(run, NEW, NEW);
        assertThat(UpgradeRollbackOperation.plan(model.cluster.view()))
                .isInstanceOf(PlanResult.NotPossible.class);
    }

    @Override
    protected void assertUndone(ModelRun<UpgradeModel> run) {
        UpgradeModel model = run.model();
        UpgradeModel.assertEnded(run, NEW, NEW);
        assertThat(model.hasWhole(model.node(2), OLD)).isTrue();
        assertThat(UpgradeRollbackOperation.plan(model.cluster.view()))
                .isInstanceOf(PlanResult.Planned.class);
    }
}
