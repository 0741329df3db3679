package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.RotatedAccount;
import io.tamada.config.Secret;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.util.List;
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
        return ModelRun.start(
                new PasswordModel(account), "1", RotationOperation.parameters(account));
    }

    @Override
    protected void assertApplied(ModelRun<PasswordModel> run) {
        PasswordModel model = run.model();
        Secret password = model.nodes.getFirst().password();
        assertThat(model.distributed).containsExactlyInAnyOrder(PasswordModel.CONFIGURED, password);
        // A standby that has not replayed the change needs the superuser's previous password.
        List<Secret> known =
                account == RotatedAccount.SUPERUSER
                        ? List.of(password, PasswordModel.CONFIGURED)
                        : List.of(password);
        assertThat(model.nodes).allSatisfy(node -> assertThat(node.known()).isEqualTo(known));
        assertThat(model.rolePassword())
                .isEqualTo(account == RotatedAccount.API ? null : password.reveal());
        assertThat(model.roles)
                .as("the other role")
                .containsValue(PasswordModel.CONFIGURED.reveal());
    }

    @Override
    protected void assertUndone(ModelRun<PasswordModel> run) {
        PasswordModel model = run.model();
        model.settle();
        assertThat(model.nodes)
                .allSatisfy(
                        node -> assertThat(node.known()).containsExactly(PasswordModel.CONFIGURED));
        assertThat(model.roles.values()).containsOnly(PasswordModel.CONFIGURED.reveal());
        assertThat(model.cluster.events).isEmpty();
    }

    @Test
    void aNewLeaderFinishesTheRotation() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(
                        run -> {
                            run.model().failOver();
                            assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
                            assertApplied(run);
                        });
    }

    @Test
    void recordsAnEvent() throws InterruptedException {
        ModelRun<PasswordModel> run = start();
        run.finish();
        assertThat(run.model().cluster.events).containsExactly(EventKind.PASSWORD_ROTATED);
    }
}
