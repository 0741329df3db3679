package io.tamada.features.backup.archive;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.backup.archive.ArchiveSession.ArchiveObservation;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.member.ArchiveQueue;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.Repository;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the WAL archive free of gaps, and keeps a failing repository from filling the disks. One
/// thread observes the local server in either role, and two others work with the repository.
public final class ArchiveKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveKeeper.class);
    private static final Duration OBSERVE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(1);

    /// A server that writes no WAL is observed only once in this many intervals.
    private static final int RESTING_ROUNDS = 5;

    private final RepositoryConfig config;
    private final MemberServer localServer;
    private final FeatureThreads threads;
    private final ArchiveSession session;
    private final OwnershipKeeper ownership;
    private final StandbyRetention standby;
    private final SecondArchiveKeeper second;
    private final BiFunction<Repository, Ancestry, PrimaryArchiver> archivers;

    /// Null unless the server was a primary when it was last observed.
    private volatile @Nullable PrimaryArchiver primary;

    /// Whether the slot has been dropped since the repository was removed from the configuration.
    private boolean isSlotDropped;

    private List<Object> observedInputs = List.of();
    private long unchangedRounds;

    /// @param archivers creates the archiver for a new primary, timeline or repository.
    ArchiveKeeper(
            RepositoryConfig config,
            MemberServer localServer,
            FeatureThreads threads,
            ArchiveSession session,
            OwnershipKeeper ownership,
            StandbyRetention standby,
            SecondArchiveKeeper second,
            BiFunction<Repository, Ancestry, PrimaryArchiver> archivers) {
        this.config = config;
        this.localServer = localServer;
        this.threads = threads;
        this.session = session;
        this.ownership = ownership;
        this.standby = standby;
        this.second = second;
        this.archivers = archivers;
    }

    /// Called once, when the cluster first has a repository.
    public void start() {
        threads.repeat("archive", OBSERVE_INTERVAL, this::observe);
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
        ServerStatus server = localServer.status();
        return archiver != null
                        && server != null
                        && !server.inRecovery()
                        && archiver.isFor(server.timeline().id(), config.settings().repository())
                ? archiver
                : null;
    }

    private void repair() throws InterruptedException {
        PrimaryArchiver archiver = current();
        if (archiver != null) {
            archiver.repair().tick();
        }
    }

    private void observe() throws IOException, InterruptedException {
        Repository repository = config.settings().repository();
        if (current() == null) {
            // A queue belongs to one primary, one timeline and one repository.
            ArchiveQueue.stop(localServer.settings().stateDirectory());
        }
        if (localServer.status() == null || (repository == null && isSlotDropped)) {
            session.close();
            return;
        }
        if (isAtRest()) {
            return;
        }
        ArchiveSettings settings = ArchiveSettings.of(config.clusterConfig());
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
            observedInputs = List.of();
            String problem = "The state of archiving cannot be determined: " + failure.getMessage();
            LOG.debug("{}", problem);
            PrimaryArchiver archiver = current();
            if (archiver != null) {
                archiver.updateUnobservable(problem, settings);
            }
        }
    }

    /// Whether this observation can be skipped, because no WAL has been written for a while, and
    /// all of it is archived.
    private boolean isAtRest() {
        ServerStatus server = localServer.status();
        List<Object> inputs =
                server == null || (!server.inRecovery() && !hasNoWork())
                        ? List.of()
                        : List.of(
                                server.postmasterStart(),
                                server.inRecovery(),
                                server.position(),
                                config.clusterConfig());
        unchangedRounds =
                !inputs.isEmpty() && inputs.equals(observedInputs) ? unchangedRounds + 1 : 0;
        observedInputs = inputs;
        return unchangedRounds > RESTING_ROUNDS && unchangedRounds % RESTING_ROUNDS != 0;
    }

    private boolean hasNoWork() {
        ArchiverStatus status = status();
        return isArchiveComplete()
                && status != null
                && status.pendingSegments() == 0
                && ownership.refusal() == null;
    }

    private PrimaryArchiver archiverFor(ArchiveObservation server, Repository repository)
            throws IOException {
        PrimaryArchiver archiver = primary;
        if (archiver == null || !archiver.isFor(server.timeline(), repository)) {
            archiver = archivers.apply(repository, server.ancestry());
            primary = archiver;
        }
        return archiver;
    }
}
