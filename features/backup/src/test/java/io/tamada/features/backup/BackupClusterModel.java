package io.tamada.features.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.backup.FakeRepository.StoredBackup;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.create.BackupOperation;
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.member.SecondOperation;
import io.tamada.features.backup.owner.OwnerRules;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Gives a [ModelCluster] its first or its second backup repository. pgBackRest is a fake. The
/// state directories of the agents are real.
///
/// The model fails the test if a move damages a backup that must stay, or if an operation takes
/// more than one backup.
public final class BackupClusterModel implements OperationModel {

    /// The backups of [#addHistory], oldest first. The default retention period of 7 days needs
    /// those from `BASE` on.
    public static final String OLD = "20270101-000000F";

    public static final String OLD_DIFF = OLD + "_20270102-000000D";
    public static final String KEPT = "20270111-000000F";
    public static final String BASE = "20270121-000000F";
    public static final String NEWEST = "20270130-000000F";

    /// The history of a timeline on which a restore continues just after the backup `NEWEST`.
    private static final String RESTORED = "1\t0/8000028\tbefore 2027-01-31 14:30:00+00\n";

    private static final int PGBACKREST_MINOR = 55;

    /// The settings by the directory of a member. Parsing them for every run would be slow.
    private static final Map<Path, AgentSettings> SETTINGS = new ConcurrentHashMap<>();

    public final ModelCluster cluster;
    public final FakeCluster agents;
    public final RepositoryNumber repositoryNumber;

    /// The repository that [#addHistory] fills.
    public final FakeRepository repository;

    public final List<EventKind> events;
    public final List<String> eventTexts = new ArrayList<>();

    /// The backups in [#repository] that must be restorable after every move.
    public final Set<String> protectedBackups = new HashSet<>();

    /// The first of the segments in [#repository] that must be present after every move.
    public int firstProtectedSegment = 1;

    private final Map<String, FakeRepository> repositories = new HashMap<>();
    private final Map<String, FeatureContext> contexts = new HashMap<>();
    private final String location;

    /// The data with which the present timeline has begun, and its history file.
    private ModelData begun;

    private String history = "";

    private int lastSegment;
    private int lastProtectedSegment;

    /// The repository is not configured yet.
    BackupClusterModel(ModelCluster cluster, RepositoryNumber number) {
        this.cluster = cluster;
        repositoryNumber = number;
        location = number == RepositoryNumber.FIRST ? "/mnt/backup" : "/mnt/second";
        repository = repositoryAt(location);
        agents =
                cluster.connect((member, request) ->
                        FakeCluster.ok(
                                number.path(ArchiverStatus.PATH).equals(request.path())
                                        ? archiver(member)
                                        : readiness(member)));
        events = agents.events;
        begun = cluster.data();
        if (number == RepositoryNumber.FIRST) {
            cluster.operations.offer(
                    BackupOperation.KIND,
                    parameters -> request(RepositoryWiring::backupOperation, parameters));
        }
        cluster.install(this);
    }

    /// Returns a model in a new cluster of `db1` and `db2`.
    ///
    /// @param directory is emptied, and receives the files of the agents.
    public static BackupClusterModel of(Path directory, RepositoryNumber number) {
        var cluster = new ModelCluster("db1", "db2");
        cluster.directory = directory;
        try {
            DurableFiles.deleteContents(directory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return new BackupClusterModel(cluster, number);
    }

    public static BackupClusterModel of(Path directory) {
        return of(directory, RepositoryNumber.FIRST);
    }

    private FeatureContext context(String member) {
        return contexts.computeIfAbsent(
                member, _ -> context(member, cluster.directory.resolve(member)));
    }

    private FeatureContext context(String name, Path directory) {
        String yaml = AgentFixtures.SETTINGS.replace("name: b", "name: " + name);
        AgentSettings settings =
                SETTINGS.computeIfAbsent(directory, _ -> AgentFixtures.settings(yaml, directory));
        InstanceSettings postgres = SettingsMapping.postgres(() -> settings, directory);
        var server =
                new LocalInstance(
                        postgres,
                        new Sessions(postgres),
                        new InstanceProcesses(postgres.dataDirectory()),
                        () -> {});
        return new FakeContext(agents, settings, new ClusterScene()) {
            @Override
            public LocalInstance server() {
                return server;
            }
        };
    }

    /// Makes the cluster the owner of a repository with a month of backups, in segments 1 to 9.
    /// All of them are protected.
    public void addHistory() {
        if (repositoryNumber == RepositoryNumber.FIRST) {
            cluster.configure(
                    "{'tamada': {'backup': {'repository': '%s', 'retention': null}}}"
                            .formatted(location));
        } else {
            if (BackupSettings.of(cluster.config()).repository() == null) {
                cluster.configure(
                        "{'tamada': {'backup': {'repository': '/mnt/first', 'retention': '90d'}}}");
            }
            cluster.configure(
                    "{'tamada': {'backup': {'second': {'repository': '%s'}}}}".formatted(location));
        }
        repository.createStanza();
        addBackup(OLD, 30, Map.of());
        addBackup(OLD_DIFF, 29, Map.of());
        var _ = switchWal();
        addBackup(KEPT, 20, Map.of(BackupEntry.KEEP, "true"));
        var _ = switchWal();
        addBackup(BASE, 10, Map.of());
        var _ = switchWal();
        addBackup(NEWEST, 1, Map.of());
        var _ = switchWal();
        lastProtectedSegment = lastSegment;
        RepositoryOwnership ownership = ownership("db1");
        try {
            String token = ownership.tokens().issue(location, true);
            ownership.write(localRepository("db1").pgBackRest(), token);
        } catch (BackupException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    private void addBackup(String label, int daysAgo, Map<String, String> annotations) {
        Instant time = Instant.now().minus(Duration.ofDays(daysAgo));
        repository.add(new StoredBackup(label, switchWal(), time, annotations));
        protectedBackups.add(label);
    }

    /// Allows the removal of `OLD` with its differential backup, and of the WAL before a segment.
    public void releaseOldBackups(int firstSegment) {
        protectedBackups.removeAll(List.of(OLD, OLD_DIFF));
        firstProtectedSegment = firstSegment;
    }

    public ModelRequest<BackupClusterModel> request(
            Function<RepositoryWiring, OperationKind> kind, Object parameters) {
        return ModelRequest.of(
                this, agent -> forRepository(kind.apply(wiring(agent.name))), parameters);
    }

    /// Adapts a kind to the number of the repository, as [BackupFeature] does.
    public OperationKind forRepository(OperationKind kind) {
        return repositoryNumber == RepositoryNumber.FIRST ? kind : new SecondOperation(kind);
    }

    public FakeRepository repositoryAt(String location) {
        return repositories.computeIfAbsent(location, _ -> new FakeRepository(this));
    }

    /// Returns the repository that the dynamic configuration names, or null if it names none.
    public @Nullable FakeRepository repositoryInUse() {
        Repository configured =
                BackupSettings.of(
                                RepositorySettings.project(repositoryNumber, cluster.stored())
                                        .config())
                        .repository();
        return configured == null ? null : repositoryAt(configured.location());
    }

    /// Completes a segment on the primary, and archives it.
    public WalSegment switchWal() {
        var segment = new WalSegment(cluster.timeline(), ++lastSegment, WalSegment.DEFAULT_SIZE);
        Objects.requireNonNull(repositoryInUse()).archive(segment);
        return segment;
    }

    @Override
    public void timelineBegun(ModelData data) {
        if (data.major() != begun.major()) {
            history = "";
        } else if (data.lineage() != begun.lineage()) {
            history = RESTORED;
            lastSegment = 7;
        } else {
            history +=
                    "%d\t%s\n"
                            .formatted(
                                    begun.timeline(),
                                    new Lsn((lastSegment + 1) * WalSegment.DEFAULT_SIZE));
        }
        begun = data;
        FakeRepository used = repositoryInUse();
        if (used != null && used.acceptsVersion()) {
            used.archive(Ancestry.fileName(data.timeline()), history);
            if (history.equals(RESTORED)) {
                var _ = switchWal();
            }
        }
    }

    @Override
    public void upgradeRepositories() {
        if (begun.major() != cluster.major()) {
            begun = cluster.data();
            history = "";
        }
        Optional.ofNullable(repositoryInUse()).ifPresent(FakeRepository::createStanza);
    }

    /// Returns the wiring of an agent that has just started, and so has cached nothing.
    public RepositoryWiring wiring(String member) {
        FeatureContext context = context(member);
        return new RepositoryWiring(
                context,
                repositoryNumber,
                server(member),
                this::pgBackRest,
                new ModelBackupEvents(context.cluster()));
    }

    public LocalRepository localRepository(String member) {
        return wiring(member).localRepository();
    }

    public RepositoryOwnership ownership(String member) {
        return wiring(member).ownership();
    }

    /// Returns the fake of a member's server.
    public MemberServer server(String member) {
        return new ModelMemberServer(context(member));
    }

    /// A server applies the dynamic configuration at once.
    private MemberReadiness readiness(Member member) {
        String command =
                repositoryInUse() == null
                        ? MemberReadiness.CUSTOM_COMMAND
                        : MemberReadiness.MANAGED_COMMAND;
        return new MemberReadiness(
                member.name().value(), null, "on", command, null, PGBACKREST_MINOR);
    }

    /// The setup of a second repository waits until its archiver reports a position.
    private ArchiverStatus archiver(Member member) {
        var end = new Lsn((lastSegment + 1) * WalSegment.DEFAULT_SIZE);
        return new ArchiverStatus(
                member.name().value(),
                0,
                0,
                0,
                null,
                repositoryNumber == RepositoryNumber.FIRST ? null : end.toString(),
                null,
                null);
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    /// A standby comes first, so that it runs every step that is not bound to the primary.
    @Override
    public List<ModelMember> runners() {
        return cluster.upMembers().reversed();
    }

    @Override
    public void aroundEtcdWrite() {
        cluster.passCrashPoint();
    }

    @Override
    public void afterMove(DurableOperation operation) {
        protectedBackups.forEach(repository::assertRestorable);
        List<Integer> segments = repository.segments();
        assertThat(
                        IntStream.rangeClosed(firstProtectedSegment, lastProtectedSegment)
                                .filter(it -> !segments.contains(it)))
                .as("the missing WAL")
                .isEmpty();
        for (FakeRepository any : repositories.values()) {
            assertThat(any.backupsOf(operation)).hasSizeLessThan(2);
        }
    }

    private PgBackRestProgram pgBackRest() {
        return new PgBackRestProgram(
                Path.of("pgbackrest"),
                PGBACKREST_MINOR,
                (runner, arguments, output, _) ->
                        repositoryAt(runner.config().repository().location())
                                .run(arguments, output));
    }

    private final class ModelMemberServer extends MemberServer {

        private final ClusterAccess access;

        ModelMemberServer(FeatureContext context) {
            super(context.server(), context::snapshot);
            access = context.cluster();
        }

        @Override
        public String segmentSize() {
            assertThat(access.isPrimaryLeader()).as("%s is the primary", access.name()).isTrue();
            return Long.toString(WalSegment.DEFAULT_SIZE);
        }

        @Override
        protected OwnerRules.Applicant applicant(boolean hasWritten) {
            assertThat(access.isPrimaryLeader()).as("%s is the primary", access.name()).isTrue();
            var position = new Lsn((lastSegment + 1) * WalSegment.DEFAULT_SIZE);
            return new OwnerRules.Applicant(
                    ModelCluster.system(cluster.major()).value(),
                    Objects.requireNonNullElse(
                            Ancestry.parse(cluster.timeline(), history),
                            new Ancestry(cluster.timeline(), List.of())),
                    position,
                    hasWritten);
        }
    }

    private final class ModelBackupEvents extends BackupEvents {

        private final ClusterAccess access;

        ModelBackupEvents(ClusterAccess access) {
            super(access, repositoryNumber);
            this.access = access;
        }

        @Override
        public void record(EventKind kind, String text, String actor) {
            access.record(kind, access.name(), text, actor);
            eventTexts.add(text);
            cluster.passCrashPoint();
        }
    }
}
