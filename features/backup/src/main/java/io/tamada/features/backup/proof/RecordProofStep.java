package io.tamada.features.backup.proof;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.UnavailableException;
import java.time.Instant;
import java.util.Map;

/// Records how a proof has ended. It is the last step of a proof that succeeds, and the last undo
/// action of a proof that fails, times out or is cancelled.
public record RecordProofStep(
        RepositoryConfig config, ClusterAccess cluster, BackupRecords records, BackupEvents events)
        implements StepAction {

    static final String ACTION = "record-result";

    /// Returns 0 if the timeline is unknown.
    static int leaderTimeline(ClusterAccess cluster) {
        Member leader = cluster.lastView().leaderMember();
        Timeline timeline = leader == null ? null : leader.timeline();
        return timeline == null ? 0 : timeline.id();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        ProofAttempt last = records.of(ProofAttempt.RECORD, ProofAttempt.class).find();
        return last != null && last.operation().equals(operation.id())
                ? StepCheck.done("The result is recorded.")
                : StepCheck.execute("Recording the result.");
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws UnavailableException {

        boolean succeeded = operation.state() == OperationState.RUNNING;
        Instant now = Instant.now();
        int timeline = (int) number(operation, ProofWorkStep.TIMELINE);
        Map<String, String> notes = operation.notes();
        String member = notes.getOrDefault(ProofWorkStep.MEMBER, cluster.name());
        String message =
                succeeded
                        ? notes.getOrDefault(ProofWorkStep.MESSAGE, "")
                        : operation.result().replaceFirst("^Step .*?\\) failed\\. ", "");
        if (!operation.isCancellationAccepted()) {
            var results = records.of(ProofResult.RECORD, ProofResult.class);
            ProofResult previous = results.find();
            results.write(
                    new ProofResult(
                            succeeded,
                            now,
                            member,
                            notes.getOrDefault(ProofWorkStep.BACKUP, ""),
                            timeline,
                            number(operation, ProofWorkStep.SECONDS),
                            number(operation, ProofWorkStep.BYTES),
                            message,
                            succeeded ? now : previous == null ? null : previous.lastSuccessAt()));
        }
        var attempts = records.of(ProofAttempt.RECORD, ProofAttempt.class);
        ProofAttempt last = attempts.find();
        Repository repository = config.settings().repository();
        var request = OperationParameters.of(operation, ProofOperation.ProofRequest.class);
        attempts.write(
                new ProofAttempt(
                        operation.id(),
                        now,
                        succeeded,
                        repository == null ? "" : repository.location(),
                        timeline == 0 ? leaderTimeline(cluster) : timeline,
                        request.afterFailover()
                                ? now
                                : last == null ? null : last.lastFailoverProofAt()));
        // The event comes last, because the step is repeated until the attempt is recorded.
        if (!operation.isCancellationAccepted()) {
            events.record(
                    succeeded ? EventKind.PROOF_SUCCEEDED : EventKind.PROOF_FAILED,
                    "The test restore on %s has %s. %s"
                            .formatted(member, succeeded ? "succeeded" : "failed", message),
                    operation.actor());
        }
    }

    private static long number(DurableOperation operation, String note) {
        return Long.parseLong(operation.notes().getOrDefault(note, "0"));
    }
}
