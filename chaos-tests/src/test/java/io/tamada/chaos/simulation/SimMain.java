package io.tamada.chaos.simulation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/// The simulator on the command line: `--seeds N` runs the seeds from 1 (or from `--from`),
/// `--seed S` replays one, `-v` prints everything that happens,
/// `--hashes` prints the hash of each trace, which a change without effect leaves as it was;
/// `--mistake` plants one, by its name in {@link Mutation}; `--faults` leaves all faults out but
/// these of {@link FaultKind}.
public final class SimMain {

    private static final String USAGE =
            "usage: ./tamada sim [--seeds N [--from S] | --seed S] [--faults NAME,…] [--mistake NAME] [--fast-failover] [--sites] [--promotions] [--lone NODES] [--hashes] [-v]";
    private static final int DEFAULT_SEEDS = 200;

    private SimMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        long seeds = DEFAULT_SEEDS;
        long from = 1;
        boolean one = false;
        boolean hashes = false;
        Simulation.Manner manner = Simulation.Manner.USUAL;
        try {
            for (int i = 0; i < arguments.length; i++) {
                switch (arguments[i]) {
                    case "--seeds" -> seeds = Long.parseLong(arguments[++i]);
                    case "--from" -> from = Long.parseLong(arguments[++i]);
                    case "--seed" -> {
                        from = Long.parseLong(arguments[++i]);
                        one = true;
                    }
                    case "--mistake" ->
                            manner = Simulation.Manner.with(Mutation.valueOf(arguments[++i]));
                    case "--faults" -> manner = Simulation.Manner.with(faults(arguments[++i]));
                    case "--fast-failover" -> manner = manner.withFastFailover();
                    case "--lone" ->
                            manner = manner.withLoneNodes(Integer.parseInt(arguments[++i]));
                    case "--sites" -> manner = manner.withSites();
                    case "--promotions" -> manner = manner.withPromotions();
                    case "--hashes" -> hashes = true;
                    case "-v" -> manner = manner.echoing(Trace.Echo.ALL);
                    default -> {
                        System.err.println("unknown argument " + arguments[i] + "; " + USAGE);
                        System.exit(2);
                    }
                }
            }
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException _) {
            System.err.println("an argument has no value, or a wrong one; " + USAGE);
            System.exit(2);
        }
        Sweep sweep = Sweep.run(from, one ? 1 : seeds, manner);
        if (hashes) {
            for (Simulation.Result result : sweep.results()) {
                System.out.printf("%d %016x%n", result.seed(), result.traceHash());
            }
        }
        System.exit(print(sweep) ? 0 : 1);
    }

    private static List<FaultKind> faults(String names) {
        return Stream.of(names.split(",")).map(FaultKind::valueOf).toList();
    }

    /// @return whether every invariant held.
    private static boolean print(Sweep sweep) {
        List<Simulation.Result> failures = sweep.failures();
        System.out.print(sweep.total().text());
        System.out.print(sweep.speed());
        List<Long> lossy =
                sweep.results().stream()
                        .filter(it -> it.options().fastFailover() && it.report().lostToFailover > 0)
                        .map(Simulation.Result::seed)
                        .toList();
        if (!lossy.isEmpty()) {
            System.out.println("seeds with fast failover that lost transactions: " + lossy);
        }
        for (Simulation.Result failure : failures) {
            System.out.println("seed " + failure.seed() + ": " + failure.violation());
        }
        if (!failures.isEmpty()) {
            System.out.print(describe(failures.getFirst()));
        }
        return failures.isEmpty();
    }

    /// A seed means something only to the sources it was drawn by.
    private static String commit() {
        try {
            Process git = new ProcessBuilder("git", "describe", "--always", "--dirty").start();
            String reported =
                    new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return reported.isBlank() ? "unknown" : reported.strip();
        } catch (IOException _) {
            return "unknown";
        }
    }

    /// The options, what happened last, what was broken, and how to see it again.
    static String describe(Simulation.Result failure) {
        StringBuilder text = new StringBuilder("\n");
        for (String line : failure.options().block()) {
            text.append("option  ").append(line).append('\n');
        }
        for (String line : failure.lastLines()) {
            text.append(line).append('\n');
        }
        text.append("violation  ").append(failure.violation()).append('\n');
        text.append("replay with: ./tamada sim --seed ")
                .append(failure.seed())
                .append(failure.options().fastFailover() ? " --fast-failover" : "")
                .append(failure.options().sites() ? " --sites" : "")
                .append(failure.options().promotions() ? " --promotions" : "")
                .append(
                        failure.options().cluster().lone()
                                ? " --lone " + failure.options().cluster().nodes()
                                : "")
                .append(" -v   # at commit ")
                .append(commit())
                .append('\n');
        return text.toString();
    }
}
