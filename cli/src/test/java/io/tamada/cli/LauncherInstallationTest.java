package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `./tamada test` on a simulated machine in a temporary directory. Its `apt-get` and
/// `systemctl` only record their arguments, and the real programs are not on its PATH. Nothing is
/// ever installed there, so the launcher ends with the list of missing programs.
@Timeout(60)
@Tag("slow")
class LauncherInstallationTest {

    private static final String TOOLS =
            "sh cat chmod cut dirname env flock grep mkdir mv readlink rm sed sort tail tee tr xargs echo";
    private static final String OWN_POLICY = "#!/bin/sh\nexit 0\n";
    private static final String UNMARKED_POLICY = "#!/bin/sh\nexit 101\n";

    @TempDir Path machine;

    @BeforeEach
    void makeMachine() throws IOException {
        LauncherFiles.copyTo(machine.resolve("checkout"));
        for (String directory : List.of("bin", "units", "usr/sbin", "run/systemd/system")) {
            Files.createDirectories(machine.resolve(directory));
        }
        for (String tool : TOOLS.split(" ", -1)) {
            fake("bin/" + tool, "exec /usr/bin/" + tool + " \"$@\"");
        }
        fake("bin/id", "echo 0");
        fake("bin/mvn", "exit 1");
        fake("bin/gcc", "exit 1");
        fake("bin/apt-cache", "case $* in *postgresql*) echo 'postgresql-17 - server' ;; esac");
        fake(
                "bin/systemctl",
                """
                for unit; do :; done
                if [ "$1" != show ]; then echo "systemctl $*" >>"$HOME/calls"
                elif [ -e "$HOME/units/$unit" ]; then echo loaded
                else echo not-found
                fi\
                """);
        aptGet("");
    }

    /// @param whileInstalling shell commands that run during `apt-get install`.
    private void aptGet(String whileInstalling) throws IOException {
        fake(
                "bin/apt-get",
                """
                echo "apt-get $*" >>"$HOME/calls"
                case $* in *" install "*)
                    "$HOME/usr/sbin/policy-rc.d"
                    echo "policy $?, needrestart suspended $NEEDRESTART_SUSPEND" >>"$HOME/calls"
                    %s
                esac\
                """
                        .formatted(whileInstalling));
    }

    private void fake(String file, String commands) throws IOException {
        script(file, "#!/bin/sh\n" + commands + "\n");
    }

    private void script(String file, String text) throws IOException {
        Path path = machine.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private String run() throws Exception {
        return run("", "/bin/sh", "-c", "LAUNCHER_PID=$$ exec checkout/tamada test");
    }

    private String runAtTerminal(String typed) throws Exception {
        return run(typed, "/usr/bin/script", "-qc", "checkout/tamada test", "/dev/null");
    }

    private String run(String input, String... command) throws Exception {
        var builder =
                new ProcessBuilder(command).directory(machine.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment()
                .putAll(
                        Map.of(
                                "PATH", machine + "/bin",
                                "HOME", machine.toString(),
                                "TAMADA_SYSTEM_ROOT", machine.toString()));
        Process process = builder.start();
        process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isIn(0, 1, 130, 137);
        return output;
    }

    private String calls() throws IOException {
        Path calls = machine.resolve("calls");
        return Files.exists(calls) ? Files.readString(calls) : "";
    }

    private Path policy() {
        return machine.resolve("usr/sbin/policy-rc.d");
    }

    /// The files below `/usr/sbin` and `/etc`.
    private List<Path> systemFiles() throws IOException {
        try (Stream<Path> all = Files.walk(machine)) {
            return all.filter(Files::isRegularFile)
                    .filter(file ->
                            file.startsWith(machine.resolve("usr/sbin"))
                                    || file.startsWith(machine.resolve("etc")))
                    .toList();
        }
    }

    @Test
    void onlyUnitsThatTheInstallationAddedAreDisabledAndNoneIsStopped() throws Exception {
        fake("usr/lib/postgresql/12/bin/postgres", "echo 'postgres (PostgreSQL) 12.22'");
        for (String unit : List.of("postgresql", "patroni", "etcd")) {
            Files.createFile(machine.resolve("units/" + unit + ".service"));
        }

        run();

        assertThat(calls())
                .contains("--no-remove install postgresql-17 etcd-client haproxy patroni pgbouncer")
                .contains("policy 101, needrestart suspended 1");
        assertThat(calls().lines().filter(line -> line.startsWith("systemctl")))
                .containsExactly(
                        "systemctl --quiet disable haproxy.service",
                        "systemctl --quiet disable pgbouncer.service");
        assertThat(systemFiles()).isEmpty();
    }

    @Test
    void noUnitIsDisabledIfSystemdCannotBeQueried() throws Exception {
        fake("bin/systemctl", "[ $1 != show ] && echo \"systemctl $*\" >>\"$HOME/calls\"");

        run();

        assertThat(calls()).contains(" install ").doesNotContain("systemctl");
    }

    @ParameterizedTest
    @ValueSource(strings = {"usr/lib/postgresql/13/bin", "usr/pgsql-14/bin", "bin"})
    void everySupportedPostgresqlIsRecognized(String directory) throws Exception {
        fake(directory + "/postgres", "echo 'postgres (PostgreSQL) 13.4 (Debian 13.4-1)'");

        assertThat(run()).doesNotContain("PostgreSQL");
        assertThat(calls()).contains(" install ").doesNotContain("postgresql");
    }

    @ParameterizedTest
    @ValueSource(strings = {"usr/local/bin", ".local/bin", "bin"})
    void patroniFromPipIsRecognized(String directory) throws Exception {
        fake(directory + "/patronictl", "");

        run();

        assertThat(calls()).contains(" install ").doesNotContain("patroni");
    }

    @Test
    void atATerminalNothingIsInstalledWithoutConfirmation() throws Exception {
        assertThat(runAtTerminal("\n"))
                .contains("Install with apt-get, as root? [y/N]", "sudo apt-get install");
        assertThat(calls()).isEmpty();

        runAtTerminal("y\n");
        assertThat(calls()).contains(" install ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HUP", "INT", "QUIT", "TERM", "PIPE", "USR1", "ALRM"})
    void thePolicyIsRestoredAfterASignal(String signal) throws Exception {
        script("usr/sbin/policy-rc.d", OWN_POLICY);
        aptGet("kill -" + signal + " $LAUNCHER_PID");

        run();

        assertThat(calls()).contains("policy 101");
        assertThat(systemFiles()).containsExactly(policy());
        assertThat(policy()).hasContent(OWN_POLICY);
    }

    @Test
    void thePolicyIsRestoredAfterSeveralKilledRuns() throws Exception {
        script("usr/sbin/policy-rc.d", OWN_POLICY);
        aptGet("kill -KILL $LAUNCHER_PID");
        run();
        run();
        assertThat(policy()).content().contains("exit 101");

        aptGet("");
        assertThat(run()).contains("after an interrupted installation");

        assertThat(systemFiles()).containsExactly(policy());
        assertThat(policy()).hasContent(OWN_POLICY);
    }

    @Test
    void aPolicyLeftByAnEarlierReleaseIsRemovedEvenIfNothingIsInstalled() throws Exception {
        script("usr/sbin/policy-rc.d", UNMARKED_POLICY);
        script("etc/postgresql-common/createcluster.d/tamada-no-cluster.conf", "");

        runAtTerminal("n\n");

        assertThat(calls()).isEmpty();
        assertThat(systemFiles()).isEmpty();
    }

    @Test
    void thePolicyOfAContainerImageIsKept() throws Exception {
        script("usr/sbin/policy-rc.d", UNMARKED_POLICY);

        run();

        assertThat(systemFiles()).containsExactly(policy());
        assertThat(policy()).hasContent(UNMARKED_POLICY);
    }

    @Test
    void aPolicyWrittenAfterAKilledRunIsKept() throws Exception {
        script("usr/sbin/policy-rc.d", OWN_POLICY);
        aptGet("kill -KILL $LAUNCHER_PID");
        run();
        script("usr/sbin/policy-rc.d", "#!/bin/sh\nexit 104\n");

        aptGet("");
        run();

        assertThat(policy()).content().contains("exit 104");
    }
}
