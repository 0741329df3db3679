package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.ApplicationMachine;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.MachineLab;
import io.tamada.command.ShellWord;
import io.tamada.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// This machine, on which applications and the containers of a cluster run. It needs root.
final class BenchMachine implements ApplicationMachine, AutoCloseable {

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(8);

    private final Path place = Files.createTempDirectory("tamada-bench");
    private final List<Launched> applications = new ArrayList<>();
    private List<ProcessHandle> frozen = List.of();

    BenchMachine() throws IOException {}

    /// Returns the root of the checkout as a word of the shell.
    static String checkout() {
        return ShellWord.of(Objects.requireNonNull(AgentProgram.launcher().getParent()));
    }

    @Override
    public Path place() {
        return place;
    }

    @Override
    public Launched startOnApplicationMachine(String line) {
        Path log = place.resolve("application" + applications.size() + ".log");
        applications.add(Launched.start(Launched.As.CALLER, place, log, Map.of(), shell(line)));
        return applications.getLast();
    }

    private static List<String> shell(String line) {
        return List.of("bash", "-ec", line);
    }

    String run(String line) {
        return Launched.run(Launched.As.CALLER, place, COMMAND_TIMEOUT, shell(line)).strip();
    }

    /// Waits until the output of `tamada list`, which the line runs, allows a failover.
    void awaitStandbys(String line) {
        var _ =
                Await.until(
                        "two quorum standbys and three voting etcd members",
                        MachineLab.TIMEOUT,
                        () -> {
                            Await.pause(Duration.ofSeconds(1));
                            String list = run(line + " || true");
                            return list.split("Quorum Standby.*streaming", -1).length == 3
                                    && !list.contains("cannot tolerate a node failure");
                        },
                        () -> run(line + " || true"));
    }

    /// Makes a container drop all packets, and freezes it. Its runtime notices nothing.
    ///
    /// @param id a regular expression for a part of the name of the container's control group.
    /// @return the value of [System#nanoTime] just before the container stopped answering.
    long powerOff(String id) {
        List<String> pids =
                run("grep -lsE '%s' /proc/[0-9]*/cgroup | cut -d/ -f3".formatted(id))
                        .lines()
                        .toList();
        frozen =
                pids.stream().flatMap(it -> ProcessHandle.of(Long.parseLong(it)).stream()).toList();
        long oldest = frozen.stream().mapToLong(ProcessHandle::pid).min().orElseThrow();
        long nanos = System.nanoTime();
        run(
                ("nsenter --net --target %d sh -c 'iptables -P INPUT DROP; iptables -P OUTPUT DROP';"
                                + " kill -STOP %s || true")
                        .formatted(oldest, String.join(" ", pids)));
        return nanos;
    }

    /// Kills the container that was powered off, so that its runtime starts it again.
    void powerOn() {
        frozen.forEach(ProcessHandle::destroyForcibly);
        frozen = List.of();
    }

    @Override
    public void close() throws IOException {
        powerOn();
        applications.forEach(Launched::kill);
        DurableFiles.deleteTree(place);
    }
}
