package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartLogTest {

    @TempDir Path root;

    @Test
    void reportsTheWarningsAndErrorsOfThisStartOnce() throws IOException {
        Path log = Files.writeString(root.resolve("patroni.log"), "ERROR: of an earlier run\n");
        Path output = root.resolve("start.log");
        StartLog start = new StartLog(null, List.of(log, output));
        Files.writeString(
                log,
                """
                2026-01-02 03:04:05,678 INFO: routine
                2026-01-02 03:04:06,678 WARNING: no space left
                2026-01-02 03:04:07,678 ERROR: unexpected INFO file
                \tat a.stack.Frame
                2026-01-02 03:04:08,678 WARNING: no space left
                """,
                StandardOpenOption.APPEND);
        Files.writeString(output, "a reason without a level\n");

        assertThat(start.report().lines())
                .containsExactly(
                        "The latest warnings and errors of the agent:",
                        "  2026-01-02 03:04:07,678 ERROR: unexpected INFO file",
                        "  2026-01-02 03:04:08,678 WARNING: no space left",
                        "  a reason without a level",
                        "Full log: " + log + " and " + output);
    }

    @Test
    void aLineThatIsCutOffInALongLogIsNotAnError() throws IOException {
        Path log = root.resolve("patroni.log");
        StartLog start = new StartLog(null, List.of(log));
        Files.writeString(log, "INFO: " + "x".repeat(300_000) + "\nERROR: no space left\n");

        assertThat(start.report().lines())
                .containsExactly(
                        "The latest warnings and errors of the agent:",
                        "  ERROR: no space left",
                        "Full log: " + log);
    }

    @Test
    void saysSoIfNothingWasLogged() throws IOException {
        Path log = root.resolve("patroni.log");

        assertThat(new StartLog(null, List.of(log)).report())
                .isEqualTo("The agent has logged no warnings or errors.\nFull log: " + log);
    }
}
