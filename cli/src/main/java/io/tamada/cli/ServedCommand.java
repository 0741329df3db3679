package io.tamada.cli;

import io.tamada.cli.view.ListCommand;
import io.tamada.command.DcsOptions;
import io.tamada.config.DcsSettings;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.InstalledFeatures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// Runs a command line inside the agent, if the result is the same as in a process of the caller.
///
/// @param configFile the agent's file. The caller has verified that it would read the same file.
/// @param givenFiles the value of `-c` that the caller has verified; empty if it has found none.
record ServedCommand(Path configFile, List<String> givenFiles, List<String> arguments) {

    static final int DECLINED = -1;

    private static final String CONFIG_OPTION = "--config-file";

    /// The commands that may run in the agent, with their permitted options and arguments. None of
    /// these may wait, prompt, select another cluster, open a file of the caller, or depend on the
    /// terminal or the time zone. `client.c` has the names of the commands too.
    private static final Map<String, Set<String>> PERMITTED =
            Map.of(
                    "tamada list",
                    Set.of("--extended", "--site", "--format"),
                    "tamada why",
                    Set.of("MEMBER", "--member", "--format"),
                    "tamada db url",
                    Set.of(
                            "DATABASE",
                            "--app",
                            "--read-only",
                            "--direct",
                            "--format",
                            "--for",
                            "--code",
                            "--ca-file"));

    /// Returns the exit code of the command, or [#DECLINED].
    int run(RecordedOutput output) {
        List<String> words = CommandLines.withoutLeadingConfigOptions(arguments);
        Class<?> type = words.isEmpty() ? null : topLevelCommand(words.getFirst());
        if (type == null) {
            return DECLINED;
        }
        CommandLine line =
                CommandLines.forCommand(type, words.size() > 1 ? words.get(1) : "")
                        .setOut(output.standardOutput())
                        .setErr(output.standardError());
        try {
            ParseResult given = line.parseArgs(arguments.toArray(String[]::new));
            if (!isPermitted(given) || !canReadAllFiles()) {
                return DECLINED;
            }
            for (CommandLine level : given.asCommandLineList()) {
                OptionSpec option = level.getCommandSpec().findOption(CONFIG_OPTION);
                Object _ = option == null ? null : option.<Object>setValue(configFile);
            }
            return line.getExecutionStrategy().execute(given);
        } catch (ParameterException _) {
            // The caller reports a usage error itself, with the suggestions of all commands.
            return DECLINED;
        }
    }

    /// Each class that is inspected stays in the agent's memory, so only one feature is searched.
    private static @Nullable Class<?> topLevelCommand(String name) {
        return switch (name) {
            case "list", "status" -> ListCommand.class;
            case "why" -> commandOf("observability", name);
            case "db" -> commandOf("databases", name);
            default -> null;
        };
    }

    private static @Nullable Class<?> commandOf(String feature, String name) {
        for (FeatureProvider provider : InstalledFeatures.providers()) {
            if (provider.name().equals(feature)) {
                for (Class<?> type : provider.commands()) {
                    if (type.getAnnotation(Command.class).name().equals(name)) {
                        return type;
                    }
                }
            }
        }
        return null;
    }

    private boolean isPermitted(ParseResult given) {
        for (ParseResult level = given; level != null; level = level.subcommand()) {
            Set<String> permitted =
                    level.hasSubcommand()
                            ? Set.of()
                            : PERMITTED.get(level.commandSpec().qualifiedName());
            if (permitted == null || !level.unmatched().isEmpty()) {
                return false;
            }
            for (ArgSpec argument : level.matchedArgs()) {
                String name =
                        argument instanceof OptionSpec option
                                ? option.longestName()
                                : argument.paramLabel();
                if (name.equals(CONFIG_OPTION)
                        ? !argument.originalStringValues().equals(givenFiles)
                        : !permitted.contains(name)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// A caller who is root can read files that the agent's user cannot.
    private boolean canReadAllFiles() {
        DcsOptions options = DcsOptions.of(configFile, null);
        try {
            DcsSettings settings = options.settings();
            return options.agent() != null
                    && Stream.of(
                                    settings.tls().caFile(),
                                    settings.tls().certificate(),
                                    settings.tls().key(),
                                    settings.etcd3().cacert(),
                                    settings.etcd3().cert(),
                                    settings.etcd3().key())
                            .filter(Objects::nonNull)
                            .map(file -> Path.of(String.valueOf(file)))
                            .allMatch(file -> file.isAbsolute() && Files.isReadable(file));
        } catch (DcsOptions.CommandException _) {
            return false;
        }
    }
}
