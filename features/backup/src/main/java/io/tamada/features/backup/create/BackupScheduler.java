package io.tamada.features.backup.create;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.OperationStarter;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.settings.BackupSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the backups that are due. Only the leader does this, and the operation's lock prevents a
/// former leader from running a second backup.
public final class BackupScheduler {

    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /// Each read lists the whole archive, which costs money on S3.
    private static final Duration CATALOG_MAX_AGE = Duration.ofMinutes(5);

    private static final Duration UNREADABLE_RETRY_INTERVAL = Duration.ofSeconds(30);
    private static final Duration MIN_RETRY_INTERVAL = Duration.ofMinutes(1);
    private static final Duration MAX_RETRY_INTERVAL = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);

    private final RepositoryConfig config;
    private final ClusterAccess cluster;
    private final TimeSource clock;
    private final MemberServer localServer;
    private final CatalogCache catalogs;
    private final CurrentTimeline currentTimeline;
    private final OperationStarter operations;
    private final BooleanSupplier isArchiveComplete;

    private Monotonic notBefore;
    private Duration retryInterval = MIN_RETRY_INTERVAL;

    /// @param isArchiveComplete whether archiving works and the primary has archived the WAL that
    ///     its predecessor left. Until then, a gap may be temporary and a backup could not finish.
    public BackupScheduler(
            RepositoryConfig config,
            ClusterAccess cluster,
            TimeSource clock,
            MemberServer localServer,
            CatalogCache catalogs,
            CurrentTimeline currentTimeline,
            OperationStarter operations,
            BooleanSupplier isArchiveComplete) {
        this.config = config;
        this.cluster = cluster;
        this.clock = clock;
        this.localServer = localServer;
        this.catalogs = catalogs;
        this.currentTimeline = currentTimeline;
        this.operations = operations;
        this.isArchiveComplete = isArchiveComplete;
        this.notBefore = clock.now();
    }

    public void tick() throws InterruptedException {
        BackupSettings settings = config.settings();
        if (settings.repository() == null || !cluster.isPrimaryLeader()) {
            return;
        }
        Monotonic now = clock.now();
        try {
            boolean hasFailed = catalogs.latest().problem() != null;
            if (due(settings, hasFailed ? UNREADABLE_RETRY_INTERVAL : CATALOG_MAX_AGE) == null) {
                retryInterval = MIN_RETRY_INTERVAL;
                notBefore = now;
            } else if (now.isAtOrAfter(notBefore) && isArchiveComplete.getAsBoolean()) {
                start(settings, now);
            }
        } catch (BackupException failure) {
            // The status, the metrics and doctor report a repository that cannot be read.
            LOG.debug("No backup is started: {}", failure.reason());
        }
    }

    private void start(BackupSettings settings, Monotonic now)
            throws BackupException, InterruptedException {
        notBefore = now.plus(UNREADABLE_RETRY_INTERVAL);
        ScheduleRules.DueBackup due = due(settings, Duration.ZERO);
        if (due == null) {
            return;
        }
        String id =
                operations.start(
                        BackupOperation.KIND,
                        new BackupRequest(due.full(), false, null),
                        "schedule");
        LOG.info("Started the backup operation {}, because {}", id, due.reason());
        notBefore = now.plus(retryInterval);
        Duration doubled = retryInterval.multipliedBy(2);
        retryInterval = doubled.compareTo(MAX_RETRY_INTERVAL) < 0 ? doubled : MAX_RETRY_INTERVAL;
    }

    private ScheduleRules.@Nullable DueBackup due(BackupSettings settings, Duration maxAge)
            throws BackupException, InterruptedException {
        Catalog catalog = catalogs.require(maxAge);
        return ScheduleRules.due(
                settings,
                catalog,
                currentTimeline.of(catalog),
                localServer.lastTablespaceChange(),
                Instant.now());
    }
}
