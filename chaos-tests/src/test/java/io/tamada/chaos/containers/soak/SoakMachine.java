package io.tamada.chaos.containers.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.containers.BareMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A machine with systemd and a fixed address, whose commands go into the transcript.
final class SoakMachine {

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(15);

    record ShellResult(int exitCode, String output) {
        boolean succeeded() {
            return exitCode == 0;
        }
    }

    final String name;
    final String address;
    final BareMachine bare;
    private final String network;
    private final SoakLog log;

    SoakMachine(String name, String network, String address, BareMachine bare, SoakLog log) {
        this.network = network;
        this.name = name;
        this.address = address;
        this.bare = bare;
        this.log = log;
    }

    Launched start(String command) {
        return docker("exec", bare.containerName(), "sh", "-c", command);
    }

    /// Runs a command without a record in the transcript.
    ShellResult look(String command) {
        return finish(start(command));
    }

    ShellResult attempt(String command) {
        return record(command, start(command));
    }

    /// Waits for a command, and adds it to the transcript.
    ShellResult record(String command, Launched process) {
        ShellResult result = finish(process);
        log.note("%s$ %s [exit %d]\n%s".formatted(name, command, result.exitCode, result.output));
        return result;
    }

    String run(String command) {
        ShellResult result = attempt(command);
        assertThat(result.exitCode).as("%s$ %s\n%s", name, command, result.output).isZero();
        return result.output;
    }

    /// Runs a statement as the superuser, over the socket.
    ShellResult sql(String statement) {
        return look("cd /; runuser -u postgres -- psql -XAtqc \"%s\"".formatted(statement));
    }

    boolean isPrimary() {
        return sql("SELECT pg_is_in_recovery()").output.strip().equals("f");
    }

    /// The machine leaves the network first, so that no peer learns that its connections are gone.
    void losePower() {
        String container = bare.containerName();
        require(docker("network", "disconnect", network, container));
        require(docker("kill", container));
        require(docker("network", "connect", "--ip", address, network, container));
    }

    void shutDown() {
        require(docker("kill", "--signal=RTMIN+4", bare.containerName()));
        require(docker("wait", bare.containerName()));
    }

    void powerOn() {
        require(docker("start", bare.containerName()));
        bare.await("systemctl is-active dbus.socket", "^active");
    }

    /// Saves the logs next to the transcript.
    void saveLogs() {
        log.append(name + ".journal", look("journalctl --merge --output short-precise").output);
    }

    private void require(Launched process) {
        ShellResult result = finish(process);
        assertThat(result.exitCode).as(result.output).isZero();
    }

    private Launched docker(String... arguments) {
        try {
            List<String> line = new ArrayList<>(List.of(arguments));
            line.addFirst("docker");
            Path output = Files.createTempFile(log.directory(), "command", ".out");
            return Launched.start(Launched.As.CALLER, log.directory(), output, Map.of(), line);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static ShellResult finish(Launched process) {
        var result = new ShellResult(process.exitWithin(COMMAND_TIMEOUT), process.output());
        try {
            Files.delete(process.log());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return result;
    }

    @Override
    public String toString() {
        return name;
    }
}
