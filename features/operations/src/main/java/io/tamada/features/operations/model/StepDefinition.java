package io.tamada.features.operations.model;

import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.ClusterAccess;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.util.Objects;
import java.util.function.BiPredicate;

/// Builds a [StepAction] from functions. Unless stated otherwise, any agent may run the step, and
/// it has nothing to undo.
public record StepDefinition(
        BiPredicate<DurableOperation, OperationStep> placement,
        StepAction inspection,
        StepWork work,
        StepAction undo)
        implements StepAction {

    /// See [StepAction#execute].
    public interface StepWork {
        void on(DurableOperation operation) throws Exception;
    }

    public static StepDefinition of(StepAction inspection, StepWork work) {
        return new StepDefinition((_, _) -> true, inspection, work, NOTHING_TO_UNDO);
    }

    /// Begins with all parts of an existing action.
    public static StepDefinition of(StepAction action) {
        return new StepDefinition(
                action::canRunHere,
                action,
                operation ->
                        action.execute(operation, Objects.requireNonNull(operation.currentStep())),
                action.undo());
    }

    /// Returns a step that applies the changes of a rule, one at a time, until the rule is
    /// satisfied. The execution decides again, so that a runner that was frozen does not act on old
    /// facts.
    public static StepDefinition ofRule(StepMove.MoveRule rule) {
        return of(
                (operation, _) -> rule.decide(operation).check(),
                operation -> {
                    StepMove move;
                    try {
                        move = rule.decide(operation);
                    } catch (IOException | SqlFailure | SecretStoreException _) {
                        // Nothing was attempted, and the next check reports the cause.
                        return;
                    }
                    if (move.check().finding() == StepCheck.StepFinding.EXECUTE) {
                        move.change().apply();
                    }
                });
    }

    /// See [StepAction#canRunHere].
    public StepDefinition runsIf(BiPredicate<DurableOperation, OperationStep> condition) {
        return new StepDefinition(condition, inspection, work, undo);
    }

    /// Leaves the step to the member that is its target. If that member has gone, any agent takes
    /// the step, so that the operation can continue.
    public StepDefinition prefersTarget(ClusterAccess cluster) {
        return runsIf((_, step) ->
                cluster.name().equals(step.target()) || cluster.wasAbsent(step.target()));
    }

    /// Like [#prefersTarget], but only the target runs the check. If the target has gone, another
    /// agent runs `ifDown` instead.
    public StepDefinition onTarget(ClusterAccess cluster, StepAction ifDown) {
        return prefersTarget(cluster)
                .checkedBy((operation, step) -> {
                    if (cluster.name().equals(step.target())) {
                        return inspection.check(operation, step);
                    }
                    return cluster.view().member(step.target()) == null
                            ? ifDown.check(operation, step)
                            : StepCheck.waiting("Waiting for %s.".formatted(step.target()));
                });
    }

    /// Like [#onTarget(ClusterAccess, StepAction)], for a step that fails if its target has gone.
    public StepDefinition onTarget(ClusterAccess cluster) {
        return onTarget(cluster, (_, step) -> StepCheck.fail(step.target() + " is down."));
    }

    public StepDefinition checkedBy(StepAction other) {
        return new StepDefinition(placement, other, work, undo);
    }

    public StepDefinition undoneBy(StepAction action) {
        return new StepDefinition(placement, inspection, work, action);
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return placement.test(operation, step);
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step) throws Exception {
        return inspection.check(operation, step);
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) throws Exception {
        work.on(operation);
    }
}
