package io.tamada.cli;

import io.tamada.agent.run.Version;
import io.tamada.cli.setup.SetupCommand;
import io.tamada.command.CommandGroup;
import io.tamada.command.StandardOptions;
import io.tamada.platform.log.PasswordMask;
import io.tamada.platform.os.StandardOutput;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// Builds and runs the command line, with the options and the checks that all commands share.
public final class CommandLines {

    private static final Set<String> MAY_BE_EMPTY = Set.of("--delimiter", "--reason");

    private static final Set<String> CONFIG_OPTIONS = Set.of("-c", "--config-file");

    private CommandLines() {}

    public static CommandLine all() {
        CommandLine line = configured(CommandTree.of(CommandTree.all()));
        describeHelp(line);
        return line;
    }

    /// Returns a command line that has only the command that the arguments name, because picocli
    /// needs half a second to inspect all commands. It has all commands if the arguments might
    /// lead to a message that lists them.
    static CommandLine forArguments(String... arguments) {
        List<String> words = withoutLeadingConfigOptions(List.of(arguments));
        CommandLine needed =
                words.isEmpty() || words.getFirst().equals("help")
                        ? null
                        : CommandTree.neededFor(
                                words.getFirst(), words.size() > 1 ? words.get(1) : "");
        return needed == null ? all() : configured(needed);
    }

    /// Returns a command line for one top-level command, without loading any other command.
    ///
    /// @param next the argument that follows the name of the command; empty if there is none.
    static CommandLine forCommand(Class<?> command, String next) {
        return configured(CommandTree.declaredBy(command, next));
    }

    static List<String> withoutLeadingConfigOptions(List<String> arguments) {
        int index = 0;
        while (index < arguments.size() && CONFIG_OPTIONS.contains(arguments.get(index))) {
            index += 2;
        }
        return arguments.subList(Math.min(index, arguments.size()), arguments.size());
    }

    private static CommandLine configured(CommandLine line) {
        addStandardOptions(line);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // A password, a reason or a path may start with @; it does not name a file of arguments.
        line.setExpandAtFiles(false);
        // An option that is appended to a join line overrides the same option in that line.
        CommandLine setup = line.getSubcommands().get("setup");
        if (setup != null) {
            setup.setOverwrittenOptionsAllowed(true);
        }
        line.setParameterExceptionHandler((invalid, _) -> reportUsageError(invalid));
        line.setExecutionStrategy(given -> {
            refuseEmpty(given);
            refuseVersionOfSetup(given);
            refuseUnusedConfigFile(given);
            return new CommandLine.RunLast().execute(withOptionsOfParent(given));
        });
        return line;
    }

    /// Refers to the help instead of printing it, because it would scroll the error off the screen.
    static int reportUsageError(ParameterException invalid) {
        CommandLine command = invalid.getCommandLine();
        PrintWriter err = command.getErr();
        // An argument that is out of place can be the URL of a server.
        err.println(
                String.valueOf(invalid.getMessage())
                        .replaceAll(
                                "(?<=://)\\S*(?=@)|(?<=[?& ]password=)[^\\s&']+",
                                PasswordMask.MASK));
        var _ = CommandLine.UnmatchedArgumentException.printSuggestions(invalid, err);
        err.printf("For usage, run: %s --help%n", command.getCommandSpec().qualifiedName());
        return CommandLine.ExitCode.USAGE;
    }

    /// Adds the options that a command and its subcommands have without declaring them.
    private static void addStandardOptions(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (!spec.mixinStandardHelpOptions() && !spec.helpCommand()) {
            spec.mixinStandardHelpOptions(true);
        }
        StandardOptions.addTo(spec);
        spec.version("tamada " + Version.text());
        command.getSubcommands().values().forEach(CommandLines::addStandardOptions);
    }

    /// Groups the list of commands, and describes picocli's `help` like the other commands.
    private static void describeHelp(CommandLine root) {
        root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        root.getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new GroupedCommandList());
        Objects.requireNonNull(root.getSubcommands().get("help"))
                .getCommandSpec()
                .usageMessage()
                .header(new String[0])
                .synopsisHeading("Usage: ")
                .description("List the commands, or show the help of one command.")
                .footerHeading("%nExamples:%n")
                .footer("  tamada help", "  tamada help switchover");
    }

    /// Returns the visible commands by group. A group without commands is omitted.
    static Map<CommandGroup, List<CommandLine>> groups(CommandLine root) {
        Map<CommandGroup, List<CommandLine>> groups = new EnumMap<>(CommandGroup.class);
        for (CommandLine command : visibleSubcommands(root)) {
            groups.computeIfAbsent(CommandTree.groupOf(command), _ -> new ArrayList<>())
                    .add(command);
        }
        return groups;
    }

    /// Returns each subcommand once, even if it has aliases.
    static List<CommandLine> visibleSubcommands(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .toList();
    }

    /// Returns the command followed by all its visible subcommands, at any depth.
    static List<CommandLine> withSubcommands(CommandLine command) {
        List<CommandLine> all = new ArrayList<>(List.of(command));
        visibleSubcommands(command).forEach(inner -> all.addAll(withSubcommands(inner)));
        return all;
    }

    /// Rejects empty values, which usually come from an unset variable in a script. Ignoring such a
    /// value could run a scheduled action immediately, or act on all members instead of one.
    private static void refuseEmpty(ParseResult given) {
        for (ParseResult one = given; one != null; one = one.subcommand()) {
            for (ArgSpec argument : one.matchedArgs()) {
                boolean needsValue =
                        argument.arity().max() > 0 && !MAY_BE_EMPTY.contains(name(argument));
                if (needsValue
                        && argument.originalStringValues().stream().anyMatch(String::isBlank)) {
                    throw new ParameterException(
                            one.commandSpec().commandLine(),
                            "%s: found nothing, expected %s"
                                    .formatted(name(argument), argument.paramLabel()));
                }
            }
        }
    }

    /// Passes the options that precede a subcommand on to it, unless it has its own values. An
    /// argument that the subcommand cannot take is refused, because it would have no effect.
    private static ParseResult withOptionsOfParent(ParseResult given) {
        ParseResult parent = given.subcommand();
        if (parent == null || !parent.hasSubcommand()) {
            return given;
        }
        ParseResult command = parent.subcommand();
        List<String> passed = new ArrayList<>();
        for (ArgSpec argument : parent.matchedArgs()) {
            String name = name(argument);
            // Every level accepts the options of the root, such as -c and --help.
            if (given.commandSpec().findOption(name) != null || command.hasMatchedOption(name)) {
                continue;
            } else if (command.commandSpec().findOption(name) == null) {
                throw new ParameterException(
                        command.commandSpec().commandLine(),
                        "%s: found it before %s, expected only options of %s there"
                                .formatted(
                                        name,
                                        command.commandSpec().name(),
                                        command.commandSpec().qualifiedName()));
            }
            passed.add(
                    argument.arity().max() == 0
                            ? name
                            : name + "=" + argument.originalStringValues().getLast());
        }
        if (passed.isEmpty()) {
            return given;
        }
        List<String> arguments = new ArrayList<>(given.originalArgs());
        arguments.addAll(arguments.size() - command.expandedArgs().size(), passed);
        return given.commandSpec().commandLine().parseArgs(arguments.toArray(String[]::new));
    }

    /// `cluster create --version 17` selects PostgreSQL, so users try the same with `setup`.
    private static void refuseVersionOfSetup(ParseResult given) {
        ParseResult command = given.subcommand();
        if (command != null
                && command.commandSpec().name().equals("setup")
                && command.isVersionHelpRequested()
                && !command.unmatched().isEmpty()) {
            throw new ParameterException(
                    command.commandSpec().commandLine(),
                    "--version: found a value, but this option only prints the version of Tamada; to choose the version of PostgreSQL, use --bin-dir, such as --bin-dir /usr/lib/postgresql/17/bin");
        }
    }

    /// These commands create a node without reading the file that `-c` names. They would therefore
    /// act on another cluster than the operator means.
    private static void refuseUnusedConfigFile(ParseResult given) {
        ParseResult command = given.subcommand();
        if (command == null || !given.hasMatchedOption("-c") || command.isUsageHelpRequested()) {
            return;
        }
        String expected =
                switch (command.commandSpec().name()) {
                    case "setup" ->
                            command.hasMatchedOption("--output")
                                            || SetupCommand.isDefaultOutput(
                                                    given.matchedOption("-c").getValue())
                                    ? null
                                    : "--output FILE, which names the file that tamada setup writes";
                    case "node" ->
                            command.hasSubcommand()
                                    ? null
                                    : "no file, because tamada node reads only environment variables";
                    default -> null;
                };
        if (expected != null) {
            throw new ParameterException(
                    command.commandSpec().commandLine(),
                    "-c: found '%s', expected %s"
                            .formatted(given.matchedOption("-c").<Path>getValue(), expected));
        }
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : "argument";
    }

    /// Runs one command line. A usage error is explained on standard error and gives exit code 2.
    public static int run(String... arguments) {
        if (arguments.length > 2
                && arguments[0].equals("help")
                && Stream.of(arguments)
                        .skip(1)
                        .allMatch(word -> word.matches("(?!help)[a-z][a-z-]*"))) {
            // picocli's own command describes only top-level commands.
            return run(
                    Stream.concat(Stream.of(arguments).skip(1), Stream.of("--help"))
                            .toArray(String[]::new));
        }
        CommandLine line = forArguments(arguments);
        if (arguments.length == 0) {
            line.usage(System.out);
            return CommandLine.ExitCode.USAGE;
        }
        int code = line.execute(arguments);
        line.getOut().flush();
        // A reader such as head may close the pipe when it has read enough.
        if (System.out.checkError() && !StandardOutput.hasLostReader()) {
            System.err.println(
                    "Error: could not write to standard output, so the output is incomplete. Any change that the command has made remains in effect.");
            return Math.max(code, 1);
        }
        return code;
    }
}
