package io.tamada.features.backup.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.proof.ProofSettings;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.settings.BackupSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the values of the [BackupGauges] from memory, so that a scrape waits for neither the
/// repository nor etcd.
public final class BackupMeters {

    /// A new leader notices its role within this time. Most runs send no request.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The leader reads the repository every five minutes, and a read can take five more.
    private static final Duration CATALOG_MAX_AGE = Duration.ofMinutes(15);

    private final FeatureContext context;
    private final RepositoryConfig config;
    private final CatalogCache catalogs;
    private final CurrentTimeline currentTimeline;
    private final Supplier<@Nullable ArchiverStatus> archiver;
    private final MonitoredRecords records;

    private @Nullable BackupGauges gauges;
    private boolean hasThread;

    public BackupMeters(
            FeatureContext context,
            RepositoryConfig config,
            CatalogCache catalogs,
            CurrentTimeline currentTimeline,
            Supplier<@Nullable ArchiverStatus> archiver,
            BackupRecords stored) {
        this.context = context;
        this.config = config;
        this.catalogs = catalogs;
        this.currentTimeline = currentTimeline;
        this.archiver = archiver;
        this.records = new MonitoredRecords(stored);
    }

    public synchronized void bind(MeterRegistry registry) {
        gauges = new BackupGauges(registry);
    }

    /// The first scrape that finds a repository starts the thread that accesses etcd.
    public synchronized void refresh() {
        BackupSettings settings = config.settings();
        boolean isConfigured = settings.repository() != null;
        if (isConfigured && !hasThread) {
            hasThread = true;
            context.threads()
                    .repeat(config.number().named("metrics"), POLL_INTERVAL, this::syncRecords);
        }
        BackupGauges.LeaderState state =
                isConfigured && context.cluster().isPrimaryLeader() ? state(settings) : null;
        if (config.number() == RepositoryNumber.FIRST) {
            Objects.requireNonNull(gauges).update(isConfigured, state);
        } else {
            Objects.requireNonNull(gauges).updateSecond(state);
        }
    }

    private BackupGauges.LeaderState state(BackupSettings settings) {
        MonitoredRecords.StoredRecords stored = records.stored();
        CatalogSummary summary = stored == null ? null : stored.summary();
        String location = Objects.requireNonNull(settings.repository()).location();
        CatalogSummary catalog =
                CatalogSummary.newer(
                        ownSummary(settings),
                        summary != null && summary.repository().equals(location) ? summary : null);
        ProofResult proof = stored == null ? null : stored.proof();
        return new BackupGauges.LeaderState(
                isReadable(),
                catalog,
                archiver.get(),
                proof,
                stored == null
                        ? null
                        : BackupFindings.proofDueAt(
                                ProofSettings.of(config.clusterConfig()).interval(),
                                proof,
                                catalog == null ? null : catalog.windowStart()));
    }

    private boolean isReadable() {
        try {
            var cached = catalogs.get(CATALOG_MAX_AGE, Duration.ZERO);
            return cached.isCurrent() && cached.problem() == null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private @Nullable CatalogSummary ownSummary(BackupSettings settings) {
        CatalogCache.CachedCatalog cached = catalogs.latest();
        Catalog catalog = cached.catalog();
        Instant readAt = cached.readAt();
        return catalog == null || readAt == null
                ? null
                : CatalogSummary.of(settings, catalog, readAt, currentTimeline.of(catalog));
    }

    private void syncRecords() throws BackupException {
        Monotonic now = context.clock().now();
        if (!context.cluster().isPrimaryLeader()) {
            records.forget();
        } else if (records.isDue(now)) {
            BackupSettings settings = config.settings();
            if (settings.repository() != null) {
                records.sync(now, ownSummary(settings));
            }
        }
    }
}
