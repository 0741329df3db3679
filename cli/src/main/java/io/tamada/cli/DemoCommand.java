package io.tamada.cli;

import io.tamada.cli.demo.Demo;
import io.tamada.command.TimeOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Runs a cluster on this machine until Ctrl-C. Exit code 0; 1 when something failed or, with
/// `--for`, when the cluster was not whole at the end; 2 on usage.
@Command(
        name = "demo",
        description =
                "Runs a highly available PostgreSQL on this machine, to look at and to break.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example: tamada demo --nodes 3 --for 60s"})
final class DemoCommand implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--nodes",
            defaultValue = "3",
            description = "How many nodes, 1 to 7 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--resize",
            paramLabel = "N",
            description = "Give the demo that runs already so many nodes, and return.")
    private @Nullable Integer resize;

    @Option(names = "--keep", description = "Leave the files where they are at the end.")
    private boolean keep;

    @Option(names = "--pooling", description = "Run PgBouncer on every node, and write through it.")
    private boolean pooling;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            converter = TimeOption.class,
            description = "Run so long (60s, 5m), then exit 0 only if the cluster is whole.")
    private @Nullable Duration runFor;

    @Option(
            names = "--kill-every",
            paramLabel = "TIME",
            converter = TimeOption.class,
            description = "Kill the leader's node again and again.")
    private @Nullable Duration killEvery;

    @Option(
            names = "--revive-after",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = TimeOption.class,
            description = "Start killed nodes again after this time (default: ${DEFAULT-VALUE}).")
    private Duration reviveAfter = Duration.ofSeconds(10);

    @Option(
            names = "--bin-dir",
            paramLabel = "PATH",
            description = "PostgreSQL's programs (default: the newest server installed).")
    private @Nullable Path postgresBin;

    @Option(
            names = "--agent-command",
            hidden = true,
            description = "Run this with the YAML file instead of `tamada agent`.")
    private @Nullable String agentCommand;

    @Override
    public Integer call() {
        check("--nodes", nodes);
        if (resize != null) {
            check("--resize", resize);
            return Demo.resize(resize);
        }
        if (postgresBin != null && !Demo.hasServer(postgresBin)) {
            throw usage("--bin-dir: no postgres and initdb in " + postgresBin);
        }
        return Demo.run(
                new Demo.DemoOptions(
                        nodes,
                        keep,
                        runFor,
                        killEvery,
                        reviveAfter,
                        agentCommand,
                        postgresBin,
                        pooling));
    }

    private void check(String option, int count) {
        if (count < 1 || count > Demo.MAX_NODES) {
            throw usage("%s: %d is not between 1 and %d".formatted(option, count, Demo.MAX_NODES));
        }
    }

    private ParameterException usage(String text) {
        if (spec == null) {
            throw new IllegalStateException("not run by picocli");
        }
        return new ParameterException(spec.commandLine(), text);
    }
}
