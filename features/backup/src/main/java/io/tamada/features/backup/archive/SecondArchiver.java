package io.tamada.features.backup.archive;

import io.tamada.command.ReadableUnits;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.ArchiveIndex;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.BackupException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Archives the WAL of one run of a primary to the second repository.
///
/// `archive_command` serves only the first repository. With both in one command, a repository that
/// hangs would stop the other. The agent therefore reads the segments from `pg_wal`, where the
/// archive slot retains them. One thread calls [#update] and never waits for a repository. Another
/// one calls [#push], and a third one [#repair].
final class SecondArchiver {

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    /// The repository is regarded as hanging if it has not accepted a segment for this long.
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(30);

    private static final long UNKNOWN = -1;

    private final TimeSource clock;
    private final CatalogCache catalogs;

    private final Ancestry ancestry;
    private final ArchiveEvents events;
    private final SegmentUploader uploader;
    private final SecondArchiveRepair repair;
    private final SecondRepositoryUpgrade upgrade;

    /// The number of the first segment that the repository may lack.
    private volatile long next = UNKNOWN;

    private volatile long givenUpBefore;
    private volatile @Nullable ArchiveObservation server;
    private volatile @Nullable ArchiverStatus status;
    private volatile @Nullable String failure;
    private volatile @Nullable Instant lastArchivedAt;
    private volatile Monotonic progressAt;

    /// The segments that the repository had when this run began.
    private ArchiveIndex present = new ArchiveIndex();

    private Monotonic retryAt;
    private Monotonic completeAt;
    private Monotonic workedAt;

    SecondArchiver(
            TimeSource clock,
            CatalogCache catalogs,
            Ancestry ancestry,
            ArchiveEvents events,
            SegmentUploader uploader,
            SecondArchiveRepair repair,
            SecondRepositoryUpgrade upgrade) {
        this.clock = clock;
        this.catalogs = catalogs;
        this.ancestry = ancestry;
        this.events = events;
        this.uploader = uploader;
        this.repair = repair;
        this.upgrade = upgrade;
        this.progressAt = clock.now();
        this.retryAt = progressAt;
        this.completeAt = progressAt;
        this.workedAt = progressAt;
    }

    @Nullable ArchiverStatus status() {
        return status;
    }

    /// Whether archiving works, at most the latest segment is waiting, and no gap is being filled.
    boolean isComplete() {
        ArchiverStatus latest = status;
        return latest != null
                && latest.problem() == null
                && latest.archivedLsn() != null
                && latest.pendingSegments() <= 1
                && repair.isSettled();
    }

    /// Tells the session which WAL the server must retain.
    void update(ArchiveObservation observed, ArchiveSettings settings, ArchiveSession session)
            throws IOException {
        server = observed;
        long size = observed.wal().segmentSize();
        WalSegment current = observed.currentSegment();
        long known = next;
        Lsn slot = Objects.requireNonNullElse(observed.slot(), current.start());
        long first = Math.max(givenUpBefore, known == UNKNOWN ? slot.value() / size : known);
        long pending = Math.max(0, current.number() - first);
        String reason =
                ArchiveRules.whyGiveUpSecond(
                        pending * size, settings.maxUnarchivedBytes(), observed.wal().freeBytes());
        ArchiverStatus latest = status;
        if (reason != null && known == UNKNOWN && (latest == null || latest.problem() == null)) {
            // The slot may be this far behind only for the first repository.
            first = current.number();
            pending = 0;
        } else if (reason != null) {
            givenUpBefore = current.number();
            repair.request();
            session.checkpointAfterAdvance();
            events.discarded(
                    new ReportedGaps.GapSpan(
                            ancestry.segment(first, size).toString(), current.toString()),
                    "%s has discarded the unarchived WAL before the segment %s (%s), because %s. No restore from the second repository can pass the gap. When archiving works again, the WAL is copied from the first repository, or a new backup is taken."
                            .formatted(
                                    events.member(),
                                    current,
                                    ReadableUnits.bytes(pending * size),
                                    reason));
            first = current.number();
            pending = 0;
        }
        Lsn retained = ancestry.segment(first, size).start();
        publish(known == UNKNOWN ? null : retained, pending, size, settings);
        session.retainForSecond(retained);
    }

    private void publish(
            @Nullable Lsn archived, long pending, long size, ArchiveSettings settings) {
        Monotonic now = clock.now();
        if (pending == 0 && archived != null) {
            completeAt = now;
            progressAt = now;
        }
        Duration idle = progressAt.until(now);
        String problem =
                failure == null && idle.compareTo(PROGRESS_TIMEOUT) > 0
                        ? "The repository has not accepted a file for %s, and may be unreachable."
                                .formatted(ReadableUnits.duration(idle))
                        : failure;
        status =
                new ArchiverStatus(
                        events.member(),
                        pending,
                        pending * size,
                        pending == 0 ? 0 : completeAt.until(now).toSeconds(),
                        lastArchivedAt,
                        archived == null ? null : archived.toString(),
                        events.discardedAt(),
                        problem);
        if (problem == null) {
            workedAt = now;
            if (archived != null) {
                events.working();
            }
        } else if (now.isAtOrAfter(workedAt.plus(settings.alertDelay()))) {
            events.failing(problem);
        }
    }

    /// Archives the complete segments that the latest observation has seen.
    ///
    /// @param isCurrent whether this run of the primary continues.
    void push(BooleanSupplier isCurrent) throws InterruptedException {
        ArchiveObservation observed = server;
        if (observed == null || clock.now().isBefore(retryAt)) {
            return;
        }
        try {
            if (next == UNKNOWN) {
                next = begin(observed, isCurrent);
                failure = null;
            }
            long end = observed.currentSegment().number();
            if (failure != null && Math.max(next, givenUpBefore) >= end) {
                // Nothing is left with which to find out whether the repository works again.
                uploader.requireOwnership();
                failure = null;
            }
            for (next = Math.max(next, givenUpBefore);
                    next < end && isCurrent.getAsBoolean();
                    next = Math.max(next, givenUpBefore)) {
                long last = Math.min(end, next + uploader.batchSize());
                List<WalSegment> batch =
                        LongStream.range(next, last)
                                .mapToObj(it -> ancestry.segment(it, observed.wal().segmentSize()))
                                .filter(it -> !present.contains(it))
                                .toList();
                boolean isWhole = uploader.upload(batch, observed.wal()::copy);
                next = last;
                if (!isWhole) {
                    repair.request();
                }
                failure = null;
                progressAt = clock.now();
                lastArchivedAt = Instant.now();
            }
        } catch (BackupException | IOException problem) {
            failure =
                    problem instanceof BackupException own
                            ? own.reason()
                            : "The WAL cannot be archived: " + problem.getMessage();
            retryAt = clock.now().plus(RETRY_INTERVAL);
        }
    }

    /// Fills the gaps before the segments that [#push] archives, while that works.
    void repair(BooleanSupplier isCurrent) throws InterruptedException {
        ArchiveObservation observed = server;
        ArchiverStatus latest = status;
        if (observed != null
                && latest != null
                && latest.problem() == null
                && next >= givenUpBefore) {
            repair.tick(
                    observed.wal(),
                    () -> Math.max(next, givenUpBefore),
                    () -> isCurrent.getAsBoolean() && next >= givenUpBefore);
        }
    }

    /// Archives the history files, and returns the first segment that a backup needs and that only
    /// this server has. That can be one which the former primary has left.
    private long begin(ArchiveObservation observed, BooleanSupplier isCurrent)
            throws BackupException, IOException, InterruptedException {
        Catalog catalog = catalogs.require(Duration.ZERO);
        if (upgrade.isDue(catalog)) {
            upgrade.run(
                    catalog,
                    isCurrent,
                    () -> {
                        failure = null;
                        progressAt = clock.now();
                    });
            catalog = catalogs.require(Duration.ZERO);
        }
        WalDirectory wal = observed.wal();
        for (int timeline : ArchiveRules.missingHistories(ancestry, catalog)) {
            if (wal.history(timeline) != null) {
                uploader.uploadHistory(timeline, Files.readString(wal.historyFile(timeline)));
            }
        }
        present = catalog.archive();
        return ArchiveRules.missing(wal.segments(), ancestry, observed.currentSegment(), catalog)
                .stream()
                .mapToLong(WalSegment::number)
                .min()
                .orElse(observed.currentSegment().number());
    }
}
