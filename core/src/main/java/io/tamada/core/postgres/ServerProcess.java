package io.tamada.core.postgres;

import io.tamada.core.member.MemberState;
import io.tamada.core.time.Monotonic;

/// The postmaster of this instance.
public sealed interface ServerProcess {

    /// No postmaster, and no orphan of one, is left.
    ///
    /// @param crashed whether it has ended though nobody asked it to.
    /// @param killed whether it has left its lock file, too. One that somebody has stopped has not,
    ///     and may be started again by the same hand at any moment.
    /// @param commitsWaited as [ServerStatus.SyncStatus#commitsWait] in its last answer as a
    ///     primary.
    record Down(boolean crashed, boolean killed, boolean commitsWaited) implements ServerProcess {
        public Down(boolean crashed) {
            this(crashed, crashed, crashed);
        }

        public Down() {
            this(false);
        }
    }

    /// There is a postmaster, but it does not accept connections: it is starting, recovering,
    /// stopping, or hung.
    ///
    /// @param since when it was last known otherwise.
    /// @param refuses whether it lives, and only does not let the agent in, because it has too many
    ///     clients or another password for it; or serves clients while the status query is too
    ///     slow.
    /// @param firstQueryPending whether the agent has just started, has found this server running,
    ///     and is still waiting for the result of its first query. The server may then be healthy.
    record NotAnswering(
            Monotonic since, boolean stopping, boolean refuses, boolean firstQueryPending)
            implements ServerProcess {

        public NotAnswering(Monotonic since, boolean stopping, boolean refuses) {
            this(since, stopping, refuses, false);
        }

        public NotAnswering(Monotonic since, boolean stopping) {
            this(since, stopping, false);
        }
    }

    /// The server answered the last status query.
    record Answering(ServerStatus status) implements ServerProcess {}

    /// What the member says of its server, in its record and in its answers.
    ///
    /// @param task what is being done, or was done last.
    default MemberState state(ServerTask task) {
        if (task instanceof ServerTask.Running(ServerTask.TaskKind kind, _, _)) {
            return switch (kind) {
                case INITDB -> MemberState.INITIALIZING;
                case CLONE -> MemberState.CREATING_REPLICA;
                case REWIND -> MemberState.STOPPED;
                case STOP -> this instanceof Down ? MemberState.STOPPED : MemberState.STOPPING;
                case START_AS_PRIMARY, START_AS_STANDBY ->
                        this instanceof Answering ? MemberState.RUNNING : MemberState.STARTING;
                case PROMOTE, PRE_PROMOTE, PROVISION -> state();
            };
        }
        if (task instanceof ServerTask.Failed failed && this instanceof Down) {
            return switch (failed.kind()) {
                case INITDB -> MemberState.INITDB_FAILED;
                case START_AS_PRIMARY, START_AS_STANDBY -> MemberState.START_FAILED;
                case CLONE, STOP, REWIND, PROMOTE, PRE_PROMOTE, PROVISION -> state();
            };
        }
        return state();
    }

    private MemberState state() {
        return switch (this) {
            case Answering _ -> MemberState.RUNNING;
            case NotAnswering silent when silent.refuses() -> MemberState.RUNNING;
            case NotAnswering silent ->
                    silent.stopping() ? MemberState.STOPPING : MemberState.STARTING;
            case Down(boolean crashed, _, _) -> crashed ? MemberState.CRASHED : MemberState.STOPPED;
        };
    }
}
