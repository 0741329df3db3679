package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.SetupNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/// Runs pgbench against the first node of a cluster, with a database of the given size.
record Pgbench(SetupNodes nodes, double gigabytes) {

    static final Duration TIMEOUT = Duration.ofHours(1);

    private static final int SCALE_PER_GIGABYTE = 68;
    private static final int CLIENTS = 8;

    /// The latencies are in milliseconds.
    record PgbenchResult(double tps, double p50, double p95, double p99) {

        void print(String name, PgbenchResult base) {
            System.out.printf(
                    Locale.ROOT,
                    "%-28s %7.0f tps (%.2f times), p50 %.2f ms (%.2f times), p95 %.2f ms (%.2f times), p99 %.2f ms (%.2f times)%n",
                    name,
                    tps,
                    tps / base.tps,
                    p50,
                    p50 / base.p50,
                    p95,
                    p95 / base.p95,
                    p99,
                    p99 / base.p99);
        }
    }

    long scale() {
        return Math.max(1, Math.round(gigabytes * SCALE_PER_GIGABYTE));
    }

    /// Creates a cluster that is tuned for the whole machine, and returns its join command.
    String createCluster() {
        String join = nodes.first("unset TAMADA_TUNING_MEMORY;", "--synchronous off").lastLine();
        run(nodes.client(1, "pgbench") + " -i -q -s " + scale());
        return join;
    }

    /// Measures after a checkpoint and a warm-up of a third of the time. A tiny database is only
    /// for trying the benchmark, and gets a tenth of the time.
    PgbenchResult measure(String script, int seconds) throws IOException {
        int time = gigabytes < 0.1 ? Math.max(1, seconds / 10) : seconds;
        String pgbench =
                "%s -n -M prepared -c %d %s".formatted(nodes.client(1, "pgbench"), CLIENTS, script);
        run(
                "%s && %s -T %d"
                        .formatted(nodes.psql(1, "CHECKPOINT"), pgbench, Math.max(1, time / 3)));
        run("%s -T %d -l --log-prefix=latency && mv latency.* latencies".formatted(pgbench, time));
        Path log = nodes.place.resolve("latencies");
        try (Stream<String> lines = Files.lines(log)) {
            double[] millis =
                    lines.mapToDouble(line -> Long.parseLong(line.split(" ", 4)[2]) / 1e3)
                            .sorted()
                            .toArray();
            int count = millis.length;
            return new PgbenchResult(
                    (double) count / time,
                    millis[count / 2],
                    millis[(int) (count * 0.95)],
                    millis[(int) (count * 0.99)]);
        }
    }

    void run(String line) {
        Launched command = nodes.start(line);
        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
    }
}
