package io.tamada.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class KillScriptTest {

    private static final int KILLED = 128 + 9;

    @TempDir private Path directory = Path.of("/nonexistent");

    @Test
    void everythingThatWorksInTheNodesDirectoryEndsAndNothingElse() throws Exception {
        Path data = Files.createDirectories(directory.resolve("node1/data"));
        Files.createDirectories(directory.resolve("node10"));
        for (String node : List.of("node1", "node10")) {
            Files.createFile(directory.resolve(node + ".yml"));
        }
        Files.writeString(directory.resolve("leader"), "node1\n");
        Path script =
                Files.writeString(directory.resolve("kill"), new KillScript(directory).render());
        Process agent = sleeping(directory.resolve("node1"));
        Process postgres = sleeping(data);
        Process other = sleeping(directory.resolve("node10"));
        Process onlooker = shell(data);
        try {
            assertThat(run(script, "leader")).isZero();

            assertThat(agent.waitFor(5, TimeUnit.SECONDS)).isTrue();
            assertThat(agent.exitValue()).isEqualTo(KILLED);
            assertThat(postgres.waitFor(5, TimeUnit.SECONDS)).isTrue();
            assertThat(other.isAlive()).as("another node").isTrue();
            assertThat(onlooker.isAlive()).as("somebody's shell").isTrue();
            assertThat(run(script, "leader")).as("once more, nothing to do").isZero();
            assertThat(run(script, "node7")).as("no such node").isEqualTo(2);
            assertThat(run(script)).as("no argument").isNotZero();
        } finally {
            for (Process process : List.of(agent, postgres, other, onlooker)) {
                process.destroyForcibly();
            }
        }
    }

    /// Where root lacks the right to look into the processes of others, and the agent has begun as
    /// root itself, which closes it to its new user.
    @Test
    void rootInAContainerEndsWhatItMayNotLookInto() throws Exception {
        assumeThat(System.getProperty("user.name")).isEqualTo("root");
        DemoAccount owner = DemoAccount.current();
        for (String node : List.of("node1", "node2")) {
            owner.own(Files.createDirectories(directory.resolve(node)));
            Files.createFile(directory.resolve(node + ".yml"));
        }
        Path script =
                Files.writeString(directory.resolve("kill"), new KillScript(directory).render());
        owner.own(directory);
        List<Process> all = new ArrayList<>();
        try {
            for (String node : List.of("node1", "node2")) {
                var command = new ArrayList<>(owner.prefix());
                command.addAll(List.of("sleep", "60"));
                all.add(
                        new ProcessBuilder(command)
                                .directory(directory.resolve(node).toFile())
                                .start());
                // Perl changes its user and stays the program that it is.
                all.add(
                        new ProcessBuilder(
                                        "perl",
                                        "-e",
                                        "my $u = getpwnam('postgres'); ($<, $>) = ($u, $u); print qq(x); close STDOUT; sleep 60",
                                        directory.resolve(node + ".yml").toString())
                                .directory(directory.resolve(node).toFile())
                                .start());
                assertThat(all.getLast().getInputStream().readAllBytes()).hasSize(1);
            }
            assertThat(run(List.of("setpriv", "--bounding-set=-sys_ptrace"), script, "node1"))
                    .isZero();
            assertThat(all).extracting(Process::isAlive).containsExactly(false, false, true, true);
        } finally {
            all.forEach(Process::destroyForcibly);
        }
    }

    private static Process sleeping(Path where) throws IOException {
        return new ProcessBuilder("setsid", "sleep", "60").directory(where.toFile()).start();
    }

    /// Waits for its input, as one at a prompt does.
    private static Process shell(Path where) throws IOException {
        return new ProcessBuilder("sh", "-c", "read line").directory(where.toFile()).start();
    }

    private static int run(Path script, String... arguments)
            throws IOException, InterruptedException {
        return run(List.of(), script, arguments);
    }

    private static int run(List<String> prefix, Path script, String... arguments)
            throws IOException, InterruptedException {
        var command = new ArrayList<>(prefix);
        command.addAll(List.of("sh", script.toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).as(output).isTrue();
        return process.exitValue();
    }
}
