package io.tamada.features.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.rest.api.ApiJson;
import java.time.Instant;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/// A request for an operation in a [ModelCluster].
///
/// @param kinds returns a new instance of the kind for a member's agent.
public record ModelRequest<M extends OperationModel>(
        M model, Function<ModelMember, OperationKind> kinds, JsonNode parameters) {

    /// @param parameters a JSON object, or the record that it represents.
    public static <M extends OperationModel> ModelRequest<M> of(
            M model, Function<ModelMember, OperationKind> kinds, Object parameters) {
        return new ModelRequest<>(model, kinds, ApiJson.MAPPER.valueToTree(parameters));
    }

    public OperationKind kind() {
        return kinds.apply(model.runners().getFirst());
    }

    public PlanResult plan() {
        String refusal = model.refusal();
        return refusal == null
                ? kind().plan(parameters, model.cluster().view())
                : new PlanResult.NotPossible(refusal);
    }

    /// Plans the operation, which must be possible. It is not stored in etcd, so it takes no part
    /// in admission, and moves only when the test says so.
    public ModelRun<M> start(String id) {
        PlanResult plan = plan();
        assertThat(plan).isInstanceOf(PlanResult.Planned.class);
        return start(id, (PlanResult.Planned) plan);
    }

    ModelRun<M> start(String id, PlanResult.Planned plan) {
        return new ModelRun<>(
                model,
                kinds,
                DurableOperation.planned(
                        id, kind().name(), "test", parameters, plan.steps(), Instant.EPOCH));
    }

    /// Runs the operation, which must succeed, to prepare the cluster for another one.
    public void complete(String id) {
        try {
            DurableOperation operation = start(id).finish();
            assertThat(operation.state()).as("%s", operation).isEqualTo(OperationState.SUCCEEDED);
        } catch (InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }
}
