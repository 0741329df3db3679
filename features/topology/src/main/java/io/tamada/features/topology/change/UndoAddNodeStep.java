package io.tamada.features.topology.change;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.util.Map;

/// Takes a new node out of the cluster again, and has it stopped. Its data is kept.
record UndoAddNodeStep(
        TopologySite site, Provisioner provisioner, LeaveStep leave, MachineStep stop)
        implements StepAction {

    /// The note with what a rollback could not do.
    static final String LEFTOVERS = "leftovers";

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return stop.canRunHere(operation, step);
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        provisioner.killUnless(StallWatch.keyOf(operation));
        new JoinTokens(site).revoke(NodeTarget.of(step).node());
        StepCheck left = leave.check(operation, step);
        StepCheck result =
                left.finding() != StepCheck.StepFinding.DONE
                                || NodeTarget.of(step).provisioners().isEmpty()
                        ? left
                        : stop.check(operation, step);
        String earlier = operation.notes().getOrDefault(LEFTOVERS, "");
        return result.finding() == StepCheck.StepFinding.SKIP
                ? result.noting(Map.of(LEFTOVERS, earlier + " " + result.message()))
                : result;
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) throws IOException {
        if (leave.check(operation, step).finding() == StepCheck.StepFinding.DONE) {
            stop.execute(operation, step);
        } else {
            leave.execute(operation, step);
        }
    }
}
