package io.tamada.features.backup.member;

import io.tamada.features.api.FeatureThreads;
import io.tamada.features.backup.catalog.ArchivedPosition;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.CatalogReader;
import io.tamada.features.backup.repository.PgBackRest;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds the latest [Catalog]. One thread at a time reads the repository in the background, so a
/// repository that hangs occupies no caller for longer than the caller chooses.
public final class CatalogCache {

    /// The result of the latest read.
    ///
    /// @param catalog from the latest successful read of the present repository; null if none.
    /// @param readAt when that read has begun.
    /// @param problem why the latest read has failed; null if it has succeeded.
    /// @param isCurrent whether the latest read is as recent as the caller has asked.
    public record CachedCatalog(
            @Nullable Catalog catalog,
            @Nullable Instant readAt,
            @Nullable String problem,
            boolean isCurrent) {

        /// Returns the catalog if the latest read is current and has succeeded.
        ///
        /// @param outdated the error message if no read has failed.
        public Catalog require(String outdated) throws BackupException {
            if (catalog == null || problem != null || !isCurrent) {
                throw new BackupException(Objects.requireNonNullElse(problem, outdated));
            }
            return catalog;
        }
    }

    /// Provides pgBackRest for the present repository.
    public interface RepositorySource {
        PgBackRest get() throws BackupException;
    }

    private static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

    private final RepositorySource source;
    private final Supplier<@Nullable ArchivedPosition> archived;
    private final FeatureThreads threads;

    private CachedCatalog latest = new CachedCatalog(null, null, null, false);
    private @Nullable Long latestStartNanos;
    private boolean isReading;

    /// Only the reading thread uses these two fields.
    private @Nullable PgBackRest readerSource;

    private @Nullable CatalogReader reader;

    public CatalogCache(
            RepositorySource source,
            Supplier<@Nullable ArchivedPosition> archived,
            FeatureThreads threads) {
        this.archived = archived;
        this.source = source;
        this.threads = threads;
    }

    /// Returns the result of the latest read, without starting one.
    public synchronized CachedCatalog latest() {
        return latest;
    }

    /// Starts a read unless one has begun within `maxAge`, and waits for at most `timeout`.
    public synchronized CachedCatalog get(Duration maxAge, Duration timeout)
            throws InterruptedException {
        long calledNanos = System.nanoTime();
        while (latestStartNanos == null || calledNanos - latestStartNanos > maxAge.toNanos()) {
            if (!isReading) {
                isReading = true;
                threads.start("catalog", this::read);
            }
            long remaining = timeout.toNanos() - (System.nanoTime() - calledNanos);
            if (remaining <= 0) {
                return new CachedCatalog(
                        latest.catalog(), latest.readAt(), latest.problem(), false);
            }
            TimeUnit.NANOSECONDS.timedWait(this, remaining);
        }
        return latest;
    }

    /// Returns a catalog whose read has begun within `maxAge`.
    public Catalog require(Duration maxAge) throws BackupException, InterruptedException {
        return get(maxAge, READ_TIMEOUT).require("The repository is not responding.");
    }

    /// A gap after the newest backup may be a segment that the leader is archiving at this moment.
    private Catalog readSettled(CatalogReader from) throws BackupException, InterruptedException {
        Catalog catalog = from.read();
        RecoveryWindow window = RecoveryWindow.of(catalog, catalog.newestTimeline());
        ArchivedPosition position =
                window.reachesEnd() || window.gaps().isEmpty() ? null : archived.get();
        return position == null ? catalog : from.read(position);
    }

    private void read() throws InterruptedException {
        long startNanos = System.nanoTime();
        Instant startedAt = Instant.now();
        CachedCatalog result = latest();
        String problem = "An internal error has occurred. The agent's log has the details.";
        try {
            PgBackRest pgBackRest = source.get();
            if (reader == null || !pgBackRest.equals(readerSource)) {
                reader = new CatalogReader(pgBackRest);
                readerSource = pgBackRest;
                result = new CachedCatalog(null, null, null, true);
            }
            result = new CachedCatalog(readSettled(reader), startedAt, null, true);
            problem = null;
        } catch (BackupException failure) {
            problem = failure.reason();
        } finally {
            synchronized (this) {
                latest = new CachedCatalog(result.catalog(), result.readAt(), problem, true);
                latestStartNanos = startNanos;
                isReading = false;
                notifyAll();
            }
        }
    }
}
