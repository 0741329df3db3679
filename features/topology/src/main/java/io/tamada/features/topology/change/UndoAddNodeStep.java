package io.tamada.features.topology.change;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepCheck;
import java.io.IOException;
import java.util.Map;

/// Takes a new node out of the cluster again, and has it stopped. Its data is kept.
final class UndoAddNodeStep extends TopologyStep {

    /// The note with what a rollback could not do.
    static final String LEFTOVERS = "leftovers";

    private final Provisioner provisioner;
    private final LeaveStep leave;
    private final MachineStep stop;

    UndoAddNodeStep(
            ClusterGateway gateway, Provisioner provisioner, LeaveStep leave, MachineStep stop) {
        super(gateway);
        this.provisioner = provisioner;
        this.leave = leave;
        this.stop = stop;
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return stop.canRunHere(operation, step);
    }

    @Override
    StepCheck inspect(DurableOperation operation, OperationStep step) {
        provisioner.killUnless(keyOf(operation));
        new JoinTokens(gateway).revoke(NodeTarget.of(step).node());
        StepCheck left = leave.inspect(operation, step);
        StepCheck result =
                left.finding() != StepCheck.StepFinding.DONE
                                || NodeTarget.of(step).provisioners().isEmpty()
                        ? left
                        : stop.inspect(operation, step);
        String earlier = operation.notes().getOrDefault(LEFTOVERS, "");
        return result.finding() == StepCheck.StepFinding.SKIP
                ? result.noting(Map.of(LEFTOVERS, earlier + " " + result.message()))
                : result;
    }

    @Override
    void apply(DurableOperation operation, OperationStep step) throws IOException {
        if (leave.inspect(operation, step).finding() == StepCheck.StepFinding.DONE) {
            stop.apply(operation, step);
        } else {
            leave.apply(operation, step);
        }
    }
}
