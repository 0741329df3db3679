package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.cli.change.ReinitCommand;
import io.tamada.command.MemberApi;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Isolated("it takes the standard streams of the whole process")
class CommandLinesTest {

    @TempDir Path directory;

    private record Ran(int code, String out, String err) {}

    private static Ran run(String... arguments) {
        PrintStream realOut = System.out;
        PrintStream realErr = System.err;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try {
            System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
            int code = CommandLines.run(arguments);
            return new Ran(
                    code,
                    out.toString(StandardCharsets.UTF_8),
                    err.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(realOut);
            System.setErr(realErr);
        }
    }

    @Test
    void aCommandThatIsNotThereIsExplainedWithoutATrace() {
        Ran ran = run("agnet");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("'agnet'").contains("tamada agent").doesNotContain("\tat ");
    }

    @Test
    void aCommandIsTheSameWhenItIsBuiltAlone() {
        CommandLine all = CommandLines.all();
        for (CommandLine command : CommandLines.visibleSubcommands(all)) {
            String name = command.getCommandName();
            CommandLine root = CommandLines.forArguments("-c", "list", name, "--help");

            assertThat(Objects.requireNonNull(root.getSubcommands().get(name)).getUsageMessage())
                    .isEqualTo(command.getUsageMessage());
            assertThat(CommandLines.visibleSubcommands(root))
                    .hasSize(name.equals("help") ? CommandLines.visibleSubcommands(all).size() : 1);
        }
    }

    @Test
    void aSubcommandIsTheSameWhenItIsBuiltWithoutItsSiblings() {
        for (CommandLine parent : CommandLines.visibleSubcommands(CommandLines.all())) {
            for (CommandLine command : CommandLines.visibleSubcommands(parent)) {
                CommandLine root =
                        CommandLines.forArguments(
                                parent.getCommandName(), command.getCommandName());

                assertThat(CommandLines.visibleSubcommands(root))
                        .flatMap(CommandLines::visibleSubcommands)
                        .map(CommandLine::getUsageMessage)
                        .containsExactly(command.getUsageMessage());
            }
        }
    }

    @Test
    void whereNothingIsConfiguredItSaysWhatToGive() {
        String home = System.getProperty("user.home");
        System.setProperty("user.home", directory.toString());
        try {
            Ran ran = run("list");
            assertThat(ran.code()).isEqualTo(2);
            assertThat(ran.err())
                    .contains(
                            "no configuration file was found: use -c FILE or set PATRONICTL_CONFIG_FILE (could not read "
                                    + directory.resolve(".config/tamada/tamada.yml"),
                            "/etc/tamada/tamada.yml or "
                                    + directory.resolve(".config/patroni/patronictl.yaml"))
                    .doesNotContain("etcd3");
        } finally {
            System.setProperty("user.home", home);
        }
    }

    @Test
    void aNewCopyIsThereWhenItsServerIsUpAgain() {
        for (String state : List.of("creating replica", "starting", "stopped")) {
            assertThat(
                            ReinitCommand.isDone(
                                    new MemberApi.MemberApiResponse(
                                            503, "{\"state\": \"" + state + "\"}")))
                    .isFalse();
        }
        assertThat(
                        ReinitCommand.isDone(
                                new MemberApi.MemberApiResponse(200, "{\"state\": \"running\"}")))
                .isTrue();
        assertThat(ReinitCommand.isDone(new MemberApi.MemberApiResponse(0, "connection refused")))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "switchover --force --scheduled=",
                "switchover --force --candidate=",
                "restart shop --force --scheduled=",
                "restart shop --force --pg-version=",
                "pause --until=",
                "-c= list",
            })
    void anEmptyValueIsNoConsentToDoItNowOrToAll(String line) {
        Ran ran = run(line.split(" "));

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains(": found nothing, expected ").doesNotContain("\tat ");
    }

    @Test
    void setupDoesNotIgnoreAVersionOfPostgres() {
        Ran ran = run("setup", "--version", "17", "--yes");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("use --bin-dir");
        assertThat(run("setup", "--version").code()).isZero();
    }

    @Test
    void outputThatCannotBeWrittenIsAFailure() throws Exception {
        PrintStream realOut = System.out;
        PrintStream realErr = System.err;
        var err = new ByteArrayOutputStream();
        try (var full =
                new PrintStream(new FileOutputStream("/dev/full"), false, StandardCharsets.UTF_8)) {
            System.setOut(full);
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));

            assertThat(CommandLines.run("version")).isEqualTo(1);
        } finally {
            System.setOut(realOut);
            System.setErr(realErr);
        }
        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains("could not write to standard output");
    }

    @Test
    void aClosedPipeIsNoFailure() throws Exception {
        Process process =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Main.class.getName(),
                                "version")
                        .start();
        process.getInputStream().close();

        assertThat(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                .doesNotContain("Error");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void theVersionIsOneLine() {
        assertThat(run("version").out().lines()).singleElement().asString().startsWith("tamada ");
    }

    @Test
    void aConfigurationThatIsWrongGivesItsMistakesAndExitCodeTwo() throws Exception {
        Path file = Files.writeString(directory.resolve("c.yml"), "scope: x\nnaem: y\n");

        Ran ran = run("validate-config", file.toString());

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err())
                .contains("warning: " + file + ":2: naem: unknown key, ignored; nearest")
                .contains(file + ":1: name: found nothing")
                .doesNotContain("\tat ");
    }

    @Test
    void theAgentRefusesAConfigurationThatIsNotThere() {
        Ran ran = run("agent", "--", directory.resolve("no.yml").toString());

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("found no such file");
    }

    @Test
    void aWordThatIsNoChoiceIsRefusedWithTheChoices() {
        assertThat(run("dsn", "-r", "king").code()).isEqualTo(2);
        assertThat(run("dsn", "-r", "king").err()).contains("leader, primary, standby-leader");
        assertThat(run("list", "-f", "topology").err()).contains("pretty, tsv, json, yaml, yml");
        Ran flush = run("flush", "a", "everything");
        assertThat(flush.code()).isEqualTo(2);
        assertThat(flush.err()).contains("expected restart or switchover");
    }

    @Test
    void aQueryNeedsACommandOrAFileButNotBoth() {
        assertThat(run("query").err())
                .isEqualTo("Error: You need to specify either --command or --file\n");
        assertThat(run("query", "-c", "SELECT 1", "-f", "x").err())
                .contains("--file and --command are mutually exclusive options");
    }

    @Test
    void aNameThatStandsForAllClustersIsNotRemoved() {
        assertThat(run("remove", "/").code()).isEqualTo(2);
    }

    @Test
    void aClusterThatIsDemotedNeedsSomethingToFollow() {
        Ran ran = run("demote-cluster", "a");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err())
                .contains("At least --host, --port or --restore-command should be specified");
    }

    @Test
    @Tag("slow")
    void anEtcdThatIsAwayIsOneLineAndNoTalkOfALibrary() throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("c.yml"), "scope: a\netcd3: {host: '127.0.0.1:1'}\n");

        Ran ran = run("-c", file.toString(), "list");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err().lines())
                .singleElement()
                .asString()
                .startsWith("Error: etcd is unreachable: 127.0.0.1:1");
    }

    @Test
    void aGeneratedFileIsForItsOwnerOnlyAndValid() throws Exception {
        Path file = directory.resolve("new/c.yml");

        assertThat(run("generate-config", "--sample", file.toString()))
                .isEqualTo(new Ran(0, "", ""));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(run("validate-config", file.toString()).code()).isZero();
    }

    @Test
    void setupSaysHowToStartTheNodeOfAnExistingFile() throws Exception {
        Path file = Files.writeString(directory.resolve("interrupted.yml"), "scope: x\n");

        Ran ran = run("setup", "--output", file.toString(), "--yes");

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains("start its node by: ").contains(" agent " + file);
        assertThat(file).hasContent("scope: x\n");
    }

    @Test
    void aFileThatIsThereIsReplacedOnlyByForce() throws Exception {
        Path file = Files.writeString(directory.resolve("kept.yml"), "scope: x\n");

        Ran ran = run("generate-config", "--sample", file.toString());

        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err()).contains(file + " exists already").contains("--overwrite");
        assertThat(file).hasContent("scope: x\n");
        assertThat(run("generate-config", "--sample", "--force", file.toString()).code()).isZero();
        assertThat(file).content().contains("etcd3");
        Files.writeString(file, "scope: x\n");
        assertThat(run("config", "generate", "--sample", "--yes", file.toString()).code())
                .isEqualTo(2);
        assertThat(run("config", "generate", "--sample", "--overwrite", file.toString()).code())
                .isZero();
        assertThat(file).content().contains("etcd3");
    }
}
