package io.tamada.core.member;

import org.jspecify.annotations.Nullable;

/// The state of its PostgreSQL that a member publishes, with Patroni's text for it.
public enum MemberState {
    INITIALIZING(0, "initializing new cluster"),
    INITDB_FAILED(1, "initdb failed"),
    CUSTOM_BOOTSTRAP(2, "running custom bootstrap script"),
    CUSTOM_BOOTSTRAP_FAILED(3, "custom bootstrap failed"),
    CREATING_REPLICA(4, "creating replica"),
    RUNNING(5, "running"),
    STARTING(6, "starting"),
    STARTING_AFTER_CUSTOM_BOOTSTRAP(7, "starting after custom bootstrap"),
    START_FAILED(8, "start failed"),
    RESTARTING(9, "restarting"),
    RESTART_FAILED(10, "restart failed"),
    STOPPING(11, "stopping"),
    STOPPED(12, "stopped"),
    STOP_FAILED(13, "stop failed"),
    CRASHED(14, "crashed");

    private final int number;
    private final String text;

    MemberState(int number, String text) {
        this.number = number;
        this.text = text;
    }

    /// In the metric `patroni_postgres_state`; Patroni promises never to change it.
    public int number() {
        return number;
    }

    /// In the store, the API and the commands.
    public String text() {
        return text;
    }

    /// The state that a member reports. In a paused cluster nobody recovers a crashed server, so
    /// Patroni reports it as stopped, and its clients wait for that state.
    public MemberState reported(boolean paused) {
        return paused && this == CRASHED ? STOPPED : this;
    }

    public static @Nullable MemberState of(String text) {
        for (MemberState state : values()) {
            if (state.text.equals(text)) {
                return state;
            }
        }
        return null;
    }
}
