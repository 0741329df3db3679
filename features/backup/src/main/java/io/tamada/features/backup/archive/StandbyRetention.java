package io.tamada.features.backup.archive;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.owner.OwnerRecord;
import io.tamada.features.backup.report.ArchiverStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a standby retain the WAL that the leader has not archived yet, within the same limits as
/// on the leader.
final class StandbyRetention {

    private static final Logger LOG = LoggerFactory.getLogger(StandbyRetention.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    private final ArchiverClient archivers;
    private final TimeSource clock;
    private final ArchiveSession session;
    private Monotonic pollAt;

    StandbyRetention(ArchiverClient archivers, TimeSource clock, ArchiveSession session) {
        this.archivers = archivers;
        this.clock = clock;
        this.session = session;
        this.pollAt = clock.now();
    }

    void update(ArchiveObservation server, ArchiveSettings settings) throws IOException {
        Lsn slot = server.slot();
        if (slot == null) {
            session.maintainSlot(server, null);
            return;
        }
        Monotonic now = clock.now();
        // No WAL is given up before the leader has been queried again.
        boolean mayWait = whyGiveUp(server, slot, settings, true) == null;
        if (now.isBefore(pollAt) && mayWait) {
            return;
        }
        pollAt = now.plus(POLL_INTERVAL);
        if (mayWait && hasNothingToRelease(server, slot)) {
            return;
        }
        ArchiverStatus leader = archivers.statusOfLeader();
        String archived = leader == null ? null : leader.archivedLsn();
        Lsn target = archived == null ? slot : Lsn.max(slot, Lsn.parse(archived));
        boolean isFailing = leader == null || leader.problem() != null;
        String reason = whyGiveUp(server, target, settings, isFailing);
        // WAL that was replayed after the observation may come from a newer leader.
        boolean releasesAll = reason != null || target.isAfter(server.position());
        session.maintainSlot(server, releasesAll ? server.position() : target);
        if (reason != null) {
            LOG.warn(
                    "This standby no longer retains the unarchived WAL from {} on, because {}. If it is promoted before that WAL is archived, the archive will have a gap.",
                    target,
                    reason);
            session.requestCheckpoint();
        }
        if (isFailing) {
            limitOwnBacklog(server, settings);
        }
    }

    /// The leader cannot have archived the segment that it is still writing.
    private static boolean hasNothingToRelease(ArchiveObservation server, Lsn slot)
            throws IOException {
        long size = server.wal().segmentSize();
        return slot.value() / size == server.position().value() / size
                && server.wal().backlog().isEmpty();
    }

    /// A former primary keeps all later WAL until it has archived the segments that it has left.
    /// The archive script skips a segment that is discarded here.
    private void limitOwnBacklog(ArchiveObservation server, ArchiveSettings settings)
            throws IOException {
        List<WalSegment> backlog = server.wal().backlog();
        if (backlog.isEmpty() || server.misconfiguration() != null) {
            return;
        }
        String reason = whyGiveUp(server, backlog.getFirst().start(), settings, true);
        if (reason != null) {
            server.wal().discard(backlog);
            killPushes(backlog);
            LOG.warn(
                    "This standby has discarded the WAL from {} to {}, which it could not archive as the primary, because {}.",
                    backlog.getFirst(),
                    backlog.getLast(),
                    reason);
        }
    }

    /// The agent keeps the WAL for as long as its own push of one of these segments hangs.
    private static void killPushes(List<WalSegment> segments) {
        Set<String> paths = segments.stream().map(it -> "pg_wal/" + it).collect(Collectors.toSet());
        for (ProcessHandle process : ProcessHandle.current().descendants().toList()) {
            List<String> arguments = process.info().arguments().map(List::of).orElse(List.of());
            // The script reads the owner of the repository before it pushes.
            if ((arguments.contains("archive-push") && paths.contains(arguments.getLast()))
                    || (arguments.contains("archive-get")
                            && arguments.contains(OwnerRecord.FILE))) {
                boolean _ = process.destroyForcibly();
            }
        }
    }

    private static @Nullable String whyGiveUp(
            ArchiveObservation server, Lsn from, ArchiveSettings settings, boolean isFailing)
            throws IOException {
        return ArchiveRules.whyGiveUp(
                server.position().bytesSince(from),
                settings.maxUnarchivedBytes(),
                server.wal().freeBytes(),
                isFailing);
    }
}
