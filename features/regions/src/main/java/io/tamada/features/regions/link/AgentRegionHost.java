package io.tamada.features.regions.link;

import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.net.HostPort;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.LocalInstance;
import io.tamada.features.api.SecretStores;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.files.WalSegments;
import io.tamada.postgres.server.RepositoryWal;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects the link to this agent's server, operations and secret store.
public final class AgentRegionHost implements RegionHost {

    private static final Logger LOG = LoggerFactory.getLogger(AgentRegionHost.class);

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    /// The server completes a checkpoint even if the client has stopped waiting for it.
    static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(1);

    /// The position is read after the wait event. It is final if the startup process was waiting.
    private static final String WAITS =
            """
            SELECT EXISTS (SELECT FROM pg_catalog.pg_stat_activity
                           WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval')
            """;

    private static final String STATE =
            """
            SELECT standby,
                   CASE WHEN standby THEN pg_catalog.pg_last_wal_replay_lsn()
                        ELSE pg_catalog.pg_current_wal_flush_lsn() END::text,
                   EXISTS (SELECT FROM pg_catalog.pg_stat_wal_receiver WHERE status = 'streaming'),
                   (SELECT max(flush_lsn)::text FROM pg_catalog.pg_stat_replication
                    WHERE state = 'streaming' AND application_name = ANY (?::text[])),
                   extract(epoch FROM pg_catalog.pg_last_xact_replay_timestamp())::numeric
            FROM pg_catalog.pg_is_in_recovery() standby
            """;

    private static final String SEGMENT_SIZE =
            "SELECT bytes_per_wal_segment FROM pg_catalog.pg_control_init()";

    private final FeatureContext context;

    /// Stays open, because a switch polls while no region accepts writes.
    private @Nullable SqlSession session;

    private String sessionServer = "";

    public AgentRegionHost(FeatureContext context) {
        this.context = context;
    }

    @Override
    public @Nullable LeaderServer leaderServer() {
        Snapshot snapshot = context.snapshot();
        if (snapshot == null || !(snapshot.lease() instanceof LeaderLease.Held)) {
            return null;
        }
        HostPort address = context.settings().postgresql().connectAddress();
        var server =
                new LeaderServer(
                        context.cluster().name(),
                        context.cluster().self().apiUrl(),
                        address.host(),
                        address.port(),
                        false,
                        0,
                        0,
                        false,
                        false,
                        null,
                        0,
                        "",
                        null);
        ServerStatus status = snapshot.postgres().status();
        return status == null ? stopped(snapshot, server) : running(status, server);
    }

    /// Describes a primary that was shut down for a switch. Its checkpoint is its last record.
    private @Nullable LeaderServer stopped(Snapshot snapshot, LeaderServer server) {
        RegionLink link = RegionLink.of(snapshot.config());
        boolean isStarting =
                snapshot.postgres().task() instanceof ServerTask.Running task
                        && task.kind() == ServerTask.TaskKind.START_AS_PRIMARY;
        if (link == null
                || link.role(snapshot.config().standbyCluster()) != RegionRole.STEPPING_DOWN
                || isStarting) {
            return null;
        }
        try {
            return new ControlFile(context.server().settings()).read()
                                    instanceof ControlFile.Parsed(ControlData control, _, _)
                            && control.state() == ControlState.SHUT_DOWN
                    ? server.with()
                            .timeline(control.timeline().id())
                            .position(control.checkpoint().value() + 1)
                            .atEnd(true)
                            .build()
                    : null;
        } catch (IOException failure) {
            LOG.debug("The control file cannot be read: {}", failure.getMessage());
            return null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private synchronized @Nullable LeaderServer running(ServerStatus status, LeaderServer server) {
        List<String> others =
                context.cluster()
                        .lastView()
                        .memberNames(it ->
                                !it.tags().neverLeads()
                                        && !it.name().value().equals(server.member()));
        List<TimelineHistory.Entry> history = status.history().entries();
        String members =
                others.stream().map(ApiJson::text).collect(Collectors.joining(",", "{", "}"));
        try {
            if (session == null || !sessionServer.equals(status.postmasterStart())) {
                disconnect();
                session = connect(QUERY_TIMEOUT);
                sessionServer = status.postmasterStart();
            }
            boolean waits = session.row(WAITS).isTrue(1);
            SqlRow row = session.row(STATE, members);
            String copied = row.textOrNull(4);
            return server.with()
                    .writable(!row.isTrue(1))
                    .timeline(status.timeline().id())
                    .position(Lsn.parse(row.text(2)).value())
                    .streaming(row.isTrue(3))
                    .atEnd(waits)
                    .copied(
                            others.isEmpty()
                                    ? null
                                    : copied == null ? 0 : Lsn.parse(copied).value())
                    .forkedAt(history.isEmpty() ? 0 : history.getLast().switchPoint().value())
                    .replayWait(status.replayWait().description())
                    .lastCommitAt(row.textOrNull(5) == null ? null : row.time(5))
                    .build();
        } catch (SqlFailure failure) {
            LOG.debug("The server cannot be queried: {}", failure.getMessage());
            disconnect();
            return null;
        }
    }

    @Override
    public ArchiveFetch fetchArchivedWal() throws UnavailableException, InterruptedException {
        Snapshot snapshot = context.snapshot();
        ServerStatus status = snapshot == null ? null : snapshot.postgres().status();
        if (status == null || status.replayed() == null) {
            throw new UnavailableException("The leader's server is not a running standby.");
        }
        long size;
        try (SqlSession query = connect(CHECKPOINT_TIMEOUT)) {
            size = query.row(SEGMENT_SIZE).number(1);
        } catch (SqlFailure failure) {
            throw new UnavailableException("The server cannot be queried: " + failure.getMessage());
        }
        var segments = new WalSegments(status.timeline(), status.history(), size);
        var repository = new RepositoryWal(context.server().settings(), "fetch-region-wal");
        long first = segments.startOf(status.replayed()).value();
        long last = first + Math.max(size, RepositoryWal.READ_AHEAD_BYTES);
        String missing =
                LongStream.iterate(first, start -> start <= last, start -> start + size)
                        .mapToObj(start -> segments.nameOf(new Lsn(start)))
                        .filter(name -> !repository.isPresent(name))
                        .findFirst()
                        .orElse(null);
        if (missing == null) {
            return new ArchiveFetch.More();
        }
        String failure = repository.fetch(missing, () -> true);
        if (failure == null) {
            return new ArchiveFetch.More();
        }
        return failure.contains(ManagedArchiveCommand.NOT_ARCHIVED)
                ? new ArchiveFetch.End(missing)
                : new ArchiveFetch.Failed(failure);
    }

    private void disconnect() {
        try (SqlSession _ = session) {
            session = null;
        } catch (SqlFailure failure) {
            LOG.debug("Cannot close the connection: {}", failure.getMessage());
        }
    }

    @Override
    public RegionConfig appliedConfig() {
        return RegionConfig.parse(context.clusterConfig().json());
    }

    @Override
    public boolean isEtcdUnreachable() {
        Snapshot snapshot = context.snapshot();
        return snapshot != null && snapshot.storeFailure() != null;
    }

    @Override
    public void checkpoint() throws UnavailableException {
        try (SqlSession session = connect(CHECKPOINT_TIMEOUT)) {
            session.execute("CHECKPOINT");
        } catch (SqlFailure failure) {
            throw new UnavailableException(
                    "The primary has not completed a checkpoint: " + failure.getMessage());
        }
    }

    private SqlSession connect(Duration timeout) throws SqlFailure {
        LocalInstance server = context.server();
        return SqlSession.local(server.sessions(), server.settings().roles().superuser(), timeout);
    }

    private OperationsFeature operations() {
        return context.features().get(OperationsFeature.class);
    }

    @Override
    public List<String> activeOperations() {
        return operations().active(claims -> !claims.isRoutine()).stream()
                .map(it -> "%s (%s)".formatted(it.id(), it.kind()))
                .toList();
    }

    @Override
    public void cancelRoutineWork() {
        try {
            for (DurableOperation routine : operations().active(ResourceClaims::isRoutine)) {
                var _ = operations().cancel(routine.id(), "the demotion of this region");
            }
        } catch (ProblemException failure) {
            LOG.warn("A running backup was not cancelled: {}", failure.getMessage());
        }
    }

    @Override
    public Map<String, String> exportSecrets(List<String> names) throws UnavailableException {
        Map<String, String> exported = new TreeMap<>();
        try {
            for (String name : names) {
                String copy = SecretStores.ofAgent(context).export(name);
                if (copy != null) {
                    exported.put(name, copy);
                }
            }
        } catch (SecretStoreException failure) {
            throw new UnavailableException(String.valueOf(failure.getMessage()));
        }
        return exported;
    }

    @Override
    public void importSecrets(Map<String, String> exported) throws UnavailableException {
        try {
            for (Map.Entry<String, String> entry : exported.entrySet()) {
                SecretStore store = SecretStores.ofAgent(context);
                String value =
                        store.export(entry.getKey()) == null
                                ? store.readExported(entry.getKey(), entry.getValue())
                                : null;
                if (value != null) {
                    store.put(entry.getKey(), value);
                }
            }
        } catch (SecretStoreException failure) {
            throw new UnavailableException(String.valueOf(failure.getMessage()));
        }
    }
}
