package io.tamada.features.pooler;

import io.tamada.core.postgres.Upstream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that [Pool] and [PoolGovernor] give to a PgBouncer.
interface PoolerProcess {

    int port();

    boolean isRunning();

    /// Returns why PgBouncer is not running, or null if the reason is unknown.
    @Nullable String startFailure();

    boolean pointsAt(Upstream server) throws IOException;

    /// Starts PgBouncer, or reloads it if its files have changed. If the files cannot be written,
    /// PgBouncer is stopped, so that clients move on to another node.
    void configure(PoolerConfig config, PoolRoute route) throws IOException;

    /// Stops PgBouncer until the next [#configure], so that its port refuses connections.
    void closePort();

    /// Makes new transactions wait for at most `limit`. The pause ends after that time even if the
    /// agent has hung or crashed.
    ///
    /// @param serverLives whether logins that are in progress can still succeed.
    void pause(Duration limit, boolean serverLives) throws IOException;

    /// Aborts all transactions, and pauses like [#pause]. Their clients can reconnect while
    /// the next server is being promoted. The process must not be paused.
    void abortAndPause(Duration limit) throws IOException;

    boolean isPaused();

    void resume() throws IOException;

    /// Returns whether all transactions have ended in time.
    boolean drainsWithin(Duration time) throws IOException;

    /// Aborts the transactions that still wait for a former server, because a failed machine does
    /// not close its connections. The process must not be paused.
    void dropFormerServer() throws IOException;

    /// Returns the pools, or an empty list while PgBouncer is not running.
    List<PoolUsage> pools() throws IOException;

    /// The limits stay in effect across reloads. The call has no effect during a pause.
    void limit(PoolLimits limits) throws IOException;

    /// Resumes the databases that an error or a crash has left paused after their clients were
    /// disconnected. The call has no effect during a pause.
    void resumeLeftoverDatabases() throws IOException;

    /// Replaces the server connections of a database as they become idle.
    void reconnect(String database) throws IOException;

    /// Disconnects all clients of a database.
    void disconnect(String database) throws IOException;
}
