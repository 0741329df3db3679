package io.tamada.features.backup.archive;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides how much WAL this member retains for the second repository, and runs the
/// [SecondArchiver] while it is the primary.
public final class SecondArchiveKeeper {

    private static final Duration PUSH_INTERVAL = Duration.ofMillis(500);
    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    /// Identifies the time for which one archiver serves. A restore, a rewind and an upgrade all
    /// restart the server, and so end it.
    private record PrimaryRun(Repository repository, String postmasterStart, int timeline) {}

    private record RunningArchiver(PrimaryRun run, SecondArchiver archiver) {}

    private final RepositoryConfig config;
    private final ClusterAccess cluster;
    private final MemberServer localServer;
    private final FeatureThreads threads;
    private final ArchiverClient archivers;
    private final OwnershipKeeper ownership;
    private final Function<Ancestry, SecondArchiver> newArchiver;

    private volatile @Nullable RunningArchiver running;

    /// The position before which the second repository needs no WAL, as the leader last reported.
    private volatile Lsn archivedByLeader = Lsn.ZERO;

    /// @param newArchiver creates the archiver for a new run of the primary.
    SecondArchiveKeeper(
            RepositoryConfig config,
            ClusterAccess cluster,
            MemberServer localServer,
            FeatureThreads threads,
            ArchiverClient archivers,
            OwnershipKeeper ownership,
            Function<Ancestry, SecondArchiver> newArchiver) {
        this.config = config;
        this.cluster = cluster;
        this.localServer = localServer;
        this.threads = threads;
        this.archivers = archivers;
        this.ownership = ownership;
        this.newArchiver = newArchiver;
    }

    /// Starts the threads. The feature calls this once, when the cluster gets a second repository.
    public void start() {

        threads.repeat("second-owner", OwnershipKeeper.TICK_INTERVAL, ownership::tick);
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
        threads.repeat(
                "second-repair",
                REPAIR_INTERVAL,
                () -> {
                    SecondArchiver archiver = current();
                    if (archiver != null) {
                        archiver.repair(() -> archiver.equals(current()));
                    }
                });
    }

    /// Returns the state of archiving from memory, or null unless this member runs the primary.
    public @Nullable ArchiverStatus status() {
        SecondArchiver archiver = current();
        return archiver == null ? null : archiver.status();
    }

    /// Returns whether this member runs the primary, and the repository is ready for a backup.
    public boolean isArchiveComplete() {
        SecondArchiver archiver = current();
        return archiver != null && archiver.isComplete();
    }

    private @Nullable PrimaryRun run() {
        ServerStatus server = localServer.status();
        Repository repository = config.settings().repository();
        return server == null || repository == null || !cluster.isPrimaryLeader()
                ? null
                : new PrimaryRun(repository, server.postmasterStart(), server.timeline().id());
    }

    private @Nullable SecondArchiver current() {
        RunningArchiver now = running;
        return now != null && now.run().equals(run()) ? now.archiver() : null;
    }

    private void askLeader() {
        boolean asks = config.settings().repository() != null && !cluster.isPrimaryLeader();
        ArchiverStatus leader = asks ? archivers.statusOfLeader() : null;
        String archived = leader == null ? null : leader.archivedLsn();
        archivedByLeader = archived == null ? Lsn.ZERO : Lsn.parse(archived);
    }

    /// Tells the session which WAL the server must retain for the second repository.
    void update(ArchiveObservation server, ArchiveSettings settings, ArchiveSession session)
            throws IOException {
        PrimaryRun run = run();
        if (run != null && !server.isStandby() && run.timeline() == server.timeline()) {
            SecondArchiver archiver = current();
            if (archiver == null) {
                archiver = newArchiver.apply(server.ancestry());
                running = new RunningArchiver(run, archiver);
            }
            archiver.update(server, settings, session);
        } else if (config.settings().repository() == null) {
            // The same repository may be set up again, and its archiver must then start afresh.
            running = null;
            session.retainForSecond(null);
        } else {
            Lsn retained =
                    Lsn.max(
                            Objects.requireNonNullElse(server.slot(), server.position()),
                            archivedByLeader);
            boolean keeps =
                    ArchiveRules.whyGiveUpSecond(
                                    server.position().bytesSince(retained),
                                    settings.maxUnarchivedBytes(),
                                    server.wal().freeBytes())
                            == null;
            session.retainForSecond(keeps ? retained : null);
            if (!keeps) {
                session.checkpointAfterAdvance();
            }
        }
    }
}
