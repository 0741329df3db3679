package io.tamada.features.backup.proof;

import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A step of a proof whose work leaves nothing that a check could inspect. The agent holds the
/// result until the next check stores it in the notes of the operation. If the agent dies before
/// that, the work is repeated.
abstract class ProofWorkStep implements StepAction {

    /// The names of the notes.
    static final String MEMBER = "member";

    static final String MARKER = "marker";
    static final String BACKUP = "backup";
    static final String TIMELINE = "timeline";
    static final String SECONDS = "seconds";
    static final String BYTES = "bytes";
    static final String MESSAGE = "message";

    /// Work that makes agents crash must not be repeated indefinitely.
    private static final int MAX_ATTEMPTS = 5;

    private record Outcome(String operation, StepCheck check) {}

    protected final BackupServices services;
    private volatile @Nullable Outcome outcome;

    ProofWorkStep(BackupServices services) {
        this.services = services;
    }

    /// Returns the sentence that is shown during the work.
    abstract String activity();

    /// Returns what the work has achieved.
    ///
    /// @param notes receives what the work finds out, which is kept even if the work fails.
    abstract String work(DurableOperation operation, Map<String, String> notes)
            throws BackupException, InterruptedException;

    final @Nullable StepCheck outcome(DurableOperation operation) {
        Outcome known = outcome;
        return known != null && known.operation().equals(operation.id()) ? known.check() : null;
    }

    @Override
    public final StepCheck check(DurableOperation operation, OperationStep step) {
        StepCheck known = outcome(operation);
        if (known != null) {
            return known;
        }
        String counter = step.action() + "-attempts";
        int attempts = Integer.parseInt(operation.notes().getOrDefault(counter, "0"));
        return attempts >= MAX_ATTEMPTS
                ? StepCheck.fail("The step was interrupted %d times.".formatted(attempts))
                : StepCheck.execute(activity())
                        .noting(
                                Map.of(
                                        counter,
                                        Integer.toString(attempts + 1),
                                        MEMBER,
                                        services.name()));
    }

    @Override
    public final void execute(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        Map<String, String> notes = new HashMap<>();
        StepCheck result;
        try {
            result = StepCheck.done(work(operation, notes));
        } catch (BackupException failure) {
            if (Thread.interrupted()) {
                // An interrupt also makes file operations fail.
                throw new InterruptedException();
            }
            result = StepCheck.fail(failure.reason());
        }
        outcome = new Outcome(operation.id(), result.noting(notes));
    }
}
