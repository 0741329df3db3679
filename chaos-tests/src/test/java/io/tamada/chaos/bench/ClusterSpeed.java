package io.tamada.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.SetupNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.DoubleSupplier;

/// Measures `tamada cluster create` with three nodes, and prints when it reports each step.
final class ClusterSpeed {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private ClusterSpeed() {}

    static void run(int rounds) {
        if (rounds < 1) {
            throw new IllegalArgumentException(
                    "ROUNDS: found %d, expected 1 or more".formatted(rounds));
        }
        try (var nodes = new SetupNodes()) {
            String join = nodes.first("").lastLine();
            var _ = nodes.run(join + nodes.own(2));
            var _ = nodes.run(join + nodes.own(3));
            nodes.allowClusters(1, 2, 3);
            List<Double> times = new ArrayList<>();
            for (int round = 1; round <= rounds; round++) {
                System.out.printf("round %d of %d%n", round, rounds);
                times.add(create(nodes));
                var _ =
                        nodes.run(
                                "tamada -c db1.yml cluster destroy shop --confirm shop --no-backup");
            }
            System.out.printf(
                    Locale.ROOT,
                    "cluster create with three nodes (target: at most 30 s): median %.1f s; %.1f s in the first round, which creates the secret store%n",
                    Bench.median(times),
                    times.getFirst());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Returns the duration of the command in seconds.
    private static double create(SetupNodes nodes) {
        long startNanos = System.nanoTime();
        DoubleSupplier seconds = () -> (System.nanoTime() - startNanos) / 1e9;
        Launched command = nodes.start("tamada -c db1.yml cluster create shop");
        Set<String> printed = new HashSet<>();
        Await.until(
                "the cluster",
                TIMEOUT,
                () -> {
                    boolean hasExited = !command.isAlive();
                    for (String line : command.output().lines().toList()) {
                        if (line.startsWith("[") && printed.add(line)) {
                            System.out.printf(
                                    Locale.ROOT, "%6.1f s  %s%n", seconds.getAsDouble(), line);
                        }
                    }
                    return hasExited;
                },
                command::output);
        double total = seconds.getAsDouble();
        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
        System.out.printf(Locale.ROOT, "%6.1f s  The command has returned.%n", total);
        return total;
    }
}
