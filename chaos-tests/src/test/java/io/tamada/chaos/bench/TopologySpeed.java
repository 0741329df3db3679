package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.AddressWriter;
import io.tamada.chaos.cluster.ProvisionedNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;

/// Measures how long one server takes to reach stage 3, and how long a writer waits meanwhile.
final class TopologySpeed {

    /// A row of the generated table takes about this many bytes.
    private static final int ROW_BYTES = 1170;

    private TopologySpeed() {}

    static void run(double gigabytes) {
        try (var cluster = new ProvisionedNodes(/* provisions= */ true)) {
            var _ =
                    cluster.sql(
                            "CREATE TABLE filler AS SELECT n, repeat('x', 1000) FROM generate_series(1, %d) AS n"
                                    .formatted(Math.round(gigabytes * (1L << 30) / ROW_BYTES)));
            System.out.println(
                    "data: " + cluster.sql("SELECT pg_size_pretty(pg_database_size('shop'))"));
            var _ = cluster.nodes.run("sync");
            AddressWriter writer = cluster.writer("direct", cluster.nodes.postgres);
            long startNanos = System.nanoTime();
            for (String stage : List.of("pooling", "replicas 1", "ha")) {
                long stageNanos = System.nanoTime();
                var _ = cluster.tamada("expand %s --yes".formatted(stage));
                report("tamada expand " + stage, System.nanoTime() - stageNanos);
            }
            report(
                    "stage 0 to 3 (target with 1 GB: at most 120 s)",
                    System.nanoTime() - startNanos);
            cluster.finish(writer);
            report("longest wait of the writer", writer.longestWait().toNanos());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void report(String what, long nanos) {
        System.out.printf(Locale.ROOT, "%s: %.2f s%n", what, nanos / 1e9);
    }
}
