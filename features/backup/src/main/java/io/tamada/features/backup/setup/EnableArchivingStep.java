package io.tamada.features.backup.setup;

import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.DynamicConfigEditor;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepMove;
import io.tamada.rest.api.UnavailableException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Writes the repository and the archive parameters into the dynamic configuration. The undo action
/// restores the previous values.
public record EnableArchivingStep(
        RepositoryNumber number, ClusterAccess cluster, BackupRecords records)
        implements StepAction {

    static final String ACTION = "enable-archiving";

    /// The previous values are kept in a record, because everybody can read the notes of an
    /// operation, and a user's `archive_command` may contain a password.
    private static final String PREVIOUS = RepositoryOwnership.SETUP_RECORD;

    private record PreviousValues(String operation, JsonNode values) {}

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws BackupException, UnavailableException {
        return step.executed() && isInEffect(wanted(operation))
                ? StepCheck.done("The dynamic configuration names the repository.")
                : StepCheck.execute("Changing the dynamic configuration.");
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws BackupException, UnavailableException {
        ObjectNode wanted = wanted(operation);
        if (previous(operation) == null) {
            records.of(PREVIOUS, PreviousValues.class)
                    .write(new PreviousValues(operation.id(), present(wanted)));
        }
        editor().apply(wanted, operation.actor(), number.command("backup setup"));
    }

    @Override
    public StepAction undo() {
        return StepDefinition.ofRule(operation -> {
            JsonNode previous = previous(operation);
            return previous == null || isInEffect(previous)
                    ? StepMove.done("The previous configuration is in effect.")
                    : StepMove.execute(
                            "Restoring the previous configuration.",
                            () ->
                                    editor().apply(
                                                    previous,
                                                    operation.actor(),
                                                    "the undo of "
                                                            + number.command("backup setup")));
        });
    }

    private ObjectNode wanted(DurableOperation operation)
            throws BackupException, UnavailableException {
        return number == RepositoryNumber.SECOND
                ? SetupRules.secondSettings(CandidateRepository.of(operation))
                : SetupRules.allSettings(
                        CandidateRepository.of(operation),
                        editor().values(
                                        List.of(
                                                SetupRules.ARCHIVE_MODE,
                                                SetupRules.ARCHIVE_TIMEOUT)));
    }

    private @Nullable JsonNode previous(DurableOperation operation) throws UnavailableException {
        PreviousValues stored = records.of(PREVIOUS, PreviousValues.class).find();
        return stored != null && stored.operation().equals(operation.id()) ? stored.values() : null;
    }

    private boolean isInEffect(JsonNode values) throws BackupException, UnavailableException {
        return present(values).equals(values);
    }

    private ObjectNode present(JsonNode values) throws BackupException, UnavailableException {
        return editor().values(values.propertyStream().map(Map.Entry::getKey).toList());
    }

    private DynamicConfigEditor editor() throws UnavailableException {
        return new DynamicConfigEditor(new PatroniControlStore(cluster.kv(), cluster.keys()));
    }
}
