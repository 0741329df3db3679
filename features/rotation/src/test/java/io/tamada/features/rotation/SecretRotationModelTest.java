package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.Secret;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(SecretRotationPlan.class)
class SecretRotationModelTest extends OperationContract<SecretModel> {

    private static final Secret PREVIOUS = SecretModel.CONFIGURED;

    private final SecretRotationPlan plan;

    SecretRotationModelTest(SecretRotationPlan plan) {
        this.plan = plan;
    }

    @Override
    protected ModelRun<SecretModel> start() {
        var model = new SecretModel(new ModelCluster("a", "b", "c"));
        if (plan != SecretRotationPlan.START) {
            model.announce();
        }
        return model.request(plan).start("1");
    }

    @Override
    protected void assertApplied(ModelRun<SecretModel> run) {
        SecretModel model = run.model();
        RotationCases.assertApplied(model, plan);
        assertThat(model.nodes).allMatch(node -> node.etcdRestarts == 1);
    }

    @Override
    protected void assertUndone(ModelRun<SecretModel> run) throws InterruptedException {
        SecretModel model = run.model();
        model.cluster.settle();
        assertThat(model.agents.events).isEmpty();
        if (plan != SecretRotationPlan.START) {
            RotationCases.assertAnnounced(model);
            return;
        }
        assertThat(model.nodes).allMatch(node -> node.trusts().equals(Set.of(PREVIOUS)));
        // The undo action restarts no etcd member. That is left to tamada rotate secret --cancel.
        if (model.entry != null) {
            assertThat(model.request(SecretRotationPlan.CANCEL).start("2").finish().state())
                    .isEqualTo(OperationState.SUCCEEDED);
            RotationCases.assertCompleted(model, PREVIOUS);
        }
    }

    @Test
    void onlyTheFinishRecordsAnEvent() throws InterruptedException {
        ModelRun<SecretModel> run = start();
        run.finish();
        assertThat(run.model().agents.events)
                .isEqualTo(
                        plan == SecretRotationPlan.FINISH
                                ? List.of(EventKind.SECRET_ROTATED)
                                : List.of());
    }
}
