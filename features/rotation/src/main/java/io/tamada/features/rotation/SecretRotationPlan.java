package io.tamada.features.rotation;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The three requests that make up a rotation of the cluster secret, and their steps.
enum SecretRotationPlan {
    START,
    FINISH,
    CANCEL;

    static final String KIND = "rotate-secret";
    static final String ANNOUNCE = "announce";
    static final String CONFIRM = "confirm";
    static final String SWITCH = "switch";
    static final String RETIRE = "retire";
    static final String WITHDRAW = "withdraw";
    static final String RESTART_ETCD = "restart-etcd";
    static final String COMPLETE = "complete";

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

    /// The parameters of the operation.
    ///
    /// @param action `start`, `finish` or `cancel`. The default is `start`.
    record SecretRotationRequest(@Nullable String action) {}

    static PlanResult plan(JsonNode parameters) {
        return OperationParameters.plan(
                parameters,
                SecretRotationRequest.class,
                request -> {
                    SecretRotationPlan plan = named(request);
                    return plan == null
                            ? new PlanResult.InvalidParameters(
                                    "action: found other text, expected start, finish or cancel")
                            : plan.planned();
                });
    }

    static SecretRotationPlan of(DurableOperation operation) {
        return Objects.requireNonNull(
                named(OperationParameters.of(operation, SecretRotationRequest.class)));
    }

    /// Returns null if the request names another action.
    private static @Nullable SecretRotationPlan named(SecretRotationRequest request) {
        String action = Objects.requireNonNullElse(request.action(), "start");
        return Stream.of(values())
                .filter(plan -> plan.name().equalsIgnoreCase(action))
                .findFirst()
                .orElse(null);
    }

    JsonNode parameters() {
        return ApiJson.MAPPER.createObjectNode().put("action", name().toLowerCase(Locale.ROOT));
    }

    /// The operation claims the servers, because it needs every node to stay up. Only the start
    /// claims the secret, so that nothing keeps a rotation from being finished or cancelled.
    PlanResult.Planned planned() {
        return new PlanResult.Planned(
                steps(),
                this == START
                        ? ResourceClaims.replacing(ClusterResource.SERVERS, ClusterResource.SECRET)
                        : ResourceClaims.replacing(ClusterResource.SERVERS),
                List.of());
    }

    private List<OperationStep> steps() {
        return switch (this) {
            case START ->
                    List.of(
                            step(ANNOUNCE, "Send the new secret to all nodes"),
                            step(RESTART_ETCD, "Make etcd trust both CAs, one member at a time"));
            case FINISH ->
                    List.of(
                            step(CONFIRM, "Check that all nodes have the new secret"),
                            step(RESTART_ETCD, "Check that etcd trusts both CAs"),
                            step(SWITCH, "Present certificates of the new CA")
                                    .withIrreversible(true),
                            step(RETIRE, "Stop trusting the previous CA"),
                            step(
                                    RESTART_ETCD,
                                    "Make etcd trust only the new CA, one member at a time"),
                            step(COMPLETE, "Encrypt the secret store with a new key"));
            case CANCEL ->
                    List.of(
                            step(WITHDRAW, "Stop trusting the new CA").withIrreversible(true),
                            step(
                                    RESTART_ETCD,
                                    "Make etcd trust only the previous CA, one member at a time"),
                            step(COMPLETE, "Remove the new secret from the secret store"));
        };
    }

    private static OperationStep step(String action, String description) {
        return OperationStep.of(action, "", description, STEP_TIMEOUT);
    }

    String summary() {
        return switch (this) {
            case START ->
                    "The nodes trust the previous and the new CA. The previous secret is valid until you run tamada rotate secret --finish.";
            case FINISH ->
                    "The cluster secret has been replaced, and the previous one is no longer valid.";
            case CANCEL -> "The rotation has been canceled, and the cluster secret is unchanged.";
        };
    }
}
