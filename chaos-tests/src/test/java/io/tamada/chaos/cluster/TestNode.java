package io.tamada.chaos.cluster;

import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// One node: an agent, its instance and their files.
public final class TestNode {

    private final String name;
    private final Path directory;
    private AgentProgram program;
    private final NodeGroup group;
    private final int postgresPort = FreePorts.next();
    private final int restPort = FreePorts.next();
    private final int poolerPort = FreePorts.pair();
    private Path dataDirectory;
    private @Nullable Launched agent;

    TestNode(String name, Path directory, AgentProgram program) {
        this.name = name;
        this.directory = directory;
        this.program = program;
        this.dataDirectory = directory.resolve("data");
        this.group = NodeGroup.forNode(name);
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Launched.giveToPostgres(directory);
    }

    void configure(ClusterPlan plan, String scope, TestEtcd etcd) {
        writeConfig(TestNodeConfig.render(this, plan, scope, etcd));
    }

    private void writeConfig(String text) {
        try {
            Files.writeString(configFile(), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Changes the file; the agent is not told.
    public void editConfig(UnaryOperator<String> edit) {
        try {
            String before = Files.readString(configFile());
            String after = edit.apply(before);
            if (after.equals(before)) {
                throw new IllegalStateException("the edit has not changed " + configFile());
            }
            writeConfig(after);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The next start is of another program, on the same file and the same data.
    public void nowRuns(AgentProgram other) {
        program = other;
    }

    public AgentProgram program() {
        return program;
    }

    /// Starts the agent; returns at once.
    public Launched start() {
        Launched started =
                Launched.start(
                        Launched.As.CALLER,
                        directory,
                        directory.resolve("agent.log"),
                        Map.of(),
                        // Into the group with the rights for it, and then without them.
                        group.inside(
                                Launched.as(
                                        program.user(),
                                        Launched.line(program.line(), configFile().toString()))));
        agent = started;
        return started;
    }

    /// As a power failure would: the agent, the guard and every process of the instance at once.
    ///
    /// @return when every process had its signal, on [System#nanoTime()].
    public long killHard() {
        var processes = new ArrayList<>(Processes.ofInstance(dataDirectory()));
        processes.addAll(poolers());
        agent().signal(TestSignal.KILL);
        Processes.killGuard(dataDirectory());
        processes.forEach(TestSignal.KILL::to);
        long signalled = System.nanoTime();
        Processes.killInstance(dataDirectory());
        agent().kill();
        return signalled;
    }

    public void killAgent() {
        agent().kill();
    }

    public void killPostmaster() {
        TestSignal.KILL.to(Processes.postmaster(dataDirectory()));
    }

    /// Waits for another postmaster than `old`. A write sent after it is of the new server: the
    /// old one's backends may outlive it by a moment.
    ///
    /// @return when it was seen, on [System#nanoTime()].
    public long awaitPostmasterOtherThan(long old, Duration timeout) {
        Await.until(
                "another postmaster of " + name,
                timeout,
                () -> {
                    long pid = Processes.postmaster(dataDirectory());
                    return pid != 0 && pid != old;
                },
                () -> "still " + old);
        return System.nanoTime();
    }

    /// SIGTERM, and its end awaited.
    ///
    /// @return the exit code.
    public int stop(Duration timeout) {
        agent().signal(TestSignal.TERM);
        return agent().exitWithin(timeout);
    }

    public boolean isStarted() {
        return agent != null;
    }

    public Launched agent() {
        if (agent == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return agent;
    }

    /// The last lines of everything its agents have said.
    String agentTail(int lines) {
        return agent == null ? "" : agent.tail(lines);
    }

    /// Ends whatever is left; for the end of a test.
    void destroy() {
        group.thaw();
        if (agent != null) {
            agent.signal(TestSignal.KILL);
        }
        Processes.killInstance(dataDirectory());
        if (agent != null) {
            agent.kill();
        }
        Processes.killGuard(dataDirectory());
        Processes.killInstance(dataDirectory());
        Await.until(
                "the end of the poolers",
                Duration.ofSeconds(10),
                () -> {
                    poolers().forEach(TestSignal.KILL::to);
                    return poolers().isEmpty();
                },
                () -> poolers().toString());
        group.close();
    }

    public Rest.RestResponse rest(String path) {
        return Rest.query(restPort, path);
    }

    /// Returns the field `fast_failover` of `/cluster`.
    public JsonNode fastFailover() {
        Rest.RestResponse response = rest("/cluster");
        return response.status() == 200
                ? response.json().path("fast_failover")
                : MissingNode.getInstance();
    }

    public String name() {
        return name;
    }

    public int postgresPort() {
        return postgresPort;
    }

    public int poolerPort() {
        return poolerPort;
    }

    private List<Long> poolers() {
        return Processes.withArgument(dataDirectory + ".tamada/pooler/");
    }

    public int restPort() {
        return restPort;
    }

    public Path directory() {
        return directory;
    }

    public Path dataDirectory() {
        return dataDirectory;
    }

    /// Another place for the data; for a node that was never started.
    public void placeDataIn(Path other) {
        String before = "data_dir: " + dataDirectory;
        editConfig(text -> text.replace(before, "data_dir: " + other));
        dataDirectory = other;
    }

    /// Another version of PostgreSQL; for a node that was never started.
    void placeProgramsIn(Path directory) {
        if (!directory.equals(TestBinaries.POSTGRES)) {
            editConfig(
                    text -> text.replace(TestBinaries.POSTGRES.toString(), directory.toString()));
        }
    }

    /// Every process of the node, the agent's and the instance's.
    public NodeGroup group() {
        return group;
    }

    public Path configFile() {
        return directory.resolve("agent.yml");
    }

    @Override
    public String toString() {
        return name;
    }

    /// Sends a signal to the agent, the poolers and the server. After `STOP`, the node is
    /// unreachable and resets no connection.
    public void signalAll(TestSignal signal) {
        List<Long> processes = new ArrayList<>(Processes.ofInstance(dataDirectory()));
        processes.addAll(poolers());
        agent().signal(signal);
        processes.forEach(signal::to);
    }
}
