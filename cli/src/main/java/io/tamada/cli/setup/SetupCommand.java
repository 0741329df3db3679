package io.tamada.cli.setup;

import io.tamada.cli.haproxy.ProxySurvey;
import io.tamada.cli.node.VoteSettling;
import io.tamada.command.DcsOptions;
import io.tamada.command.OperatorCommand;
import io.tamada.command.Prompter;
import io.tamada.command.ShellWord;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Makes this machine a node.
@Command(
        name = "setup",
        sortOptions = false,
        description =
                "Make this machine a node and start it: of a new cluster, of one that runs, or in Patroni's place. The first node takes over a PostgreSQL that runs here.",
        footer = {
            "",
            "Example: tamada setup --cluster shop",
            "Example: tamada setup --from-patroni /etc/patroni/config.yml"
        })
public final class SetupCommand extends OperatorCommand {

    @Mixin private SetupOptions options = new SetupOptions();

    @Option(
            names = {"-y", "--yes"},
            description = "Ask nothing, and take the defaults.")
    private boolean yes;

    @Option(names = "--no-start", description = "Prepare everything, and start nothing.")
    private boolean noStart;

    @Option(
            names = {"--from-patroni"},
            paramLabel = "FILE",
            description =
                    "Take over a node of Patroni: check its file, copy it, and say in which order to"
                            + " swap the services.")
    private @Nullable Path patroni;

    @Option(
            names = {"--output"},
            paramLabel = "FILE",
            description =
                    "The configuration file to write; default: /etc/tamada/tamada.yml, without root ~/.config/tamada/tamada.yml.")
    private @Nullable Path output;

    @Option(
            names = {"--force"},
            description = "Replace that file if it exists; passwords in it are lost.")
    private boolean force;

    @Override
    public DcsOptions place() {
        return DcsOptions.of(null, null);
    }

    @Override
    public void run(DcsOptions store) throws DcsOptions.CommandException {
        NodeService service =
                NodeService.of(
                        output == null
                                ? NodeService.usualFile()
                                : PathCheck.checked("--output", output));
        if (patroni != null) {
            new FromPatroni(this::printMessage, this::warn).run(patroni, service, force);
            return;
        }
        refuseToReplace(service.file());
        try {
            NewNode.PreparedNode node =
                    new NewNode(service, this::printMessage, new Obstacles(!noStart, this::warn))
                            .prepare(
                                    new SetupPrompts(
                                            options,
                                            System.getenv(),
                                            yes || !Prompter.isTerminal() ? null : dialogue()));
            NodePlan plan = node.draft().plan();
            if (noStart) {
                printMessage("Start it by: " + service.start());
            } else {
                new FirstStart(service, plan, this::printMessage).run();
                if (!plan.isFirst()) {
                    ProxySurvey.warnAboutNewMember(service.file(), this::warn);
                    new VoteSettling(
                                    DcsOptions.of(service.file(), null).settings(),
                                    this::printMessage)
                            .afterNodeChange();
                }
            }
            new ClosingText(plan, node.draft().settings(), service, node.servers())
                    .lines()
                    .forEach(this::printMessage);
        } catch (IOException failure) {
            throw new DcsOptions.CommandException(1, FileFailure.text(failure));
        } catch (InterruptedException told) {
            Thread.currentThread().interrupt();
            throw DcsOptions.CommandException.bare(1, "Aborted!");
        }
    }

    private void refuseToReplace(Path file) throws DcsOptions.CommandException {
        if (!force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            Path other =
                    file.resolveSibling(
                            (options.cluster == null ? "NAME" : options.cluster) + ".yml");
            throw SetupPrompts.wrong(
                    "--output",
                    "that " + file + " exists already",
                    "a new file. For a second cluster on this machine, use --output %s. With --force, the existing file is replaced, and its secret and passwords are lost"
                            .formatted(
                                    ShellWord.of(
                                            other.equals(file)
                                                    ? file.resolveSibling("NAME.yml")
                                                    : other)));
        }
    }

    private void printMessage(String line) {
        print(line + "\n");
    }
}
