package io.tamada.postgres.pooler;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Reports whether the server that a pooler points at accepts clients.
public interface TargetWatch extends AutoCloseable {

    /// Periodic work that needs the server. It runs on the thread of the watch.
    interface Inspector {

        /// Called after each login, before the server is reported as available.
        void connected(ServerProbe server) throws ServerProbe.ProbeException;

        /// Whether the server's rules depend on its role. [#connected] is then called only when
        /// the server has the role that the pooler needs.
        boolean hasRulesByRole();

        /// Called repeatedly while the server is available.
        void inspect(ServerProbe server) throws ServerProbe.ProbeException;

        /// Returns the time until the next inspection.
        Duration interval();

        /// Called when the server has no connection slot for the watch.
        void serverIsFull();
    }

    /// Begins the reports and the inspections. Until this call, the watch only logs in.
    void activate();

    /// Returns why the server accepts no clients, or null if it does.
    @Nullable String problem();

    /// Returns the major version of the server at the last login; zero before the first one.
    int major();

    /// Whether a session has ended since the previous call.
    boolean hasEnded();

    /// Returns for how long the present query has had no response.
    Duration unansweredFor();

    @Override
    void close();
}
