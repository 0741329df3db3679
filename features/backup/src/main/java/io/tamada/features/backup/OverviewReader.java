package io.tamada.features.backup;

import io.tamada.core.member.Member;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.create.ScheduleRules;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.member.CatalogCache;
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

    private final BackupServices services;
    private final Supplier<@Nullable ArchiverStatus> localArchiver;

    OverviewReader(BackupServices services, Supplier<@Nullable ArchiverStatus> localArchiver) {
        this.services = services;
        this.localArchiver = localArchiver;
    }

    BackupOverview read(Duration maxAge) throws UnavailableException, InterruptedException {
        BackupSettings settings = services.settings();
        Repository repository = settings.repository();
        CatalogCache.CachedCatalog cached =
                repository == null
                        ? new CatalogCache.CachedCatalog(null, null, null, true)
                        : services.catalogs().get(maxAge, CATALOG_TIMEOUT);
        Catalog catalog = cached.catalog();
        RecoveryWindow window =
                catalog == null
                        ? new RecoveryWindow(List.of(), List.of(), false)
                        : RecoveryWindow.of(catalog, services.currentTimeline(catalog));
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
                    .forEach(
                            it ->
                                    periods.add(
                                            new BackupOverview.RestorablePeriod(
                                                    it.from(), it.to(), it.timeline(), major)));
        }
        return new BackupOverview(
                repository == null ? null : repository.location(),
                repository != null && services.localRepository().isEncrypted(),
                settings.schedule(),
                settings.fullSchedule(),
                settings.timeZone().getId(),
                settings.retention().toSeconds(),
                catalog == null ? null : ScheduleRules.nextBackup(settings, catalog),
                cached.isCurrent(),
                cached.readAt(),
                cached.problem(),
                backups,
                periods,
                window.gaps().stream()
                        .map(
                                it ->
                                        new BackupOverview.MissingWal(
                                                it.first().toString(),
                                                it.last().toString(),
                                                it.after()))
                        .toList(),
                window.reachesEnd(),
                repository == null ? null : archiver(),
                repository == null
                        ? null
                        : services.record(ProofResult.RECORD, ProofResult.class).find());
    }

    private @Nullable ArchiverStatus archiver() {
        Member leader = services.cluster().lastView().leaderMember();
        return leader == null || leader.name().value().equals(services.name())
                ? localArchiver.get()
                : services.archiverOf(leader);
    }
}
