package io.tamada.postgres.server;

import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.postgres.config.WantedParameters;
import io.tamada.postgres.files.TimelineFiles;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.EOFException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queries the status of the local server over one persistent connection. Only one thread may use
/// it, except for {@link #lastError}.
final class LocalProbe {

    private static final Logger LOG = LoggerFactory.getLogger(LocalProbe.class);

    static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(1500);

    private static final Duration LONGEST_FIRST_TIMEOUT = Duration.ofSeconds(12);

    private static final String TOO_MANY_CONNECTIONS = "53300";

    /// The class of SQLSTATEs for intervention by an operator.
    private static final String ENDED_BY_SOMEBODY = "57";

    private static final String TERMINATED_BY_ADMINISTRATOR = "57P01";

    private final InstanceSettings settings;
    private final Sessions sessions;
    private final StatusQuery query;
    private @Nullable Connection connection;
    private @Nullable Postmaster connectedTo;
    private volatile String lastError = "";
    private LoginRefusal refusal = LoginRefusal.NONE;
    private boolean timedOut;
    private boolean terminated;

    /// The timeout doubles until a server has answered once. Each timeout discards the session, so
    /// a slow server would otherwise never complete its start. After that, [ClientAccessWatch]
    /// covers a slow status query.
    private Duration timeout = RESPONSE_TIMEOUT;

    private boolean hasAnswered;

    LocalProbe(
            InstanceSettings settings,
            Sessions sessions,
            TimelineFiles timelines,
            ApplyDelay applyDelay) {
        this.settings = settings;
        this.sessions = sessions;
        this.query = new StatusQuery(timelines, applyDelay);
    }

    /// Why the server did not answer lately; empty when it did.
    String lastError() {
        return lastError;
    }

    /// How the server has refused the agent's login. A refusal shows that the server responds.
    enum LoginRefusal {
        NONE,
        TOO_MANY_CLIENTS,
        WRONG_LOGIN
    }

    /// Whether the last attempt ran into the timeout.
    boolean hasTimedOut() {
        return timedOut;
    }

    /// Whether an administrator terminated the session of the last attempt.
    boolean wasTerminated() {
        return terminated;
    }

    LoginRefusal refusal() {
        return refusal;
    }

    /// @param stopping whether a failure is expected, because the server is being stopped.
    /// @return null if the server does not respond.
    @Nullable ServerStatus query(
            Postmaster running,
            Monotonic askedAt,
            WantedParameters wanted,
            BooleanSupplier stopping) {
        if (running != connectedTo) {
            // A connection to an earlier run of the server is broken, even if it looks open.
            disconnect();
            connectedTo = running;
            timeout = RESPONSE_TIMEOUT;
            hasAnswered = false;
        }
        refusal = LoginRefusal.NONE;
        timedOut = false;
        terminated = false;
        boolean isKept = connection != null;
        try {
            Connection open = connection;
            if (open == null) {
                open = sessions.local(settings.roles().superuser(), SessionKind.PERIODIC, timeout);
                connection = open;
            }
            ServerStatus answer = query.query(open, timeout, askedAt, wanted);
            if (query.isTimelineGuessed(answer) && !answer.streaming()) {
                learnTimeline(answer);
                answer = query.query(open, timeout, askedAt, wanted);
            }
            hasAnswered = true;
            if (!timeout.equals(RESPONSE_TIMEOUT)) {
                timeout = RESPONSE_TIMEOUT;
                open.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
            }
            if (!lastError.isEmpty()) {
                lastError = "";
                LOG.info("PostgreSQL is responding again");
            }
            return answer;
        } catch (SQLException failure) {
            disconnect();
            if (isKept && isEnd(failure)) {
                // Operators terminate sessions that look idle; the server itself may be healthy.
                return query(running, askedAt, wanted, stopping);
            }
            timedOut = Sessions.isCausedBy(failure, List.of(SocketTimeoutException.class));
            if (timedOut && !hasAnswered && timeout.compareTo(LONGEST_FIRST_TIMEOUT) < 0) {
                timeout = timeout.multipliedBy(2);
            }
            terminated = Sessions.state(failure).equals(TERMINATED_BY_ADMINISTRATOR);
            LoginRefusal told = refusal(failure);
            // Sessions that wait for a stuck lock also fill the connection slots.
            refusal =
                    told == LoginRefusal.NONE
                                    || Sessions.isVerdict(failure)
                                    || sessions.checksLogins(
                                            settings.roles().superuser(), RESPONSE_TIMEOUT)
                            ? told
                            : LoginRefusal.NONE;
            if (!stopping.getAsBoolean()) {
                recordError(
                        Sessions.explain(
                                failure,
                                settings.roles().superuser(),
                                "superuser",
                                sessions.localAddress()));
            }
            return null;
        }
    }

    /// Whether the session was terminated, as opposed to not responding.
    private static boolean isEnd(SQLException failure) {
        return Sessions.state(failure).startsWith(ENDED_BY_SOMEBODY)
                || Sessions.isCausedBy(failure, List.of(SocketException.class, EOFException.class));
    }

    private static LoginRefusal refusal(SQLException failure) {
        if (Sessions.state(failure).equals(TOO_MANY_CONNECTIONS)) {
            return LoginRefusal.TOO_MANY_CLIENTS;
        }
        return Sessions.isLockedOut(failure) ? LoginRefusal.WRONG_LOGIN : LoginRefusal.NONE;
    }

    /// A standby without a WAL receiver reports its exact timeline only in the replication
    /// protocol.
    private void learnTimeline(ServerStatus answer) {
        DatabaseRole role = settings.roles().superuser();
        try (Connection replication =
                        sessions.local(role, SessionKind.REPLICATION, RESPONSE_TIMEOUT);
                Statement statement = replication.createStatement();
                ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
            row.next();
            query.learn(new Timeline(row.getInt("timeline")), answer);
        } catch (SQLException refused) {
            LOG.debug("IDENTIFY_SYSTEM on the local server: {}", refused.getMessage());
            query.learn(answer.timeline(), answer);
        }
    }

    /// Logs each distinct error once.
    void recordError(String text) {
        if (!text.equals(lastError)) {
            lastError = text;
            LOG.warn("PostgreSQL is not responding: {}", text);
        }
    }

    void disconnect() {
        Connection open = connection;
        connection = null;
        if (open != null) {
            try {
                open.abort(Runnable::run);
            } catch (SQLException alreadyBroken) {
                LOG.debug("A broken connection could not be closed", alreadyBroken);
            }
        }
    }
}
