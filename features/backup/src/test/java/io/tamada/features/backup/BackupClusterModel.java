package io.tamada.features.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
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
import io.tamada.features.backup.member.BackupEvents;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.RepositoryOwnership;
import io.tamada.features.backup.owner.OwnerRules;
import io.tamada.features.backup.report.MemberReadiness;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster of `db1` and `db2` with its repositories, for the operations of the backup feature.
/// etcd, pgBackRest and PostgreSQL are fakes. The state directories of the agents are real.
///
/// The model fails the test if a move damages a backup that must stay, or if an operation takes
/// more than one backup.
public abstract class BackupClusterModel implements OperationModel {

    public static final String LOCATION = "/mnt/backup";
    /// The repository that the operation works with. Set it before [#addHistory].
    public RepositoryNumber repositoryNumber = RepositoryNumber.FIRST;

    private static final String CONFIG_WITH_SECOND =
            "{\"tamada\":{\"backup\":{\"repository\":\"/mnt/first\",\"retention\":\"90d\",\"second\":{\"repository\":\"/mnt/backup\"}}}}";

    private static final String CONFIG_WITH_REPOSITORY =
            "{\"tamada\":{\"backup\":{\"repository\":\"/mnt/backup\"}}}";

    /// The backups of [#addHistory], oldest first. The default retention period of 7 days needs
    /// those from `BASE` on.
    public static final String OLD = "20270101-000000F";

    public static final String OLD_DIFF = OLD + "_20270102-000000D";
    public static final String KEPT = "20270111-000000F";
    public static final String BASE = "20270121-000000F";
    public static final String NEWEST = "20270130-000000F";

    private static final String HISTORY = "1\t0/8000028\tbefore 2027-01-31 14:30:00+00\n";

    /// The settings by the directory of a member. Parsing them for every run would be slow.
    private static final Map<Path, AgentSettings> SETTINGS = new ConcurrentHashMap<>();

    public final FakeCluster cluster = new FakeCluster();

    /// The repository at [#LOCATION].
    public final FakeRepository repository;

    public final List<EventKind> events = cluster.events;
    public final List<String> eventTexts = new ArrayList<>();

    /// The backups in [#repository] that must be restorable after every move.
    public final Set<String> protectedBackups = new HashSet<>();

    /// The first of the segments in [#repository] that must be present after every move.
    public int firstProtectedSegment = 1;

    private final Map<String, FakeRepository> repositories = new HashMap<>();
    private final Map<String, FeatureContext> contexts = new LinkedHashMap<>();
    private Runnable crashPoint = () -> {};
    private ClusterView view = ClusterView.EMPTY;
    private int timeline = 1;
    private int lastSegment;
    private int lastProtectedSegment;

    /// Creates a cluster that has no repository, and whose leader is `db1`.
    ///
    /// @param directory is emptied, and receives the files of the agents.
    @SuppressWarnings("this-escape") // The fakes only keep the reference.
    protected BackupClusterModel(Path directory) {
        repository = new FakeRepository(this);
        repositories.put(LOCATION, repository);
        cluster.view = this::view;
        cluster.etcd.aroundWrite = this::passCrashPoint;
        cluster.handler = (member, _) -> FakeCluster.ok(readiness(member));
        put("initialize", FakeRepository.SYSTEM_ID);
        put("config", "{}");
        put("leader", "db1");
        try {
            DurableFiles.deleteContents(directory);
            // The standby comes first, so that it runs every step that is not bound to the primary.
            for (String name : List.of("db2", "db1")) {
                contexts.put(name, context(name, directory.resolve(name)));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Returns a model for a kind that needs no fakes of its own.
    public static BackupClusterModel of(
            Path directory, Function<RepositoryWiring, OperationKind> factory) {
        return new BackupClusterModel(directory) {
            @Override
            protected OperationKind kind(String member, RepositoryWiring wiring) {
                return factory.apply(wiring);
            }
        };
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
        return new FakeContext(cluster, settings, new ClusterScene()) {
            @Override
            public LocalInstance server() {
                return server;
            }
        };
    }

    /// Makes the cluster the owner of a repository with a month of backups, in segments 1 to 9.
    /// All of them are protected.
    public final void addHistory() {
        put(
                "config",
                repositoryNumber == RepositoryNumber.FIRST
                        ? CONFIG_WITH_REPOSITORY
                        : CONFIG_WITH_SECOND);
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
            String token = ownership.tokens().issue(LOCATION, true);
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
    public final void releaseOldBackups(int firstSegment) {
        protectedBackups.removeAll(List.of(OLD, OLD_DIFF));
        firstProtectedSegment = firstSegment;
    }

    public final ModelRun<BackupClusterModel> start(String id, Object request) {
        return ModelRun.start(this, id, ApiJson.MAPPER.valueToTree(request));
    }

    public final void put(String key, String value) {
        cluster.etcd.put(FakeCluster.key(key), value);
    }

    public final FakeRepository repositoryAt(String location) {
        return repositories.computeIfAbsent(location, _ -> new FakeRepository(this));
    }

    /// Returns the repository that the dynamic configuration names, or null if it names none.
    public final @Nullable FakeRepository repositoryInUse() {
        Repository configured =
                BackupSettings.of(RepositorySettings.project(repositoryNumber, view()).config())
                        .repository();
        return configured == null ? null : repositoryAt(configured.location());
    }

    /// Completes a segment on the primary, and archives it.
    public final WalSegment switchWal() {
        var segment = new WalSegment(timeline, ++lastSegment, WalSegment.DEFAULT_SIZE);
        Objects.requireNonNull(repositoryInUse()).archive(segment);
        return segment;
    }

    /// Continues on a timeline that has left timeline 1 after the backup `NEWEST`.
    protected final void beginTimeline(int id) {
        timeline = id;
        lastSegment = 7;
        repository.archive(Ancestry.fileName(id), HISTORY);
        var _ = switchWal();
    }

    /// Returns the wiring of an agent that has just started, and so has cached nothing.
    public final RepositoryWiring wiring(String member) {
        FeatureContext context = Objects.requireNonNull(contexts.get(member));
        return new RepositoryWiring(
                context,
                repositoryNumber,
                server(member),
                this::pgBackRest,
                new ModelBackupEvents(context.cluster()));
    }

    public final LocalRepository localRepository(String member) {
        return wiring(member).localRepository();
    }

    public final RepositoryOwnership ownership(String member) {
        return wiring(member).ownership();
    }

    /// Returns the fake of a member's server.
    protected final MemberServer server(String member) {
        return new ModelMemberServer(Objects.requireNonNull(contexts.get(member)));
    }

    /// A server applies the dynamic configuration at once.
    private MemberReadiness readiness(Member member) {
        String command =
                repositoryInUse() == null
                        ? MemberReadiness.CUSTOM_COMMAND
                        : MemberReadiness.MANAGED_COMMAND;
        return new MemberReadiness(member.name().value(), null, "on", command, null, null);
    }

    @Override
    public ClusterView view() {
        if (view.revision() != cluster.etcd.revision()) {
            ClusterView stored = cluster.stored();
            List<Member> members = new ArrayList<>();
            for (String name : List.of("db1", "db2")) {
                Member member = ClusterScene.standby(name).withTimeline(Timeline.FIRST);
                LeaderKey leader = stored.leader();
                boolean isLeader = leader != null && leader.name().equals(member.name());
                members.add(isLeader ? ClusterScene.primary(member) : member);
            }
            view = stored.withMembers(members);
        }
        return view;
    }

    @Override
    public Map<String, OperationKind> agents() {
        Map<String, OperationKind> agents = new LinkedHashMap<>();
        for (String name : contexts.keySet()) {
            if (view().member(name) != null) {
                agents.put(name, kind(name, wiring(name)));
            }
        }
        return agents;
    }

    protected abstract OperationKind kind(String member, RepositoryWiring wiring);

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

    @Override
    public final void onCrashPoint(Runnable action) {
        crashPoint = action;
    }

    public final void passCrashPoint() {
        crashPoint.run();
    }

    private PgBackRestProgram pgBackRest() {
        return new PgBackRestProgram(
                Path.of("pgbackrest"),
                55,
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
                    FakeRepository.SYSTEM_ID,
                    new Ancestry(timeline, List.of()),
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
            passCrashPoint();
        }
    }
}
