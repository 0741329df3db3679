package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.backup.BackedUpCluster;
import io.tamada.platform.os.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Compares `tamada backup create` and `tamada restore --to-dir` with pgBackRest run by hand on the
/// same cluster, repository and configuration file. The order alternates from round to round.
final class BackupSpeed {

    private static final Duration TIMEOUT = Duration.ofHours(1);

    /// One unit of pgbench's scale factor needs about this much space.
    private static final double GIGABYTES_PER_SCALE = 12.8 / 1024;

    private final BackedUpCluster backups;
    private final TestNode primary;
    private final Path scratch;
    private final Map<String, List<Double>> seconds = new TreeMap<>();
    private final DoubleSummaryStatistics memory = new DoubleSummaryStatistics();

    private BackupSpeed(BackedUpCluster backups) {
        this.backups = backups;
        this.primary = backups.primary();
        this.scratch = backups.cluster().directory().resolve("restored");
    }

    static void run(double gigabytes, int rounds) {
        // These are the timeouts of a new cluster.
        ClusterPlan plan = BackedUpCluster.plan(1).withTimes(5, 1, 2);
        try (TestCluster cluster = TestCluster.planned(plan, "bench")) {
            var speed = new BackupSpeed(BackedUpCluster.start(cluster));
            speed.fill(gigabytes);
            speed.measure(rounds);
        }
    }

    private void fill(double gigabytes) {
        byHand(
                "%s/pgbench -h %s -p %d -i -q -I dtG -s %d postgres"
                        .formatted(
                                TestBinaries.POSTGRES,
                                primary.directory(),
                                primary.postgresPort(),
                                Math.round(gigabytes / GIGABYTES_PER_SCALE)));
        byHand(
                "psql -h %s -p %d -c VACUUM -c CHECKPOINT"
                        .formatted(primary.directory(), primary.postgresPort()));
        backups.withDirectory();
    }

    private void measure(int rounds) {
        String started = Sql.peek(primary.postgresPort(), "SELECT pg_postmaster_start_time()");
        double memoryBefore = Round.pssMib(primary.agent().pid());
        String pgBackRest =
                "pgbackrest --config=%s.tamada/backup/pgbackrest.conf --stanza=bench --process-max=2 "
                        .formatted(primary.dataDirectory());
        List<Runnable> trials =
                List.of(
                        () ->
                                time(
                                        "backup by hand",
                                        () ->
                                                byHand(
                                                        pgBackRest
                                                                + "backup --type=full --pg1-socket-path=%s --pg1-port=%d"
                                                                        .formatted(
                                                                                primary.directory(),
                                                                                primary
                                                                                        .postgresPort()))),
                        () -> time("backup by Tamada", () -> tamada("backup", "create", "--full")),
                        () -> restoreByHand(pgBackRest),
                        this::restoreByTamada);
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < trials.size(); i++) {
                trials.get(i ^ (round % 2)).run();
            }
        }
        System.out.println(
                "database: "
                        + Sql.peek(
                                primary.postgresPort(),
                                "SELECT pg_size_pretty(pg_database_size('postgres'))"));
        for (String kind : List.of("backup", "restore")) {
            double own = median(kind + " by Tamada");
            double byHand = median(kind + " by hand");
            System.out.printf(
                    Locale.ROOT,
                    "%s: Tamada %.1f s, by hand %.1f s, ratio %.2f (target: at most 1.1)%n",
                    kind,
                    own,
                    byHand,
                    own / byHand);
        }
        System.out.printf(
                Locale.ROOT,
                "memory of the agent: %.1f MiB before, %.1f to %.1f MiB meanwhile%n",
                memoryBefore,
                memory.getMin(),
                memory.getMax());
        boolean isSameServer =
                started.equals(
                        Sql.peek(primary.postgresPort(), "SELECT pg_postmaster_start_time()"));
        System.out.println("the primary " + (isSameServer ? "kept running" : "WAS RESTARTED"));
    }

    /// Like `tamada restore`, this ends when the restored server has finished its recovery.
    private void restoreByHand(String pgBackRest) {
        String control = "%s/pg_ctl -s -D %s ".formatted(TestBinaries.POSTGRES, scratch);
        int port = FreePorts.next();
        time(
                "restore by hand",
                () -> {
                    byHand(pgBackRest + "restore --archive-mode=off --pg1-path=" + scratch);
                    byHand(control + "-l %s/log -o '-p %d' start".formatted(scratch, port));
                    Await.until(
                            "the end of the recovery",
                            TIMEOUT,
                            () -> Sql.peek(port, "SELECT pg_is_in_recovery()").equals("f"),
                            () -> "the server is in recovery");
                });
        byHand(control + "-m immediate stop && rm -r " + scratch);
    }

    private void restoreByTamada() {
        time("restore by Tamada", () -> tamada("restore", "--to-dir", scratch.toString()));
        backups.succeed("restore", "--to-dir", scratch.toString(), "--remove");
    }

    private void time(String name, Runnable work) {
        byHand("sync");
        long startNanos = System.nanoTime();
        work.run();
        double elapsed = (System.nanoTime() - startNanos) / 1e9;
        seconds.computeIfAbsent(name, _ -> new ArrayList<>()).add(elapsed);
        System.out.printf(Locale.ROOT, "  %s: %.1f s%n", name, elapsed);
    }

    private void tamada(String... arguments) {
        Launched command = backups.launch(Map.of(), List.of(arguments));
        for (int tick = 0; command.isAlive(); tick++) {
            if (tick % 20 == 0) {
                memory.accept(Round.pssMib(primary.agent().pid()));
            }
            Await.pause(Duration.ofMillis(50));
        }
        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
    }

    private void byHand(String script) {
        var _ =
                Launched.run(
                        Launched.As.POSTGRES,
                        primary.directory(),
                        TIMEOUT,
                        List.of("sh", "-c", script));
    }

    private double median(String name) {
        List<Double> sorted = Objects.requireNonNull(seconds.get(name)).stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
