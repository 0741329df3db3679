package io.tamada.features.backup.archive;

import io.tamada.command.ReadableUnits;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.ArchiveQueue;
import io.tamada.features.backup.member.ArchiveScript;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Watches the archiver of a primary on one timeline, and discards its backlog before the disk
/// fills up. It never waits for the repository.
final class PrimaryArchiver {

    /// The archiver is regarded as hanging if it has not finished any file for this long.
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(30);

    /// The repository is regarded as too slow if a segment has been waiting for this long.
    private static final Duration MAX_LAG = Duration.ofMinutes(5);

    private final TimeSource clock;
    private final Path stateDirectory;
    private final ArchiveSession session;
    private final Repository repository;
    private final Ancestry ancestry;
    private final ArchiveEvents events;
    private final ArchiveRepair repair;

    private volatile @Nullable ArchiverStatus status;

    /// Null until it is known what the repository has. No member releases WAL until then.
    private @Nullable Lsn archivedLsn;

    private @Nullable Instant lastArchivedAt;
    private Monotonic progressAt;
    private @Nullable Monotonic failingSince;
    private boolean wasRefused;

    PrimaryArchiver(
            TimeSource clock,
            Path stateDirectory,
            ArchiveSession session,
            Repository repository,
            Ancestry ancestry,
            ArchiveEvents events,
            ArchiveRepair repair) {
        this.clock = clock;
        this.stateDirectory = stateDirectory;
        this.session = session;
        this.repository = repository;
        this.ancestry = ancestry;
        this.events = events;
        this.repair = repair;
        this.progressAt = clock.now();
    }

    boolean isFor(int timeline, @Nullable Repository other) {
        return ancestry.timeline() == timeline && repository.equals(other);
    }

    ArchiveRepair repair() {
        return repair;
    }

    @Nullable ArchiverStatus status() {
        return status;
    }

    boolean isComplete() {
        ArchiverStatus latest = status;
        return latest != null && latest.problem() == null && repair.isOver();
    }

    /// @param refusal why this cluster may not write to the repository; null if it may.
    void update(ArchiveObservation server, ArchiveSettings settings, @Nullable String refusal)
            throws IOException, InterruptedException {
        WalDirectory wal = server.wal();
        List<String> waiting = wal.waiting();
        List<WalSegment> backlog = wal.segmentsAmong(waiting);
        Duration lag = backlog.isEmpty() ? Duration.ZERO : wal.waitingTime(backlog.getFirst());
        String problem = problem(server, waiting, lag, settings);
        if (refusal != null) {
            problem = refusal;
            repair.archiverFails();
            if (!wasRefused) {
                events.refused(refusal);
            }
        }
        wasRefused = refusal != null;
        // The backlog of a user's own command is not ours to discard, and no WAL is kept for it.
        boolean isManaged = server.misconfiguration() == null;
        if (!isManaged || !repair.needsWal()) {
            archivedLsn =
                    ArchiveRules.archivedLsn(
                            isManaged ? backlog : List.of(),
                            server.currentSegment(),
                            repair.givenUpBefore());
        }
        if (isManaged && discardIfNecessary(server, backlog, settings, problem)) {
            backlog = wal.backlog();
        } else {
            session.maintainSlot(server, archivedLsn);
        }
        publish(backlog.size(), backlog.size() * wal.segmentSize(), lag.toSeconds(), problem);
        report(problem, settings);
    }

    /// Reports that the state of the archiver cannot be determined.
    void updateUnobservable(String problem, ArchiveSettings settings) {
        ArchiverStatus last = status;
        if (last != null) {
            publish(last.pendingSegments(), last.pendingBytes(), last.lagSeconds(), problem);
            report(problem, settings);
        }
    }

    private @Nullable String problem(
            ArchiveObservation server, List<String> waiting, Duration lag, ArchiveSettings settings)
            throws IOException {
        if (waiting.isEmpty() || !Objects.equals(lastArchivedAt, server.lastArchivedAt())) {
            progressAt = clock.now();
        }
        lastArchivedAt = server.lastArchivedAt();
        String failure = server.misconfiguration();
        if (failure == null && !waiting.isEmpty()) {
            failure = archiverFailure(settings);
        }
        if (failure != null) {
            repair.archiverFails();
            return failure;
        }
        repair.archiverWorks(server);
        return lag.compareTo(MAX_LAG) > 0
                ? "The repository accepts WAL more slowly than it is written. The oldest segment has been waiting for %s."
                        .formatted(ReadableUnits.duration(lag))
                : repair.failure();
    }

    private @Nullable String archiverFailure(ArchiveSettings settings) throws IOException {
        PgBackRest pgBackRest = repair.pgBackRest();
        if (pgBackRest == null) {
            return repair.failure();
        }
        String error = ArchiveScript.lastError(pgBackRest);
        if (error != null) {
            return ArchiveRules.commandFailure(error);
        }
        Duration idle = progressAt.until(clock.now());
        return idle.compareTo(PROGRESS_TIMEOUT) > 0 || idle.compareTo(settings.alertDelay()) > 0
                ? "archive_command has not archived a file for %s. The repository %s may be unreachable."
                        .formatted(ReadableUnits.duration(idle), repository.location())
                : null;
    }

    private boolean discardIfNecessary(
            ArchiveObservation server,
            List<WalSegment> backlog,
            ArchiveSettings settings,
            @Nullable String problem)
            throws IOException, InterruptedException {
        boolean isFailing = problem != null;
        WalDirectory wal = server.wal();
        long size = wal.segmentSize();
        long next =
                backlog.isEmpty() ? server.currentSegment().number() : backlog.getLast().number();
        List<WalSegment> discardable = ArchiveRules.discardable(backlog, problem);
        long first = discardable.isEmpty() ? next : discardable.getFirst().number();
        long unarchived = backlog.size() * size;
        // After a restart of the agent, the slot can be far behind although all WAL is archived.
        // What it retains therefore counts only if the repair cannot find that out.
        // The slot can also be behind for the second repository, which has its own limit.
        Lsn held = server.slot();
        Lsn slot = held == null || archivedLsn == null ? held : Lsn.max(held, archivedLsn);
        if (slot != null && isFailing && repair.needsWal()) {
            first = Math.min(first, slot.value() / size);
            unarchived = Math.max(unarchived, server.position().bytesSince(slot));
        }
        String reason =
                ArchiveRules.whyGiveUp(
                        unarchived, settings.maxUnarchivedBytes(), wal.freeBytes(), isFailing);
        if (reason == null || first >= next) {
            return false;
        }
        if (slot != null && repair.needsWal()) {
            // The WAL that awaits the repair is given up too, so it belongs to the reported gap.
            first = Math.min(first, slot.value() / size);
        }
        repair.giveUpBefore(next);
        wal.discard(discardable);
        // The slot still retains the segments that the queue may be reading.
        ArchiveQueue.stop(stateDirectory);
        WalSegment kept = ancestry.segment(next, size);
        archivedLsn = kept.start();
        session.maintainSlot(server, archivedLsn);
        session.requestCheckpoint();
        events.discarded(
                new ReportedGaps.GapSpan(ancestry.segment(first, size).toString(), kept.toString()),
                "%s has discarded the unarchived WAL before the segment %s (%s), because %s. No restore can pass this gap. A new backup is taken when archiving works again."
                        .formatted(events.member(), kept, ReadableUnits.bytes(unarchived), reason));
        return true;
    }

    private void publish(long segments, long bytes, long lagSeconds, @Nullable String problem) {
        status =
                new ArchiverStatus(
                        events.member(),
                        segments,
                        bytes,
                        lagSeconds,
                        lastArchivedAt,
                        archivedLsn == null ? null : archivedLsn.toString(),
                        events.discardedAt(),
                        problem);
    }

    private void report(@Nullable String problem, ArchiveSettings settings) {
        Monotonic now = clock.now();
        if (problem == null) {
            failingSince = null;
            if (repair.isOver()) {
                events.working();
            }
        } else if (failingSince == null) {
            failingSince = now;
        } else if (now.isAtOrAfter(failingSince.plus(settings.alertDelay()))) {
            events.failing(problem);
        }
    }
}
