package io.tamada.demo;

import io.tamada.command.TimeOption;
import io.tamada.demo.DemoSettings.AgentAccount;
import io.tamada.demo.DemoSettings.DirectoryPolicy;
import io.tamada.postgres.pooler.PgBouncerRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Runs a cluster on this machine until Ctrl-C is pressed. The exit code is 0 on success and 2 for
/// a usage error. It is 1 if something failed or, with `--for`, if the cluster was not healthy at
/// the end.
@Command(
        name = "demo",
        description = {
            "Run a demonstration cluster on this machine.",
            "The demo starts etcd, HAProxy, the nodes and a client that writes continuously, so"
                    + " that you can kill the leader and watch the failover. Ctrl-C stops it."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada demo",
            "  tamada demo --nodes 3 --for 60s --kill-every 20s",
            "  tamada demo --nodes 1",
            "  tamada demo --backups",
            "  tamada demo --clusters",
            "  tamada demo --resize 5"
        })
public final class DemoCommand implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description =
                    "Number of nodes, from 1 to 7. With 1, you can grow the cluster with tamada expand, and the REST API requires a password, which the demo prints. Default: ${DEFAULT-VALUE}.")
    private int nodes;

    @Option(
            names = "--resize",
            paramLabel = "N",
            description = "Change the number of nodes of a running demo to N, and exit.")
    private @Nullable Integer resize;

    @Option(
            names = "--keep",
            description = "Keep the files of the demo when it stops. Default: remove them.")
    private boolean keep;

    @Option(
            names = "--pooling",
            description = "Run PgBouncer on every node, and write through it. Default: off.")
    private boolean pooling;

    @Option(
            names = "--fast-failover",
            description =
                    "Use synchronous replication, and replace a failed leader without waiting for its lease. Default: asynchronous replication.")
    private boolean fastFailover;

    @Option(
            names = "--backups",
            description =
                    "Take backups with pgBackRest. The key d then drops a table and restores it."
                            + " Without a terminal, the demo does so once by itself. Default: off.")
    private boolean backups;

    @Option(
            names = "--clusters",
            description =
                    "Allow tamada cluster create and tamada db. The REST API and the actions of the dashboard then require a password, which the demo prints. Default: off.")
    private boolean clusters;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            converter = TimeOption.class,
            description =
                    "Stop after this time, such as 60s or 5m. The exit code is 0 only"
                            + " if the cluster is then healthy. Default: run until Ctrl-C.")
    private @Nullable Duration runFor;

    @Option(
            names = "--kill-every",
            paramLabel = "TIME",
            converter = TimeOption.class,
            description = "Kill the leader's node repeatedly, at this interval. Default: never.")
    private @Nullable Duration killEvery;

    @Option(
            names = "--revive-after",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = TimeOption.class,
            description = "Restart a killed node after this time. Default: ${DEFAULT-VALUE}.")
    private Duration reviveAfter = Duration.ofSeconds(10);

    @Option(
            names = "--bin-dir",
            paramLabel = "PATH",
            description =
                    "Directory of the PostgreSQL binaries. Default: the newest"
                            + " installed version.")
    private @Nullable Path postgresBin;

    @Option(
            names = "--agent-command",
            hidden = true,
            description =
                    "Command that runs each agent, with the YAML file as its last"
                            + " argument. Default: tamada agent.")
    private @Nullable String agentCommand;

    @Override
    public Integer call() {
        check("--nodes", nodes);
        if (resize != null) {
            check("--resize", resize);
            return Demo.resize(resize);
        }
        if (postgresBin != null && !DemoBinaries.holdsServer(postgresBin)) {
            throw usage("--bin-dir: no postgres and initdb in " + postgresBin);
        }
        return Demo.run(this);
    }

    DemoSettings settings() throws DemoFailure {
        try {
            if (pooling) {
                var _ = PgBouncerRelease.find(null);
            }
        } catch (IOException missing) {
            throw new DemoFailure(String.valueOf(missing.getMessage()), missing);
        }
        if (backups) {
            var _ = DemoBinaries.pgBackRest();
        }
        return new DemoSettings(
                nodes,
                keep ? DirectoryPolicy.KEPT : DirectoryPolicy.REMOVED,
                runFor,
                killEvery,
                reviveAfter,
                agentCommand == null
                        ? Demo.ownAgent()
                        : List.of(agentCommand.strip().split("\\s+")),
                agentCommand == null ? AgentAccount.AS_STARTED : AgentAccount.UNPRIVILEGED,
                postgresBin == null ? DemoBinaries.postgres() : postgresBin,
                pooling,
                fastFailover,
                backups,
                clusters);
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
