package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.SetupNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Times commands on the leader of three nodes of `tamada setup`, in turn with `patronictl list`
/// and with the same commands of another build.
final class CommandSpeed {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// The agents compile code and move etcd's leader during this time.
    private static final Duration SETTLE_TIME = Duration.ofSeconds(70);

    /// @param untilConnect whether the time ends when the command opens its connection to etcd.
    /// @param target the highest acceptable ratio to `patronictl list`; empty if there is none.
    private record TimedCommand(String arguments, boolean untilConnect, String target) {}

    private static final List<TimedCommand> COMMANDS =
            List.of(
                    new TimedCommand("list", false, "<= 0.5"),
                    new TimedCommand("why", false, "<= 0.5"),
                    new TimedCommand("db url shop", false, "<= 0.5"),
                    new TimedCommand("--version", false, "<= 0.5"),
                    new TimedCommand("switchover", true, "<= 1"),
                    new TimedCommand("backup list", true, "<= 1"),
                    new TimedCommand("config show", false, ""),
                    new TimedCommand("db list", false, ""));

    private final SetupNodes nodes;
    private final Map<List<Object>, List<Double>> times = new HashMap<>();

    private CommandSpeed(SetupNodes nodes) {
        this.nodes = nodes;
    }

    static void run(int rounds, String patronictl, String baseline) {
        try (var nodes = new SetupNodes()) {
            String join = nodes.first("").lastLine();
            var _ = nodes.run(join + nodes.own(2));
            var _ = nodes.run(join + nodes.own(3));
            var _ = nodes.run("tamada -c db1.yml db create shop");
            Await.pause(SETTLE_TIME);
            new CommandSpeed(nodes).measure(rounds, patronictl, baseline);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void measure(int rounds, String patronictl, String baseline)
            throws IOException, InterruptedException {
        Files.writeString(
                nodes.place.resolve("patronictl.yml"),
                Files.readString(Path.of(nodes.data(1) + ".tamada", "node/etcd3.yml"))
                        + "scope: main\n");
        String own = AgentProgram.launcher().toString();
        double leaderBefore = Round.pssMib(nodes.agentPid(1));
        double standbyBefore = Round.pssMib(nodes.agentPid(2));
        List<Double> patroni = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            patroni.add(untilExit(patronictl, "-c patronictl.yml list"));
            for (TimedCommand command : COMMANDS) {
                for (String launcher : List.of(own, baseline)) {
                    timesOf(launcher, command)
                            .add(
                                    command.untilConnect()
                                            ? untilConnect(launcher, command.arguments())
                                            : untilExit(launcher, command.arguments()));
                }
            }
        }
        print(rounds, Bench.median(patroni), own, baseline);
        Await.pause(SETTLE_TIME);
        System.out.printf(
                Locale.ROOT,
                "%nThe agent that ran the commands grew by %.1f MiB (PSS), and another one by %.1f MiB.%n",
                Round.pssMib(nodes.agentPid(1)) - leaderBefore,
                Round.pssMib(nodes.agentPid(2)) - standbyBefore);
    }

    private List<Double> timesOf(String launcher, TimedCommand command) {
        return times.computeIfAbsent(List.of(launcher, command), _ -> new ArrayList<>());
    }

    private void print(int rounds, double patroni, String own, String baseline) {
        System.out.printf(
                Locale.ROOT,
                "%nSeconds, medians of %d rounds; patronictl list: %.3f%n%n",
                rounds,
                patroni);
        System.out.println(
                "| command | first run | median | baseline | ratio to baseline | ratio to patronictl list | target |");
        System.out.println("|---|--:|--:|--:|--:|--:|---|");
        for (TimedCommand command : COMMANDS) {
            double ours = Bench.median(timesOf(own, command));
            double earlier = Bench.median(timesOf(baseline, command));
            System.out.printf(
                    Locale.ROOT,
                    "| `%s`%s | %.3f | %.3f | %.3f | %.2f | %.2f | %s |%n",
                    command.arguments(),
                    command.untilConnect() ? " until it connects to etcd" : "",
                    timesOf(own, command).getFirst(),
                    ours,
                    earlier,
                    ours / earlier,
                    ours / patroni,
                    command.target());
        }
    }

    private double untilExit(String program, String arguments)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Process process = start(program, arguments);
        try {
            boolean hasExited = process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            assertThat(hasExited && process.exitValue() == 0)
                    .as("%s %s: %s", program, arguments, Files.readString(output()))
                    .isTrue();
            return seconds;
        } finally {
            process.destroyForcibly();
        }
    }

    /// The command is pointed at a listener of the benchmark, so it cannot change the cluster.
    private double untilConnect(String launcher, String arguments)
            throws IOException, InterruptedException {
        try (var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout((int) TIMEOUT.toMillis());
            long startNanos = System.nanoTime();
            Process process =
                    start(launcher, arguments + " -d 127.0.0.1:" + listener.getLocalPort());
            try {
                var connection = listener.accept();
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                process.destroyForcibly();
                connection.close();
                return seconds;
            } finally {
                int _ = process.destroyForcibly().waitFor();
            }
        }
    }

    private Process start(String program, String arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of(program));
        line.addAll(List.of(arguments.split(" ", -1)));
        var builder = new ProcessBuilder(line).directory(nodes.place.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(PATRONI|TAMADA)_.*"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PATRONICTL_CONFIG_FILE", nodes.place + "/db1.yml");
        return builder.redirectErrorStream(true).redirectOutput(output().toFile()).start();
    }

    private Path output() {
        return nodes.place.resolve("timed.log");
    }
}
