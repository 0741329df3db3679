package io.tamada.cli;

import io.tamada.agent.run.Version;
import io.tamada.cli.change.ClusterRoleCommand;
import io.tamada.cli.change.DrillCommand;
import io.tamada.cli.change.EditConfigCommand;
import io.tamada.cli.change.FlushCommand;
import io.tamada.cli.change.LeaderCommand;
import io.tamada.cli.change.PauseCommand;
import io.tamada.cli.change.ReinitCommand;
import io.tamada.cli.change.ReloadCommand;
import io.tamada.cli.change.RemoveCommand;
import io.tamada.cli.change.RestartCommand;
import io.tamada.cli.doctor.DoctorCommand;
import io.tamada.cli.haproxy.HaproxyConfigCommand;
import io.tamada.cli.locationapi.LocationApiCommand;
import io.tamada.cli.node.LeaveCommand;
import io.tamada.cli.node.NodeCommand;
import io.tamada.cli.node.RecoverEtcdCommand;
import io.tamada.cli.node.RestartAgentCommand;
import io.tamada.cli.query.DsnCommand;
import io.tamada.cli.query.QueryCommand;
import io.tamada.cli.report.ReportCommand;
import io.tamada.cli.setup.CaCertificateCommand;
import io.tamada.cli.setup.GenerateConfigCommand;
import io.tamada.cli.setup.JoinCommand;
import io.tamada.cli.setup.SetupCommand;
import io.tamada.cli.view.HistoryCommand;
import io.tamada.cli.view.ListCommand;
import io.tamada.cli.view.MembershipCommand;
import io.tamada.cli.view.ShowConfigCommand;
import io.tamada.cli.view.TopologyCommand;
import io.tamada.command.RootCommand;
import io.tamada.features.api.InstalledFeatures;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// All commands by name.
public final class CommandLines {

    /// The commands that do not belong to a feature, in the order of `help`. A command is a
    /// `Callable<Integer>` with picocli's `@Command`; what it returns is the exit code.
    private static List<Class<?>> commands() {
        return List.of(
                DemoCommand.class,
                SetupCommand.class,
                JoinCommand.class,
                CaCertificateCommand.class,
                AgentCommand.class,
                NodeCommand.class,
                LeaveCommand.class,
                RecoverEtcdCommand.class,
                ValidateConfigCommand.class,
                GenerateConfigCommand.class,
                HaproxyConfigCommand.class,
                LocationApiCommand.class,
                ListCommand.class,
                TopologyCommand.class,
                HistoryCommand.class,
                ReportCommand.class,
                DoctorCommand.class,
                MembershipCommand.class,
                ShowConfigCommand.class,
                EditConfigCommand.class,
                QueryCommand.class,
                DsnCommand.class,
                FlushCommand.class,
                RemoveCommand.class,
                ClusterRoleCommand.Demote.class,
                ClusterRoleCommand.Promote.class,
                LeaderCommand.SwitchoverCommand.class,
                LeaderCommand.FailoverCommand.class,
                PauseCommand.On.class,
                PauseCommand.Off.class,
                RestartCommand.class,
                RestartAgentCommand.class,
                DrillCommand.class,
                ReloadCommand.class,
                ReinitCommand.class);
    }

    private static final Set<String> MAY_BE_EMPTY = Set.of("--delimiter", "--reason");

    private CommandLines() {}

    /// Every command has `-h`, whether or not it says so itself.
    private static void explain(CommandLine command) {
        if (!command.getCommandSpec().mixinStandardHelpOptions()
                && !(command.getCommandSpec().userObject() instanceof HelpCommand)) {
            command.getCommandSpec().mixinStandardHelpOptions(true);
        }
        command.getCommandSpec().version("tamada " + Version.text());
    }

    public static CommandLine all() {
        CommandLine line = new CommandLine(new RootCommand());
        commands().forEach(line::addSubcommand);
        InstalledFeatures.providers()
                .forEach(feature -> feature.commands().forEach(line::addSubcommand));
        List.of(GenerateCompletionCommand.class, VersionCommand.class, HelpCommand.class)
                .forEach(line::addSubcommand);
        line.getSubcommands().values().forEach(CommandLines::explain);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // A password, a reason or a path may start with @; it does not name a file of arguments.
        line.setExpandAtFiles(false);
        // An option that is appended to a join line overrides the same option in that line.
        Objects.requireNonNull(line.getSubcommands().get("setup"))
                .setOverwrittenOptionsAllowed(true);
        line.setExecutionStrategy(
                given -> {
                    refuseEmpty(given);
                    return new CommandLine.RunLast().execute(given);
                });
        return line;
    }

    /// An empty value is a script's variable that was never set. To go on as if nothing had been
    /// said could do now what was meant for the night, or to all what was meant for one.
    private static void refuseEmpty(ParseResult given) {
        for (ParseResult one = given; one != null; one = one.subcommand()) {
            for (ArgSpec argument : one.matchedArgs()) {
                boolean reported =
                        argument.arity().max() > 0 && !MAY_BE_EMPTY.contains(name(argument));
                if (reported
                        && argument.originalStringValues().stream().anyMatch(String::isBlank)) {
                    throw new ParameterException(
                            one.commandSpec().commandLine(),
                            "%s: found nothing, expected %s"
                                    .formatted(name(argument), argument.paramLabel()));
                }
            }
        }
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : "argument";
    }

    /// Runs one command line. Wrong usage is explained on standard error and gives exit code 2.
    public static int run(String... arguments) {
        CommandLine line = all();
        if (arguments.length == 0) {
            line.usage(System.out);
            return CommandLine.ExitCode.USAGE;
        }
        return line.execute(arguments);
    }

    /// The help of every command under a heading of its own; the manual page is made of it.
    static String helpPages() {
        StringBuilder pages = new StringBuilder();
        all().getSubcommands()
                .forEach(
                        (name, command) ->
                                pages.append(
                                        "## "
                                                + name
                                                + "\n"
                                                + command.getUsageMessage(
                                                        CommandLine.Help.Ansi.OFF)));
        return pages.toString();
    }
}
