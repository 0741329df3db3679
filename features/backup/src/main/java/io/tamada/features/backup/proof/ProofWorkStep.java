package io.tamada.features.backup.proof;

import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.util.HashMap;
import java.util.Map;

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

    record Outcome(String operation, StepCheck check) {}

    protected final ClusterAccess cluster;
    protected final ProofSite site;

    ProofWorkStep(ClusterAccess cluster, ProofSite site) {
        this.cluster = cluster;
        this.site = site;
    }

    /// Returns the sentence that is shown during the work.
    abstract String activity();

    /// Returns what the work has achieved.
    ///
    /// @param notes receives what the work finds out, which is kept even if the work fails.
    abstract String work(DurableOperation operation, Map<String, String> notes)
            throws BackupException, InterruptedException;

    @Override
    public final StepCheck check(DurableOperation operation, OperationStep step) {
        Outcome known = site.outcomes.get(step.action());
        if (known != null && known.operation().equals(operation.id())) {
            return known.check();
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
                                        cluster.name()));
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
        site.outcomes.put(step.action(), new Outcome(operation.id(), result.noting(notes)));
    }
}
