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
import io.tamada.features.backup.create.BackupScheduler;
import io.tamada.features.backup.diverged.DivergedWalReporter;
import io.tamada.features.backup.diverged.DivergedWalWatch;
import io.tamada.features.backup.inplace.InPlaceRestoreCleaner;
import io.tamada.features.backup.inplace.RestorePreviewer;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.ReadinessProbe;
import io.tamada.features.backup.member.RepositoryConfig;
import io.tamada.features.backup.member.SecondOperation;
import io.tamada.features.backup.monitoring.BackupMeters;
import io.tamada.features.backup.proof.ProofScheduler;
import io.tamada.features.backup.rebuild.CopyRestore;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.backup.setup.AutomaticSetup;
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
    private final RepositoryWiring first;
    private final ArchiveKeeper archive;
    private final RepositoryWiring second;
    private final SecondArchiveKeeper secondArchive;
    private final BackupMeters secondMeters;
    private final ReadinessProbe readiness;
    private final List<AutomaticSetup> automaticSetups;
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
        this.first = new RepositoryWiring(context, RepositoryNumber.FIRST);
        this.second = new RepositoryWiring(context, RepositoryNumber.SECOND);
        this.secondArchive = second.archiverFactory().secondKeeper(first.reader());
        this.secondMeters = second.meters(secondArchive::status);
        this.archive = first.archiverFactory().keeper(secondArchive);
        this.readiness = first.readinessProbe();
        this.automaticSetups = List.of(first.automaticSetup(), second.automaticSetup());
        this.standbyServer = first.standbyServer();
        this.meters = first.meters(archive::status);
        this.cloner = first.cloner();
        this.divergedWal = new DivergedWalWatch(context);
    }

    private RepositoryWiring wiring(RepositoryNumber number) {
        return number == RepositoryNumber.FIRST ? first : second;
    }

    OverviewReader overview(RepositoryNumber number) {
        return wiring(number).overviewReader(() -> archiver(number));
    }

    RestorePreviewer restorePreviewer(RepositoryNumber number) {
        return wiring(number).restorePreviewer();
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
        return first.divergedWalReporter(divergedWal);
    }

    ReadinessProbe readiness() {
        return readiness;
    }

    @Override
    public List<OperationKind> kinds() {
        return Stream.concat(
                        first.kinds().stream(), second.kinds().stream().map(SecondOperation::new))
                .toList();
    }

    @Override
    public CloneRepository cloneRepository() {
        return cloner;
    }

    @Override
    public void observe(Snapshot snapshot) {
        automaticSetups.forEach(setup -> setup.observe(snapshot));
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

    /// The other work of this feature has its own threads.
    @Override
    public Duration observationInterval() {
        return divergedWal.isWatching()
                        || automaticSetups.stream().anyMatch(AutomaticSetup::isPending)
                ? Duration.ZERO
                : UNTIL_CHANGE;
    }

    private void startThreads() {
        FeatureThreads threads = context.threads();
        startThreadsOf(first, archive::isArchiveComplete);
        InPlaceRestoreCleaner restores = first.restoreCleaner();
        threads.repeat("restore-cleanup", InPlaceRestoreCleaner.INTERVAL, restores::tick);
        archive.start();
    }

    private void startThreadsOf(RepositoryWiring wiring, BooleanSupplier isArchiveComplete) {
        RepositoryNumber number = wiring.config().number();
        FeatureThreads threads = context.threads();
        threads.repeat(
                number.named("configure"),
                CONFIGURE_INTERVAL,
                () -> configure(wiring.config(), wiring.localRepository()));
        threads.repeat(
                number.named("schedule"),
                BackupScheduler.INTERVAL,
                wiring.backupScheduler(isArchiveComplete)::tick);
        threads.repeat(
                number.named("proof-schedule"),
                ProofScheduler.INTERVAL,
                wiring.proofScheduler(isArchiveComplete)::tick);
    }

    /// A standby needs the archive script too, because it can be promoted at any time.
    private void configure(RepositoryConfig config, LocalRepository localRepository)
            throws IOException {
        RepositoryNumber number = config.number();
        try {
            if (config.settings().repository() != null) {
                var _ = localRepository.pgBackRest();
                if (number == RepositoryNumber.FIRST) {
                    localRepository.recordFollowedRegion();
                }
            }
            configurationProblems.remove(number);
        } catch (BackupException failure) {
            if (!failure.reason().equals(configurationProblems.put(number, failure.reason()))) {
                LOG.warn(
                        "{}",
                        number.labeled(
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
        automaticSetups.forEach(setup -> setup.check(diagnosis));
        configurationProblems.forEach((number, problem) ->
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
        first.upgrade().check(major, diagnosis);
    }

    @Override
    public @Nullable String whyUnsupported(int major) {
        return first.upgrade().whyUnsupported(major);
    }

    @Override
    public boolean adoptVersion() throws IOException, InterruptedException {
        return first.upgrade().adoptVersion();
    }

    @Override
    public boolean isUnconfigured(ClusterConfig config) {
        return InitialBackupSettings.appliesTo(RepositoryNumber.FIRST, config);
    }

    @Override
    public String accessOf(ClusterConfig config) {
        Repository repository = BackupSettings.of(config).repository();
        return repository == null || repository.isDirectory()
                ? ""
                : String.join(" ", repository.arguments()) + " " + repository.credentials();
    }

    @Override
    public SetupInvocation prepareSetup(String location) throws IOException {
        return first.nestedRepositories().prepareSetup(location);
    }

    @Override
    public boolean removeUnlessContinued(String location, String cluster, Instant since)
            throws IOException, InterruptedException {
        return first.nestedRepositories().removeUnlessContinued(location, cluster, since);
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
