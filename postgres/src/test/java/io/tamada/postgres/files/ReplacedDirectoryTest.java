package io.tamada.postgres.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.TestInstance;
import io.tamada.postgres.files.StateDirectory.Mark;
import io.tamada.postgres.operation.RunningLeftovers;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedDirectoryTest {

    @TempDir private Path root;

    private static void instance(Path data) throws IOException {
        Files.createDirectories(data.resolve("global"));
        Files.writeString(data.resolve("global/pg_control"), "whole");
    }

    @Test
    void anOldDirectoryThatIsPutBackIsKnownAndACopyIsNot() throws IOException {
        InstanceSettings settings = TestInstance.settings(root, "node-a", 5432);
        Path data = settings.dataDirectory();
        StateDirectory state = new StateDirectory(settings.stateDirectory());
        state.create();
        instance(data);
        new ReplacedDirectory(settings, state).moveAsideOrWipe(0);
        state.mark(Mark.CLONE);
        Path aside = Objects.requireNonNull(state.aside()).path();
        assertThat(aside.resolve("global/pg_control")).exists();
        assertThat(ReplacedDirectory.isBack(data, state)).isFalse();

        instance(data);
        assertThat(ReplacedDirectory.isBack(data, state)).as("the copy under way").isFalse();

        Files.move(data, root.resolve("copy"));
        Files.move(aside, data);
        assertThat(ReplacedDirectory.isBack(data, state)).isTrue();
        new ReplacedDirectory(settings, state).forgetLost();
        assertThat(ReplacedDirectory.isBack(data, state))
                .as("before a copy in its place")
                .isFalse();
    }

    @Test
    void whatARewindHasLeftIsNotTakenForWhole() throws IOException {
        InstanceSettings settings = TestInstance.settings(root, "node-a", 5432);
        Path data = settings.dataDirectory();
        StateDirectory state = new StateDirectory(settings.stateDirectory());
        state.create();
        instance(data);
        state.mark(Mark.REWIND);
        new ReplacedDirectory(settings, state).moveAsideOrWipe(0);
        state.mark(Mark.CLONE);
        Files.move(Objects.requireNonNull(state.aside()).path(), data);
        assertThat(ReplacedDirectory.isBack(data, state)).isFalse();
    }

    @Test
    void aUsersProgramThatHasOutlivedItsAgentIsEnded() throws Exception {
        InstanceSettings settings = TestInstance.settings(root, "node-a", 5432);
        Map<String, String> environment = new HashMap<>();
        RunningLeftovers.mark(environment, settings);
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "sleep 1000; true");
        builder.environment().putAll(environment);
        Process ours = builder.start();
        Process other = new ProcessBuilder("sleep", "1000").start();
        try {
            ProcessHandle child = awaitChild(ours);
            RunningLeftovers.end(settings);
            assertThat(ours.waitFor(10, TimeUnit.SECONDS)).isTrue();
            assertThat(child.onExit().get(10, TimeUnit.SECONDS)).isNotNull();
            assertThat(other.isAlive()).isTrue();
        } finally {
            ours.destroyForcibly();
            other.destroyForcibly();
        }
    }

    private static ProcessHandle awaitChild(Process parent) {
        while (true) {
            var child = parent.children().findFirst();
            if (child.isPresent()) {
                return child.get();
            }
            Thread.onSpinWait();
        }
    }
}
