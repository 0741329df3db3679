package io.tamada.features.imports.run;

import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.imports.model.ImportState;
import io.tamada.features.imports.model.ImportStatus;
import io.tamada.features.imports.model.ImportStatus.ImportProgress;
import io.tamada.features.imports.server.ImportSlot;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepState;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What this agent knows about a running import. Nothing here is needed for safety: a new agent
/// starts without it, and the operator's command repeats a request to finish.
public final class ImportActivity {

    /// An estimate needs some measurements.
    private static final Duration MIN_MEASUREMENT = Duration.ofSeconds(2);

    /// The kinds of problem, of which each has at most one text.
    public enum ImportProblem {
        WAL,
        UNREACHABLE,
        DEFINITIONS,
        KEYS,
        OLD_TRANSACTION,
        BUSY_TABLE,
        BUSY_SOURCE
    }

    private final Consumer<String> onProblem;
    private final Map<ImportProblem, String> problems = new EnumMap<>(ImportProblem.class);
    private ImportState state = ImportState.PREPARING;
    private long stateNanos = System.nanoTime();
    private @Nullable ImportProgress progress;
    private ImportSlot.@Nullable SlotUsage slot;
    private @Nullable String failure;
    private @Nullable List<String> finish;
    private @Nullable String finishRefusal;

    /// The position of the slot when it last advanced, and the errors of the subscription until
    /// then.
    private String confirmed = "";

    private long errorsBefore;

    private String fingerprint = "";
    private Deadline nextComparison = Deadline.PASSED;

    /// @param onProblem receives each problem when it begins.
    public ImportActivity(Consumer<String> onProblem) {
        this.onProblem = onProblem;
    }

    synchronized void enter(ImportState next) {
        if (next != state) {
            state = next;
            stateNanos = System.nanoTime();
            progress = null;
        }
    }

    synchronized void report(int tables, int totalTables, long bytes, long totalBytes) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - stateNanos);
        boolean isKnown = bytes > 0 && bytes < totalBytes && elapsed.compareTo(MIN_MEASUREMENT) > 0;
        progress =
                new ImportProgress(
                        Math.min(tables, totalTables),
                        totalTables,
                        bytes,
                        totalBytes == 0 ? 0 : Math.max(bytes, totalBytes),
                        isKnown
                                ? (Long)
                                        (long)
                                                Math.ceil(
                                                        (double) elapsed.toMillis()
                                                                / 1000
                                                                * (double) (totalBytes - bytes)
                                                                / (double) bytes)
                                : null);
    }

    synchronized void observe(ImportSlot.@Nullable SlotUsage usage) {
        slot = usage;
    }

    /// @param text null if the problem has ended.
    void note(ImportProblem kind, @Nullable String text) {
        boolean isNew;
        synchronized (this) {
            isNew = (text == null ? problems.remove(kind) : problems.put(kind, text)) == null;
        }
        if (text != null
                && isNew
                && kind != ImportProblem.BUSY_TABLE
                && kind != ImportProblem.BUSY_SOURCE) {
            onProblem.accept(text);
        }
    }

    synchronized void fail(String reason) {
        failure = Objects.requireNonNullElse(failure, reason);
    }

    synchronized @Nullable String failure() {
        return failure;
    }

    public synchronized void requestFinish(List<String> accepted) {
        finish = accepted;
        finishRefusal = null;
    }

    /// Returns the further differences that the request accepts, or null if there is no request.
    synchronized @Nullable List<String> finish() {
        return finish;
    }

    synchronized void refuseFinish(String reason) {
        if (finish != null) {
            finish = null;
            finishRefusal = reason;
        }
    }

    /// Returns the errors of the subscription since its slot last advanced.
    synchronized long errorsWithoutProgress(String position, long errors) {
        if (!position.equals(confirmed) || errors < errorsBefore) {
            confirmed = position;
            errorsBefore = errors;
        }
        return errors - errorsBefore;
    }

    synchronized boolean isComparisonDue() {
        return nextComparison.hasPassed();
    }

    synchronized boolean hasCompared(String definitions) {
        return fingerprint.equals(definitions);
    }

    /// Temporary tables change the fingerprint all the time, so comparisons get a small share of
    /// the time.
    synchronized void compared(String definitions, long beganNanos) {
        fingerprint = definitions;
        nextComparison = Deadline.after(Duration.ofNanos(20 * (System.nanoTime() - beganNanos)));
    }

    public synchronized ImportStatus status(DurableOperation operation) {
        ImportPlan plan = ImportPlan.of(operation);
        OperationStep step = operation.currentStep();
        ImportState shown =
                switch (operation.state()) {
                    case SUCCEEDED -> ImportState.FINISHED;
                    case FAILED, UNKNOWN -> ImportState.FAILED;
                    case CANCELLED -> ImportState.CANCELLED;
                    case CANCELLING, UNDOING -> ImportState.UNDOING;
                    case RUNNING -> runningState(step == null ? "" : step.action());
                };
        boolean isRunning = operation.state() == OperationState.RUNNING;
        ImportSlot.SlotUsage usage = isRunning ? slot : null;
        return new ImportStatus(
                plan.database(),
                plan.source(),
                plan.method(),
                operation.id(),
                shown,
                (operation.result()
                                + " "
                                + (step == null
                                        ? leftovers(operation, plan)
                                        : isRunning || step.state() == StepState.UNDOING
                                                ? step.message()
                                                : ""))
                        .strip(),
                Stream.concat(
                                isRunning ? problems.values().stream() : Stream.empty(),
                                Stream.of(operation.problem()))
                        .filter(it -> !it.isEmpty())
                        .toList(),
                isRunning ? progress : null,
                usage == null ? null : usage.lagBytes(),
                usage == null ? null : usage.retainedBytes(),
                finishRefusal,
                shown == ImportState.OPEN || shown == ImportState.FINISHED
                        ? plan.slotRemoval()
                        : plan.cleanup());
    }

    /// Returns how to clean up after an operation that an operator has abandoned, which undoes
    /// nothing. The result is empty for any other operation.
    public static String leftovers(DurableOperation operation, ImportPlan plan) {
        OperationStep copy = operation.steps().getFirst();
        return operation.state() == OperationState.FAILED
                        && copy.executed()
                        && copy.state() != StepState.UNDONE
                        && !operation.isPastPointOfNoReturn()
                        && plan.locksSource()
                ? "To clean up, run tamada db drop %s here, and in the source: %s"
                        .formatted(plan.database(), plan.cleanup())
                : "";
    }

    private ImportState runningState(String action) {
        if (state == ImportState.OPEN || action.equals(ImportOperation.CLEAN)) {
            return ImportState.OPEN;
        } else if (finish != null || action.equals(ImportOperation.OPEN)) {
            return ImportState.FINISHING;
        }
        return state;
    }
}
