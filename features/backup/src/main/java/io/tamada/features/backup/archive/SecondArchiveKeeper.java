package io.tamada.features.backup.archive;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.Repository;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides how much WAL this member retains for the second repository, and runs the
/// [SecondArchiver] while it is the primary.
public final class SecondArchiveKeeper {

    private static final Duration PUSH_INTERVAL = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    /// A restore, a rewind and an upgrade all restart the server.
    private record PrimaryRun(Repository repository, String postmasterStart, int timeline) {}

    private record RunningArchiver(PrimaryRun run, SecondArchiver archiver) {}

    private final BackupServices services;

    private volatile @Nullable RunningArchiver running;

    /// Up to where the leader has last reported the second repository to be complete.
    private volatile Lsn archivedByLeader = Lsn.ZERO;

    /// @param services those of the second repository.
    public SecondArchiveKeeper(BackupServices services) {
        this.services = services;
    }

    /// Called once, when the cluster first has a second repository.
    public void start() {
        FeatureThreads threads = services.context().threads();
        threads.repeat(
                "second-owner", OwnershipKeeper.TICK_INTERVAL, new OwnershipKeeper(services)::tick);
        threads.repeat("second-leader", POLL_INTERVAL, this::askLeader);
        threads.repeat(
                "second-archive",
                PUSH_INTERVAL,
                () -> {
                    SecondArchiver archiver = current();
                    if (archiver != null) {
                        archiver.push(() -> archiver.equals(current()));
                    }
                });
    }

    /// Answers from memory. Returns null unless this member runs the primary.
    public @Nullable ArchiverStatus status() {
        SecondArchiver archiver = current();
        return archiver == null ? null : archiver.status();
    }

    /// Whether archiving works, and at most the latest segment is waiting.
    public boolean isArchiveComplete() {
        ArchiverStatus status = status();
        return status != null
                && status.problem() == null
                && status.archivedLsn() != null
                && status.pendingSegments() <= 1;
    }

    private @Nullable PrimaryRun run() {
        ServerStatus server = services.serverStatus();
        Repository repository = services.settings().repository();
        return server == null || repository == null || !services.cluster().isPrimaryLeader()
                ? null
                : new PrimaryRun(repository, server.postmasterStart(), server.timeline().id());
    }

    private @Nullable SecondArchiver current() {
        RunningArchiver now = running;
        return now != null && now.run().equals(run()) ? now.archiver() : null;
    }

    private void askLeader() {
        boolean asks =
                services.settings().repository() != null && !services.cluster().isPrimaryLeader();
        ArchiverStatus leader =
                asks ? services.archiverOf(services.cluster().lastView().leaderMember()) : null;
        String archived = leader == null ? null : leader.archivedLsn();
        archivedByLeader = archived == null ? Lsn.ZERO : Lsn.parse(archived);
    }

    /// Returns the position from which the server must retain its WAL, or null for none.
    @Nullable Lsn update(ArchiveObservation server, ArchiveSettings settings) throws IOException {
        PrimaryRun run = run();
        if (run != null && !server.isStandby() && run.timeline() == server.timeline()) {
            SecondArchiver archiver = current();
            if (archiver == null) {
                archiver = new SecondArchiver(services, server.ancestry());
                running = new RunningArchiver(run, archiver);
            }
            return archiver.update(server, settings);
        }
        Lsn slot = server.slot();
        if (slot == null || services.settings().repository() == null) {
            return null;
        }
        Lsn retained = Lsn.max(slot, archivedByLeader);
        return ArchiveRules.whyGiveUpSecond(
                                server.position().bytesSince(retained),
                                settings.maxUnarchivedBytes(),
                                server.wal().freeBytes())
                        == null
                ? retained
                : null;
    }
}
