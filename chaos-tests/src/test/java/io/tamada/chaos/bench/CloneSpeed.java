package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.backup.BackedUpCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;

/// Compares a re-clone from an S3 repository with one by pg_basebackup, after 5% of the tables have
/// changed. Each is timed from the request until the standby streams. The cluster and the S3 server
/// run in a network namespace whose loopback interface is limited to 1 Gbit/s, which requires root.
final class CloneSpeed {

    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final int TABLES = 40;
    private static final int CHANGED_TABLES = 2;

    /// Eight rows fill a page.
    private static final int ROW_BYTES = 1024;

    private final BackedUpCluster backups;
    private final TestNode primary;
    private final TestNode standby;

    private CloneSpeed(BackedUpCluster backups) {
        this.backups = backups;
        this.primary = backups.primary();
        this.standby = backups.cluster().addNode("standby");
    }

    /// Runs [#main] in a new network namespace.
    static void run(double gigabytes) {
        List<String> line = new ArrayList<>();
        line.addAll(
                List.of("unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "-"));
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.add("--enable-native-access=ALL-UNNAMED");
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("tamada."))
                .forEach(name -> line.add("-D" + name + "=" + System.getProperty(name)));
        line.addAll(List.of("-cp", System.getProperty("java.class.path")));
        line.addAll(List.of(CloneSpeed.class.getName(), Double.toString(gigabytes)));
        try {
            Process child = new ProcessBuilder(line).redirectErrorStream(true).start();
            var _ = child.getInputStream().transferTo(System.out);
            assertThat(child.waitFor()).isZero();
        } catch (IOException | InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
    }

    static void main(String[] arguments) throws IOException {
        long parent = ProcessHandle.current().parent().orElseThrow().pid();
        assertThat(Files.readSymbolicLink(Path.of("/proc/self/ns/net")))
                .as("the network namespace, which the benchmark slows down")
                .isNotEqualTo(Files.readSymbolicLink(Path.of("/proc/" + parent + "/ns/net")));
        try (TestCluster cluster = TestCluster.planned(BackedUpCluster.plan(1), "bench")) {
            var speed = new CloneSpeed(BackedUpCluster.start(cluster));
            double gigabytes = Double.parseDouble(arguments[0]);
            speed.fill(gigabytes);
            // A small database is cloned from the repository only on request.
            speed.measure(gigabytes < 1 ? "repository" : "auto");
        }
    }

    private void fill(double gigabytes) {
        for (int table = 0; table < TABLES; table++) {
            sql(
                    """
                    CREATE TABLE t%1$d (id int, n int DEFAULT 0, body text DEFAULT
                      encode(sha512(float8send(random())) || sha512(float8send(random())), 'hex') || repeat(' lorem ipsum', 59));
                    COPY t%1$d (id) FROM PROGRAM 'seq %2$d' (FREEZE)
                    """
                            .formatted(
                                    table, (long) (gigabytes * (1L << 30) / ROW_BYTES / TABLES)));
        }
        sql("VACUUM");
        backups.addSecretFile(standby);
        standby.start();
        backups.cluster().awaitOnePrimaryAndStreaming(2, TIMEOUT);
        backups.withS3();
        for (int table = 0; table < CHANGED_TABLES; table++) {
            sql("UPDATE t%d SET n = 1 WHERE id %% 200 = 0".formatted(table));
        }
        sql("CHECKPOINT");
    }

    private void measure(String method) {
        System.out.println(
                "database: "
                        + Sql.peek(
                                primary.postgresPort(),
                                "SELECT pg_size_pretty(pg_database_size('postgres'))"));
        shell("tc qdisc add dev lo root tbf rate 1gbit burst 1mb latency 20ms");
        double repository = reclone(method);
        assertThat(standby.agent().output())
                .contains("with a delta restore", "Created the standby from the backup");
        double baseBackup = reclone("basebackup");
        System.out.printf(
                Locale.ROOT,
                "the repository is %.1f times as fast (target: at least 3)%n",
                baseBackup / repository);
    }

    private double reclone(String method) {
        backups.succeed("config", "edit", "--force", "-s", "tamada.backup.clone_method=" + method);
        shell("sync");
        String streaming =
                "SELECT backend_start FROM pg_stat_replication WHERE state = 'streaming' AND application_name = 'standby'";
        String before = Sql.peek(primary.postgresPort(), streaming);
        var memory = new DoubleSummaryStatistics();
        long startNanos = System.nanoTime();
        shell("curl -fsS -d {} http://127.0.0.1:%d/reinitialize".formatted(standby.restPort()));
        Await.until(
                "the re-cloned standby",
                TIMEOUT,
                () -> {
                    memory.accept(Round.pssMib(standby.agent().pid()));
                    Await.pause(Duration.ofMillis(200));
                    String now = Sql.peek(primary.postgresPort(), streaming);
                    return now.matches("\\d{4}-.*")
                            && !now.equals(before)
                            && Sql.peek(
                                            standby.postgresPort(),
                                            "SELECT status FROM pg_stat_wal_receiver")
                                    .equals("streaming");
                },
                () -> standby.agent().tail(10));
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        String changed = "SELECT sum(n) FROM t0";
        assertThat(Sql.peek(standby.postgresPort(), changed))
                .isEqualTo(Sql.peek(primary.postgresPort(), changed));
        System.out.printf(
                Locale.ROOT,
                "%s: %.1f s, memory of the agent %.1f to %.1f MiB%n",
                method,
                seconds,
                memory.getMin(),
                memory.getMax());
        return seconds;
    }

    private void sql(String command) {
        run(
                List.of(
                        "psql",
                        "-h",
                        primary.directory().toString(),
                        "-p",
                        Integer.toString(primary.postgresPort()),
                        "-U",
                        "postgres",
                        "-c",
                        command));
    }

    private void shell(String script) {
        run(List.of("sh", "-c", script));
    }

    private void run(List<String> line) {
        var _ = Launched.run(Launched.As.CALLER, primary.directory(), TIMEOUT, line);
    }
}
