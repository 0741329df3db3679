package io.tamada.features.backup;

import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.create.ScheduleRules;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.BackupDocument;
import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the [BackupOverview] from the repository, from etcd and from the primary.
final class OverviewReader {

    /// A repository that hangs must not occupy the threads of the REST API.
    private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(1);

    private final RepositoryConfig config;
    private final LocalRepository localRepository;
    private final CatalogCache catalogs;
    private final CurrentTimeline currentTimeline;
    private final BackupRecords records;
    private final Supplier<@Nullable ArchiverStatus> archiver;
    private final Supplier<@Nullable String> setupProblem;

    /// @param archiver returns the status of archiving on the leader.
    /// @param setupProblem returns why the automatic setup of this member fails.
    OverviewReader(
            RepositoryConfig config,
            LocalRepository localRepository,
            CatalogCache catalogs,
            CurrentTimeline currentTimeline,
            BackupRecords records,
            Supplier<@Nullable ArchiverStatus> archiver,
            Supplier<@Nullable String> setupProblem) {
        this.config = config;
        this.localRepository = localRepository;
        this.catalogs = catalogs;
        this.currentTimeline = currentTimeline;
        this.records = records;
        this.archiver = archiver;
        this.setupProblem = setupProblem;
    }

    BackupOverview read(Duration maxAge) throws UnavailableException, InterruptedException {
        BackupSettings settings = config.settings();
        Repository repository = settings.repository();
        CatalogCache.CachedCatalog cached =
                repository == null
                        ? new CatalogCache.CachedCatalog(null, null, null, true)
                        : catalogs.get(maxAge, CATALOG_TIMEOUT);
        Catalog catalog = cached.catalog();
        RecoveryWindow window =
                catalog == null
                        ? new RecoveryWindow(List.of(), List.of(), false)
                        : RecoveryWindow.of(catalog, currentTimeline.of(catalog));
        List<BackupDocument> backups = new ArrayList<>();
        List<BackupOverview.RestorablePeriod> periods = new ArrayList<>();
        for (Catalog version : catalog == null ? List.<Catalog>of() : catalog.all()) {
            int major = version.postgresMajor();
            version.backups().forEach(it -> backups.add(BackupDocument.of(it, major)));
            RecoveryWindow own =
                    version.equals(catalog)
                            ? window
                            : RecoveryWindow.of(version, version.newestTimeline());
            own.ranges()
                    .forEach(it ->
                            periods.add(
                                    new BackupOverview.RestorablePeriod(
                                            it.from(), it.to(), it.timeline(), major)));
        }
        return new BackupOverview(
                repository == null ? null : repository.location(),
                repository != null && localRepository.isEncrypted(),
                settings.schedule(),
                settings.fullSchedule(),
                settings.timeZone().getId(),
                settings.retention().toSeconds(),
                catalog == null ? null : ScheduleRules.nextBackup(settings, catalog),
                cached.isCurrent(),
                cached.readAt(),
                repository == null ? setupProblem.get() : cached.problem(),
                backups,
                periods,
                window.gaps().stream()
                        .map(it ->
                                new BackupOverview.MissingWal(
                                        it.first().toString(), it.last().toString(), it.after()))
                        .toList(),
                window.reachesEnd(),
                repository == null ? null : archiver.get(),
                repository == null
                        ? null
                        : records.of(ProofResult.RECORD, ProofResult.class).find());
    }
}
