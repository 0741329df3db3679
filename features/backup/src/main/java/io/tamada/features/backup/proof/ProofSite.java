package io.tamada.features.backup.proof;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.ArchivedMarker;
import io.tamada.features.backup.scratch.DiskSpaceWatch;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The servers that the proofs of one agent use, and the results that the agent holds in memory.
class ProofSite {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    /// The latest result of each [ProofWorkStep], by the name of its action.
    final Map<String, ProofWorkStep.Outcome> outcomes = new ConcurrentHashMap<>();

    WalMarker archiveMarker(BackupServices services, String name, Duration timeout)
            throws SqlFailure, BackupException, InterruptedException {
        try (SqlSession primary = services.connect(RESPONSE_TIMEOUT)) {
            return services.repositoryNumber() == RepositoryNumber.FIRST
                    ? ArchivedMarker.write(primary, name, timeout)
                    : ArchivedMarker.writeToSecond(
                            primary,
                            name,
                            timeout,
                            () -> services.archiverOf(services.cluster().self()));
        }
    }

    String restoreAndCheck(ProofRun run, RestorePlan plan)
            throws BackupException, InterruptedException {
        return DiskSpaceWatch.run(
                run.directory.root(),
                plan.backup().databaseBytes(),
                () -> run.restoreAndCheck(plan));
    }
}
