package io.tamada.features.backup.proof;

import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.ArchivedMarker;
import io.tamada.features.backup.scratch.DiskSpaceWatch;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The servers that the proofs of one agent use, and the results that the agent holds in memory.
public class ProofSite {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    /// The latest result of each [ProofWorkStep], by the name of its action.
    final Map<String, ProofWorkStep.Outcome> outcomes = new ConcurrentHashMap<>();

    private final RepositoryNumber number;
    private final ClusterAccess cluster;
    private final MemberServer localServer;
    private final ArchiverClient archivers;

    public ProofSite(
            RepositoryNumber number,
            ClusterAccess cluster,
            MemberServer localServer,
            ArchiverClient archivers) {
        this.number = number;
        this.cluster = cluster;
        this.localServer = localServer;
        this.archivers = archivers;
    }

    WalMarker archiveMarker(String name, Duration timeout)
            throws SqlFailure, BackupException, InterruptedException {
        try (SqlSession primary = localServer.connect(RESPONSE_TIMEOUT)) {
            return number == RepositoryNumber.FIRST
                    ? ArchivedMarker.write(primary, name, timeout)
                    : ArchivedMarker.writeToSecond(
                            primary, name, timeout, () -> archivers.statusOf(cluster.self()));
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
