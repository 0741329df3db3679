package io.tamada.chaos.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A cgroup of version 1 or 2 that limits memory as a container does, and allows no swap.
final class MemoryLimit implements AutoCloseable {

    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    private final boolean isVersion1 = Files.exists(ROOT.resolve("memory/memory.limit_in_bytes"));
    private final Path directory =
            ROOT.resolve(isVersion1 ? "memory" : "")
                    .resolve("tamada-test-memory-" + ProcessHandle.current().pid());

    /// Skips the test if this user cannot create such a group.
    MemoryLimit(long bytes) throws IOException {
        Path limit = directory.resolve(isVersion1 ? "memory.limit_in_bytes" : "memory.max");
        boolean isUsable = directory.toFile().mkdir() && Files.exists(limit);
        if (!isUsable) {
            Files.deleteIfExists(directory);
        }
        assumeTrue(isUsable, "no writable memory controller");
        Files.writeString(limit, Long.toString(bytes));
        Path swap =
                directory.resolve(isVersion1 ? "memory.memsw.limit_in_bytes" : "memory.swap.max");
        if (Files.exists(swap)) {
            Files.writeString(swap, Long.toString(isVersion1 ? bytes : 0));
        }
    }

    /// Returns a command that moves a shell into the group.
    String enter() {
        return "echo $$ >" + directory.resolve("cgroup.procs");
    }

    /// Returns how many processes the kernel has killed for lack of memory.
    long kills() throws IOException {
        return Files.readAllLines(
                        directory.resolve(isVersion1 ? "memory.oom_control" : "memory.events"))
                .stream()
                .filter(line -> line.startsWith("oom_kill "))
                .mapToLong(line -> Long.parseLong(line.substring("oom_kill ".length())))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        Await.until(
                "the removal of the cgroup",
                Duration.ofSeconds(30),
                () -> {
                    processes().forEach(pid -> TestSignal.KILL.to(Long.parseLong(pid)));
                    return directory.toFile().delete();
                },
                () -> processes() + " are in it");
    }

    private List<String> processes() {
        try {
            return Files.readAllLines(directory.resolve("cgroup.procs"));
        } catch (IOException removed) {
            return List.of();
        }
    }
}
