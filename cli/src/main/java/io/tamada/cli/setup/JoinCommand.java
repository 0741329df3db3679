package io.tamada.cli.setup;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeOnly;
import io.tamada.command.PathCheck;
import io.tamada.config.AgentSettings;
import io.tamada.rest.api.RevealsPassword;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints the line that adds another machine to this node's cluster.
@RevealsPassword
@NodeOnly
@GroupedAs(parent = "node", name = "join-command")
@Command(
        name = "join-command",
        description = {
            "Print the command that adds another machine to the cluster.",
            "The output contains the cluster secret and the current passwords."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node join-command", "  tamada node join-command --ask-passwords"})
public final class JoinCommand extends DcsCommand {

    @Option(
            names = "--ask-passwords",
            description =
                    "Leave the passwords out of the output; setup then prompts for them"
                            + " on the new machine. Default: include the passwords that are not"
                            + " derived from the cluster secret.")
    private boolean askPasswords;

    @Override
    public void run(DcsOptions store) throws CommandException {
        Path file = store.place();
        if (file == null) {
            throw CommandException.invalid(
                    "--config-file",
                    "no readable configuration file",
                    "the file of a node; run this command on a node, as root or as the owner of the data");
        }
        AgentSettings settings = store.requireAgent();
        if (!JoinLine.existsFor(settings)) {
            throw CommandException.invalid(
                    file.toString(),
                    "no tamada.node section or no restapi.certfile",
                    "a file that `tamada setup` has written for a new cluster or with --join; to add"
                            + " a member to another cluster, copy this file and change its name and addresses, or start another container with the same variables");
        }
        JoinLine line =
                new JoinLine(settings, NodeService.of(PathCheck.absolute(file)), !askPasswords);
        line.requirements().forEach(this::warn);
        print(line.text() + "\n");
    }
}
