package io.tamada.cli.node;

import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeOnly;
import io.tamada.command.SingleMemberOption;
import io.tamada.command.YesOption;
import io.tamada.config.AgentSettings;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Removes a node from its cluster permanently.
@NodeOnly
@GroupedAs(parent = "node", name = "remove")
@Command(
        name = "leave",
        description = {
            "Remove a node from the cluster permanently.",
            "Its etcd member and its replication slot are removed too. Without NAME, the node"
                    + " of this machine steps down and stops, as do its nodes of dedicated clusters; in a container, run the command with"
                    + " docker exec. With NAME, a node that is stopped or lost is removed; run the"
                    + " command on any other node."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node remove", "  tamada node remove db2"})
public final class LeaveCommand extends DcsCommand {

    private static final int NAME_LIMIT = 255;

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            description = "Name of a member that is stopped or lost. Default: this node.")
    private @Nullable String argument;

    @Mixin private SingleMemberOption memberOption = new SingleMemberOption();

    @Mixin private YesOption yes = new YesOption();

    /// Asks the operator for confirmation, after the checks have passed.
    interface RemovalPrompt {
        void confirm(String node) throws DcsOptions.CommandException, IOException;
    }

    @Override
    public void run(DcsOptions store)
            throws DcsOptions.CommandException, IOException, InterruptedException {
        String name = memberOption.selected(argument);
        if (name == null) {
            removeLocalNodes(store);
        } else if (name.isBlank() || name.length() > NAME_LIMIT) {
            // A script's unset variable must not remove the local node.
            throw DcsOptions.CommandException.usage(
                    "NAME: found %d characters, expected the name of a member, of 1 to %d characters"
                            .formatted(name.strip().length(), NAME_LIMIT));
        } else {
            new MemberRemoval(store.settings(), this::printLine)
                    .run(name.strip(), node -> confirm(node, ""));
        }
    }

    /// The host's node leaves first where possible, so that its refusal changes nothing.
    private void removeLocalNodes(DcsOptions store)
            throws DcsOptions.CommandException, IOException, InterruptedException {
        AgentSettings agent = store.localAgent();
        DedicatedDeparture dedicated = DedicatedDeparture.of(store, agent);
        var host = new LocalDeparture(agent, this::printLine);
        if (dedicated.stopsWithHost()) {
            host.run(node -> {
                confirm(node, dedicated.inPrompt());
                removeBeforeHost(dedicated);
            });
            return;
        }
        host.run(node -> confirm(node, dedicated.inPrompt()));
        List<String> staying = dedicated.run(this::printLine);
        if (!staying.isEmpty()) {
            warn(
                    "This machine still has a node of these dedicated clusters, and may have the only copy of their data: %s. Keep it running until you have moved the data, or have corrected the error and repeated this command."
                            .formatted(String.join(", ", staying)));
        }
    }

    private void removeBeforeHost(DedicatedDeparture dedicated)
            throws DcsOptions.CommandException, IOException {
        List<String> staying = dedicated.run(this::printLine);
        if (!staying.isEmpty()) {
            throw new DcsOptions.CommandException(
                    1,
                    "this node stays in the host cluster, because its nodes of these dedicated clusters would stop with it, and may have the only copy of their data: %s. Move the data and destroy these clusters, or correct the error above. Then repeat this command."
                            .formatted(String.join(", ", staying)));
        }
        printLine("Host cluster:");
    }

    private void confirm(String node, String otherClusters) throws DcsOptions.CommandException {
        yes.requireOnTerminal(
                this, "Remove %s from the cluster%s permanently?".formatted(node, otherClusters));
    }
}
