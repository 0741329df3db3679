package io.tamada.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatroniEnvironmentTest {

    private static final List<String> HOMES = List.of("/var/lib/postgresql");

    @TempDir Path directory;

    private static PatroniService patroni(boolean isRunning, String... assignments) {
        TreeMap<String, String> variables = new TreeMap<>();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            variables.put(parts[0], parts[1]);
        }
        return new PatroniService("patroni", isRunning, variables);
    }

    @Test
    void everyVariableIsKeptExceptThoseOfTheProcessItself() {
        PatroniService patroni =
                patroni(
                        true,
                        "PATRONI_NAME=db1",
                        "WALG_S3_PREFIX=s3://wal",
                        "AWS_SECRET_ACCESS_KEY=key",
                        "PGBACKREST_STANZA=main",
                        "OUR_OWN_TOOL=1",
                        "https_proxy=http://proxy",
                        "PATH=/opt/wal-g:/usr/bin",
                        "HOME=/var/lib/postgresql",
                        "INVOCATION_ID=1",
                        "NOTIFY_SOCKET=/run/notify",
                        "SUDO_USER=alice",
                        "BASH_FUNC_which%%=() { :; }");

        assertThat(PatroniEnvironment.forAgent(patroni, Map.of(), HOMES))
                .containsOnlyKeys(
                        "PATRONI_NAME",
                        "WALG_S3_PREFIX",
                        "AWS_SECRET_ACCESS_KEY",
                        "PGBACKREST_STANZA",
                        "OUR_OWN_TOOL",
                        "https_proxy",
                        "PATH");
        assertThat(PatroniEnvironment.notPassedOn(patroni)).isEmpty();
    }

    @Test
    void variablesThatPostgresqlWillNotReceiveAreNamed() {
        assertThat(
                        PatroniEnvironment.notPassedOn(
                                patroni(true, "PGHOST=/run", "_JAVA_OPTIONS=-Xmx9g", "TZ=UTC")))
                .containsExactly("PGHOST", "_JAVA_OPTIONS");
    }

    @Test
    void aLaterRunLosesNoVariable() {
        Map<String, String> earlier = Map.of("PATRONI_NAME", "db1", "ADDED_BY_HAND", "1");

        assertThat(PatroniEnvironment.forAgent(patroni(false, "TZ=UTC"), earlier, HOMES))
                .isEqualTo(earlier);
        assertThat(PatroniEnvironment.forAgent(patroni(true, "TZ=UTC"), earlier, HOMES))
                .containsOnlyKeys("TZ", "ADDED_BY_HAND");
    }

    @Test
    void aFileIsReadAsSystemdReadsIt() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("env"),
                        """
                        # A=no
                        B = "two words \\"quoted\\""
                        C='it'\\''s'
                        export D=plain$ it's\s
                        EMPTY=
                        KEY="first
                        INSIDE=second"
                        LONG=one\\
                        two
                        """);

        assertThat(EnvironmentFile.read(file))
                .isEqualTo(
                        Map.of(
                                "B", "two words \"quoted\"",
                                "C", "it's",
                                "D", "plain$ it's",
                                "EMPTY", "",
                                "KEY", "first\nINSIDE=second",
                                "LONG", "onetwo"));
    }

    @Test
    void aWrittenValueIsReadBackUnchangedAndIsOnlyTextToAShell() throws IOException {
        Map<String, String> variables =
                Map.of("A", "it's \"$HOME\" `id` \\ \\\nB=x ", "C", " $(id) \\n #\n", "D", "");
        Path file = Files.writeString(directory.resolve("env"), EnvironmentFile.text(variables));

        assertThat(EnvironmentFile.read(file)).isEqualTo(variables);
        assertThat(file).content().doesNotContain("'\\''");
        assertThat(
                        ShortCommand.run(
                                List.of(
                                        "sh",
                                        "-c",
                                        ". \"$0\"; printf '%s|%s' \"$A\" \"$C\"",
                                        file.toString()),
                                ""))
                .isEqualTo(variables.get("A") + "|" + variables.get("C"));
    }
}
