package io.tamada.features.backup.member;

import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepAction.ExecutionResult;
import io.tamada.features.operations.model.StepCheck;

/// A step whose methods may throw [BackupException]. A check that throws is repeated until the
/// step times out, and an execution that throws counts as unsuccessful.
public abstract class BackupStep implements StepAction {

    protected final BackupServices services;

    protected BackupStep(BackupServices services) {
        this.services = services;
    }

    /// Compares the real state with the goal of the step, and changes nothing.
    protected abstract StepCheck inspect(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException;

    /// Does the work. A step that only checks or waits does not override this method.
    protected void perform(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        throw new BackupException("The action " + step.action() + " cannot be executed.");
    }

    @Override
    public final StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        try {
            return inspect(operation, step);
        } catch (BackupException failure) {
            return StepCheck.waiting(failure.reason());
        }
    }

    @Override
    public final ExecutionResult execute(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        try {
            perform(operation, step);
            return new ExecutionResult.Finished();
        } catch (BackupException failure) {
            return new ExecutionResult.Unsuccessful(failure.reason());
        }
    }

    /// Whether this agent is responsible for a step whose target is a member. Any agent is
    /// responsible for the step of a member that has gone, so that the operation can continue.
    protected final boolean isTargetOrTargetIsGone(OperationStep step) {
        return step.target().equals(services.name())
                || services.view().member(step.target()) == null;
    }
}
