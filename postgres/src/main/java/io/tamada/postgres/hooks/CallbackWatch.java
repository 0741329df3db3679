package io.tamada.postgres.hooks;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Tells which callback is due, from what is seen of the server. Patroni's moments: a server that
/// comes back with another role has changed its role and is not started, one that comes back by
/// order is restarted and neither stopped nor started. Not thread-safe.
public final class CallbackWatch {

    public enum CallbackEvent {
        ON_START,
        ON_STOP,
        ON_RESTART,
        ON_RELOAD,
        ON_ROLE_CHANGE;

        /// The word in the settings, and the first argument of the script.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// What a server that answers is in the cluster.
    public enum CallbackRole {
        PRIMARY,
        REPLICA,
        STANDBY_LEADER;

        private String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param role in Patroni's words.
    public record CallbackCall(CallbackEvent event, String role) {}

    /// The role of a former primary whose server is down and could not be started.
    private static final String DEMOTED = "demoted";

    private String serverRun = "";
    private String role = "";
    private boolean restarting;

    /// The server answers. A standby leader that has just started is a replica first, and leads
    /// when it is asked again.
    ///
    /// @param seenLife differs for each run of the server.
    public @Nullable CallbackCall answers(String seenLife, CallbackRole seenRole) {
        boolean fresh = !seenLife.equals(serverRun);
        CallbackRole as =
                fresh && seenRole == CallbackRole.STANDBY_LEADER ? CallbackRole.REPLICA : seenRole;
        String now = as.label();
        boolean changed = !role.isEmpty() && !now.equals(role);
        boolean demoted = changed && as != CallbackRole.PRIMARY;
        role = now;
        serverRun = seenLife;
        if (!fresh) {
            return changed ? new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, now) : null;
        }
        boolean ordered = restarting;
        restarting = false;
        if (demoted) {
            return new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, now);
        }
        return new CallbackCall(ordered ? CallbackEvent.ON_RESTART : CallbackEvent.ON_START, now);
    }

    /// The lease was given away because the server cannot be started.
    public @Nullable CallbackCall steppedDown() {
        if (!role.equals(CallbackRole.PRIMARY.label())) {
            return null;
        }
        role = DEMOTED;
        return new CallbackCall(CallbackEvent.ON_ROLE_CHANGE, DEMOTED);
    }

    /// The agent has stopped the server.
    public @Nullable CallbackCall stopped(boolean forRestart) {
        restarting = forRestart;
        return forRestart || role.isEmpty() ? null : new CallbackCall(CallbackEvent.ON_STOP, role);
    }

    /// The agent has told the server to read its configuration again.
    public @Nullable CallbackCall reloaded() {
        return role.isEmpty() ? null : new CallbackCall(CallbackEvent.ON_RELOAD, role);
    }
}
