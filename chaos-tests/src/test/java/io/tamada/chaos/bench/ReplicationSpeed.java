package io.tamada.chaos.bench;

import io.tamada.chaos.bench.Pgbench.PgbenchResult;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.TestBinaries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Measures what the agent and each replication mode cost. A transaction is one update of one row,
/// so its latency is mostly that of its commit.
record ReplicationSpeed(SetupNodes nodes, Pgbench pgbench) {

    private static final int SECONDS = 18;

    /// An agent that has just started is still compiling its code.
    private static final Duration SETTLING = Duration.ofSeconds(20);

    private static final String UPDATE =
            """
            \\set aid random(1, 100000 * :scale)
            UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :aid;
            """;

    static void run(double gigabytes) {
        try (var nodes = new SetupNodes()) {
            new ReplicationSpeed(nodes, new Pgbench(nodes, gigabytes)).compare();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void compare() throws IOException {
        String join = pgbench.createCluster();
        Files.writeString(nodes.place.resolve("update.sql"), UPDATE);
        // Both of the first measurements begin with a start of the server.
        nodes.stop(1);
        pgCtl("start", "--log=" + nodes.data(1) + ".tamada/plain.log");
        PgbenchResult plain = measure();
        pgCtl("stop", "--mode=fast");
        var _ =
                nodes.start(
                        "unset TAMADA_TUNING_MEMORY; tamada agent '%s/db1.yml'"
                                .formatted(nodes.place));
        awaitStandbys("");
        Await.pause(SETTLING);
        long startNanos = System.nanoTime();
        Duration before = processorTime();
        PgbenchResult alone = measure();
        double share =
                (double) processorTime().minus(before).toNanos() / (System.nanoTime() - startNanos);
        plain.print("no standby, no agent", plain);
        alone.print("no standby, with the agent", plain);

        System.out.printf(
                Locale.ROOT,
                "The agent used %.1f%% of a processor, and %.0f MiB.%n",
                100 * share,
                Round.pssMib(nodes.agentPid(1)));

        System.out.println("With two standbys, compared with the agent without a standby:");
        pgbench.run(join + nodes.own(2) + " && " + join + nodes.own(3));
        awaitStandbys("async,async");
        Await.pause(SETTLING);
        measure().print("asynchronous", alone);
        pgbench.run("tamada -c db1.yml config edit --yes -s synchronous_mode=true");
        awaitStandbys("async,sync");
        measure().print("synchronous", alone);
        pgbench.run("tamada -c db1.yml config edit --yes -s synchronous_mode=quorum");
        awaitStandbys("quorum,quorum");
        measure().print("quorum", alone);
    }

    private Duration processorTime() {
        return ProcessHandle.of(nodes.agentPid(1))
                .flatMap(it -> it.info().totalCpuDuration())
                .orElseThrow();
    }

    private PgbenchResult measure() throws IOException {
        return pgbench.measure("-f update.sql -s " + pgbench.scale(), SECONDS);
    }

    /// Waits until the server is a primary whose standbys have these states and have caught up.
    private void awaitStandbys(String states) {
        String query =
                "SELECT coalesce(string_agg(sync_state, ',' ORDER BY sync_state), '') = '%s' AND NOT pg_is_in_recovery() FROM pg_stat_replication WHERE pg_current_wal_lsn() - replay_lsn < 1e6"
                        .formatted(states);
        nodes.await(nodes.psql(1, query) + " | grep -x t", Pgbench.TIMEOUT);
    }

    private void pgCtl(String action, String option) {
        var _ =
                Launched.run(
                        Launched.As.POSTGRES,
                        nodes.place,
                        Pgbench.TIMEOUT,
                        List.of(
                                TestBinaries.POSTGRES.resolve("pg_ctl").toString(),
                                action,
                                "--timeout=3600",
                                "--pgdata=" + nodes.data(1),
                                option));
    }
}
