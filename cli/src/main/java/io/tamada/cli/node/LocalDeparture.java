package io.tamada.cli.node;

import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Systemctl;
import io.tamada.config.AgentSettings;
import io.tamada.node.NodeVolume;
import io.tamada.node.OperatorRequest;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements `tamada node remove` without a name: asks the node of this machine or container to
/// leave.
///
/// @param agent null in a container, which has no configuration file of an agent.
record LocalDeparture(@Nullable AgentSettings agent, Consumer<String> out) {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(90);

    void run(LeaveCommand.RemovalPrompt prompt)
            throws CommandException, IOException, InterruptedException {
        Path volume = NodeVolume.of(agent);
        if (!NodeVolume.hasNode(volume)
                || !System.getenv().getOrDefault("ETCD_HOSTS", "").isBlank()) {
            throw CommandException.usage(
                    ("found no node with managed etcd in %s. To remove a member that uses an"
                                    + " external etcd (etcd3 or ETCD_HOSTS), or a node of another"
                                    + " machine, stop it and run: tamada node remove NAME")
                            .formatted(volume));
        }
        OperatorRequest request = OperatorRequest.leave(volume);
        String rejoin = "To rejoin, delete %s and start the node again.".formatted(request.file());
        if (request.isDone()) {
            out.accept("This node has already left the cluster. " + rejoin);
            return;
        }
        String unit = unit();
        prompt.confirm("this node");
        request.submit(/* forced= */ false);
        out.accept("Asking this node to leave the cluster.");
        OperatorRequest.OperatorResponse answer = request.awaitResponse(RESPONSE_TIMEOUT);
        if (answer == null) {
            throw new CommandException(
                    1,
                    "this node has not left yet and keeps trying; its log shows why. To cancel,"
                            + " delete "
                            + request.file());
        }
        if (!answer.done()) {
            request.forget();
            throw new CommandException(1, "this node stays in the cluster: " + answer.message());
        }
        out.accept("This node has left the cluster. Its data directory is kept. " + rejoin);
        if (unit != null) {
            disable(unit);
        }
    }

    /// The systemd unit that runs the local agent; null if there is none.
    private @Nullable String unit() throws IOException, CommandException {
        if (agent == null || agent.tamada().node() == null) {
            return null;
        }
        ProcessHandle process =
                SingleAgentCheck.find(
                        InstanceSettings.stateDirectoryOf(agent.postgresql().dataDirectory()));
        if (process == null) {
            throw new CommandException(
                    1,
                    "the agent of this node is not running. Start it, or run on another node: tamada"
                            + " node remove "
                            + agent.name());
        }
        return Systemctl.unitLedBy(process.pid());
    }

    private void disable(String unit) {
        try {
            Systemctl.run("--no-ask-password", "disable", "--now", unit + ".service");
            out.accept("The unit %s is stopped and disabled.".formatted(unit));
        } catch (IOException notPermitted) {
            out.accept("To finish, run as root: systemctl disable --now " + unit);
        }
    }
}
