package io.tamada.features.backup.archive;

import io.tamada.command.ReadableUnits;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.ArchiveIndex;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.ArchiveQueue;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Archives the WAL of one run of a primary to the second repository.
///
/// `archive_command` serves only the first repository. With both in one command, a repository that
/// hangs would stop the other. The agent therefore reads the segments from `pg_wal`, where the
/// archive slot retains them. One thread calls [#update] and never waits for the repository, and
/// another calls [#push].
final class SecondArchiver {

    private static final Duration PUSH_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    /// The repository is regarded as hanging if it has not accepted a segment for this long.
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(30);

    private static final long UNKNOWN = -1;

    private final BackupServices services;
    private final Ancestry ancestry;
    private final ArchiveEvents events;

    /// The number of the first segment that the repository may lack.
    private volatile long next = UNKNOWN;

    private volatile long givenUpBefore;
    private volatile @Nullable ArchiveObservation server;
    private volatile @Nullable ArchiverStatus status;
    private volatile @Nullable String failure;
    private volatile @Nullable Instant lastArchivedAt;
    private volatile Monotonic progressAt;

    /// What the repository had when this run began.
    private ArchiveIndex present = new ArchiveIndex();

    private Monotonic retryAt;
    private Monotonic completeAt;
    private Monotonic workedAt;

    SecondArchiver(BackupServices services, Ancestry ancestry) {
        this.services = services;
        this.ancestry = ancestry;
        this.events =
                new ArchiveEvents(
                        services.name(),
                        (kind, text) -> services.event(kind, text, ""),
                        services.record(ArchiveEvents.RECORD, ArchiveEvents.ArchiveRecord.class));
        this.progressAt = services.now();
        this.retryAt = progressAt;
        this.completeAt = progressAt;
        this.workedAt = progressAt;
    }

    @Nullable ArchiverStatus status() {
        return status;
    }

    /// Returns the position from which the server must retain its WAL.
    Lsn update(ArchiveObservation observed, ArchiveSettings settings) throws IOException {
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
        if (reason != null) {
            givenUpBefore = current.number();
            events.discarded(
                    new ReportedGaps.GapSpan(
                            ancestry.segment(first, size).toString(), current.toString()),
                    "%s has discarded the unarchived WAL before the segment %s (%s), because %s. No restore from this repository can pass the gap. A new backup is taken when archiving works again."
                            .formatted(
                                    services.name(),
                                    current,
                                    ReadableUnits.bytes(pending * size),
                                    reason));
            first = current.number();
            pending = 0;
        }
        Lsn retained = ancestry.segment(first, size).start();
        publish(known == UNKNOWN ? null : retained, pending, size, settings);
        return retained;
    }

    private void publish(
            @Nullable Lsn archived, long pending, long size, ArchiveSettings settings) {
        Monotonic now = services.now();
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
                        services.name(),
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
        if (observed == null || services.now().isBefore(retryAt)) {
            return;
        }
        try {
            if (next == UNKNOWN) {
                next = begin(observed);
                failure = null;
            }
            long end = observed.currentSegment().number();
            int processes =
                    ClusterConfigCodec.values(services.clusterConfig()).get(ArchiveQueue.PROCESSES);
            if (failure != null && Math.max(next, givenUpBefore) >= end) {
                // Nothing is left with which to find out whether the repository works again.
                services.ownership().require(services.pgBackRest());
                failure = null;
            }
            for (long first = Math.max(next, givenUpBefore);
                    first < end && isCurrent.getAsBoolean();
                    first = Math.max(next, givenUpBefore)) {
                long last = Math.min(end, first + processes);
                pushAll(observed.wal(), first, last);
                next = last;
                failure = null;
                progressAt = services.now();
                lastArchivedAt = Instant.now();
            }
        } catch (BackupException | IOException problem) {
            failure =
                    problem instanceof BackupException own
                            ? own.reason()
                            : "The WAL cannot be archived: " + problem.getMessage();
            retryAt = services.now().plus(RETRY_INTERVAL);
        }
    }

    /// Archives the history files, and returns the first segment that a backup needs and that only
    /// this server has. That can be one which the former primary has left.
    private long begin(ArchiveObservation observed)
            throws BackupException, IOException, InterruptedException {
        Catalog catalog = services.catalogs().require(Duration.ZERO);
        if (!catalog.systemId().equals(services.ownership().systemId())) {
            services.ownership().adoptVersion();
            catalog = services.catalogs().require(Duration.ZERO);
        }
        WalDirectory wal = observed.wal();
        for (int timeline : ArchiveRules.missingHistories(ancestry, catalog)) {
            if (wal.history(timeline) != null) {
                var _ =
                        services.pgBackRest()
                                .run(
                                        PUSH_TIMEOUT,
                                        "archive-push",
                                        wal.historyFile(timeline).toAbsolutePath().toString());
            }
        }
        present = catalog.archive();
        long first =
                ArchiveRules.missing(wal.segments(), ancestry, observed.currentSegment(), catalog)
                        .stream()
                        .mapToLong(WalSegment::number)
                        .min()
                        .orElse(observed.currentSegment().number());
        var runs = present.along(ancestry, wal.segmentSize());
        if (!catalog.backups().isEmpty() && !runs.isEmpty() && runs.getLast().last() + 1 < first) {
            reportGap(runs.getLast().last() + 1, first, wal);
        }
        return first;
    }

    private void reportGap(long first, long end, WalDirectory wal) {
        var gap =
                new ReportedGaps.GapSpan(
                        ancestry.segment(first, wal.segmentSize()).toString(),
                        ancestry.segment(end, wal.segmentSize()).toString());
        events.found(
                gap,
                "The WAL archive lacks the segments from %s on, and %s no longer has them. No restore from this repository can pass the gap. A new backup is taken."
                        .formatted(ancestry.segment(first, wal.segmentSize()), services.name()));
    }

    private void pushAll(WalDirectory wal, long first, long end)
            throws BackupException, IOException, InterruptedException {
        PgBackRest guarded = services.pgBackRest();
        services.ownership().require(guarded);
        Path copies = Files.createDirectories(guarded.workDirectory().resolve("copies"));
        List<Callable<String>> pushes = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (long number = first; number < end; number++) {
                WalSegment segment = ancestry.segment(number, wal.segmentSize());
                Path copy = copies.resolve(segment.toString());
                if (present.contains(segment)) {
                    continue;
                }
                if (!wal.copy(segment, copy)) {
                    reportGap(number, number + 1, wal);
                } else {
                    pushes.add(
                            () ->
                                    guarded.guardedBy(null)
                                            .run(PUSH_TIMEOUT, "archive-push", copy.toString()));
                }
            }
            for (Future<String> push : threads.invokeAll(pushes)) {
                var _ = push.get();
            }
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof BackupException cause
                    ? cause
                    : new BackupException(String.valueOf(failed.getCause()));
        } finally {
            DurableFiles.deleteTree(copies);
        }
    }
}
