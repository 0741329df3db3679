package io.tamada.chaos.stress;

import java.time.Duration;

/// Counts what an application notices of the commits that it has made since a point in time.
final class CommitLog {

    /// A shorter time between two commits is latency, and not an outage.
    private static final Duration SHORTEST_OUTAGE = Duration.ofSeconds(1);

    /// @param started changes at every start, and also at the recovery after a backend's crash.
    record Server(String host, String started) {}

    record Outages(int restarts, int failovers, Duration total, Duration longest) {

        static final Outages NONE = new Outages(0, 0, Duration.ZERO, Duration.ZERO);

        Outages plus(Outages other) {
            return new Outages(
                    restarts + other.restarts,
                    failovers + other.failovers,
                    total.plus(other.total),
                    longest.compareTo(other.longest) < 0 ? other.longest : longest);
        }
    }

    private Server server;
    private long lastNanos;
    private Outages outages = Outages.NONE;

    /// Starts with the given commit.
    CommitLog(Server server, long nanos) {
        this.server = server;
        this.lastNanos = nanos;
    }

    void add(Server committer, long nanos) {
        Duration pause = Duration.ofNanos(nanos - lastNanos);
        boolean hasMoved = !committer.host().equals(server.host());
        outages =
                outages.plus(
                        new Outages(
                                !hasMoved && !committer.equals(server) ? 1 : 0,
                                hasMoved ? 1 : 0,
                                pause.compareTo(SHORTEST_OUTAGE) > 0 ? pause : Duration.ZERO,
                                pause));
        server = committer;
        lastNanos = nanos;
    }

    Outages outages() {
        return outages;
    }
}
