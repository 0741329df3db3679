package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.command.OperatorCommand;
import io.tamada.command.SynchronousValues;
import io.tamada.config.NewCluster;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Checks the conventions of `docs/reference/command-line.md` over all commands. Each test lists
/// its exceptions exactly, so a new command follows the convention or is added there with a reason.
class CommandConventionsTest {

    private static final CommandLine ROOT = CommandLines.all();

    private static Stream<CommandSpec> commands() {
        return CommandLines.withSubcommands(ROOT).stream().skip(1).map(CommandLine::getCommandSpec);
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("tamada ".length());
    }

    private static List<String> named(Predicate<CommandSpec> condition) {
        return commands().filter(condition).map(CommandConventionsTest::name).toList();
    }

    private static boolean has(CommandSpec command, String option) {
        return command.findOption(option) != null;
    }

    private static boolean actsOnCluster(CommandSpec command) {
        return command.userObject() instanceof OperatorCommand && command.subcommands().isEmpty();
    }

    private static CommandSpec built(String name) {
        String[] words = name.split(" ", -1);
        CommandLine command = CommandLines.forArguments(words);
        for (String word : words) {
            command = Objects.requireNonNull(command.getSubcommands().get(word), name);
        }
        return command.getCommandSpec();
    }

    @Test
    void theHelpListsAtMost25Commands() {
        assertThat(CommandLines.visibleSubcommands(ROOT)).hasSizeBetween(10, 25);
    }

    static Stream<String> releasedCommands() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/io/tamada/cli/released-commands.txt"))
                .stream()
                .filter(line -> !line.startsWith("#"));
    }

    @ParameterizedTest
    @MethodSource("releasedCommands")
    void aReleasedCommandKeepsItsNameAndItsOptions(String line) {
        String[] parts = line.split(":", -1);
        assertThat(built(parts[0]).optionsMap().keySet())
                .containsAll(Stream.of(parts[1].split(" ", -1)).skip(1).toList());
    }

    @Test
    void aSubcommandIsTheSameWhenItIsBuiltAlone() {
        assertThat(commands().filter(it -> !it.helpCommand()))
                .allSatisfy(command ->
                        assertThat(built(name(command)).commandLine().getUsageMessage())
                                .isEqualTo(command.commandLine().getUsageMessage()));
    }

    @Test
    void everyCommandThatCanChangeSomethingAcceptsYes() {
        assertThat(
                        commands()
                                .filter(it -> it.userObject() instanceof OperatorCommand)
                                .filter(it -> !has(it, "--yes") || !has(it, "-y")))
                .allMatch(
                        it -> it.userObject().getClass().isAnnotationPresent(RevealsPassword.class))
                .extracting(CommandConventionsTest::name)
                .containsExactlyInAnyOrder(
                        "node join-command",
                        "backup recovery-sheet",
                        "cluster region add",
                        "db env",
                        "db url",
                        "db run",
                        "db psql",
                        "db export",
                        "rotate show",
                        "expand join-command");
    }

    @Test
    void theHelpOffersNoForce() {
        assertThat(commands().map(it -> it.findOption("--force")).filter(Objects::nonNull))
                .isNotEmpty()
                .allMatch(OptionSpec::hidden);
    }

    @Test
    void aCommandThatStartsAnOperationHasADryRun() {
        assertThat(named(it -> has(it, "--no-wait") && !has(it, "--dry-run")))

                // This starts no operation.
                .containsExactly("operation cancel");
        // This always waits for its operation.
        assertThat(has(built("db create"), "--dry-run")).isTrue();
    }

    @Test
    void synchronousSelectsTheReplicationMode() {
        assertThat(commands().flatMap(it -> it.options().stream()))
                .filteredOn(it ->
                        !it.hidden()
                                && String.join(" ", it.description()).contains("Replication mode"))
                .hasSameSizeAs(named(it -> has(it, "--synchronous")))
                .allSatisfy(option -> {
                    assertThat(option.names()).containsExactly("--synchronous");
                    assertThat(option.type()).isEqualTo(NewCluster.SyncPreset.class);
                    assertThat(option.description()[0]).startsWith(SynchronousValues.HELP);
                });
        assertThat(commands().map(it -> it.findOption("--replication")).filter(Objects::nonNull))
                .isNotEmpty()
                .allMatch(OptionSpec::hidden);
    }

    @ParameterizedTest
    @CsvSource({
        "setup, off on strict quorum, all",
        "cluster create shop, off on strict quorum, all",
        "cluster fork shop copy, off on strict quorum, sync",
        "cluster follow shop copy, off on strict quorum, true",
        "expand replicas, off on strict quorum all, async",
        "expand ha, off on strict quorum all, sync-all"
    })
    void aCommandAcceptsTheReplicationModesThatCanApply(String line, String modes, String refused) {
        CommandLine root = CommandLines.forArguments(line.split(" ", -1));
        for (String mode : modes.split(" ", -1)) {
            String word = mode.toUpperCase(Locale.ROOT);
            var given = root.parseArgs((line + " --synchronous " + word).split(" ", -1));
            OptionSpec option =
                    given.asCommandLineList()
                            .getLast()
                            .getCommandSpec()
                            .findOption("--synchronous");
            assertThat(option.<NewCluster.SyncPreset>getValue().label()).isEqualTo(mode);
        }
        assertThatThrownBy(
                        () -> root.parseArgs((line + " --synchronous " + refused).split(" ", -1)))
                .isInstanceOf(CommandLine.ParameterException.class)
                .hasMessageContaining(
                        "'--synchronous': found '%s', expected one of %s",
                        refused, modes.replace(" ", ", "));
    }

    @Test
    void clusterSelectsTheCluster() {
        assertThat(
                        named(it -> {
                            OptionSpec option = it.findOption("--cluster");
                            return actsOnCluster(it)
                                    && (option == null || option.type() != String.class);
                        }))
                .containsExactlyInAnyOrder(
                        // The released option is a switch.
                        "events",
                        // These act on no existing cluster, or require its name as an argument.
                        "config generate",
                        "cluster create",
                        "cluster fork",
                        "cluster follow",
                        "cluster unfollow",
                        "cluster list",
                        "cluster info",
                        "cluster destroy",
                        "cluster remove");
    }

    @Test
    void noCommandDeclaresTheStandardClusterOption() {
        Predicate<CommandSpec> declares =
                it ->
                        it.options().stream()
                                .anyMatch(option ->
                                        option.longestName().equals("--cluster")
                                                && option.userObject() != null);
        // The option means something else in these commands, or has another default.
        assertThat(named(declares))
                .filteredOn(name -> !name.startsWith("db "))
                .containsExactlyInAnyOrder("setup", "events");
    }

    /// A command reports something if it changes nothing, or if its help says so.
    private static boolean reports(CommandSpec command) {
        return command.userObject() instanceof OperatorCommand
                && (command.userObject().getClass().isAnnotationPresent(Unaudited.class)
                        || command.usageMessage().description()[0].matches("(Show|List) .*"));
    }

    @Test
    void aCommandThatReportsSomethingHasAFormat() {
        assertThat(named(it -> reports(it) && !has(it, "--format")))
                .containsExactlyInAnyOrder(
                        // These write a file, or print one value for another program.
                        "setup",
                        "config generate",
                        "cluster report",
                        "cluster dsn",
                        "access ca-certificate",
                        // This draws what `tamada list --format json` prints.
                        "cluster watch");
    }
}
