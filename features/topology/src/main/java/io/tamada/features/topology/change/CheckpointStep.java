package io.tamada.features.topology.change;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.topology.plan.StageNames;
import io.tamada.rest.api.ApiJson;
import java.util.Map;

/// Takes the backup with which a change begins. Its undo action, which is the last one to run,
/// records the rollback as an event.
record CheckpointStep(TopologySite site) implements StepAction {

    /// The note with the label of the backup.
    static final String BACKUP_LABEL = "backup_label";

    private static final String BACKUP_KIND = "backup";
    private static final String ROLLBACK_RECORDED = "rollback_recorded";

    private static String noteOf(DurableOperation operation) {
        return "checkpoint of operation " + operation.id();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step) {
        ChangeSummary summary = ChangeSummary.of(operation);
        String recorded =
                "The cluster is at %s.".formatted(StageNames.withNumber(summary.fromStage()));
        if (!summary.backsUp()) {
            // Only a step that has been executed is undone.
            return step.executed() ? StepCheck.done(recorded) : StepCheck.execute(recorded);
        }
        for (DurableOperation backup : site.operationsOfKind(BACKUP_KIND)) {
            if (backup.parameters().path("note").asString("").equals(noteOf(operation))) {
                return resultOf(backup);
            }
        }
        String other = site.userOfRepository();
        return other == null
                ? StepCheck.execute("Starting a backup.")
                : StepCheck.waiting(
                        "Waiting for operation %s, which is working on the backup repository."
                                .formatted(other));
    }

    private static StepCheck resultOf(DurableOperation backup) {
        if (!backup.state().isFinished()) {
            return StepCheck.waiting(
                    "Waiting for the backup (operation %s).".formatted(backup.id()));
        }
        return backup.state() == OperationState.SUCCEEDED
                ? StepCheck.done(backup.result())
                        .noting(
                                Map.of(
                                        BACKUP_LABEL,
                                        backup.notes().getOrDefault("backup", backup.id())))
                : StepCheck.fail(
                        "The backup has not succeeded. %s To continue without one, use --no-backup."
                                .formatted(backup.result()));
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) {
        if (ChangeSummary.of(operation).backsUp()) {
            site.submit(
                    BACKUP_KIND,
                    ApiJson.MAPPER.createObjectNode().put("note", noteOf(operation)),
                    operation.actor());
        }
    }

    @Override
    public StepAction undo() {
        return StepDefinition.of(
                (operation, _) -> {
                    String leftovers = operation.notes().get(UndoAddNodeStep.LEFTOVERS);
                    String message =
                            leftovers == null
                                    ? "The change has been rolled back. No data was deleted."
                                    : "The change has been rolled back in part. No data was deleted."
                                            + leftovers;
                    return operation.notes().containsKey(ROLLBACK_RECORDED)
                            ? StepCheck.done(message)
                            : StepCheck.execute("Recording the rollback.")
                                    .noting(Map.of(ROLLBACK_RECORDED, "true"));
                },
                operation ->
                        site.record(
                                EventKind.TOPOLOGY_ROLLED_BACK,
                                "%s was rolled back. %s"
                                        .formatted(
                                                ChangeSummary.of(operation).text(),
                                                operation.result()),
                                operation));
    }
}
