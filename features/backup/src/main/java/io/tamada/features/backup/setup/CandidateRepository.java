package io.tamada.features.backup.setup;

import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;

/// Runs pgBackRest on the repository that a setup names, before the cluster uses that repository.
final class CandidateRepository {

    interface RepositoryUse<T> {
        T apply(PgBackRest pgBackRest) throws BackupException, InterruptedException;
    }

    private CandidateRepository() {}

    static Repository of(DurableOperation operation) {
        return OperationParameters.of(operation, BackupSetupRequest.class).target();
    }

    /// The configuration file contains secrets, so it exists only during the call.
    static <T> T use(LocalRepository local, DurableOperation operation, RepositoryUse<T> use)
            throws BackupException, InterruptedException {

        PgBackRest pgBackRest = local.prepare(of(operation), local.directory().resolve("setup"));
        try {
            return use.apply(pgBackRest);
        } finally {
            boolean _ = pgBackRest.configFile().toFile().delete();
        }
    }
}
