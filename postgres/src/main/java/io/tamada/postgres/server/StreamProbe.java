package io.tamada.postgres.server;

import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.RecoveryProgress.RecoveryProblem;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.postgres.files.ConfiguredSettings;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;
import org.postgresql.util.PSQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out why a standby does not stream: it requests WAL from the upstream as the standby would,
/// and reads the response. It runs in a separate thread, and readers never block.
public final class StreamProbe implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StreamProbe.class);

    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration SHORT = Duration.ofMillis(500);
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /// PostgreSQL's undefined_file: the WAL segment has been removed.
    static final String NO_SUCH_FILE = "58P01";

    private final InstanceParts instance;
    private final Runnable wake;
    private final Thread thread;
    private final RemoteTimelineQuery remoteQuery;
    private final UpstreamNameCheck name;
    private final Runnable rewrite;
    private volatile @Nullable RecoveryProblem problem;
    private volatile RecoveryProgress.@Nullable RemotePrimary remote;
    private volatile @Nullable RemovedWalCheck missing;
    private volatile boolean closed;

    /// The postmaster that did not answer in the previous round, and the one whose files were read.
    private @Nullable Postmaster unanswering;

    private @Nullable Postmaster delayReadFor;

    /// @param wake called when the source cluster has been queried.
    /// @param rewrite rewrites the server's configuration files and reloads them.
    public StreamProbe(InstanceParts instance, Runnable wake, Runnable rewrite) {
        this.rewrite = rewrite;
        this.name = new UpstreamNameCheck(instance);
        this.wake = wake;
        this.instance = instance;
        this.remoteQuery = new RemoteTimelineQuery(instance);
        this.thread = Thread.ofPlatform().name("upstream-probe").daemon().unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    public @Nullable RecoveryProblem problem() {
        RemovedWalCheck wal = missing;
        RecoveryProblem removed = wal == null ? null : wal.problem();
        return removed == null ? problem : removed;
    }

    /// Whether the agent is fetching the WAL that the standby lacks from the backup repository.
    public boolean isFetching() {
        RemovedWalCheck wal = missing;
        RecoveryProblem known = problem();
        return known != null
                && known.kind() == RecoveryProblem.ProblemKind.WAL_REMOVED
                && wal != null
                && wal.canFetch();
    }

    /// The response of the source cluster since the local server stopped or ceased to stream; null
    /// if it has not been queried since.
    public RecoveryProgress.@Nullable RemotePrimary remote() {
        return remote;
    }

    private RecoveryProgress.@Nullable RemotePrimary queryRemote(boolean matters) {
        Upstream server = Upstream.of(instance.configuration().remote());
        return matters && server != null ? remoteQuery.at(server) : null;
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run() {
        boolean thirsty = false;
        while (!closed) {
            ServerStatus status = instance.monitor().status();
            boolean nowThirsty =
                    status != null
                            && status.inRecovery()
                            && !status.streaming()
                            // It has not requested WAL, and may have more on disk than its position
                            // shows.
                            && !status.replayWaitsOnPurpose()
                            && status.upstream() != null;
            // The query waits one round, because a standby with a new upstream needs a moment.
            try {
                problem = nowThirsty && thirsty && status != null ? query(status) : null;
            } catch (RuntimeException bug) {
                problem = null;
                LOG.error("Cannot query the upstream server", bug);
            }
            thirsty = nowThirsty;
            boolean isApart =
                    instance.monitor().isDown()
                            || (status != null && status.inRecovery() && !status.streaming());
            boolean wasUnasked = remote == null;
            remote = queryRemote(isApart);
            if (wasUnasked && remote != null) {
                wake.run();
            }
            if (isRenamed() || (nowThirsty && isWithoutPassword())) {
                rewrite.run();
            }
            boolean follows = instance.configuration().remote() != null;
            try {
                learnApplyDelay(status);
                checkMissingWal();
                // A site that is demoted waits for the answer.
                TimeUnit.NANOSECONDS.sleep((follows || isFetching() ? SHORT : INTERVAL).toNanos());
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private void checkMissingWal() throws InterruptedException {
        RemovedWalCheck wal = missing;
        if (wal == null || !wal.applies()) {
            wal = new RemovedWalCheck(instance);
            missing = wal;
        }
        try {
            wal.check();
        } catch (RuntimeException bug) {
            missing = null;
            LOG.error("Cannot check whether the standby lacks WAL", bug);
        }
    }

    /// Reads the apply delay from the files, once, for a standby that has not answered for two
    /// rounds.
    private void learnApplyDelay(@Nullable ServerStatus status) throws InterruptedException {
        boolean isStandby =
                instance.directory().latest() instanceof DataDirectory.Ready data
                        && data.standbySignal();
        Postmaster running = status == null && isStandby ? instance.monitor().postmaster() : null;
        if (running != null && running.equals(unanswering) && !running.equals(delayReadFor)) {
            delayReadFor = running;
            instance.monitor()
                    .applyDelay()
                    .readFrom(
                            new ConfiguredSettings(
                                    instance.settings(), instance.state(), "apply-delay"));
        }
        unanswering = running;
    }

    /// Whether this member must use another name on the source cluster.
    private boolean isRenamed() {
        Upstream there = Upstream.of(instance.configuration().remote());
        return there != null
                && there.equals(instance.configuration().upstream())
                && name.check(there);
    }

    /// Whether the passfile was cleaned away: Patroni's own samples have it in /tmp.
    private boolean isWithoutPassword() {
        return Files.notExists(instance.settings().pgpass());
    }

    private @Nullable RecoveryProblem query(ServerStatus status) {
        Upstream upstream = status.upstream();
        if (upstream == null) {
            return null;
        }
        DatabaseRole role = instance.settings().roles().replication();
        try (Connection connection =
                instance.sessions()
                        .remote(upstream, role, SessionKind.REPLICATION, RESPONSE_TIMEOUT)) {
            request(connection, status.position(), status.timeline());
            return null;
        } catch (SQLException refused) {
            return verdict(refused, role, upstream);
        }
    }

    /// Returns if the upstream sends WAL from this position on.
    static void request(Connection replication, Lsn position, Timeline timeline)
            throws SQLException {
        CopyDual wal =
                replication
                        .unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyDual(
                                "START_REPLICATION PHYSICAL " + position + " TIMELINE " + timeline);
        // Any first message shows that the upstream sends WAL.
        byte[] _ = wal.readFromCopy();
    }

    /// Returns null unless the upstream has refused a request because it has removed the WAL.
    static @Nullable String whyRemoved(SQLException refused, Upstream upstream) {
        return Sessions.state(refused).equals(NO_SUCH_FILE)
                ? upstream + ": " + firstLine(refused.getMessage())
                : null;
    }

    private static @Nullable RecoveryProblem verdict(
            SQLException refused, DatabaseRole role, Upstream upstream) {
        String state = Sessions.state(refused);
        String removed = whyRemoved(refused, upstream);
        if (removed != null) {
            return new RecoveryProblem(RecoveryProblem.ProblemKind.WAL_REMOVED, removed);
        }
        // A timeout is no error, because a server that has sent all its WAL stays quiet for a
        // while. At the end of a timeline it responds with rows, which the driver does not expect
        // here.
        boolean serverSaidNo =
                refused instanceof PSQLException answer && answer.getServerErrorMessage() != null;
        boolean isSilent = refused.getCause() instanceof SocketTimeoutException;
        boolean isUnreachable = state.startsWith("08") && !isSilent;
        return serverSaidNo || isUnreachable
                ? new RecoveryProblem(
                        RecoveryProblem.ProblemKind.OTHER,
                        Sessions.explain(refused, role, "replication", upstream))
                : null;
    }

    private static String firstLine(@Nullable String message) {
        return message == null ? "" : message.lines().findFirst().orElse("");
    }
}
