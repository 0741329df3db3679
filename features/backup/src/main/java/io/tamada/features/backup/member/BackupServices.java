package io.tamada.features.backup.member;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.EtcdRecord;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.ArchivedPosition;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.owner.OwnerRules;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.PgBackRest;
import io.tamada.features.backup.repository.PgBackRestProgram;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.platform.files.DurableFiles;
import io.tamada.postgres.server.SessionSettings;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the parts of the backup feature share within one agent, for one repository. Any thread may
/// use it. Tests override the methods that find pgBackRest and that query the server.
public class BackupServices {

    private static final Logger LOG = LoggerFactory.getLogger(BackupServices.class);

    /// The environment variables that correspond to connection options of libpq.
    private static final Map<String, String> LIBPQ_VARIABLES =
            Map.of(
                    "sslmode", "PGSSLMODE",
                    "sslcert", "PGSSLCERT",
                    "sslkey", "PGSSLKEY",
                    "sslrootcert", "PGSSLROOTCERT",
                    "sslcrl", "PGSSLCRL",
                    "sslcrldir", "PGSSLCRLDIR",
                    "gssencmode", "PGGSSENCMODE",
                    "channel_binding", "PGCHANNELBINDING");

    private static final String POSITION =
            """
            SELECT system_identifier, pg_catalog.pg_current_wal_insert_lsn()::text,
                   pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_insert_lsn())
            FROM pg_catalog.pg_control_system()
            """;

    private final FeatureContext context;
    private final RepositoryNumber repositoryNumber;
    private final LocalRepository localRepository;
    private final CatalogCache catalogs;
    private final RepositoryOwnership ownership;

    private record Projection(
            ClusterConfig stored, ClusterConfig projected, BackupSettings settings) {}

    private volatile @Nullable Projection projection;

    @SuppressWarnings("this-escape") // The parts only keep the reference.
    public BackupServices(FeatureContext context, RepositoryNumber repositoryNumber) {
        this.repositoryNumber = repositoryNumber;
        this.context = context;
        this.ownership = new RepositoryOwnership(this, context.stateDirectory());
        this.localRepository = new LocalRepository(this, context);
        this.catalogs =
                new CatalogCache(this::pgBackRest, this::archivedPosition, context.threads());
    }

    public FeatureContext context() {
        return context;
    }

    /// Returns the repository that these services work with.
    public RepositoryNumber repositoryNumber() {
        return repositoryNumber;
    }

    public ClusterAccess cluster() {
        return context.cluster();
    }

    /// Returns the name of this member.
    public String name() {
        return context.settings().name().value();
    }

    public Monotonic now() {
        return context.clock().now();
    }

    public InstanceSettings serverSettings() {
        return context.server().settings();
    }

    /// Returns the dynamic configuration as the HA loop has last read it, projected for the
    /// [#repositoryNumber].
    public ClusterConfig clusterConfig() {
        return projection().projected();
    }

    /// A large configuration is parsed only when it has changed.
    private Projection projection() {
        ClusterConfig stored = context.clusterConfig();
        Projection known = projection;
        if (known == null || !known.stored().equals(stored)) {
            ClusterConfig projected = RepositorySettings.project(repositoryNumber, stored);
            known = new Projection(stored, projected, BackupSettings.of(projected));
            projection = known;
        }
        return known;
    }

    public BackupSettings settings() {
        return projection().settings();
    }

    /// Returns the status of the local server as the HA loop has last read it, or null.
    public @Nullable ServerStatus serverStatus() {
        Snapshot snapshot = context.snapshot();
        return snapshot == null ? null : snapshot.postgres().status();
    }

    /// Returns the timeline of the primary or, without one, the newest timeline in the archive.
    public int currentTimeline(Catalog catalog) {
        ServerStatus status = serverStatus();
        if (status != null && !status.inRecovery()) {
            return status.timeline().id();
        }
        Member leader = cluster().lastView().leaderMember();
        Timeline timeline = leader == null ? null : leader.timeline();
        return timeline == null ? catalog.newestTimeline() : timeline.id();
    }

    public LocalRepository localRepository() {
        return localRepository;
    }

    public RepositoryOwnership ownership() {
        return ownership;
    }

    /// Returns pgBackRest for the cluster's repository and this member's data directory. A command
    /// that changes the repository fails if the repository belongs to another cluster.
    public PgBackRest pgBackRest() throws BackupException {
        return localRepository.current(settings().repository());
    }

    /// Runs a command of pgBackRest that connects to the local server, in the way in which the
    /// agent connects.
    public String runConnected(PgBackRest pgBackRest, Duration timeout, List<String> arguments)
            throws BackupException, InterruptedException {
        Sessions sessions = context.server().sessions();
        InstanceSettings.DatabaseRole role = serverSettings().roles().superuser();
        Upstream server = sessions.localPlace();
        List<String> all = new ArrayList<>(arguments);
        all.add("--pg1-port=" + server.port());
        all.add("--pg1-user=" + role.name());
        all.add("--pg1-database=" + sessions.database());
        return pgBackRest.withVariables(connectionVariables()).run(timeout, all);
    }

    /// pgBackRest has no option for a host or a password, but libpq reads them from the
    /// environment.
    public Map<String, String> connectionVariables() throws BackupException {
        InstanceSettings.DatabaseRole role = serverSettings().roles().superuser();
        Map<String, String> variables = new HashMap<>();
        LIBPQ_VARIABLES.forEach(
                (option, variable) -> {
                    String value = role.options().get(option);
                    if (value != null) {
                        variables.put(variable, value);
                    }
                });
        // A certificate rarely names the loopback address.
        var _ = variables.replace("PGSSLMODE", "verify-full", "verify-ca");
        variables.put("PGHOST", context.server().sessions().localPlace().host());
        variables.put("PGOPTIONS", SessionSettings.of(localRepository.postgresMajor()));
        if (role.password() != null) {
            variables.put("PGPASSWORD", role.password());
        }
        return variables;
    }

    /// Returns how far the leader has archived its WAL without a gap, or null if that is unknown.
    private @Nullable ArchivedPosition archivedPosition() {
        Member leader = cluster().lastView().leaderMember();
        Timeline timeline = leader == null ? null : leader.timeline();
        if (timeline == null) {
            return null;
        }
        ArchiverStatus status = archiverOf(leader);
        String lsn = status == null ? null : status.archivedLsn();
        return lsn == null ? null : new ArchivedPosition(timeline.id(), Lsn.parse(lsn));
    }

    /// Asks the leader for the state of its archiving.
    ///
    /// @return null if there is no leader, or if it is unreachable.
    public @Nullable ArchiverStatus archiverOf(@Nullable Member leader) {
        try {
            return leader == null
                    ? null
                    : cluster()
                            .members()
                            .get(
                                    leader,
                                    repositoryNumber.path(ArchiverStatus.PATH),
                                    ArchiverStatus.class);
        } catch (UnavailableException _) {
            return null;
        }
    }

    public CatalogCache catalogs() {
        return catalogs;
    }

    /// Connects to the local server as the superuser.
    public SqlSession connect(Duration responseTimeout) throws SqlFailure {
        LocalInstance server = context.server();
        return SqlSession.local(
                server.sessions(), server.settings().roles().superuser(), responseTimeout);
    }

    protected PgBackRestProgram findProgram() throws BackupException {
        return PgBackRestProgram.find();
    }

    /// Returns the size of a WAL segment of the local server, in bytes.
    public String segmentSize() throws BackupException {
        try (SqlSession connection = connect(Duration.ofSeconds(5))) {
            return Objects.requireNonNull(
                    connection.value(
                            "SELECT setting FROM pg_catalog.pg_settings WHERE name = 'wal_segment_size'"));
        } catch (SqlFailure failure) {
            throw new BackupException("PostgreSQL cannot be queried: " + failure.getMessage());
        }
    }

    /// Describes the local server, which must be a primary.
    protected OwnerRules.Applicant applicant(boolean hasWritten) throws BackupException {
        Path wal = serverSettings().dataDirectory().resolve("pg_wal");
        try (SqlSession connection = connect(Duration.ofSeconds(5))) {
            SqlRow row = connection.row(POSITION);
            int timeline = Integer.parseUnsignedInt(row.text(3), 0, 8, 16);
            String history = DurableFiles.readOrNull(wal.resolve(Ancestry.fileName(timeline)));
            return new OwnerRules.Applicant(
                    row.text(1),
                    Objects.requireNonNullElse(
                            Ancestry.parse(timeline, Objects.requireNonNullElse(history, "")),
                            new Ancestry(timeline, List.of())),
                    Lsn.parse(row.text(2)),
                    hasWritten);
        } catch (SqlFailure | IOException failure) {
            throw new BackupException("PostgreSQL cannot be queried: " + failure.getMessage());
        }
    }

    public <T> EtcdRecord<T> record(String name, Class<T> type) {
        return record(cluster(), repositoryNumber.named(name), type);
    }

    /// Returns a small record about backups, such as the result of the latest test restore. Its key
    /// is outside the cluster's prefix, so the HA loop does not read it.
    public static <T> EtcdRecord<T> record(ClusterAccess cluster, String name, Class<T> type) {
        return new EtcdRecord<>(
                cluster, Bytes.utf8(cluster.keys().backupRecords.text() + name), type);
    }

    /// Starts a durable operation, and returns its ID.
    ///
    /// @throws BackupException also if a conflicting operation is active.
    public String startOperation(String kind, Object parameters, String actor)
            throws BackupException {
        try {
            return context.features()
                    .get(OperationsFeature.class)
                    .submit(repositoryNumber.named(kind), parameters, actor);
        } catch (ProblemException refusal) {
            throw new BackupException(refusal.problem().detail());
        }
    }

    /// Begins a message about the second repository with its name.
    public String labeled(String message) {
        return repositoryNumber == RepositoryNumber.FIRST
                ? message
                : "Second repository: " + message;
    }

    /// Logs an event, and adds it to the cluster's events.
    ///
    /// @param message one line without a secret.
    /// @param actor who has requested the work; empty if nobody has.
    public void event(EventKind kind, String message, String actor) {
        String text = labeled(message);
        if (kind.severity().equals("info")) {
            LOG.info("{}", text);
        } else {
            LOG.warn("{}", text);
        }
        cluster().record(kind, name(), text, actor);
    }
}
