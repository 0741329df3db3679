package io.tamada.features.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.RotatedSecret.SecretPhase;
import io.tamada.config.Secret;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.util.List;
import java.util.Objects;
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
        var model = new SecretModel();
        if (plan != SecretRotationPlan.START) {
            model.announce();
        }
        return model.start(plan);
    }

    @Override
    protected void assertApplied(ModelRun<SecretModel> run) {
        SecretModel model = run.model();
        switch (plan) {
            case START -> assertAnnounced(model);
            case FINISH -> assertCompleted(model, newSecret(model));
            case CANCEL -> assertCompleted(model, PREVIOUS);
        }
        assertThat(model.nodes).allMatch(node -> node.etcdRestarts == 1);
    }

    @Override
    protected void assertUndone(ModelRun<SecretModel> run) throws InterruptedException {
        SecretModel model = run.model();
        model.settle();
        assertThat(model.cluster.events).isEmpty();
        if (plan != SecretRotationPlan.START) {
            assertAnnounced(model);
            return;
        }
        assertThat(model.nodes).allMatch(node -> node.trusts().equals(Set.of(PREVIOUS)));
        // The undo action restarts no etcd member. That is left to tamada rotate secret --cancel.
        if (model.entry != null) {
            assertThat(model.start(SecretRotationPlan.CANCEL).finish().state())
                    .isEqualTo(OperationState.SUCCEEDED);
            assertCompleted(model, PREVIOUS);
        }
    }

    @Test
    void onlyTheFinishRecordsAnEvent() throws InterruptedException {
        ModelRun<SecretModel> run = start();
        run.finish();
        assertThat(run.model().cluster.events)
                .isEqualTo(
                        plan == SecretRotationPlan.FINISH
                                ? List.of(EventKind.SECRET_ROTATED)
                                : List.of());
    }

    private static Secret newSecret(SecretModel model) {
        assertThat(model.generated).hasSize(1);
        return model.generated.iterator().next();
    }

    private static void assertAnnounced(SecretModel model) {
        assertNodes(model, PREVIOUS, Set.of(PREVIOUS, newSecret(model)));
        assertThat(Objects.requireNonNull(model.entry).phase()).isEqualTo(SecretPhase.ANNOUNCED);
        assertThat(model.replacedDataKeys).isZero();
    }

    private static void assertCompleted(SecretModel model, Secret secret) {
        assertNodes(model, secret, Set.of(secret));
        assertThat(model.entry).isNull();
        assertThat(model.replacedDataKeys).isOne();
    }

    private static void assertNodes(SecretModel model, Secret current, Set<Secret> trusted) {
        for (SecretModel.SecretNode node : model.nodes) {
            assertThat(node.current()).as("the secret of %s", node.name).isEqualTo(current);
            assertThat(node.trusts()).as("the CAs of %s", node.name).isEqualTo(trusted);
            assertThat(node.etcdTrusts).as("the CAs of etcd on %s", node.name).isEqualTo(trusted);
        }
    }
}
