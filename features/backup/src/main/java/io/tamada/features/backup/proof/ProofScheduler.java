package io.tamada.features.backup.proof;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.OperationStarter;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the proofs that are due, if this member is the leader. On every member, it removes the
/// files of a proof during which the agent was killed.
public final class ProofScheduler {

    public static final Duration INTERVAL = Duration.ofSeconds(10);

    /// A new leader first archives the WAL of its predecessor. If the archive stays incomplete,
    /// the proof starts nevertheless, and records the failure.
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofMinutes(15);

    private static final Logger LOG = LoggerFactory.getLogger(ProofScheduler.class);

    private final RepositoryConfig config;
    private final ClusterAccess cluster;
    private final TimeSource clock;
    private final CatalogCache catalogs;
    private final BackupRecords records;
    private final OperationStarter operations;
    private final ProofDirectory directory;
    private final BooleanSupplier isArchiveComplete;
    private boolean hasRemovedLeftovers;
    private @Nullable Monotonic archiveDeadline;

    /// @param isArchiveComplete whether archiving works and the primary has archived the WAL that
    ///     its predecessor left.
    public ProofScheduler(
            RepositoryConfig config,
            ClusterAccess cluster,
            TimeSource clock,
            CatalogCache catalogs,
            BackupRecords records,
            OperationStarter operations,
            ProofDirectory directory,
            BooleanSupplier isArchiveComplete) {
        this.config = config;
        this.cluster = cluster;
        this.clock = clock;
        this.catalogs = catalogs;
        this.records = records;
        this.operations = operations;
        this.directory = directory;
        this.isArchiveComplete = isArchiveComplete;
    }

    public void tick() throws InterruptedException {
        if (!hasRemovedLeftovers) {
            hasRemovedLeftovers = directory.removeLeftovers();
        }
        try {
            ProofRules.ProofReason reason = due();
            Monotonic now = clock.now();
            if (reason == null) {
                archiveDeadline = null;
                return;
            } else if (archiveDeadline == null) {
                archiveDeadline = now.plus(ARCHIVE_TIMEOUT);
            }
            if (now.isAtOrAfter(archiveDeadline) || isArchiveComplete.getAsBoolean()) {
                var request =
                        new ProofOperation.ProofRequest(
                                reason == ProofRules.ProofReason.FAILOVER, null, null);
                String id = operations.start(ProofOperation.KIND, request, "schedule");
                LOG.info(
                        "Started the test restore {} ({})",
                        id,
                        reason.name().toLowerCase(Locale.ROOT).replace('_', ' '));
            }
        } catch (BackupException | UnavailableException failure) {
            // A backup or a proof holds the lock, or etcd is unreachable. The proof stays due.
            LOG.debug("No test restore is started: {}", failure.getMessage());
        }
    }

    private ProofRules.@Nullable ProofReason due() throws UnavailableException {
        if (!cluster.isPrimaryLeader()) {
            return null;
        }
        Repository repository = config.settings().repository();
        Duration interval = ProofSettings.of(config.clusterConfig()).interval();
        if (repository == null || interval.isZero()) {
            return null;
        }
        // The scheduler of backups keeps the leader's catalog up to date.
        Catalog catalog = catalogs.latest().catalog();
        return ProofRules.due(
                interval,
                records.of(ProofAttempt.RECORD, ProofAttempt.class).find(),
                new ProofRules.ProofSubject(
                        repository.location(),
                        catalog == null || catalog.backups().isEmpty()
                                ? null
                                : catalog.backups().getLast().stoppedAt(),
                        RecordProofStep.leaderTimeline(cluster)),
                Instant.now());
    }
}
