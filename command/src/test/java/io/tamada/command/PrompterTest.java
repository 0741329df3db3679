package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class PrompterTest {

    private final StringWriter shown = new StringWriter();

    private Prompter typing(String typed) {
        return new Prompter(new PrintWriter(shown), new BufferedReader(new StringReader(typed)));
    }

    @Test
    void anEmptyLineIsNoAndWhatIsNeitherIsAskedAgain() throws Exception {
        Prompter dialogue = typing("\nperhaps\nYes\n");

        assertThat(dialogue.confirm("Apply these changes?")).isFalse();
        assertThat(dialogue.confirm("Sure?")).isTrue();
        assertThat(shown)
                .hasToString(
                        "Apply these changes? [y/N]: Sure? [y/N]: Error: invalid input; answer y or n\n"
                                + "Sure? [y/N]: ");
    }

    @Test
    void anEmptyLineStandsForTheUsualAnswerAndWithoutOneItIsAskedAgain() throws Exception {
        Prompter dialogue = typing("\n\nb\n");

        assertThat(dialogue.prompt("Candidate", "a")).isEqualTo("a");
        assertThat(dialogue.prompt("Name", null)).isEqualTo("b");
        assertThat(shown).hasToString("Candidate [a]: Name: Name: ");
    }

    /// The program that the next test runs on a pseudoterminal.
    static final class PasswordProgram {
        private PasswordProgram() {}

        public static void main(String[] arguments) throws DcsOptions.CommandException {
            var prompter =
                    new Prompter(
                            new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                            new BufferedReader(
                                    new InputStreamReader(System.in, StandardCharsets.UTF_8)));
            System.out.print(prompter.secret("Password"));
        }
    }

    @Test
    @Timeout(60)
    void aPasswordIsNotEchoedIfTheOutputIsRedirected(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        var builder =
                new ProcessBuilder(
                        "script",
                        "-qec",
                        "\"$JAVA\" \"$PROGRAM\" >\"$OUTPUT\"; stty -a",
                        "/dev/null");
        builder.environment()
                .putAll(
                        Map.of(
                                "JAVA",
                                System.getProperty("java.home") + "/bin/java",
                                "CLASSPATH",
                                System.getProperty("java.class.path"),
                                "PROGRAM",
                                PasswordProgram.class.getName(),
                                "OUTPUT",
                                output.toString()));
        Process script = builder.redirectErrorStream(true).start();
        try (var keyboard = script.outputWriter(StandardCharsets.UTF_8);
                var screen = script.inputReader(StandardCharsets.UTF_8)) {
            while (!shown.toString().endsWith("Password: ")) {
                int letter = screen.read();
                assertThat(letter).as(shown.toString()).isNotNegative();
                shown.write(letter);
            }
            keyboard.write("hunter2\n");
            keyboard.flush();
            var _ = screen.transferTo(shown);
        } finally {
            script.destroy();
        }

        assertThat(shown.toString()).doesNotContain("hunter2").contains(" echo ");
        assertThat(output).hasContent("hunter2");
    }

    @Test
    void theEndOfTheInputAborts() {
        assertThatThrownBy(() -> typing("").confirm("Sure?"))
                .hasMessage(
                        "Aborted!\nThe input ended before the prompt was answered. A script can answer with options, such as --yes or --confirm; see --help.");
    }
}
