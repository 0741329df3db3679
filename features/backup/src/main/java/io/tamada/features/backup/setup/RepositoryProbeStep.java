package io.tamada.features.backup.setup;

import io.tamada.config.AgentSettings;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.repository.RepositoryPlacement;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepState;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/// Checks on one member that it can write to the repository, and that it sees what the members
/// before it have written. A directory that is not mounted on every node fails this check.
public record RepositoryProbeStep(
        ClusterAccess cluster,
        Supplier<AgentSettings> agentSettings,
        LocalRepository localRepository)
        implements StepAction {

    static final String ACTION = "probe-repository";

    /// Returns the directory in the repository that holds the probe files of an operation.
    static String directory(DurableOperation operation) {
        return "tamada-probe-" + operation.id();
    }

    /// The test files are small, so a repository that is unreachable may keep them after an undo.
    StepAction action() {
        StepAction removal =
                (operation, step) -> {
                    removeFiles(localRepository, operation);
                    return StepCheck.done(step.message());
                };
        return StepDefinition.of(this)
                .prefersTarget(cluster)
                .undoneBy(StepDefinition.of(removal).prefersTarget(cluster));
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        if (!step.target().equals(cluster.name())) {
            return StepCheck.skip(
                    step.target() + " has stopped. It configures itself when it returns.");
        }
        String misplaced =
                RepositoryPlacement.problem(CandidateRepository.of(operation), agentSettings.get());
        if (misplaced != null) {
            return StepCheck.fail(step.target() + ": " + misplaced);
        }
        List<String> files;
        try {
            files =
                    CandidateRepository.use(
                            localRepository, operation, it -> it.list(directory(operation)));
        } catch (BackupException failure) {
            return StepCheck.fail(failure.reason());
        }
        for (int i = 0; i < operation.currentIndex(); i++) {
            OperationStep earlier = operation.steps().get(i);
            if (earlier.action().equals(ACTION)
                    && earlier.state() == StepState.DONE
                    && !files.contains(Integer.toString(i))) {
                return StepCheck.fail(
                        "%s does not see the file that %s has written to %s. Every node must mount the same shared directory at this path."
                                .formatted(
                                        step.target(),
                                        earlier.target(),
                                        CandidateRepository.of(operation).location()));
            }
        }
        return files.contains(Integer.toString(operation.currentIndex()))
                ? StepCheck.done(step.target() + " can read and write the repository.")
                : StepCheck.execute("Writing a test file.");
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        String name = directory(operation) + "/" + operation.currentIndex();
        try {
            var _ = CandidateRepository.use(localRepository, operation, it -> write(it, name));
        } catch (BackupException failure) {
            Repository repository = CandidateRepository.of(operation);
            throw !repository.isDirectory()
                    ? failure
                    : new BackupException(
                            "%s cannot write to %s. The directory must be mounted, and writable for the owner of the data directory (usually postgres). %s"
                                    .formatted(
                                            step.target(),
                                            repository.location(),
                                            failure.reason()));
        }
    }

    /// pgBackRest 2.60 has no command that writes a single file. It creates a stanza in a directory
    /// of that name instead, for which the member must have data.
    private static String write(PgBackRest pgBackRest, String name)
            throws BackupException, InterruptedException {
        try {
            return pgBackRest.run(PgBackRest.SHORT_TIMEOUT, "repo-put", name);
        } catch (BackupException failure) {
            if (!failure.reason().contains("invalid command 'repo-put'")) {
                throw failure;
            }
            Path path = Path.of(pgBackRest.config().repository().path(), name);
            return pgBackRest.run(
                    PgBackRest.SHORT_TIMEOUT,
                    "stanza-create",
                    "--no-online",
                    "--repo1-path=" + path);
        }
    }

    static void removeFiles(LocalRepository localRepository, DurableOperation operation)
            throws InterruptedException {
        try {
            var _ =
                    CandidateRepository.use(
                            localRepository,
                            operation,
                            it ->
                                    it.run(
                                            PgBackRest.SHORT_TIMEOUT,
                                            "repo-rm",
                                            "--recurse",
                                            directory(operation)));
        } catch (BackupException failure) {
            LoggerFactory.getLogger(RepositoryProbeStep.class)
                    .debug("The test files were not removed: {}", failure.reason());
        }
    }
}
