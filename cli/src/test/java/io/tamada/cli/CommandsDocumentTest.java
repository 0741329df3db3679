package io.tamada.cli;

import io.tamada.command.CommandGroup;
import io.tamada.features.api.ReferencePages;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates `docs/reference/commands.md` from the help texts. To update the page, run:
///
///     ./tamada test CommandsDocumentTest -Dtamada.commands.write=true
class CommandsDocumentTest {

    private static final String WRITE = "tamada.commands.write";
    private static final int WIDTH = 120;

    /// Matches a code span, or a word without the punctuation around it.
    private static final Pattern TOKEN = Pattern.compile("`[^`]*`|[^\\s(),;'\"`]*[^\\s(),;'\"`.:]");

    /// Matches options, paths, variables and settings, which Markdown could otherwise misread.
    private static final Pattern CODE_WORD = Pattern.compile("[-/].*|[^`]*[$_~*<=\\[][^`]*");

    private static final String INTRODUCTION =
            """
            # Commands

            This page lists every `tamada` command with its options and examples. `tamada help COMMAND` prints the same text.
            [Command-line conventions](command-line.md) explains how a command finds the cluster, how to name members and times,
            and what the exit codes mean.

            This page is generated from the help texts by `CommandsDocumentTest`. Do not edit it by hand.
            """;

    private static final String COMMON_OPTIONS =
            """

            ## Common options

            Every command accepts `--help`. The options `-c`, `-d` and `-k` locate the cluster. They can precede the name of the
            command, and they can follow it where the description of the command says so.
            """;

    private final CommandLine root = CommandLines.all();

    @Test
    void theReferencePageIsUpToDate() throws IOException {
        ReferencePages.check(
                ReferencePages.root().resolve("docs/reference/commands.md"), page(), WRITE);
    }

    private String page() {
        Map<CommandGroup, List<CommandLine>> groups = CommandLines.groups(root);
        StringBuilder text =
                new StringBuilder(INTRODUCTION).append("\n| task | commands |\n|---|---|\n");
        groups.forEach((group, commands) ->
                text.append("| %s | %s |\n".formatted(group.heading(), links(commands))));
        text.append(COMMON_OPTIONS).append(table(root.getCommandSpec().options()));
        groups.forEach((group, commands) -> {
            text.append("\n## ").append(group.heading()).append('\n');
            commands.stream()
                    .flatMap(command -> CommandLines.withSubcommands(command).stream())
                    .forEach(command -> text.append(section(command)));
        });
        return text.toString();
    }

    private static String links(List<CommandLine> commands) {
        return commands.stream()
                .map(CommandLine::getCommandSpec)
                .map(spec -> "[`%s`](#%s)".formatted(spec.name(), spec.qualifiedName("-")))
                .collect(Collectors.joining(", "));
    }

    private String section(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        StringBuilder text = new StringBuilder("\n### " + spec.qualifiedName() + "\n");
        text.append("\n    ").append(synopsis(command)).append('\n');
        for (String line : spec.usageMessage().description()) {
            text.append(paragraph(markdown(line.replace("%n", " ").replace("%%", "%"))));
        }
        List<CommandLine> subcommands = CommandLines.visibleSubcommands(command);
        if (!subcommands.isEmpty()) {
            text.append(paragraph("Subcommands: " + links(subcommands) + "."));
        }
        List<ArgSpec> own = new ArrayList<>(spec.positionalParameters());
        spec.options().stream().filter(option -> !isCommon(option)).forEach(own::add);
        own.removeIf(ArgSpec::hidden);
        text.append(table(own));
        if (spec.options().stream()
                .anyMatch(
                        option -> option.longestName().equals("--insecure") && isCommon(option))) {
            text.append(
                    paragraph("The command also accepts the [common options](#common-options)."));
        }
        text.append("\nExamples:\n\n");
        for (String line : spec.usageMessage().footer()) {
            if (!line.isBlank()) {
                text.append("    ").append(line.strip().replace("%%", "%")).append('\n');
            }
        }
        return text.toString();
    }

    /// Only the required options appear in the synopsis, because the table lists all of them.
    private static String synopsis(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        List<String> words = new ArrayList<>(List.of(spec.qualifiedName(), "[OPTIONS]"));
        spec.options().stream()
                .filter(CommandsDocumentTest::isRequired)
                .forEach(option -> words.add(option.longestName() + value(option)));
        for (ArgSpec argument : spec.positionalParameters()) {
            String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
            if (argument.hideParamSyntax()) {
                words.add(argument.paramLabel());
            } else {
                words.add(argument.arity().min() == 0 ? "[" + label + "]" : label);
            }
        }
        if (!spec.subcommands().isEmpty()) {
            words.add(spec.usageMessage().synopsisSubcommandLabel());
        }
        return String.join(" ", words);
    }

    /// picocli marks each of a group of mutually exclusive options as required.
    private static boolean isRequired(OptionSpec option) {
        return option.required() && option.group() == null;
    }

    private boolean isCommon(OptionSpec option) {
        OptionSpec common = root.getCommandSpec().findOption(option.longestName());
        return option.usageHelp()
                || (common != null && Arrays.equals(common.description(), option.description()));
    }

    private static String table(List<? extends ArgSpec> arguments) {
        if (arguments.isEmpty()) {
            return "";
        }
        StringBuilder text =
                new StringBuilder("\n| argument or option | description |\n|---|---|\n");
        for (ArgSpec argument : arguments) {
            text.append(
                    "| %s | %s |\n"
                            .formatted(
                                    names(argument).replace("|", "\\|"),
                                    markdown(String.join(" ", argument.description()))
                                            .replace("|", "\\|")));
        }
        return text.toString();
    }

    private static String names(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? Stream.of(option.names())
                        .map(name -> "`" + name + value(option) + "`")
                        .collect(Collectors.joining(", "))
                : "`" + argument.paramLabel() + "`";
    }

    private static String value(OptionSpec option) {
        if (option.arity().max() == 0) {
            return "";
        }
        return option.arity().min() == 0
                ? " [" + option.paramLabel() + "]"
                : " " + option.paramLabel();
    }

    private static String markdown(String help) {
        return TOKEN.matcher(help.strip())
                .replaceAll(token ->
                        Matcher.quoteReplacement(
                                CODE_WORD.matcher(token.group()).matches()
                                        ? "`" + token.group() + "`"
                                        : token.group()));
    }

    private static String paragraph(String text) {
        return text.isEmpty() ? "" : "\n" + text.replaceAll("(.{1," + WIDTH + "})(?: +|$)", "$1\n");
    }
}
