package io.tamada.cli.node;

import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.command.DcsCommand;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.GroupedAs;
import io.tamada.command.NodeOnly;
import io.tamada.command.Systemctl;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.platform.os.Privileges;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Restarts the agent of this machine, for example after an upgrade.
@NodeOnly
@GroupedAs(parent = "node", name = "restart-agent")
@Command(
        name = "restart-agent",
        description = {
            "Restart the agent of this machine without restarting PostgreSQL.",
            "Use this command after an upgrade of Tamada. Client connections stay open, also"
                    + " those through a proxy."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamada node restart-agent"})
public final class RestartAgentCommand extends DcsCommand {

    @Option(
            names = "--supervised",
            description =
                    "Confirm that a supervisor other than systemd or tamada-init"
                            + " restarts the agent when it exits. Default: require one of these"
                            + " two.")
    private boolean supervised;

    @Override
    public void run(DcsOptions store) throws CommandException, IOException {
        // The new agent will read the same file, so an error in it is reported before anything
        // stops.
        AgentSettings settings = store.requireAgent();
        DcsSettings cluster = store.settings();
        Path data = settings.postgresql().dataDirectory();
        ProcessHandle agent = SingleAgentCheck.find(InstanceSettings.stateDirectoryOf(data));
        if (agent == null) {
            throw new CommandException(1, "no agent is running for the data directory " + data);
        }
        if (!supervised && !comesBack(agent)) {
            throw new CommandException(
                    1,
                    ("nothing would restart the agent (pid %d) after it exits; run it in"
                                    + " a systemd unit with Restart=always, or use --supervised if"
                                    + " another supervisor restarts it")
                            .formatted(agent.pid()));
        }
        // The kernel lets only processes of one user share a port.
        if (Privileges.dropFor(data) instanceof Privileges.Refused(String why)) {
            throw CommandException.usage(why);
        }
        Duration away = new AgentSwap(settings, cluster, agent).run();
        print(
                "The agent of %s was restarted in %d ms; %s kept running%n"
                        .formatted(
                                settings.name(),
                                away.toMillis(),
                                settings.tamada().witness() ? "etcd" : "PostgreSQL"));
    }

    private static boolean comesBack(ProcessHandle agent) throws IOException {
        String unit = Systemctl.unitLedBy(agent.pid());
        if (unit != null) {
            return List.of("always", "on-failure").contains(Systemctl.show(unit, "Restart"));
        }
        long parent = agent.parent().orElse(agent).pid();
        return Files.readString(Path.of("/proc/" + parent, "comm")).strip().equals("tamada-init");
    }
}
