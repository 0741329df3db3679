package io.tamada.features.backup;

import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.archive.ArchiverFactory;
import io.tamada.features.backup.archive.FirstRepositoryReader;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.clone.OwnedRepository;
import io.tamada.features.backup.clone.StandbyCloner;
import io.tamada.features.backup.create.BackupOperation;
import io.tamada.features.backup.create.BackupRequest;
import io.tamada.features.backup.create.BackupScheduler;
import io.tamada.features.backup.create.BackupTaker;
import io.tamada.features.backup.create.BlockBackups;
import io.tamada.features.backup.create.DeleteOperation;
import io.tamada.features.backup.create.ExpireOperation;
import io.tamada.features.backup.create.ExpireStep;
import io.tamada.features.backup.create.TakeBackupStep;
import io.tamada.features.backup.diverged.DivergedWalReporter;
import io.tamada.features.backup.diverged.DivergedWalWatch;
import io.tamada.features.backup.inplace.AgentRestoreSite;
import io.tamada.features.backup.inplace.CopyPreparation;
import io.tamada.features.backup.inplace.InPlaceRestoreCleaner;
import io.tamada.features.backup.inplace.InPlaceRestoreOperation;
import io.tamada.features.backup.inplace.PresentWal;
import io.tamada.features.backup.inplace.RestorePreviewer;
import io.tamada.features.backup.inplace.RestoreSite;
import io.tamada.features.backup.member.ArchiverClient;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.BackupRecords;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.OperationStarter;
import io.tamada.features.backup.member.ReadinessProbe;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.member.TokenStore;
import io.tamada.features.backup.monitoring.BackupMeters;
import io.tamada.features.backup.proof.ProofDirectory;
import io.tamada.features.backup.proof.ProofMarkerStep;
import io.tamada.features.backup.proof.ProofOperation;
import io.tamada.features.backup.proof.ProofRestoreStep;
import io.tamada.features.backup.proof.ProofRun;
import io.tamada.features.backup.proof.ProofScheduler;
import io.tamada.features.backup.proof.ProofSite;
import io.tamada.features.backup.proof.RecordProofStep;
import io.tamada.features.backup.recovery.RecoveryChoices;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.setup.AutomaticSetup;
import io.tamada.features.backup.setup.BackupSetupOperation;
import io.tamada.features.backup.setup.BackupSetupOperation.AwaitArchivingStep;
import io.tamada.features.backup.setup.BackupSetupOperation.CheckMembersStep;
import io.tamada.features.backup.setup.CreateStanzaStep;
import io.tamada.features.backup.setup.EnableArchivingStep;
import io.tamada.features.backup.setup.RepositoryProbeStep;
import io.tamada.features.backup.standby.StandbyBackup;
import io.tamada.features.backup.standby.StandbyServer;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Constructs the objects that work with one repository in an agent, and passes each of them its
/// collaborators. Only [BackupFeature] uses this class; no other object receives it.
///
/// The constructor creates the collaborators that have state, of which there must be only one.
public final class RepositoryWiring {

    private final FeatureContext context;
    private final ClusterAccess cluster;
    private final RepositoryNumber number;
    private final MemberServer localServer;
    private final BackupEvents events;
    private final RepositoryConfig config;
    private final BackupRecords records;
    private final ArchiverClient archivers;
    private final CurrentTimeline currentTimeline;
    private final OperationStarter operations;
    private final RepositoryOwnership ownership;
    private final LocalRepository localRepository;
    private final CatalogCache catalogs;
    private final AutomaticSetup automaticSetup;

    RepositoryWiring(FeatureContext context, RepositoryNumber number) {
        this(
                context,
                number,
                new MemberServer(context.server(), context::snapshot),
                PgBackRestProgram::find,
                new BackupEvents(context.cluster(), number));
    }

    RepositoryWiring(
            FeatureContext context,
            RepositoryNumber number,
            MemberServer localServer,
            LocalRepository.ProgramFinder programs,
            BackupEvents events) {
        this.context = context;
        this.cluster = context.cluster();
        this.number = number;
        this.localServer = localServer;
        this.events = events;
        this.config = new RepositoryConfig(number, context::clusterConfig);
        this.records = new BackupRecords(cluster, number);
        this.archivers = new ArchiverClient(cluster, number);
        this.currentTimeline = new CurrentTimeline(localServer, cluster);
        this.operations = new OperationStarter(context.features(), number);
        var tokens = new TokenStore(records, number.directory(context.stateDirectory()));
        this.ownership =
                new RepositoryOwnership(
                        config, cluster, context::settings, localServer, tokens, records);
        this.localRepository =
                new LocalRepository(context, config, localServer, ownership, programs);
        this.catalogs =
                new CatalogCache(
                        localRepository::pgBackRest,
                        archivers::archivedPosition,
                        context.threads());
        this.automaticSetup = new AutomaticSetup(context, config, operations);
    }

    RepositoryConfig config() {
        return config;
    }

    LocalRepository localRepository() {
        return localRepository;
    }

    RepositoryOwnership ownership() {
        return ownership;
    }

    List<OperationKind> kinds() {
        return List.of(
                setupOperation(),
                backupOperation(),
                deleteOperation(),
                expireOperation(),
                proofOperation(new ProofSite(number, cluster, localServer, archivers)),
                restoreOperation(restoreSite()));
    }

    public BackupSetupOperation setupOperation() {
        return new BackupSetupOperation(
                new CheckMembersStep(config, cluster),
                new RepositoryProbeStep(cluster, context::settings, localRepository),
                new CreateStanzaStep(
                        cluster, context::settings, localServer, localRepository, ownership),
                new EnableArchivingStep(number, cluster, records),
                new AwaitArchivingStep(config, cluster, localRepository, archivers),
                takeBackup(_ -> BackupSetupOperation.backupRequest()));
    }

    public BackupOperation backupOperation() {
        return new BackupOperation(
                number,
                takeBackup(BackupOperation::backupRequest),
                new ExpireStep(config, cluster, localRepository, catalogs, currentTimeline));
    }

    public DeleteOperation deleteOperation() {
        return new DeleteOperation(
                number, cluster, localRepository, catalogs, currentTimeline, events);
    }

    public ExpireOperation expireOperation() {
        return new ExpireOperation(
                number, cluster, localRepository, catalogs, currentTimeline, events);
    }

    public ProofOperation proofOperation(ProofSite site) {
        var recordResult = new RecordProofStep(config, cluster, records, events);
        return new ProofOperation(
                number,
                new ProofMarkerStep(cluster, site, config, catalogs, recordResult),
                new ProofRestoreStep(cluster, site, context.clock(), this::proofRun),
                recordResult);
    }

    private ProofRun proofRun(RecoveryChoices choices, Map<String, String> notes) {
        return new ProofRun(
                config, localServer, localRepository, catalogs, proofDirectory(), choices, notes);
    }

    private ProofDirectory proofDirectory() {
        return new ProofDirectory(number, context::settings, localRepository);
    }

    public InPlaceRestoreOperation restoreOperation(RestoreSite site) {
        return new InPlaceRestoreOperation(
                number, cluster, site, takeBackup(_ -> InPlaceRestoreOperation.backupRequest()));
    }

    private AgentRestoreSite restoreSite() {
        return new AgentRestoreSite(
                context,
                number,
                catalogs,
                currentTimeline,
                new PresentWal(number, context.clock(), localServer, localRepository, catalogs),
                new CopyPreparation(config, localServer, localRepository),
                events);
    }

    private TakeBackupStep takeBackup(Function<DurableOperation, BackupRequest> request) {
        var taker =
                new BackupTaker(
                        config,
                        localServer,
                        localRepository,
                        catalogs,
                        new BlockBackups(config, cluster, localRepository),
                        new StandbyBackup(cluster, context.threads(), localRepository));
        return new TakeBackupStep(cluster, catalogs, taker, events, request);
    }

    BackupScheduler backupScheduler(BooleanSupplier isArchiveComplete) {
        return new BackupScheduler(
                config,
                cluster,
                context.clock(),
                localServer,
                catalogs,
                currentTimeline,
                operations,
                isArchiveComplete);
    }

    public ProofScheduler proofScheduler(BooleanSupplier isArchiveComplete) {
        return new ProofScheduler(
                config,
                cluster,
                context.clock(),
                catalogs,
                records,
                operations,
                proofDirectory(),
                isArchiveComplete);
    }

    InPlaceRestoreCleaner restoreCleaner() {
        return new InPlaceRestoreCleaner(
                cluster, context.features(), context.stateDirectory(), restoreSite());
    }

    RestorePreviewer restorePreviewer() {
        return new RestorePreviewer(number, cluster, catalogs, currentTimeline, restoreSite());
    }

    ArchiverFactory archiverFactory() {
        return new ArchiverFactory(
                context, config, localServer, localRepository, ownership, catalogs, events);
    }

    FirstRepositoryReader reader() {
        return new FirstRepositoryReader(localRepository, ownership, catalogs);
    }

    /// @param archiver returns the status of archiving on this member.
    BackupMeters meters(Supplier<@Nullable ArchiverStatus> archiver) {
        return new BackupMeters(context, config, catalogs, currentTimeline, archiver, records);
    }

    /// @param archiver returns the status of archiving on this member.
    OverviewReader overviewReader(Supplier<@Nullable ArchiverStatus> archiver) {
        return new OverviewReader(
                config,
                localRepository,
                catalogs,
                currentTimeline,
                records,
                () -> archivers.statusOfLeader(archiver),
                automaticSetup::problem);
    }

    ReadinessProbe readinessProbe() {
        return new ReadinessProbe(
                context::settings, context::clusterConfig, localServer, localRepository);
    }

    AutomaticSetup automaticSetup() {
        return automaticSetup;
    }

    StandbyServer standbyServer() {
        return new StandbyServer(context, config, localServer, localRepository);
    }

    StandbyCloner cloner() {
        return new StandbyCloner(
                config,
                cluster,
                context.clock(),
                new OwnedRepository(config, localRepository, ownership, catalogs),
                events);
    }

    DivergedWalReporter divergedWalReporter(DivergedWalWatch watch) {
        return new DivergedWalReporter(
                watch, config, catalogs, cluster.name(), context.agentConfigFile());
    }

    RepositoryUpgrade upgrade() {
        return new RepositoryUpgrade(config, localRepository, ownership, catalogs, records);
    }

    NestedRepositories nestedRepositories() throws IOException {
        return new NestedRepositories(config, localRepository, ownership, context.stateDirectory());
    }
}
