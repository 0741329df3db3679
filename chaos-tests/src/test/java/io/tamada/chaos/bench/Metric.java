package io.tamada.chaos.bench;

/// What is measured, in the order in which the table shows it.
///
/// @see Bench
enum Metric {
    BOOTSTRAP("three nodes from nothing to all streaming", "s", Better.LESS, "<= 8"),
    PRIMARY_REQUESTS("`/primary`, 16 connections", "requests/s", Better.MORE, ">= 10 x"),
    MEMORY("memory of the idle leader's agent (PSS)", "MiB", Better.LESS, "<= 95"),
    FIRST_ANSWER("start of an agent to its first REST answer", "s", Better.LESS, "<= 1"),
    IDLE_PROCESSOR("processor time of an idle agent and its guard", "s/min", Better.LESS, "<= 0.2"),
    IDLE_REQUESTS("calls to etcd of an idle agent", "1/min", Better.LESS, "<= 15"),
    SWITCHOVER("switchover, last write to first write", "s", Better.LESS, "<= 0.2"),
    SYNCHRONOUS_DEATH("postmaster killed to writable, synchronous", "s", Better.LESS, "<= 0.3"),
    SYNCHRONOUS_COST("what synchronous replication adds to a commit", "ms", Better.LESS, "< 10"),
    IN_PLACE("postmaster killed to writable in place", "s", Better.LESS, "<= 1.5"),
    HANDOVER("SIGTERM of the leader to writable elsewhere", "s", Better.LESS, ""),
    FAILOVER("primary's node killed to writable elsewhere", "s", Better.LESS, ""),
    REJOIN("start of its agent to streaming again, by pg_rewind", "s", Better.LESS, "");

    enum Better {
        LESS,
        MORE
    }

    private final String message;
    private final String unit;
    private final Better better;
    private final String target;

    Metric(String message, String unit, Better better, String target) {
        this.message = message;
        this.unit = unit;
        this.better = better;
        this.target = target;
    }

    String message() {
        return message;
    }

    String unit() {
        return unit;
    }

    String target() {
        return target;
    }

    /// How many times better `ours` is.
    double ratio(double ours, double theirs) {
        return better == Better.LESS ? theirs / ours : ours / theirs;
    }

    String format(double value) {
        return value >= 100 ? "%.0f".formatted(value) : "%.2f".formatted(value);
    }
}
