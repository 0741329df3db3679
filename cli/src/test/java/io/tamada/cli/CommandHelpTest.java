package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.CommandGroup;
import io.tamada.command.HelpGroup;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/// Checks the conventions for help texts, for the built-in commands and those of all features.
class CommandHelpTest {

    private static final String EXAMPLE_PREFIX = "  tamada ";
    private static final int MAX_EXAMPLE_LENGTH = 78;
    private static final Pattern SHELL_WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|[^\\s'\"])+");

    /// At least three words, which start with a capital letter or a program name.
    private static final String PHRASE = "([A-Z]|etcd|pg_|systemd)\\S*( +\\S+){2,}\\.";

    /// Beginnings that depend on a neighboring option, or that omit what the option is.
    private static final String FRAGMENT = "(Likewise|Ditto|Same|The same|Of|Its|Default:)[ ,.].*";

    @Command(
            name = "grouped",
            description = {"Summary of grouped.", "Details of grouped."})
    @HelpGroup(CommandGroup.DIAGNOSE)
    static final class GroupedSampleCommand {}

    @Command(name = "ungrouped", aliases = "second-name", description = "Summary of ungrouped.")
    static final class UngroupedSampleCommand {}

    @Command(name = "concealed", hidden = true)
    static final class HiddenSampleCommand {}

    static Stream<Named<CommandSpec>> commands() {
        return CommandLines.withSubcommands(CommandLines.all()).stream()
                .skip(1)
                .map(CommandLine::getCommandSpec)
                .map(spec -> Named.of(spec.qualifiedName(), spec));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void theDescriptionStartsWithASummarySentence(CommandSpec command) {
        assertThat(GroupedCommandList.summary(command.commandLine()))
                .as(command.qualifiedName())
                .matches(PHRASE);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandHasExamplesThatParse(CommandSpec command) {
        assertThat(command.usageMessage().footerHeading())
                .as(command.qualifiedName())
                .isEqualTo("%nExamples:%n");
        assertThat(command.usageMessage().footer()).as(command.qualifiedName()).isNotEmpty();
        for (String example : command.usageMessage().footer()) {
            assertThat(example)
                    .startsWith(EXAMPLE_PREFIX)
                    .hasSizeLessThanOrEqualTo(MAX_EXAMPLE_LENGTH);
            String[] words =
                    SHELL_WORD
                            .matcher(example.substring(EXAMPLE_PREFIX.length()))
                            .results()
                            .map(word -> word.group().replaceAll("['\"]", ""))
                            .toArray(String[]::new);
            assertThat(command.root().commandLine().parseArgs(words).asCommandLineList())
                    .as(example)
                    .extracting(parsed -> parsed.getCommandSpec().qualifiedName())
                    .contains(command.qualifiedName());
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyOptionAndArgumentHasADescriptionThatStandsAlone(CommandSpec command) {
        assertThat(command.args())
                .filteredOn(argument -> !argument.hidden())
                .map(argument -> String.join(" ", argument.description()))
                .as(command.qualifiedName())
                .allMatch(text -> text.matches(PHRASE) && !text.matches(FRAGMENT));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandPrintsItsHelp(CommandSpec command) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName().split(" ", -1)));
        words.removeFirst();
        words.add("--help");

        assertThat(output(command.root().commandLine(), words.toArray(String[]::new)))
                .contains("Usage: " + command.qualifiedName(), "Examples:");
    }

    @Test
    void helpWithTheNameOfACommandPrintsTheHelpOfThatCommand() {
        assertThat(output(CommandLines.all(), "help", "restart"))
                .isEqualTo(output(CommandLines.all(), "restart", "--help"))
                .contains("--member");
    }

    @Test
    void theListOfCommandsIsGroupedByTask() {
        assertThat(output(CommandLines.all(), "--help"))
                .isEqualTo(output(CommandLines.all(), "help"))
                .containsSubsequence(
                        "\nSet up a cluster:",
                        "\n  setup ",
                        "\nInspect a cluster and diagnose problems:",
                        "\n  list ",
                        "\n  doctor ",
                        "\nOther commands:",
                        "\n  version ");
    }

    @Test
    void anAddedCommandSelectsItsGroupOrIsListedWithTheOtherCommands() {
        CommandLine root =
                CommandLines.all()
                        .addSubcommand(new UngroupedSampleCommand())
                        .addSubcommand(new GroupedSampleCommand())
                        .addSubcommand(new HiddenSampleCommand());

        assertThat(output(root, "--help"))
                .containsSubsequence(
                        CommandGroup.DIAGNOSE.heading(),
                        "Summary of grouped.",
                        CommandGroup.MAINTAIN.heading(),
                        CommandGroup.OTHER.heading(),
                        "Summary of ungrouped.")
                .containsOnlyOnce("Summary of ungrouped.")
                .doesNotContain("Details of grouped.", "concealed");
    }

    @Test
    void theManPageHasEveryGroupAndEveryCommand() {
        assertThat(HelpPages.text().lines())
                .contains("# SET UP A CLUSTER", "# OTHER COMMANDS", "## tamada operation show")
                .containsAll(commands().map(command -> "## " + command.getName()).toList());
    }

    private static String output(CommandLine root, String... arguments) {
        StringWriter text = new StringWriter();
        int code =
                root.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
                        .setOut(new PrintWriter(text, true))
                        .execute(arguments);
        assertThat(code).isZero();
        return text.toString();
    }
}
