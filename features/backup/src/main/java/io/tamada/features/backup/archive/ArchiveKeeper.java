package io.tamada.features.backup.archive;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.member.ArchiveQueue;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.Repository;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the WAL archive free of gaps, and keeps a failing repository from filling the disks. One
/// thread observes the local server in either role, and two others work with the repository.
public final class ArchiveKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveKeeper.class);
    private static final Duration OBSERVE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(1);

    private final BackupServices services;
    private final ArchiveSession session;
    private final OwnershipKeeper ownership;
    private final SecondArchiveKeeper second;

    /// Null unless the server was a primary when it was last observed.
    private volatile @Nullable PrimaryArchiver primary;

    /// Whether the slot has been dropped since the repository was removed from the configuration.
    private boolean isSlotDropped;

    public ArchiveKeeper(BackupServices services, SecondArchiveKeeper second) {
        this.second = second;
        this.services = services;
        this.session = new ArchiveSession(services);
        this.ownership = new OwnershipKeeper(services);
    }

    /// Called once, when the cluster first has a repository.
    public void start() {
        var standby = new StandbyRetention(services, session);
        FeatureThreads threads = services.context().threads();
        threads.repeat("archive", OBSERVE_INTERVAL, () -> observe(standby));
        threads.repeat("repository-owner", OwnershipKeeper.TICK_INTERVAL, ownership::tick);
        threads.repeat("archive-repair", REPAIR_INTERVAL, this::repair);
    }

    /// Whether archiving works, and this primary has archived what its predecessor had left. That
    /// is also the case if a gap could not be filled.
    public boolean isArchiveComplete() {
        PrimaryArchiver archiver = current();
        return archiver != null && archiver.isComplete();
    }

    /// Answers from memory. Returns null unless this member runs the primary and has a repository.
    public @Nullable ArchiverStatus status() {
        PrimaryArchiver archiver = current();
        return archiver == null ? null : archiver.status();
    }

    /// Returns null if the role, the timeline or the repository has changed since the observation.
    private @Nullable PrimaryArchiver current() {
        PrimaryArchiver archiver = primary;
        ServerStatus server = services.serverStatus();
        return archiver != null
                        && server != null
                        && !server.inRecovery()
                        && archiver.isFor(server.timeline().id(), services.settings().repository())
                ? archiver
                : null;
    }

    private void repair() throws InterruptedException {
        PrimaryArchiver archiver = current();
        if (archiver != null) {
            archiver.repair().tick();
        }
    }

    private void observe(StandbyRetention standby) throws IOException, InterruptedException {
        Repository repository = services.settings().repository();
        if (current() == null) {
            // A queue belongs to one primary, one timeline and one repository.
            ArchiveQueue.stop(services.context().stateDirectory());
        }
        if (services.serverStatus() == null || (repository == null && isSlotDropped)) {
            session.close();
            return;
        }
        ArchiveSettings settings = ArchiveSettings.of(services.clusterConfig());
        try {
            ArchiveObservation server = session.observe();
            second.update(server, settings, session);
            isSlotDropped = repository == null && server.slot() == null;
            if (repository == null) {
                primary = null;
                if (!isSlotDropped) {
                    session.dropSlot();
                }
            } else if (server.isStandby()) {
                primary = null;
                standby.update(server, settings);
            } else {
                archiverFor(server, repository).update(server, settings, ownership.refusal());
            }
        } catch (SqlFailure | IOException failure) {
            // This is normal while the server is being stopped or rewound.
            String problem = "The state of archiving cannot be determined: " + failure.getMessage();
            LOG.debug("{}", problem);
            PrimaryArchiver archiver = current();
            if (archiver != null) {
                archiver.updateUnobservable(problem, settings);
            }
        }
    }

    private PrimaryArchiver archiverFor(ArchiveObservation server, Repository repository)
            throws IOException {
        PrimaryArchiver archiver = primary;
        if (archiver == null || !archiver.isFor(server.timeline(), repository)) {
            archiver = new PrimaryArchiver(services, session, repository, server.ancestry());
            primary = archiver;
        }
        return archiver;
    }
}
