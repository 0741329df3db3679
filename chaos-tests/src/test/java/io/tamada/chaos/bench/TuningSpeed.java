package io.tamada.chaos.bench;

import io.tamada.chaos.bench.Pgbench.PgbenchResult;
import io.tamada.chaos.cluster.SetupNodes;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Compares pgbench on a tuned node with the same node after `tamada config tune --off`.
final class TuningSpeed {

    private static final int READ_SECONDS = 15;
    private static final int WRITE_SECONDS = 45;

    private TuningSpeed() {}

    static void run(double gigabytes) {
        try (var nodes = new SetupNodes()) {
            var pgbench = new Pgbench(nodes, gigabytes);
            var _ = pgbench.createCluster();
            // Both measurements begin with a restart, and so with empty shared buffers.
            pgbench.run("tamada -c db1.yml config tune --off --yes");
            PgbenchResult reads = pgbench.measure("-S", READ_SECONDS);
            PgbenchResult writes = pgbench.measure("-b tpcb-like", WRITE_SECONDS);
            System.out.println(nodes.run("tamada -c db1.yml config tune --dry-run").output());
            pgbench.run("tamada -c db1.yml config tune --yes");
            reads.print("select-only, defaults", reads);
            pgbench.measure("-S", READ_SECONDS).print("select-only, tuned", reads);
            writes.print("tpcb-like, defaults", writes);
            pgbench.measure("-b tpcb-like", WRITE_SECONDS).print("tpcb-like, tuned", writes);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
