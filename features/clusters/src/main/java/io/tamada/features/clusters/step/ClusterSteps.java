package io.tamada.features.clusters.step;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepMove;
import io.tamada.platform.dependency.ClusterResource;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the steps of all operations on dedicated clusters have in common.
public final class ClusterSteps {

    /// The action that starts the nodes of a new cluster. Several kinds of operation have it.
    public static final String START_NODES = "start";

    private ClusterSteps() {}

    public static String nameOf(DurableOperation operation) {
        return operation.parameters().path("name").asString("");
    }

    /// Returns the claims of an operation that creates, changes or removes these clusters.
    public static ResourceClaims claimsOn(@Nullable String... names) {
        return ResourceClaims.replacing(
                Stream.of(names)
                        .map(it -> ClusterResource.dedicatedCluster(String.valueOf(it)))
                        .toArray(ClusterResource[]::new));
    }

    /// The effect of most steps ends when an earlier step removes the cluster, so their results
    /// would no longer be true.
    public static StepDefinition undoneByEarlierSteps(StepAction action) {
        return StepDefinition.of(action)
                .undoneBy((_, _) -> StepCheck.done("This step needs no undoing of its own."));
    }

    public static StepDefinition rule(
            Predicate<DurableOperation> canRunHere, StepMove.MoveRule rule) {
        return undoneByEarlierSteps(
                StepDefinition.ofRule(rule).runsIf((operation, _) -> canRunHere.test(operation)));
    }
}
