package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Launched;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's provisioner for machines against mocks of `ssh`, `systemctl` and `setup`.
class ManualProvisionerTest {

    private static final String STATE = "var/lib/postgresql/tamada/main.tamada/node";

    @TempDir private Path machine = Path.of("/nonexistent");

    private void install(String name, String text) throws IOException {
        Path file = Files.writeString(machine.resolve(name), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private void installAll() throws IOException {
        String page =
                Files.readString(
                        AgentProgram.launcher().resolveSibling("docs/how-to/grow-and-shrink.md"));
        int start = page.indexOf("   #!/bin/sh");
        install(
                "provisioner",
                page.substring(start, page.indexOf("   ```", start))
                        .indent(-3)
                        .replaceAll("/(etc|var)/", machine + "/$1/"));
        install("ssh", "#!/bin/sh\nexec sh -e\n");
        install("systemctl", "#!/bin/sh\necho \"$*\" >>calls\n");
        install(
                "setup",
                "#!/bin/sh\necho setup >>calls\nmkdir -p etc/tamada %s\n: >etc/tamada/tamada.yml\n"
                        .formatted(STATE));
    }

    /// Returns what the call has done on the machine.
    private List<String> call(String verb) throws IOException {
        Path calls = Files.writeString(machine.resolve("calls"), "");
        Launched script =
                Launched.start(
                        Launched.As.CALLER,
                        machine,
                        machine.resolve("provisioner.log"),
                        Map.of(
                                "PATH", machine + ":" + System.getenv("PATH"),
                                "TAMADA_CLUSTER", "main",
                                "TAMADA_JOIN_COMMAND", "setup"),
                        List.of("sh", "provisioner", verb, "db2"));
        assertThat(script.exitWithin(Duration.ofSeconds(30))).as(script.output()).isZero();
        return Files.readAllLines(calls);
    }

    @Test
    void aNodeCanBeAddedAgainAfterARollbackAndAfterAShrink() throws IOException {
        installAll();
        assertThat(call("add")).endsWith("setup");

        Path leave = Files.createFile(machine.resolve(STATE).resolve("leave"));
        assertThat(call("stop")).containsExactly("disable --now tamada");
        assertThat(call("add")).containsExactly("enable --now tamada");
        assertThat(leave).doesNotExist();

        assertThat(call("remove")).containsExactly("disable --now tamada");
        assertThat(machine.resolve(STATE)).doesNotExist();
        assertThat(call("add")).endsWith("setup");
    }
}
