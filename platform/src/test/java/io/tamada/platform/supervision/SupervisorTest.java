package io.tamada.platform.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.os.PosixKill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A shell script in the place of etcd and HAProxy.
@Tag("slow")
final class SupervisorTest {

    private static final Duration WITHIN = Duration.ofSeconds(20);
    private static final Duration ROUND = Duration.ofMillis(50);

    /// It says what it reads, reads again on SIGHUP, and cannot run with an empty configuration.
    private static final String SCRIPT =
            """
            settings=$(cat "$0.conf")
            [ -n "$settings" ] || { echo "no settings"; echo; exit 1; }
            trap 'echo "reloaded $(cat "$0.conf")"' HUP
            trap 'echo stopped; exit 0' TERM
            echo "started $settings"
            while :; do sleep 0.05 & wait; done
            """;

    @TempDir private Path directory = Path.of("");
    private Script script = new Script(Path.of(""));
    private Supervisor supervisor = new Supervisor(script, Path.of("output"), ROUND);

    /// A program as small as one can be: one file of configuration, which it reads again.
    private static final class Script implements SupervisedProgram {

        private final Path file;
        volatile @Nullable String settings = "one";
        volatile @Nullable String whyRestart;

        Script(Path file) {
            this.file = file;
        }

        @Override
        public String name() {
            return "script";
        }

        @Override
        public String executable() {
            return "sh";
        }

        @Override
        public String ownArgument() {
            return file.toString();
        }

        private boolean write() throws IOException {
            String wanted = settings;
            if (wanted == null) {
                throw new IOException("the settings are unknown");
            }
            Path written = Path.of(file + ".conf");
            boolean isNew = !Files.exists(written) || !Files.readString(written).equals(wanted);
            Files.writeString(written, wanted);
            return isNew;
        }

        @Override
        public List<String> prepare() throws IOException {
            boolean _ = write();
            return List.of("/bin/sh", file.toString());
        }

        @Override
        public @Nullable String check(@Nullable SupervisedProcess running) throws IOException {
            String why = whyRestart;
            whyRestart = null;
            if (running != null && write()) {
                running.signal(PosixKill.SIGHUP);
            }
            return why;
        }
    }

    @BeforeEach
    void begin() throws IOException {
        script = new Script(Files.writeString(directory.resolve("script.sh"), SCRIPT));
        supervisor = new Supervisor(script, output(), ROUND);
        supervisor.start();
    }

    @AfterEach
    void end() throws InterruptedException {
        assertThat(supervisor.stopWithTimeout(WITHIN)).isTrue();
        supervisor.close();
    }

    private Path output() {
        return directory.resolve("output");
    }

    private List<String> printed() {
        try {
            return Files.exists(output()) ? Files.readAllLines(output()) : List.of();
        } catch (IOException unreadable) {
            throw new IllegalStateException(unreadable);
        }
    }

    private long pid() throws IOException {
        try (SupervisedProcess process = SupervisedProcess.find(script)) {
            return process == null ? 0 : process.pid();
        }
    }

    private static void await(String what, BooleanSupplier isSo) throws InterruptedException {
        long end = System.nanoTime() + WITHIN.toNanos();
        while (!isSo.getAsBoolean()) {
            assertThat(System.nanoTime() - end).as("waited in vain: " + what).isNegative();
            Thread.sleep(10);
        }
    }

    @Test
    void itRunsWhenItIsWantedReadsNewSettingsAndStops() throws Exception {
        assertThat(supervisor.isRunning()).isFalse();
        supervisor.keepRunning();
        await("a start", () -> printed().contains("started one"));
        script.settings = "two";
        await("a reload", () -> printed().contains("reloaded two"));
        script.whyRestart = "its port has changed";
        await("a new start", () -> printed().contains("started two"));
        assertThat(supervisor.stopWithTimeout(WITHIN)).isTrue();
        assertThat(printed())
                .containsExactly(
                        "started one", "reloaded two", "stopped", "started two", "stopped");
        assertThat(pid()).isZero();
    }

    @Test
    void itOutlivesTheAgentAndTheNextOneGoesOnWithIt() throws Exception {
        supervisor.keepRunning();
        await("a start", () -> printed().contains("started one"));
        long pid = pid();
        supervisor.close();

        supervisor = new Supervisor(script, output(), ROUND);
        supervisor.start();
        assertThat(supervisor.isRunning()).isTrue();
        supervisor.keepRunning();
        script.settings = "two";
        await("a reload", () -> printed().contains("reloaded two"));
        assertThat(pid()).as("the same process").isEqualTo(pid);

        PosixKill.SignalResult _ = PosixKill.signal(pid, PosixKill.SIGKILL);
        await("a new start", () -> printed().contains("started two"));
        assertThat(pid()).isNotIn(0L, pid);
    }

    @Test
    void whatKeepsItFromRunningIsSaidAndTriedAgain() throws Exception {
        script.settings = null;
        supervisor.keepRunning();
        await("why", () -> "the settings are unknown".equals(supervisor.lastError()));
        script.settings = "";
        supervisor.hurry();
        await("its last words", () -> "no settings".equals(supervisor.lastError()));
        await("a second try", () -> printed().stream().filter("no settings"::equals).count() > 1);
        script.settings = "three";
        await("a start", () -> printed().contains("started three"));
        await("no complaint", () -> supervisor.lastError() == null);
    }

    @Test
    void itsOutputDoesNotGrowForEver() throws Exception {
        supervisor.keepRunning();
        await("a start", () -> printed().contains("started one"));
        Files.write(output(), new byte[(16 << 20) + 1]);
        await("an empty file", () -> output().toFile().length() == 0);
        assertThat(directory.resolve("output.1")).hasSize(16 << 20);
    }
}
