package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.ClusterPlan;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.stress.StressBenchmark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Measures Tamada and a second program on this machine, in turn and with the same configuration,
/// and prints a table of medians. The second program is Patroni, or another build of Tamada.
public final class Bench {

    private static final String USAGE =
            "usage: bench [--rounds N] [--times TTL,LOOP_WAIT,RETRY_TIMEOUT]"
                    + " [--only tamada|patroni]\n"
                    + "             [--baseline LAUNCHER] [--idle yes|no]\n"
                    + "             [--patroni EXECUTABLE] [--fast-failover yes|no]\n"
                    + "       bench --pooling tamada|patroni SWITCHOVERS RESTARTS_AND_DEATHS\n"
                    + "       bench --application SETUP[,...] ROUNDS [PATRONI]\n"
                    + "       bench --long-query SETUP[,...] SECONDS\n"
                    + "             SETUP: virtual-ip|fast-failover|default|compose|chart|patroni\n"
                    + "       bench --backups GIGABYTES ROUNDS\n"
                    + "       bench --archiving GIGABYTES\n"
                    + "       bench --reclone GIGABYTES\n"
                    + "       bench --idle-load asynchronous|heartbeats\n"
                    + "       bench --idle-nodes MINUTES BASELINE_LAUNCHER PATRONI\n"
                    + "       bench --needless-takeovers MINUTES\n"
                    + "       bench --databases COUNT\n"
                    + "       bench --commands ROUNDS PATRONICTL BASELINE_LAUNCHER\n"
                    + "       bench --import GIGABYTES\n"
                    + "       bench --health DATABASES\n"
                    + "       bench --tuning GIGABYTES\n"
                    + "       bench --replication GIGABYTES\n"
                    + "       bench --clusters [ROUNDS]\n"
                    + "       bench --topology GIGABYTES\n"
                    + "       bench --upgrade GIGABYTES TABLES\n"
                    + "       bench --stress SECONDS [CONTENDER...] [STRESS...]\n"
                    + "       bench --whole-nodes TTL MINUTES ROUNDS";

    private record Options(
            int rounds,
            int ttl,
            int loopWait,
            int retryTimeout,
            String only,
            String baseline,
            boolean idle,
            String patroni,
            boolean fastFailover) {

        static Options parse(String[] arguments) {
            int rounds = 2;
            // Patroni's own defaults.
            String[] times = {"30", "10", "10"};
            String only = "";
            String baseline = "";
            boolean idle = true;
            String patroni = "";
            boolean fastFailover = false;
            for (int at = 0; at + 1 < arguments.length; at += 2) {
                String value = arguments[at + 1];
                switch (arguments[at]) {
                    case "--rounds" -> rounds = Integer.parseInt(value);
                    case "--times" -> times = value.split(",", -1);
                    case "--patroni" -> patroni = value;
                    case "--fast-failover" -> fastFailover = !value.equals("no");
                    case "--only" -> only = value;
                    case "--baseline" -> baseline = value;
                    case "--idle" -> idle = !value.equals("no");
                    case String other ->
                            throw new IllegalArgumentException("unknown option " + other);
                }
            }
            if (arguments.length % 2 != 0 || times.length != 3 || rounds < 1) {
                throw new IllegalArgumentException("wrong number of values");
            }
            return new Options(
                    rounds,
                    Integer.parseInt(times[0]),
                    Integer.parseInt(times[1]),
                    Integer.parseInt(times[2]),
                    only,
                    baseline,
                    idle,
                    patroni,
                    fastFailover);
        }
    }

    private Bench() {}

    public static void main(String[] arguments) {
        try {
            run(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.err.println(USAGE);
            System.exit(2);
        }
    }

    /// @throws IllegalArgumentException when the arguments are wrong.
    static void run(String... arguments) {
        if (arguments.length >= 2 && arguments[0].equals("--stress")) {
            StressBenchmark.run(List.of(arguments).subList(1, arguments.length));
            return;
        }
        if (arguments.length == 4 && arguments[0].equals("--whole-nodes")) {
            ShortTimes.run(
                    Integer.parseInt(arguments[1]),
                    Duration.ofMinutes(Long.parseLong(arguments[2])),
                    Integer.parseInt(arguments[3]));
            return;
        }
        if ((arguments.length == 1 || arguments.length == 2) && arguments[0].equals("--clusters")) {
            ClusterSpeed.run(arguments.length == 1 ? 3 : Integer.parseInt(arguments[1]));
            return;
        }
        if (arguments.length >= 3 && arguments[0].equals("--application")) {
            ApplicationRecovery.run(
                    List.of(arguments[1].split(",", -1)),
                    Integer.parseInt(arguments[2]),
                    arguments.length > 3 ? Path.of(arguments[3]) : AgentProgram.patroniPath());
            return;
        }
        if (arguments.length == 3 && arguments[0].equals("--long-query")) {
            LongQueries.run(
                    List.of(arguments[1].split(",", -1)),
                    Duration.ofSeconds(Integer.parseInt(arguments[2])));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--idle-load")) {
            Round.runIdle(
                    switch (arguments[1]) {
                        case "asynchronous" -> ClusterPlan.threeNodes();
                        case "heartbeats" -> ClusterPlan.threeNodes().withFastFailover("true");
                        case String other ->
                                throw new IllegalArgumentException("unknown mode " + other);
                    });
            return;
        }
        if (arguments.length == 4 && arguments[0].equals("--idle-nodes")) {
            IdleAgents.run(
                    Integer.parseInt(arguments[1]), Path.of(arguments[2]), Path.of(arguments[3]));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--needless-takeovers")) {
            NeedlessTakeovers.run(Duration.ofMinutes(Long.parseLong(arguments[1])));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--import")) {
            ImportSpeed.run(Double.parseDouble(arguments[1]));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--tuning")) {
            TuningSpeed.run(Double.parseDouble(arguments[1]));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--replication")) {
            ReplicationSpeed.run(Double.parseDouble(arguments[1]));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--databases")) {
            DatabaseSpeed.run(Integer.parseInt(arguments[1]));
            return;
        }
        if (arguments.length == 4 && arguments[0].equals("--commands")) {
            CommandSpeed.run(Integer.parseInt(arguments[1]), arguments[2], arguments[3]);
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--health")) {
            HealthCheckCost.run(Integer.parseInt(arguments[1]));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--reclone")) {
            CloneSpeed.run(Double.parseDouble(arguments[1]));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--topology")) {
            TopologySpeed.run(Double.parseDouble(arguments[1]));
            return;
        }
        if (arguments.length == 3 && arguments[0].equals("--upgrade")) {
            UpgradeSpeed.run(Double.parseDouble(arguments[1]), Integer.parseInt(arguments[2]));
            return;
        }
        if (arguments.length == 3 && arguments[0].equals("--backups")) {
            BackupSpeed.run(Double.parseDouble(arguments[1]), Integer.parseInt(arguments[2]));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals("--archiving")) {
            ArchiveSpeed.run(Double.parseDouble(arguments[1]));
            return;
        }
        if (arguments.length == 4 && arguments[0].equals("--pooling")) {
            AgentProgram program =
                    arguments[1].equals("patroni") ? AgentProgram.patroni() : AgentProgram.tamada();
            PooledLoad.run(program, Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
            return;
        }
        Options options = Options.parse(arguments);
        List<AgentProgram> programs = new ArrayList<>();
        if (!options.only.equals("patroni")) {
            programs.add(AgentProgram.tamada());
        }
        if (!options.baseline.isEmpty()) {
            programs.add(
                    new AgentProgram(
                            "baseline", List.of(options.baseline, "agent"), Launched.As.CALLER));
        } else if (!options.patroni.isEmpty()) {
            programs.add(
                    new AgentProgram("patroni", List.of(options.patroni), Launched.As.POSTGRES));
        } else if (!options.only.equals("tamada")
                && Files.isExecutable(Path.of("/usr/bin/patroni"))) {
            programs.add(AgentProgram.patroni());
        }
        if (options.fastFailover) {
            FailoverSpeed.run(
                    programs,
                    ClusterPlan.threeNodes()
                            .withTimes(options.ttl, options.loopWait, options.retryTimeout),
                    options.rounds);
            return;
        }
        List<Map<Metric, List<Double>>> found = new ArrayList<>();
        programs.forEach(_ -> found.add(new EnumMap<>(Metric.class)));
        for (int round = 1; round <= options.rounds; round++) {
            for (int which = 0; which < programs.size(); which++) {
                AgentProgram program = programs.get(which);
                System.out.printf("round %d of %d: %s%n", round, options.rounds, program.name());
                ClusterPlan plan =
                        ClusterPlan.threeNodes()
                                .withProgram(program)
                                .withTimes(options.ttl, options.loopWait, options.retryTimeout);
                Map<Metric, List<Double>> into = found.get(which);
                Round.run(plan, options.idle)
                        .forEach((metric, value) ->
                                into.computeIfAbsent(metric, _ -> new ArrayList<>()).add(value));
            }
        }
        print(options, programs, found);
    }

    private static void print(
            Options options, List<AgentProgram> programs, List<Map<Metric, List<Double>>> found) {
        System.out.printf(
                "%nttl %d, loop_wait %d, retry_timeout %d; medians of %d rounds; %d processors%n%n",
                options.ttl,
                options.loopWait,
                options.retryTimeout,
                options.rounds,
                Runtime.getRuntime().availableProcessors());
        StringBuilder head = new StringBuilder("| |");
        programs.forEach(program -> head.append(' ').append(program.name()).append(" |"));
        System.out.println(head + " times better | target |");
        System.out.println("|---|" + "--:|".repeat(programs.size() + 1) + "---|");
        for (Metric metric : Metric.values()) {
            StringBuilder line =
                    new StringBuilder("| " + metric.message() + ", " + metric.unit() + " |");
            List<@Nullable Double> medians = new ArrayList<>();
            for (Map<Metric, List<Double>> each : found) {
                List<Double> values = each.get(metric);
                Double median = values == null ? null : median(values);
                medians.add(median);
                line.append(median == null ? " - |" : " " + metric.format(median) + " |");
            }
            Double ours = medians.isEmpty() ? null : medians.getFirst();
            Double theirs = medians.size() < 2 ? null : medians.get(1);
            line.append(
                    ours == null || theirs == null
                            ? " - |"
                            : " %.1f |".formatted(metric.ratio(ours, theirs)));
            System.out.println(line + " " + metric.target() + " |");
        }
    }

    static double median(List<Double> values) {
        List<Double> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1
                ? sorted.get(middle)
                : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
