package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.PooledClients;
import io.tamada.chaos.cluster.Rest;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import io.tamada.chaos.cluster.WriteLedger;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// 64 pooled clients, half JDBC and half pgbench, through switchovers, restarts and deaths of the
/// leader's node. With Tamada half of each kind come through HAProxy. Patroni gets the usual chain:
/// PgBouncer, HAProxy, the primary.
final class PooledLoad {

    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final Duration BETWEEN = Duration.ofMillis(250);
    private static final int QUARTER = 16;

    private final TestCluster cluster;
    private final PooledClients clients;

    private PooledLoad(TestCluster cluster, PooledClients clients) {
        this.cluster = cluster;
        this.clients = clients;
    }

    static void run(AgentProgram program, int switchovers, int others) {
        ClusterPlan plan =
                ClusterPlan.threeNodes()
                        .withProgram(program)
                        .withParameter("max_connections", "100");
        try (TestCluster cluster = TestCluster.planned(plan, "bench");
                PooledClients clients = new PooledClients()) {
            try {
                new PooledLoad(cluster, clients).measure(switchovers, others);
            } finally {
                var _ = cluster.keepLogs(Path.of("target/clusters/bench").toAbsolutePath());
            }
        } catch (IOException | SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void measure(int switchovers, int others) throws IOException, SQLException {
        List<Integer> ports = isTamada() ? ownPoolers() : usualChain();
        Files.writeString(
                cluster.directory().resolve("order.sql"),
                "BEGIN;\nINSERT INTO orders VALUES (:client_id);\nCOMMIT;\n");
        ports.forEach(port -> clients.writing(port, QUARTER, BETWEEN));
        clients.awaitAll(BOUND);
        List<Launched> pgbench = ports.stream().map(this::pgbench).toList();
        clients.takeFailures();
        System.out.println(
                "| | failed transactions | refused logins | p99, ms | longest wait, median, ms |\n|---|--:|--:|--:|--:|");
        repeat("seconds of calm", 10, _ -> Await.pause(Duration.ofSeconds(1)));
        System.out.println(
                "bytes that the standbys are behind: "
                        + Sql.peek(
                                healthy().postgresPort(),
                                "SELECT max(pg_current_wal_lsn() - replay_lsn) FROM pg_stat_replication"));
        repeat("switchovers", switchovers, leader -> require(cluster.switchOver(leader)));
        repeat(
                "restarts of the leader",
                others,
                leader -> require(Rest.command(leader.restPort(), "POST", "/restart", "{}")));
        pgbench.forEach(one ->
                System.out.printf(
                        "pgbench %s, with %d errors%n",
                        one.isAlive() ? "runs" : "has ended",
                        one.output().lines().filter(line -> line.contains("error")).count()));
        pgbench.forEach(Launched::kill);
        clients.close();
        deaths(ports.getFirst(), others);
    }

    /// The clients' pooler outlives the node. Those of a pooler that dies lose their connections.
    private void deaths(int chainPort, int times) {
        List<Double> delays = new ArrayList<>();
        List<Long> failed = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        while (delays.size() < times) {
            TestNode leader = healthy();
            int port = isTamada() ? cluster.others(leader).getFirst().poolerPort() : chainPort;
            try (PooledClients all = new PooledClients().writing(port, 2 * QUARTER, BETWEEN);
                    WriteLedger direct = WriteLedger.begin(cluster, leader)) {
                all.awaitAll(BOUND);
                all.takeFailures();
                Await.pause(Duration.ofSeconds(1));
                long died = leader.killHard();
                long promoted = direct.awaitAnyWriteAfter(System.nanoTime(), BOUND);
                all.awaitAll(BOUND);
                delays.add(
                        all.commits().stream()
                                .mapToDouble(commit -> (commit.doneNanos() - promoted) / 1e6)
                                .filter(millis -> millis > -1000)
                                .min()
                                .orElseThrow());
                all.takeFailedTransactions().forEach(sent -> failed.add((sent - died) / 1_000_000));
                failures.addAll(all.takeFailures());
            }
            leader.start();
        }
        System.out.printf("| %d deaths of the leader's node | %d | | | |%n", times, failed.size());
        System.out.println("they began so many ms after the last SIGKILL: " + failed);
        print(failures);
        System.out.printf(
                "first pooled write after the first direct one: median %.0f ms, worst %.0f ms%n",
                Bench.median(delays), Collections.max(delays));
    }

    private static void require(Rest.RestResponse answer) {
        if (answer.status() != 200) {
            throw new AssertionError(answer.body());
        }
    }

    private boolean isTamada() {
        return cluster.plan().program().name().equals("tamada");
    }

    private TestNode healthy() {
        return cluster.awaitOnePrimaryAndStreaming(3, BOUND);
    }

    private void repeat(String what, int times, Consumer<TestNode> deed) {
        clients.awaitAll(BOUND);
        long began = System.nanoTime();
        List<Double> longest = new ArrayList<>();
        while (longest.size() < times) {
            long before = System.nanoTime();
            deed.accept(healthy());
            healthy();
            clients.awaitAll(BOUND);
            Await.pause(Duration.ofSeconds(1));
            longest.add(millisSince(before).getLast());
        }
        List<Double> all = millisSince(began);
        int failed = clients.takeFailedTransactions().size();
        List<String> failures = clients.takeFailures();
        System.out.printf(
                "| %d %s | %d of %d | %d | %.0f | %.0f |%n",
                times,
                what,
                failed,
                all.size() + failed,
                failures.size() - failed,
                all.get(all.size() * 99 / 100),
                Bench.median(longest));
        print(failures);
    }

    private static void print(List<String> failures) {
        failures.stream()
                .collect(
                        Collectors.groupingBy(
                                failure -> failure.replaceFirst(".*?: ", ""),
                                Collectors.counting()))
                .forEach((failure, count) ->
                        System.out.println("    " + count + " times: " + failure));
    }

    private List<Double> millisSince(long nanos) {
        return clients.commits().stream()
                .filter(commit -> commit.doneNanos() > nanos)
                .map(commit -> (commit.doneNanos() - commit.sentNanos()) / 1e6)
                .sorted()
                .toList();
    }

    private List<Integer> ownPoolers() throws SQLException {
        cluster.withPoolers().start().proxy();
        PooledClients.createApplication(healthy());
        System.out.print(cluster.tamada("pooling", "on"));
        return List.of(healthy().poolerPort(), cluster.proxy().pooledPort());
    }

    private List<Integer> usualChain() throws IOException, SQLException {
        cluster.start();
        PooledClients.createApplication(healthy());
        int port = FreePorts.next();
        Files.writeString(
                cluster.directory().resolve("users.txt"),
                "\"app\" \"" + PooledClients.PASSWORD + "\"\n");
        Files.writeString(
                cluster.directory().resolve("pgbouncer.ini"),
                """
                [databases]
                * = host=127.0.0.1 port=%d
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = scram-sha-256
                auth_file = users.txt
                pool_mode = transaction
                server_login_retry = 1
                ignore_startup_parameters = extra_float_digits
                """
                        .formatted(cluster.proxy().writePort(), port));
        start("pgbouncer", PooledClients.PGBOUNCER + " pgbouncer.ini");
        return List.of(port, port);
    }

    private Launched pgbench(int port) {
        return start(
                "pgbench" + System.nanoTime(),
                "%s/pgbench -n -f order.sql -M %s -c %d -R %d -T 3600 postgresql://app:%s@127.0.0.1:%d/app"
                        .formatted(
                                TestBinaries.POSTGRES,
                                PooledClients.PREPARES ? "prepared" : "extended",
                                QUARTER,
                                4 * QUARTER,
                                PooledClients.PASSWORD,
                                port));
    }

    private Launched start(String name, String line) {
        Launched started =
                Launched.start(
                        Launched.As.POSTGRES,
                        cluster.directory(),
                        cluster.directory().resolve(name + ".log"),
                        Map.of(),
                        List.of(line.split(" ", -1)));
        cluster.atEnd(started::kill);
        return started;
    }
}
