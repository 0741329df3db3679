package io.tamada.features.backup.archive;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.repository.BackupException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills the gaps of the second repository from `pg_wal` and from the first repository, and reports
/// those that remain. A gap arises if WAL was given up, or if the primary's predecessor has left
/// WAL that this server never had, as after a switch of regions or an in-place restore.
///
/// A repair has a thread of its own, so that a first repository that hangs delays no new WAL.
final class SecondArchiveRepair {

    private static final Logger LOG = LoggerFactory.getLogger(SecondArchiveRepair.class);

    /// A repair is repeated while a gap remains, because the first repository may yet get the WAL.
    private static final Duration MIN_RETRY_INTERVAL = Duration.ofSeconds(10);

    private static final Duration MAX_RETRY_INTERVAL = Duration.ofMinutes(30);

    /// After this time, a backup is taken although the repair may still close the gap.
    private static final Duration BACKUP_DELAY = Duration.ofMinutes(2);

    private final TimeSource clock;
    private final CatalogCache catalogs;
    private final FirstRepositoryReader first;
    private final ArchiveEvents events;
    private final Ancestry ancestry;
    private final SegmentUploader uploader;

    /// A repair counts only if no other one has been requested since it began.
    private final AtomicLong requested = new AtomicLong(1);

    private volatile long checked;
    private volatile @Nullable Monotonic startedAt;

    private long attempted;
    private @Nullable Monotonic retryAt;
    private Duration retryInterval = MIN_RETRY_INTERVAL;

    SecondArchiveRepair(
            TimeSource clock,
            CatalogCache catalogs,
            FirstRepositoryReader first,
            SegmentUploader uploader,
            ArchiveEvents events,
            Ancestry ancestry) {
        this.clock = clock;
        this.catalogs = catalogs;
        this.first = first;
        this.events = events;
        this.ancestry = ancestry;
        this.uploader = uploader;
    }

    /// The archiver calls this method after it has skipped a segment.
    void request() {
        requested.incrementAndGet();
    }

    /// Whether a gap that the repository has now is a reason for a new backup.
    boolean isSettled() {
        Monotonic since = startedAt;
        return checked == requested.get()
                || (since != null && clock.now().isAtOrAfter(since.plus(BACKUP_DELAY)));
    }

    /// @param end returns the number of the first segment that is left to the archiver.
    void tick(WalDirectory wal, LongSupplier end, BooleanSupplier isCurrent)
            throws InterruptedException {
        long request = requested.get();
        if (request != attempted) {
            attempted = request;
            retryInterval = MIN_RETRY_INTERVAL;
        } else if (retryAt == null || clock.now().isBefore(retryAt)) {
            return;
        }
        if (startedAt == null) {
            startedAt = clock.now();
        }
        boolean isComplete = false;
        try {
            isComplete =
                    repair(
                            wal,
                            end.getAsLong(),
                            () -> isCurrent.getAsBoolean() && request == requested.get());
            checked = request;
            startedAt = null;
        } catch (BackupException | IOException failure) {
            LOG.warn(
                    "The second repository cannot be checked for missing WAL. {}",
                    failure.getMessage());
        }
        retryAt = isComplete ? null : clock.now().plus(retryInterval);
        Duration doubled = retryInterval.multipliedBy(2);
        retryInterval = doubled.compareTo(MAX_RETRY_INTERVAL) < 0 ? doubled : MAX_RETRY_INTERVAL;
    }

    /// Returns whether nothing is left to copy.
    private boolean repair(WalDirectory wal, long end, BooleanSupplier isCurrent)
            throws BackupException, IOException, InterruptedException {
        Catalog catalog = catalogs.require(Duration.ZERO);
        List<WalSegment> local =
                ArchiveRules.missing(
                        wal.segments(),
                        ancestry,
                        ancestry.segment(end, wal.segmentSize()),
                        catalog);
        for (List<WalSegment> batch : uploader.batches(local)) {
            boolean _ = isCurrent.getAsBoolean() && uploader.upload(batch, wal::copy);
        }
        if (!local.isEmpty()) {
            catalog = catalogs.require(Duration.ZERO);
        }
        String problem =
                new FirstRepositoryCopy(first, uploader, isCurrent)
                        .run(
                                catalog,
                                it ->
                                        it.number() < end
                                                || !it.equals(
                                                        ancestry.segment(it.number(), it.size())));
        List<ReportedGaps.GapSpan> gaps = ArchiveRules.gapsBefore(end, ancestry, catalog);
        if (!gaps.isEmpty()) {
            gaps = ArchiveRules.gapsBefore(end, ancestry, catalogs.require(Duration.ZERO));
        }
        if (!isCurrent.getAsBoolean()) {
            return false;
        } else if (gaps.isEmpty()) {
            events.complete();
        }
        for (ReportedGaps.GapSpan gap : gaps) {
            events.found(
                    gap,
                    "The WAL archive lacks the segments from %s until before %s, and %s no longer has them. No restore from this repository can pass the gap. A new backup is taken unless one has been taken after the gap. %s"
                            .formatted(
                                    gap.first(),
                                    gap.next(),
                                    events.member(),
                                    problem == null
                                            ? "The first repository lacks them too."
                                            : "They are copied when the first repository can be read. "
                                                    + problem));
        }
        return problem == null && gaps.isEmpty();
    }
}
