package io.tamada.features.backup.member;

import io.tamada.features.api.RunningFeatures;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.rest.api.ProblemException;

/// Starts the durable operations of one repository.
public record OperationStarter(RunningFeatures features, RepositoryNumber number) {

    /// Starts a durable operation, and returns its ID.
    ///
    /// @throws BackupException also if a conflicting operation is active.
    public String start(String kind, Object parameters, String actor) throws BackupException {
        try {
            return features.get(OperationsFeature.class)
                    .submit(number.named(kind), parameters, actor);
        } catch (ProblemException refusal) {
            throw new BackupException(refusal.problem().detail());
        }
    }
}
