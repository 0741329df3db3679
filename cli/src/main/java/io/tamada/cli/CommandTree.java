package io.tamada.cli;

import io.tamada.cli.change.ClusterRoleCommand;
import io.tamada.cli.change.DrillCommand;
import io.tamada.cli.change.EditConfigCommand;
import io.tamada.cli.change.FlushCommand;
import io.tamada.cli.change.LeaderCommand;
import io.tamada.cli.change.PauseCommand;
import io.tamada.cli.change.ReinitCommand;
import io.tamada.cli.change.ReloadCommand;
import io.tamada.cli.change.RemoveCommand;
import io.tamada.cli.doctor.DoctorCommand;
import io.tamada.cli.explain.ExplainCommand;
import io.tamada.cli.haproxy.HaproxyConfigCommand;
import io.tamada.cli.locationapi.LocationApiCommand;
import io.tamada.cli.node.LeaveCommand;
import io.tamada.cli.node.NodeCommand;
import io.tamada.cli.node.RecoverEtcdCommand;
import io.tamada.cli.node.RestartAgentCommand;
import io.tamada.cli.query.DsnCommand;
import io.tamada.cli.query.QueryCommand;
import io.tamada.cli.setup.CaCertificateCommand;
import io.tamada.cli.setup.GenerateConfigCommand;
import io.tamada.cli.setup.JoinCommand;
import io.tamada.cli.setup.SetupCommand;
import io.tamada.cli.unmanage.UnmanageCommand;
import io.tamada.cli.view.HistoryCommand;
import io.tamada.cli.view.ListCommand;
import io.tamada.cli.view.MembershipCommand;
import io.tamada.cli.view.ShowConfigCommand;
import io.tamada.cli.view.TopologyCommand;
import io.tamada.command.CommandGroup;
import io.tamada.command.GroupedAs;
import io.tamada.command.HelpGroup;
import io.tamada.command.RootCommand;
import io.tamada.demo.DemoCommand;
import io.tamada.features.api.InstalledFeatures;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;

/// Arranges the built-in commands and those of the features under `tamada`.
///
/// To add a built-in command, add its class to one of the lists here, and regenerate the reference
/// page with `./tamada test CommandsDocumentTest -Dtamada.commands.write=true`. A command is a
/// `Callable<Integer>` with picocli's `@Command`, and returns the exit code. The command of a
/// feature is not listed here: it selects its place with [HelpGroup] or [GroupedAs].
final class CommandTree {

    /// The built-in commands with [GroupedAs], in the order in which their parents list them.
    private static final List<Class<?>> GROUPED =
            List.of(
                    ShowConfigCommand.class,
                    EditConfigCommand.class,
                    ReloadCommand.class,
                    ValidateConfigCommand.class,
                    GenerateConfigCommand.class,
                    HaproxyConfigCommand.class,
                    GenerateCompletionCommand.class,
                    MembershipCommand.class,
                    JoinCommand.class,
                    LeaveCommand.class,
                    UnmanageCommand.class,
                    ReinitCommand.class,
                    RestartAgentCommand.class,
                    RecoverEtcdCommand.class,
                    LocationApiCommand.class,
                    TopologyCommand.class,
                    HistoryCommand.class,
                    DsnCommand.class,
                    QueryCommand.class,
                    PauseCommand.On.class,
                    PauseCommand.Off.class,
                    FlushCommand.class,
                    DrillCommand.class,
                    ClusterRoleCommand.Demote.class,
                    ClusterRoleCommand.Promote.class,
                    RemoveCommand.class,
                    CaCertificateCommand.class);

    private CommandTree() {}

    /// Returns the built-in commands of a group, in the order in which `tamada --help` lists them.
    private static List<Class<?>> builtIn(CommandGroup group) {
        return switch (group) {
            case SET_UP -> List.of(DemoCommand.class, SetupCommand.class);
            case DIAGNOSE -> List.of(ListCommand.class, DoctorCommand.class, ExplainCommand.class);
            case MAINTAIN ->
                    List.of(
                            LeaderCommand.SwitchoverCommand.class,
                            LeaderCommand.FailoverCommand.class);
            case DATABASES, BACKUP -> List.of();
            case CONFIGURE -> List.of(ConfigCommand.class);
            case NODES -> List.of(AgentCommand.class, NodeCommand.class);
            case OTHER -> List.of(VersionCommand.class, HelpCommand.class);
        };
    }

    static List<Class<?>> all() {
        List<Class<?>> commands = new ArrayList<>();
        for (CommandGroup group : CommandGroup.values()) {
            commands.addAll(builtIn(group));
        }
        commands.addAll(GROUPED);
        InstalledFeatures.providers().forEach(feature -> commands.addAll(feature.commands()));
        return commands;
    }

    /// Returns a tree with only the commands without which these words cannot be run or explained,
    /// or null if no top-level command has the name.
    ///
    /// @param next the argument that follows the name; empty if there is none.
    static @Nullable CommandLine neededFor(String name, String next) {
        List<Class<?>> all = all();
        Class<?> top = all.stream().filter(it -> hasName(it, name)).findFirst().orElse(null);
        if (top == null) {
            return null;
        }
        if (declaredSubcommand(top, next) != null) {
            return declaredBy(top, next);
        }
        List<Class<?>> needed = new ArrayList<>(List.of(top));
        for (Class<?> type : all) {
            GroupedAs place = type.getAnnotation(GroupedAs.class);
            if (place != null && place.parent().equals(name)) {
                if (place.name().equals(next)) {
                    return withOneSubcommand(name, next, type);
                }
                needed.add(type);
            }
        }
        return of(needed);
    }

    /// Works like [#neededFor], but omits the subcommands that other classes add to this one.
    static CommandLine declaredBy(Class<?> top, String next) {
        Class<?> subcommand = declaredSubcommand(top, next);
        return subcommand == null
                ? of(List.of(top))
                : withOneSubcommand(nameOf(top), next, subcommand);
    }

    private static @Nullable Class<?> declaredSubcommand(Class<?> top, String name) {
        for (Class<?> type : top.getAnnotation(Command.class).subcommands()) {
            if (nameOf(type).equals(name)) {
                return type;
            }
        }
        return null;
    }

    /// A parent that is directly followed by its subcommand has received no options. An empty
    /// command takes its place, because picocli would inspect all of its other subcommands.
    private static CommandLine withOneSubcommand(String parent, String name, Class<?> type) {
        CommandLine subcommand = new CommandLine(type);
        subcommand.getCommandSpec().name(name);
        return new CommandLine(new RootCommand())
                .addSubcommand(CommandSpec.create().name(parent).addSubcommand(name, subcommand));
    }

    private static boolean hasName(Class<?> command, String name) {
        return nameOf(command).equals(name)
                || List.of(command.getAnnotation(Command.class).aliases()).contains(name);
    }

    private static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    static CommandLine of(List<Class<?>> commands) {
        CommandLine root = new CommandLine(new RootCommand());
        commands.forEach(root::addSubcommand);
        for (Class<?> type : commands) {
            GroupedAs place = type.getAnnotation(GroupedAs.class);
            CommandLine parent = place == null ? null : root.getSubcommands().get(place.parent());
            if (place != null && parent != null) {
                CommandLine grouped = new CommandLine(type);
                grouped.getCommandSpec().name(place.name());
                parent.addSubcommand(grouped);
                Objects.requireNonNull(root.getSubcommands().get(nameOf(type)))
                        .getCommandSpec()
                        .usageMessage()
                        .hidden(true);
            }
        }
        return root;
    }

    static CommandGroup groupOf(CommandLine command) {
        Class<?> type = command.getCommandSpec().userObject().getClass();
        for (CommandGroup group : CommandGroup.values()) {
            if (builtIn(group).contains(type)) {
                return group;
            }
        }
        HelpGroup selected = type.getAnnotation(HelpGroup.class);
        return selected == null ? CommandGroup.OTHER : selected.value();
    }
}
