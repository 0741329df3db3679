package io.tamada.features.upgrade;

import static io.tamada.features.upgrade.UpgradeModel.NEW;
import static io.tamada.features.upgrade.UpgradeModel.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(ints = {1, 2, 3})
class UpgradeRollbackOperationModelTest extends OperationContract<UpgradeModel> {

    private final int nodes;

    UpgradeRollbackOperationModelTest(int nodes) {
        this.nodes = nodes;
    }

    @Override
    protected ModelRun<UpgradeModel> start() {
        return UpgradeModel.upgraded(nodes).rollback().start("rollback");
    }

    @Override
    protected void assertApplied(ModelRun<UpgradeModel> run) {
        UpgradeModel model = run.model();
        UpgradeModel.assertEnded(run, OLD, OLD);
        assertThat(model.rehearsed).hasSize(1);
        assertThat(model.isLastWalArchived).isTrue();
        assertThat(model.hasWhole(model.node(1), NEW))
                .as("the former primary keeps the commits since the upgrade")
                .isTrue();
    }

    @Override
    protected void assertUndone(ModelRun<UpgradeModel> run) {
        UpgradeModel model = run.model();
        UpgradeModel.assertEnded(run, NEW, NEW);
        assertThat(model.nodes())
                .allMatch(node -> node.member.isRunning)
                .anyMatch(node -> model.hasWhole(node, OLD));
        assertThat(model.agents.events).isEmpty();
    }
}
