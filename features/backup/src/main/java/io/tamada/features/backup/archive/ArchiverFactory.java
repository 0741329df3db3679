package io.tamada.features.backup.archive;

import io.tamada.core.port.TimeSource;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.repository.Repository;
import java.util.List;

/// Constructs the classes of this package for one repository. A keeper lives as long as the agent,
/// and needs a new archiver whenever the server has become a primary.
public final class ArchiverFactory {

    private final FeatureContext context;
    private final RepositoryConfig config;
    private final MemberServer localServer;
    private final LocalRepository localRepository;
    private final RepositoryOwnership ownership;
    private final CatalogCache catalogs;
    private final BackupEvents events;

    public ArchiverFactory(
            FeatureContext context,
            RepositoryConfig config,
            MemberServer localServer,
            LocalRepository localRepository,
            RepositoryOwnership ownership,
            CatalogCache catalogs,
            BackupEvents events) {
        this.context = context;
        this.config = config;
        this.localServer = localServer;
        this.localRepository = localRepository;
        this.ownership = ownership;
        this.catalogs = catalogs;
        this.events = events;
    }

    /// Returns the keeper of the first repository.
    public ArchiveKeeper keeper(SecondArchiveKeeper second) {
        var session = new ArchiveSession(config, localServer, context.threads());
        return new ArchiveKeeper(
                config,
                localServer,
                context.threads(),
                session,
                ownershipKeeper(),
                new StandbyRetention(archiverClient(), context.clock(), session),
                second,
                (repository, ancestry) -> primaryArchiver(session, repository, ancestry));
    }

    private PrimaryArchiver primaryArchiver(
            ArchiveSession session, Repository repository, Ancestry ancestry) {
        ArchiveEvents reported = archiveEvents();
        var repair =
                new ArchiveRepair(
                        context.cluster(),
                        context.clock(),
                        localServer,
                        localRepository,
                        catalogs,
                        reported,
                        ancestry);
        return new PrimaryArchiver(
                context.clock(),
                context.stateDirectory(),
                session,
                repository,
                ancestry,
                reported,
                repair);
    }

    /// Returns the keeper of the second repository.
    public SecondArchiveKeeper secondKeeper(FirstRepositoryReader first) {
        return new SecondArchiveKeeper(
                config,
                context.cluster(),
                localServer,
                context.threads(),
                archiverClient(),
                ownershipKeeper(),
                ancestry -> secondArchiver(first, ancestry));
    }

    private SecondArchiver secondArchiver(FirstRepositoryReader first, Ancestry ancestry) {
        TimeSource clock = context.clock();
        ArchiveEvents reported = archiveEvents();
        SegmentUploader uploader = uploader("copies");
        return new SecondArchiver(
                clock,
                catalogs,
                ancestry,
                reported,
                uploader,
                new SecondArchiveRepair(
                        clock, catalogs, first, uploader("repair"), reported, ancestry),
                new SecondRepositoryUpgrade(
                        clock, localRepository, ownership, first, uploader, events));
    }

    private SegmentUploader uploader(String directory) {
        return new SegmentUploader(config, localRepository, ownership, directory, List.of());
    }

    private OwnershipKeeper ownershipKeeper() {
        var profile =
                new ProfileWriter(config.number(), context.cluster(), context.clock(), localServer);
        return new OwnershipKeeper(
                config, context.cluster(), context.clock(), localRepository, ownership, profile);
    }

    /// Each archiver reads again what has been reported, because another leader may have added to
    /// it.
    private ArchiveEvents archiveEvents() {
        return new ArchiveEvents(
                context.cluster().name(),
                (kind, text) -> events.record(kind, text, ""),
                new BackupRecords(context.cluster(), config.number()));
    }

    private ArchiverClient archiverClient() {
        return new ArchiverClient(context.cluster(), config.number());
    }
}
