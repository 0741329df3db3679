package io.tamada.features.backup;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.CloneRepositorySource;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.backup.archive.ArchiveKeeper;
import io.tamada.features.backup.archive.SecondArchiveKeeper;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.clone.StandbyCloner;
import io.tamada.features.backup.create.BackupOperation;
import io.tamada.features.backup.create.BackupScheduler;
import io.tamada.features.backup.create.DeleteOperation;
import io.tamada.features.backup.create.ExpireOperation;
import io.tamada.features.backup.diverged.DivergedWalReporter;
import io.tamada.features.backup.diverged.DivergedWalWatch;
import io.tamada.features.backup.inplace.InPlaceRestoreCleaner;
import io.tamada.features.backup.inplace.InPlaceRestoreOperation;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.member.ReadinessProbe;
import io.tamada.features.backup.member.SecondOperation;
import io.tamada.features.backup.monitoring.BackupMeters;
import io.tamada.features.backup.proof.ProofOperation;
import io.tamada.features.backup.proof.ProofScheduler;
import io.tamada.features.backup.rebuild.CopyRestore;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.backup.setup.AutomaticSetup;
import io.tamada.features.backup.setup.BackupSetupOperation;
import io.tamada.features.backup.setup.InitialBackupSettings;
import io.tamada.features.backup.shared.SharedRepository;
import io.tamada.features.backup.shared.SharedRepository.SetupInvocation;
import io.tamada.features.backup.shared.UpgradeBackups;
import io.tamada.features.backup.standby.StandbyServer;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.postgres.copy.CloneRepository;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the background work of backups in an agent. An agent of a cluster without a repository
/// starts no thread for this feature, unless it has kept diverged WAL.
final class BackupFeature
        implements Feature,
                OperationKindSource,
                SharedRepository,
                UpgradeBackups,
                CloneRepositorySource {

    private static final Logger LOG = LoggerFactory.getLogger(BackupFeature.class);
    private static final Duration CONFIGURE_INTERVAL = Duration.ofSeconds(2);

    private final FeatureContext context;
    private final BackupServices services;
    private final ArchiveKeeper archive;
    private final BackupServices second;
    private final SecondArchiveKeeper secondArchive;
    private final BackupMeters secondMeters;
    private final ReadinessProbe readiness;
    private final AutomaticSetup automaticSetup;
    private final BackupMeters meters;
    private final StandbyServer standbyServer;
    private final StandbyCloner cloner;
    private final DivergedWalWatch divergedWal;

    private @Nullable ClusterConfig observedConfig;
    private boolean hasThreads;
    private boolean hasSecondThreads;

    /// Why this member has not written its configuration of pgBackRest for a repository.
    private final Map<RepositoryNumber, String> configurationProblems =
            new ConcurrentSkipListMap<>();

    BackupFeature(FeatureContext context) {
        this.context = context;
        this.services = new BackupServices(context, RepositoryNumber.FIRST);
        this.second = new BackupServices(context, RepositoryNumber.SECOND);
        this.secondArchive = new SecondArchiveKeeper(second, services);
        this.secondMeters = new BackupMeters(second, secondArchive::status);
        this.archive = new ArchiveKeeper(services, secondArchive);
        this.readiness = new ReadinessProbe(services);
        this.automaticSetup = new AutomaticSetup(services);
        this.standbyServer = new StandbyServer(services);
        this.meters = new BackupMeters(services, archive::status);
        this.cloner = new StandbyCloner(services);
        this.divergedWal = new DivergedWalWatch(context);
    }

    BackupServices services(RepositoryNumber repositoryNumber) {
        return repositoryNumber == RepositoryNumber.FIRST ? services : second;
    }

    /// Returns null unless this member archives WAL to that repository.
    @Nullable ArchiverStatus archiver(RepositoryNumber repositoryNumber) {
        return repositoryNumber == RepositoryNumber.FIRST
                ? archive.status()
                : secondArchive.status();
    }

    StandbyServer standbyServer() {
        return standbyServer;
    }

    DivergedWalReporter divergedWal() {
        return new DivergedWalReporter(divergedWal, services);
    }

    ReadinessProbe readiness() {
        return readiness;
    }

    @Override
    public List<OperationKind> kinds() {
        return Stream.concat(
                        kindsOf(services).stream(),
                        kindsOf(second).stream().map(SecondOperation::new))
                .toList();
    }

    private static List<OperationKind> kindsOf(BackupServices services) {
        return List.of(
                new BackupSetupOperation(services),
                new BackupOperation(services),
                new DeleteOperation(services),
                new ExpireOperation(services),
                new ProofOperation(services),
                new InPlaceRestoreOperation(services));
    }

    @Override
    public CloneRepository cloneRepository() {
        return cloner;
    }

    @Override
    public void observe(Snapshot snapshot) {
        automaticSetup.observe(snapshot);
        divergedWal.observe(snapshot);
        if (hasSecondThreads || snapshot.config().equals(observedConfig)) {
            return;
        }
        observedConfig = snapshot.config();
        if (!hasThreads && BackupSettings.of(snapshot.config()).repository() != null) {
            hasThreads = true;
            startThreads();
        }
        if (hasThreads
                && RepositorySettings.repository(RepositoryNumber.SECOND, snapshot.config())
                        != null) {
            hasSecondThreads = true;
            startThreadsOf(second, secondArchive::isArchiveComplete);
            secondArchive.start();
        }
    }

    private void startThreads() {
        FeatureThreads threads = context.threads();
        startThreadsOf(services, archive::isArchiveComplete);
        var restores = new InPlaceRestoreCleaner(services);
        threads.repeat("restore-cleanup", InPlaceRestoreCleaner.INTERVAL, restores::tick);
        archive.start();
    }

    private void startThreadsOf(BackupServices of, BooleanSupplier isArchiveComplete) {
        FeatureThreads threads = context.threads();
        threads.repeat(
                of.repositoryNumber().named("configure"), CONFIGURE_INTERVAL, () -> configure(of));
        threads.repeat(
                of.repositoryNumber().named("schedule"),
                BackupScheduler.INTERVAL,
                new BackupScheduler(of, isArchiveComplete)::tick);
        threads.repeat(
                of.repositoryNumber().named("proof-schedule"),
                ProofScheduler.INTERVAL,
                new ProofScheduler(of, isArchiveComplete)::tick);
    }

    /// A standby needs the archive script too, because it can be promoted at any time.
    private void configure(BackupServices of) throws IOException {
        RepositoryNumber number = of.repositoryNumber();
        try {
            if (of.settings().repository() != null) {
                var _ = of.pgBackRest();
                if (number == RepositoryNumber.FIRST) {
                    of.localRepository().recordFollowedRegion();
                }
            }
            configurationProblems.remove(number);
        } catch (BackupException failure) {
            if (!failure.reason().equals(configurationProblems.put(number, failure.reason()))) {
                LOG.warn(
                        "{}",
                        of.labeled(
                                "This member cannot archive WAL or take backups. "
                                        + failure.reason()));
            }
        }
    }

    @Override
    public void bindMetrics(MeterRegistry registry) {
        meters.bind(registry);
        secondMeters.bind(registry);
    }

    @Override
    public void refreshMetrics() {
        meters.refresh();
        secondMeters.refresh();
    }

    @Override
    public void check(Diagnosis diagnosis) {
        configurationProblems.forEach(
                (number, problem) ->
                        diagnosis.fail(
                                number.subject("backups"),
                                "this member could not archive WAL as the primary",
                                problem));
    }

    @Override
    public @Nullable String repositoryOf(ClusterConfig config) {
        Repository repository = BackupSettings.of(config).repository();
        return repository == null ? null : repository.location();
    }

    @Override
    public void checkUpgrade(int major, Diagnosis diagnosis) {
        new RepositoryUpgrade(services).check(major, diagnosis);
    }

    @Override
    public @Nullable String whyUnsupported(int major) {
        return new RepositoryUpgrade(services).whyUnsupported(major);
    }

    @Override
    public boolean adoptVersion() throws IOException, InterruptedException {
        return new RepositoryUpgrade(services).adoptVersion();
    }

    @Override
    public boolean isUnconfigured(ClusterConfig config) {
        return InitialBackupSettings.appliesTo(config);
    }

    @Override
    public SetupInvocation prepareSetup(String location) throws IOException {
        return new NestedRepositories(services).prepareSetup(location);
    }

    @Override
    public boolean removeUnlessContinued(String location, String cluster, Instant since)
            throws IOException, InterruptedException {
        return new NestedRepositories(services).removeUnlessContinued(location, cluster, since);
    }

    @Override
    public void restoreCopy(
            InstanceSettings source,
            @Nullable SqlSession primary,
            String target,
            Path data,
            Path log)
            throws IOException, InterruptedException {
        try {
            new CopyRestore(source, data, log)
                    .run(Objects.requireNonNull(RestoreTargets.parseAbsolute(target)), primary);
        } catch (BackupException failure) {
            throw new IOException(failure.reason(), failure);
        }
    }
}
