package io.tamada.features.backup.setup;

import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.member.BackupStep;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.CatalogReader;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.List;

/// Prepares the repository for this cluster. A repository that already has the backups of this
/// cluster is used as it is, and one that has those of another cluster of that name is refused.
final class CreateStanzaStep extends BackupStep {

    static final String ACTION = "create-stanza";

    CreateStanzaStep(BackupServices services) {
        super(services);
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return services.isPrimaryLeader();
    }

    @Override
    protected StepCheck inspect(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        Catalog catalog;
        try {
            catalog =
                    CandidateRepository.use(
                            services, operation, it -> new CatalogReader(it).read());
        } catch (BackupException _) {
            return StepCheck.execute("Creating the cluster's directories in the repository.");
        }
        String ownId;
        try (SqlSession connection = services.connect(Duration.ofSeconds(5))) {
            ownId =
                    connection.value(
                            "SELECT system_identifier FROM pg_catalog.pg_control_system()");
        } catch (SqlFailure failure) {
            return StepCheck.waiting("PostgreSQL cannot be queried: " + failure.getMessage());
        }
        if (!catalog.systemId().equals(ownId)) {
            return StepCheck.fail(
                    "%s has the backups of another cluster named %s, with the system identifier %s. Choose another path."
                            .formatted(
                                    CandidateRepository.of(operation).location(),
                                    services.context().settings().scope(),
                                    catalog.systemId()));
        }
        return step.executed()
                ? StepCheck.done("The repository is ready.")
                : StepCheck.execute("The repository has earlier backups of this cluster.");
    }

    @Override
    protected void perform(DurableOperation operation, OperationStep step)
            throws BackupException, InterruptedException {
        RepositoryProbeStep.removeFiles(services, operation);
        var _ =
                CandidateRepository.use(
                        services,
                        operation,
                        it ->
                                services.runConnected(
                                        it, PgBackRest.SHORT_TIMEOUT, List.of("stanza-create")));
    }
}
