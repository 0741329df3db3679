package io.tamada.demo;

import io.tamada.command.cluster.ReportedCluster;
import io.tamada.config.NodeDirectory;
import io.tamada.node.DepartureFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One node of the demo, which consists of an agent and its PostgreSQL and may be down.
final class DemoNode {

    private static final int KILLED = 128 + 9;
    private static final int TERMINATED = 128 + 15;
    private static final int INTERRUPTED = 128 + 2;
    private static final int KILL_SECONDS = 30;
    private static final Duration AGENT_SEEN_TO_END = Duration.ofSeconds(2);

    private final String name;
    private final int postgresPort;
    private final int restPort;
    private final Path root;
    private final Path log;
    private final DemoAccount account;
    private final List<String> command;
    private @Nullable DemoProcess agent;
    private long downSinceNanos;
    private boolean down;

    DemoNode(
            String name,
            int postgresPort,
            int restPort,
            DemoDirectory directory,
            DemoAccount account,
            List<String> agentCommand) {
        this.name = name;
        this.postgresPort = postgresPort;
        this.restPort = restPort;
        this.root = directory.root();
        this.log = directory.log(name);
        this.account = account;
        this.command = new ArrayList<>(agentCommand);
        command.add(root.resolve(name + ".yml").toString());
    }

    String name() {
        return name;
    }

    int postgresPort() {
        return postgresPort;
    }

    int restPort() {
        return restPort;
    }

    void start() throws DemoFailure {
        agent = DemoProcess.start(name, account, root.resolve(name), log, command);
        down = false;
    }

    /// Returns whether the agent has exited since the last check, and if so marks the node as down.
    ///
    /// An exit that a signal caused is taken to be intentional. If the agent exits with an error of
    /// its own, the demo fails.
    ///
    /// @throws DemoFailure if the agent exited with an error.
    boolean markDown() throws DemoFailure {
        if (down || agent == null || agent.isRunning() || hasLeft()) {
            return false;
        }
        int code = agent.exitCode();
        if (code != 0 && code != KILLED && code != TERMINATED && code != INTERRUPTED) {
            throw agent.failure();
        }
        leave();
        return true;
    }

    /// Whether the node has been removed from the cluster. Its agent then refuses to start.
    boolean hasLeft() {
        Path state = NodeDirectory.of(root.resolve(name).resolve("data")).path();
        return new DepartureFiles(state).whyNotStart() != null;
    }

    boolean isDown() {
        return down;
    }

    boolean isDownFor(Duration time) {
        return down && System.nanoTime() - downSinceNanos >= time.toNanos();
    }

    /// Kills the agent and all processes of its PostgreSQL immediately.
    void kill() throws DemoFailure {
        try {
            Process script =
                    new ProcessBuilder("sh", root.resolve("kill").toString(), name)
                            .redirectErrorStream(true)
                            .redirectOutput(
                                    ProcessBuilder.Redirect.appendTo(
                                            root.resolve("log").resolve("kill.log").toFile()))
                            .start();
            if (!script.waitFor(KILL_SECONDS, TimeUnit.SECONDS) || script.exitValue() != 0) {
                script.destroyForcibly();
                throw notEnded();
            }
            if (agent != null && !agent.endedWithin(AGENT_SEEN_TO_END)) {
                throw notEnded();
            }
        } catch (IOException impossible) {
            throw new DemoFailure("cannot run sh: " + impossible.getMessage(), impossible);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        leave();
    }

    private DemoFailure notEnded() {
        return new DemoFailure(name + " could not be killed; see " + root.resolve("log/kill.log"));
    }

    void terminate() {
        if (agent != null) {
            agent.terminate();
        }
    }

    boolean hasEnded() {
        return agent == null || !agent.isRunning();
    }

    void awaitEnd(Duration timeout) {
        if (agent != null) {
            agent.endedWithin(timeout);
        }
    }

    MembersTable.MemberLine row(@Nullable ReportedCluster cluster, Duration reviveAfter) {
        ReportedCluster.ReportedMember seen = null;
        if (cluster != null) {
            for (ReportedCluster.ReportedMember member : cluster.members()) {
                if (member.name().equals(name)) {
                    seen = member;
                }
            }
        }
        return new MembersTable.MemberLine(
                name, postgresPort, restPort, seen, absence(reviveAfter));
    }

    private @Nullable String absence(Duration reviveAfter) {
        if (!down) {
            return null;
        }
        long left = reviveAfter.toNanos() - (System.nanoTime() - downSinceNanos);
        return "killed, restarts in " + Math.max(0, Math.ceilDiv(left, 1_000_000_000L)) + " s";
    }

    private void leave() {
        if (!down) {
            down = true;
            downSinceNanos = System.nanoTime();
        }
    }
}
