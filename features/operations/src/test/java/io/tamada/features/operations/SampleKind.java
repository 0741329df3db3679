package io.tamada.features.operations;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.dependency.ClusterResource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// A kind of operation whose steps each create one item, and remove it when they are undone.
public final class SampleKind implements OperationKind {

    public static final ResourceClaims CLAIMS =
            ResourceClaims.replacing(ClusterResource.database("items"));

    public static final String NAME = "sample";
    public static final Duration STEP_TIMEOUT = Duration.ofMinutes(1);

    /// The items that exist.
    public final Set<String> items = ConcurrentHashMap.newKeySet();

    /// The effects in order, such as `+a` and `-a`.
    public final List<String> effects = new CopyOnWriteArrayList<>();

    /// Creating these items fails. Their names preceded by `-` make the removal fail.
    public final Set<String> broken = ConcurrentHashMap.newKeySet();

    /// Runs before and after each effect. It may throw or block.
    public volatile FeatureThreads.BackgroundTask aroundEffect = () -> {};

    /// Whether an agent may work on a step now.
    public volatile BooleanSupplier isEligible = () -> true;

    public static OperationStep step(String item) {
        return OperationStep.of("create", item, "Create " + item, STEP_TIMEOUT);
    }

    public static DurableOperation operation(String id, OperationStep... steps) {
        return DurableOperation.planned(
                id,
                NAME,
                "ann",
                JsonNodeFactory.instance.objectNode(),
                List.of(steps),
                Instant.now());
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return new PlanResult.Planned(List.of(step("a")), CLAIMS, List.of());
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of("create", new ItemAction(true));
    }

    private final class ItemAction implements StepAction {

        private final boolean creates;

        ItemAction(boolean creates) {
            this.creates = creates;
        }

        @Override
        public boolean canRunHere(DurableOperation operation, OperationStep step) {
            return isEligible.getAsBoolean();
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step) {
            return items.contains(step.target()) == creates
                    ? StepCheck.done("Verified.")
                    : StepCheck.execute("Working.");
        }

        @Override
        public void execute(DurableOperation operation, OperationStep step)
                throws IOException, InterruptedException {
            if (broken.contains((creates ? "" : "-") + step.target())) {
                throw new IOException("The disk is full.");
            }
            hook();
            boolean _ = creates ? items.add(step.target()) : items.remove(step.target());
            effects.add((creates ? "+" : "-") + step.target());
            hook();
        }

        private void hook() throws InterruptedException {
            try {
                aroundEffect.run();
            } catch (InterruptedException interrupted) {
                throw interrupted;
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        }

        @Override
        public StepAction undo() {
            return new ItemAction(false);
        }
    }
}
