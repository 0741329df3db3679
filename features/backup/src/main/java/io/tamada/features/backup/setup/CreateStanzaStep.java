package io.tamada.features.backup.setup;

import io.tamada.config.AgentSettings;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.StanzaFiles;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Prepares the repository, and names this cluster as its owner. A repository that belongs to the
/// original of this cluster, or to a copy, requires a takeover. That of an unrelated cluster of the
/// same name is always refused.
public record CreateStanzaStep(
        ClusterAccess cluster,
        Supplier<AgentSettings> agentSettings,
        MemberServer localServer,
        LocalRepository localRepository,
        RepositoryOwnership ownership)
        implements StepAction {

    static final String ACTION = "create-stanza";

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return cluster.isPrimaryLeader();
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        return CandidateRepository.use(
                localRepository, operation, it -> inspect(it, operation, step));
    }

    private StepCheck inspect(PgBackRest pgBackRest, DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        List<String> systemIds;
        try {
            systemIds = new StanzaFiles(pgBackRest).systemIds();
        } catch (BackupException _) {
            systemIds = List.of();
        }
        if (systemIds.isEmpty()) {
            return StepCheck.execute("Creating the cluster's directories in the repository.");
        }
        String ownId = ownership.systemId();
        if (!systemIds.contains(ownId)) {
            return StepCheck.fail(
                    "%s has the backups of another cluster named %s, with the system identifier %s. Choose another path."
                            .formatted(
                                    CandidateRepository.of(operation).location(),
                                    agentSettings.get().scope(),
                                    systemIds.getLast()));
        }
        if (step.executed() && systemIds.getLast().equals(ownId) && ownership.isOwner(pgBackRest)) {
            return StepCheck.done("The repository is ready, and belongs to this cluster.");
        }
        String refusal = refusal(pgBackRest, operation);
        return refusal == null
                ? StepCheck.execute("The repository has earlier backups of this cluster.")
                : StepCheck.fail(refusal);
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        RepositoryProbeStep.removeFiles(localRepository, operation);
        var _ = CandidateRepository.use(localRepository, operation, it -> acquire(it, operation));
    }

    /// Returns the token that the repository then has.
    private String acquire(PgBackRest pgBackRest, DurableOperation operation)
            throws BackupException, InterruptedException {
        List<String> systemIds = new StanzaFiles(pgBackRest).systemIds();
        String ownId = ownership.systemId();
        // A cluster that was restored to a time before a major upgrade has an earlier identifier.
        boolean isEarlier = systemIds.contains(ownId) && !systemIds.getLast().equals(ownId);
        if (!isEarlier) {
            run(pgBackRest, "stanza-create");
        }
        String refusal = refusal(pgBackRest, operation);
        if (refusal != null) {
            throw new BackupException(refusal);
        }
        if (isEarlier) {
            run(pgBackRest, "stanza-upgrade");
        }
        boolean acquires = takesOver(operation) || !ownership.isOwner(pgBackRest);
        String token =
                ownership.tokens().issue(CandidateRepository.of(operation).location(), acquires);
        ownership.write(pgBackRest, token);
        return token;
    }

    private void run(PgBackRest pgBackRest, String command)
            throws BackupException, InterruptedException {
        var _ = localServer.runConnected(pgBackRest, PgBackRest.SHORT_TIMEOUT, List.of(command));
    }

    private @Nullable String refusal(PgBackRest pgBackRest, DurableOperation operation)
            throws BackupException, InterruptedException {
        String alias = ownership.aliasRefusal(pgBackRest);
        if (alias != null) {
            return alias;
        }
        return takesOver(operation)
                ? ownership.takeoverRefusal(pgBackRest)
                : ownership.refusal(pgBackRest);
    }

    private static boolean takesOver(DurableOperation operation) {
        return OperationParameters.of(operation, BackupSetupRequest.class).takesOver();
    }
}
