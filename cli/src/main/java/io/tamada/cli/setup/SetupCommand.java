package io.tamada.cli.setup;

import io.tamada.cli.haproxy.ProxySurvey;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.JoinToken;
import io.tamada.command.Obstacles;
import io.tamada.command.OperatorCommand;
import io.tamada.command.PathCheck;
import io.tamada.command.ProgressList;
import io.tamada.command.Prompter;
import io.tamada.command.ShellWord;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Configures this machine as a node and starts it.
@Unaudited
@Command(
        name = "setup",
        sortOptions = false,
        description = {
            "Configure this machine as a node, and start it.",
            "Setup creates a new cluster, joins a running cluster (--join), or prepares the"
                    + " migration of a Patroni node (--from-patroni). If a PostgreSQL server with"
                    + " data is running on this machine, the first node takes it over. On a"
                    + " terminal, setup prompts for the main settings that are not given as options.",
            "With --restore-from, the new cluster gets its data and its dynamic configuration from a backup repository. With --standby-of, it gets them from a running cluster, which it then follows."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamada setup",
            "  tamada setup --yes --cluster shop --synchronous on",
            "  tamada setup --join 192.0.2.11 --witness --site c",
            "  tamada setup --backup-to /mnt/backup",
            "  tamada setup --restore-from /mnt/backup --at 2027-01-31T14:30",
            "  tamada setup --from-patroni /etc/patroni/config.yml"
        })
public final class SetupCommand extends OperatorCommand {

    @Mixin private SetupOptions options = new SetupOptions();

    @Option(
            names = {"-y", "--yes"},
            description =
                    "Do not prompt; use the default for every option that is not given."
                            + " Default: prompt if run on a terminal.")
    private boolean yes;

    @Option(
            names = "--no-start",
            description = "Write the configuration, but do not start the node. Default: start it.")
    private boolean noStart;

    @Option(
            names = {"--from-patroni"},
            paramLabel = "FILE",
            description =
                    "Migrate a Patroni node: validate and copy its configuration file"
                            + " FILE, and print the steps that replace Patroni with Tamada."
                            + " Nothing is stopped or started.")
    private @Nullable Path patroni;

    @Option(
            names = {"--output"},
            paramLabel = "FILE",
            description =
                    "Configuration file to write. Default: /etc/tamada/tamada.yml for"
                            + " root, and ~/.config/tamada/tamada.yml for other users.")
    private @Nullable Path output;

    @Option(
            names = "--overwrite",
            description =
                    "Replace the configuration file if it exists. Its cluster secret"
                            + " and passwords are lost. Default: refuse to replace it.")
    private boolean overwrites;

    @Option(names = "--force", hidden = true)
    private boolean force;

    @Override
    public DcsOptions place() {
        return DcsOptions.of(null, null);
    }

    /// Whether this is the file that the command writes without `--output`.
    public static boolean isDefaultOutput(Path file) {
        return file.toAbsolutePath().normalize().equals(NodeService.usualFile());
    }

    /// Here, `--cluster` names a cluster that this machine does not have yet.
    @Override
    protected @Nullable String namedCluster() {
        return null;
    }

    @Override
    public void run(DcsOptions store) throws CommandException, IOException, InterruptedException {
        NodeService service =
                NodeService.of(
                        output == null
                                ? NodeService.usualFile()
                                : PathCheck.checked("--output", output));
        boolean joins = options.join != null && !options.join.strip().equalsIgnoreCase("none");
        if (options.isStandbyRegion() && (joins || patroni != null || options.restores())) {
            throw CommandException.invalid(
                    "--standby-of",
                    "--join, --from-patroni or --restore-from",
                    "the line that `tamada cluster region add` prints; further nodes of the region use only --join");
        }
        options.extension.refuseConflicts(joins || options.isStandbyRegion(), patroni != null);
        if (options.witness && (!joins || patroni != null)) {
            throw CommandException.invalid(
                    "--witness",
                    "no --join",
                    "the line that `tamada node join-command` prints on a node, with --witness added");
        }
        if (patroni != null) {
            new FromPatroni(this::printLine, this::warn).run(patroni, service, overwrites || force);
            return;
        }
        refuseToReplace(service);
        ProgressList progress = new ProgressList(this::print);
        Consumer<String> warnings =
                text -> {
                    progress.breakLine();
                    warn(text);
                };
        try {
            NewNode.PreparedNode node =
                    new NewNode(service, progress, new Obstacles(!noStart, warnings))
                            .prepare(
                                    new SetupPrompts(
                                            options,
                                            TokenExchange.environment(options, System.getenv()),
                                            yes || !Prompter.isTerminal() ? null : dialogue()));
            NodePlan plan = node.draft().plan();
            CommandException failedAddress = null;
            if (noStart) {
                printLine("");
                printLine("The node is configured, but has not been started.");
                printLine("Start it by: " + service.start());
            } else {
                new FirstStart(service, plan, progress).run();
                if (!plan.isFirst() && !options.witness) {
                    ProxySurvey.warnAboutNewMember(service.file(), warnings);
                }
                failedAddress =
                        options.witness ? null : VirtualIpSetup.verify(plan, service, progress);
            }
            var steps = node.steps();
            if (steps == null) {
                ClosingText.ofWitness(service, node.config(), node.servers().size())
                        .forEach(this::printLine);
                return;
            }
            var outcome = steps.finish(!noStart, plan.isOriginal(), node.config());
            outcome.notes().forEach(this::printLine);
            var closing =
                    new ClosingText(
                            plan,
                            node.draft().settings(),
                            service,
                            node.servers(),
                            node.config(),
                            outcome.summary());
            boolean hasToken = !System.getenv().getOrDefault(JoinToken.VARIABLE, "").isBlank();
            (node.config().standbyCluster()
                            ? closing.linesOfStandby()
                            : hasToken ? closing.linesDuringExpansion() : closing.lines())
                    .forEach(this::printLine);
            if (failedAddress != null) {
                throw failedAddress;
            }
            String failure = outcome.failure();
            if (failure != null) {
                throw new CommandException(1, failure);
            }
        } finally {
            // A step is still in progress only if an exception has ended it.
            progress.end("failed");
        }
    }

    private void refuseToReplace(NodeService service) throws CommandException {
        Path file = service.file();
        if (!overwrites && !force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            if (SettingsReader.read(file, Map.of())
                            instanceof SettingsResult.Loaded(var existing, _)
                    && (options.cluster == null || options.cluster.equals(existing.scope()))) {
                MachineCheck.refuseDepartedNode(existing.postgresql().dataDirectory());
            }
            Path other =
                    file.resolveSibling(
                            (options.cluster == null ? "NAME" : options.cluster) + ".yml");
            throw CommandException.invalid(
                    "--output",
                    "that " + file + " already exists",
                    "a new file. If an interrupted setup has written this file, start its node by: %s. For a second cluster on this machine, use --output %s. With --overwrite, the existing file is replaced, and its secret and passwords are lost"
                            .formatted(
                                    service.start(),
                                    ShellWord.of(
                                            other.equals(file)
                                                    ? file.resolveSibling("NAME.yml")
                                                    : other)));
        }
    }
}
