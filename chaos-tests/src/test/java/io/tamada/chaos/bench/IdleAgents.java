package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.SetupNodes;
import io.tamada.chaos.cluster.TestBinaries;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures idle agents of this build, of another build and of Patroni at the same time, so that
/// the state of the machine affects all of them alike. Each has a cluster of three nodes.
final class IdleAgents {

    private static final int NODES = 3;
    private static final int PERIOD_MINUTES = 10;
    private static final double KIB_PER_MIB = 1024;

    /// @param agents the leader's process comes first.
    private record Contender(String name, List<Long> agents) {}

    private IdleAgents() {}

    /// Prints the figures of every period, which shows whether they grow.
    static void run(int minutes, Path baselineLauncher, Path patroni) {
        ClusterPlan plan =
                ClusterPlan.threeNodes()
                        .withProgram(
                                new AgentProgram(
                                        "patroni",
                                        List.of(patroni.toString()),
                                        Launched.As.POSTGRES))
                        .withTimes(20, 1, 9);
        try (var current = new SetupNodes();
                var baseline = new SetupNodes(TestBinaries.POSTGRES, baselineLauncher);
                TestCluster peer = TestCluster.planned(plan, "bench")) {
            List<Contender> contenders =
                    List.of(start("tamada", current), start("baseline", baseline), start(peer));
            System.out.println(
                    "| minutes | agent | ms per minute | PSS, MiB | private, MiB | threads | descriptors |");
            System.out.println("|---|---|--:|--:|--:|--:|--:|");
            for (int begin = 0; begin < minutes; begin += PERIOD_MINUTES) {
                measure(contenders, begin, Math.min(minutes, begin + PERIOD_MINUTES));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Contender start(String name, SetupNodes nodes) throws IOException {
        Path repository = Files.createDirectory(nodes.place.resolve("repository"));
        Launched.giveToPostgres(repository);
        String join = nodes.firstWithDefaultTtl("--pooling --backup-to " + repository).lastLine();
        for (int node = 2; node <= NODES; node++) {
            var _ = nodes.run(join + nodes.own(node));
        }
        return new Contender(
                name, IntStream.rangeClosed(1, NODES).mapToObj(nodes::agentPid).toList());
    }

    private static Contender start(TestCluster cluster) {
        TestNode primary =
                cluster.start().awaitOnePrimaryAndStreaming(NODES, Duration.ofMinutes(2));
        return new Contender(
                "patroni",
                Stream.concat(Stream.of(primary), cluster.others(primary).stream())
                        .map(node -> node.agent().pid())
                        .toList());
    }

    private static void measure(List<Contender> contenders, int begin, int end) throws IOException {
        Map<Long, Duration> before = new HashMap<>();
        contenders.forEach(it -> it.agents().forEach(pid -> before.put(pid, processorTime(pid))));
        Await.pause(Duration.ofMinutes(end - begin));
        for (Contender contender : contenders) {
            for (long pid : contender.agents()) {
                System.out.printf(
                        Locale.ROOT,
                        "| %d to %d | %s, %s | %d | %.1f | %.1f | %d | %d |%n",
                        begin,
                        end,
                        contender.name(),
                        pid == contender.agents().getFirst() ? "leader" : "standby",
                        processorTime(pid).minus(before.get(pid)).toMillis() / (end - begin),
                        Round.pssMib(pid),
                        privateMib(pid),
                        count(pid, "task"),
                        count(pid, "fd"));
            }
        }
    }

    private static Duration processorTime(long pid) {
        return ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow();
    }

    /// The memory that the kernel cannot share or read again from a file.
    private static double privateMib(long pid) throws IOException {
        String line =
                Files.readAllLines(Path.of("/proc/" + pid + "/smaps_rollup")).stream()
                        .filter(it -> it.startsWith("Anonymous:"))
                        .findFirst()
                        .orElseThrow();
        return Long.parseLong(line.replaceAll("\\D+", "")) / KIB_PER_MIB;
    }

    private static long count(long pid, String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc/" + pid, directory))) {
            return entries.count();
        }
    }
}
