package io.tamada.agent.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.PosixKill;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A container's first process, with scripts in the place of the agent. Under root it becomes the
/// user `postgres`, as it does in an image.
@Timeout(60)
class InitTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// Below /tmp itself: JUnit's directories are closed to other users.
    private Path place = Path.of("");

    private @Nullable Process init;

    @BeforeEach
    void openPlace() throws IOException {
        place = Files.createTempDirectory("tamada-init");
        Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @AfterEach
    void cleanUp() throws Exception {
        if (init != null && init.isAlive()) {
            for (ProcessHandle child : init.descendants().toList()) {
                boolean _ = child.destroyForcibly();
            }
            init.destroyForcibly().waitFor();
        }
        DurableFiles.deleteTree(place);
    }

    private Process init() {
        return Objects.requireNonNull(init, "not started");
    }

    private void start(String agent) throws IOException {
        Path program = GuardBinary.ofThisInstallation().file();
        assumeTrue(program != null, "the C programs are built by Maven");
        List<String> command = new ArrayList<>();
        command.add(Objects.requireNonNull(program).resolveSibling("tamada-init").toString());
        command.add("--own=" + place.resolve("home"));
        command.addAll(List.of("sh", "-c", agent));
        Files.createDirectories(place.resolve("home"));
        init =
                new ProcessBuilder(command)
                        .directory(place.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(place.resolve("output").toFile())
                        .start();
    }

    private int exitCode() throws InterruptedException {
        assertThat(init().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return init().exitValue();
    }

    private String read(String file) {
        try {
            return Files.readString(place.resolve(file), StandardCharsets.UTF_8);
        } catch (java.nio.file.NoSuchFileException notYet) {
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            Thread.sleep(10);
        }
    }

    private long lines(String file) {
        return read(file).lines().count();
    }

    @Test
    void whatTheAgentSaysByItsExitCodeIsWhatTheContainerSays() throws Exception {
        start("exit 2");
        assertThat(exitCode()).isEqualTo(2);
        start("exit 0");
        assertThat(exitCode()).isZero();
    }

    @Test
    void aSignalReachesTheAgentWhichEndsInItsOwnTime() throws Exception {
        start(
                "trap 'echo stopping > home/told; exit 7' TERM; echo > home/up; while :; do sleep 0.05; done");
        await(() -> lines("home/up") == 1);
        init().destroy();
        assertThat(exitCode()).isEqualTo(7);
        assertThat(read("home/told")).isEqualTo("stopping\n");
    }

    @Test
    void anAgentThatDiesIsStartedAnewWhileItsServerLivesOn() throws Exception {
        start(
                """
                echo $$ >> home/agents
                if [ ! -e home/server ]; then setsid env --default-signal=INT sleep 1000 & echo $! > home/server; fi
                while :; do sleep 0.05; done\
                """);
        await(() -> lines("home/agents") == 1 && lines("home/server") == 1);
        long server = Long.parseLong(read("home/server").strip());
        GuardedNode.signal(Long.parseLong(read("home/agents").strip()), PosixKill.SIGKILL);
        await(() -> lines("home/agents") == 2);
        ProcessHandle living = ProcessHandle.of(server).orElseThrow();
        assertThat(living.isAlive()).isTrue();
        assertThat(living.parent()).as("it is ours now").contains(init().toHandle());
        assertThat(read("output")).contains("exited with signal 9; restarting it in 100 ms");

        init().destroy();
        assertThat(exitCode()).as("the shell dies of SIGTERM").isEqualTo(128 + 15);
        assertThat(living.isAlive()).as("a server without an agent is ended in order").isFalse();
    }

    @Test
    void orphansLeaveNoZombies() throws Exception {
        start("for i in 1 2 3 4 5; do (setsid sh -c 'exit 3' &); done; echo > home/up; sleep 1000");
        await(() -> lines("home/up") == 1);
        await(() -> init().children().count() == 1);
        assertThat(init().isAlive()).isTrue();
    }

    @Test
    void theAgentInheritsNoneOfItsProtection() throws Exception {
        String tell =
                "grep -E '^Sig(Blk|Ign)' /proc/self/status; cat /proc/self/oom_score_adj; nice";
        start(tell);
        assertThat(exitCode()).isZero();
        Process without = new ProcessBuilder("sh", "-c", tell).start();
        assertThat(read("output"))
                .isEqualTo(
                        new String(
                                without.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    @Test
    void startedByRootItTakesTheVolumeOverAndGivesUpItsRights() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root has rights to give");
        Files.createDirectories(place.resolve("home/old"));
        Files.writeString(place.resolve("home/old/file"), "");
        start("id -un; stat -c %U home home/old home/old/file; echo $HOME");
        assertThat(exitCode()).isZero();
        assertThat(read("output").lines().toList())
                .startsWith("postgres", "postgres", "postgres", "postgres")
                .last()
                .isNotEqualTo("/root");
    }

    @Test
    void aProgramThatIsNotThereEndsTheContainer() throws Exception {
        start("exec ./missing");
        assertThat(exitCode()).isEqualTo(127);
        assertThat(read("output")).contains("missing");
    }
}
