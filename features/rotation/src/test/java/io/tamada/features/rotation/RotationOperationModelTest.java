package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.RotatedAccount;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(RotatedAccount.class)
class RotationOperationModelTest extends OperationContract<PasswordModel> {

    private final RotatedAccount account;

    RotationOperationModelTest(RotatedAccount account) {
        this.account = account;
    }

    @Override
    protected ModelRun<PasswordModel> start() {
        return new PasswordModel(new ModelCluster("a", "b", "c")).request(account).start("1");
    }

    @Override
    protected void assertApplied(ModelRun<PasswordModel> run) {
        PasswordModel model = run.model();
        RotationCases.assertRotated(model, account);
        assertThat(model.distributed)
                .containsExactlyInAnyOrder(
                        PasswordModel.CONFIGURED, model.nodes().getFirst().password(account));
        assertThat(Stream.of(RotatedAccount.values()).map(model::rolePassword))
                .as("the other role")
                .contains(PasswordModel.CONFIGURED);
    }

    @Override
    protected void assertUndone(ModelRun<PasswordModel> run) {
        PasswordModel model = run.model();
        model.cluster.settle();
        Stream.of(RotatedAccount.values()).forEach(it -> RotationCases.assertUnchanged(model, it));
        assertThat(model.agents.events).isEmpty();
    }

    @Test
    @Tag("slow")
    void aNewLeaderFinishesTheRotation() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(run -> {
                    ModelCluster cluster = run.model().cluster;
                    cluster.switchOver("b");
                    cluster.crash(cluster.member("a"));
                    assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
                    assertApplied(run);
                });
    }

    @Test
    void recordsAnEvent() throws InterruptedException {
        ModelRun<PasswordModel> run = start();
        run.finish();
        assertThat(run.model().agents.events).containsExactly(EventKind.PASSWORD_ROTATED);
    }
}
