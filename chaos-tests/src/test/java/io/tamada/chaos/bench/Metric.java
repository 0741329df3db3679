package io.tamada.chaos.bench;

/// What is measured, in the order in which the table shows it.
///
/// @see Bench
enum Metric {
    BOOTSTRAP("bootstrap of three nodes", "s", Better.LESS, "<= 8"),
    PRIMARY_REQUESTS("health checks (`/primary`)", "requests/s", Better.MORE, ">= 10 x"),
    MEMORY("memory of the idle leader's agent", "MiB", Better.LESS, "<= 95"),
    FIRST_ANSWER("agent start to first REST response", "s", Better.LESS, "<= 1"),
    IDLE_PROCESSOR("processor time of an idle agent and its guard", "s/min", Better.LESS, "<= 0.2"),
    IDLE_REQUESTS("etcd requests of an idle agent", "per minute", Better.LESS, "<= 15"),
    SWITCHOVER("write outage in a switchover", "s", Better.LESS, "<= 0.15"),
    SYNCHRONOUS_DEATH(
            "write outage after a postmaster crash, synchronous mode", "s", Better.LESS, "<= 0.3"),
    SYNCHRONOUS_COST("commit latency added by synchronous replication", "ms", Better.LESS, "< 10"),
    IN_PLACE("write outage after a postmaster crash, restart in place", "s", Better.LESS, "<= 1.5"),
    HANDOVER("write outage after SIGTERM to the leader's agent", "s", Better.LESS, ""),
    FAILOVER("write outage after the primary's node is killed", "s", Better.LESS, ""),
    REJOIN("rejoin of that node with `pg_rewind`", "s", Better.LESS, "");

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
