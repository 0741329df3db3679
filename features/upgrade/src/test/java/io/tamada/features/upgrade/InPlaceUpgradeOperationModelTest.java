package io.tamada.features.upgrade;

import static io.tamada.features.upgrade.UpgradeModel.NEW;
import static io.tamada.features.upgrade.UpgradeModel.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationStep;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(ints = {1, 2, 3})
class InPlaceUpgradeOperationModelTest extends OperationContract<UpgradeModel> {

    private final int nodes;

    InPlaceUpgradeOperationModelTest(int nodes) {
        this.nodes = nodes;
    }

    @Override
    protected ModelRun<UpgradeModel> start() {
        var model = new UpgradeModel(nodes);
        model.settle();
        return model.upgrade().start("upgrade");
    }

    @Override
    protected boolean givesUpAfterCrashIn(OperationStep step) {
        return step.action().equals("pg-upgrade");
    }

    @Override
    protected void assertApplied(ModelRun<UpgradeModel> run) {
        UpgradeModel.assertEnded(run, NEW, NEW);
        assertThat(run.model().rehearsed).hasSize(nodes);
        assertThat(run.model().nodes())
                .filteredOn(node -> node.kept != null)
                .singleElement()
                .satisfies(keeper ->
                        assertThat(run.operation().result())
                                .contains(keeper.name + " keeps the data"));
    }

    @Override
    protected void assertUndone(ModelRun<UpgradeModel> run) {
        UpgradeModel.assertEnded(run, OLD, OLD);
        assertThat(run.operation().result())
                .containsAnyOf("Cancelled by", "pg_upgrade was interrupted");
        assertThat(run.model().nodes())
                .allMatch(node ->
                        node.member.isRunning && node.upgraded == null && node.kept == null);
        assertThat(run.model().agents.events).isEmpty();
    }
}
