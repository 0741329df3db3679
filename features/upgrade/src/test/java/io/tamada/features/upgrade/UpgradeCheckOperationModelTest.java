package io.tamada.features.upgrade;

import static io.tamada.features.upgrade.UpgradeModel.NEW;
import static io.tamada.features.upgrade.UpgradeModel.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(booleans = {true, false})
class UpgradeCheckOperationModelTest extends OperationContract<UpgradeModel> {

    private final boolean isPossible;

    UpgradeCheckOperationModelTest(boolean isPossible) {
        this.isPossible = isPossible;
    }

    @Override
    protected ModelRun<UpgradeModel> start() {
        var model = new UpgradeModel(3);
        model.node(3).rejectsConfiguration = !isPossible;
        return model.check().start("check");
    }

    @Override
    protected void assertApplied(ModelRun<UpgradeModel> run) {
        assertUndone(run);
        assertThat(run.model().rehearsed).hasSize(3);
        if (isPossible) {
            assertThat(run.operation().result())
                    .isEqualTo("The cluster can be upgraded in place to PostgreSQL %d.", NEW);
        } else {
            assertThat(run.operation().result())
                    .contains("cannot be upgraded")
                    .containsOnlyOnce("configuration of db3");
        }
    }

    @Override
    protected void assertUndone(ModelRun<UpgradeModel> run) {
        UpgradeModel.assertEnded(run, OLD, OLD);
        assertThat(run.model().wasStopped || run.model().isPaused).isFalse();
        assertThat(run.model().agents.events).isEmpty();
    }
}
