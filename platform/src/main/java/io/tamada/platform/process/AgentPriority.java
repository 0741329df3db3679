package io.tamada.platform.process;

import io.tamada.platform.os.PosixPriority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Gives the agent, the guard and the supervised programs precedence over PostgreSQL and its tools,
/// so that busy queries cannot delay the renewal of the lease.
///
/// If it may, the agent raises its own priority, and PostgreSQL keeps the original one. Otherwise
/// the agent lowers that of PostgreSQL, but only in a container, where nice values have no effect
/// on the share that other programs get.
public final class AgentPriority {

    /// A difference of ten nice values gives a thread about nine times the processor time.
    private static final int DISTANCE = 10;

    private static final int HIGHEST = -20;

    /// @param sessions is null if PostgreSQL is lowered instead.
    private record Precedence(@Nullable SessionPriority sessions) {}

    /// This field is static because the priority is a property of the whole process. It is null in
    /// a command, and in an agent that has no precedence.
    private static final AtomicReference<@Nullable Precedence> PRECEDENCE = new AtomicReference<>();

    private AgentPriority() {}

    /// Must be called once, before the process drops its privileges.
    ///
    /// @param isContainer whether the process is known to run in a container.
    public static void claim(boolean isContainer) {
        long self = ProcessHandle.current().pid();
        try {
            int nice = Math.max(HIGHEST, PosixPriority.nice(self) - DISTANCE);
            if (PosixPriority.setForAllThreads(nice)) {
                PRECEDENCE.set(new Precedence(new SessionPriority(nice)));
                share(self);
            } else if (isContainer || hasMarksOfContainer()) {
                PRECEDENCE.set(new Precedence(null));
            }
        } catch (IOException _) {
            // The agent can run without precedence, and `tamada doctor` reports that.
        }
    }

    private static boolean hasMarksOfContainer() {
        return System.getenv("KUBERNETES_SERVICE_HOST") != null
                || Files.exists(Path.of("/.dockerenv"))
                || Files.exists(Path.of("/run/.containerenv"));
    }

    /// Gives the agent's priority to a process that runs in its own session.
    public static void share(long pid) {
        Precedence precedence = PRECEDENCE.get();
        SessionPriority sessions = precedence == null ? null : precedence.sessions();
        try {
            if (sessions != null) {
                sessions.raise(pid);
            }
        } catch (IOException failure) {
            LoggerFactory.getLogger(AgentPriority.class)
                    .warn(
                            "The priority of process {} cannot be raised: {}",
                            pid,
                            failure.getMessage());
        }
    }

    /// Returns a command line that runs the command in its own session, below the agent.
    public static List<String> inLowerSession(List<String> command) {
        List<String> line = new ArrayList<>(List.of("setsid"));
        if (PRECEDENCE.get() != null) {
            line.addAll(List.of("nice", "-n", Integer.toString(DISTANCE)));
        }
        line.addAll(command);
        return line;
    }

    /// Takes the agent's protection from the OOM killer away from a tool that it has just started.
    /// The kernel would otherwise kill a backend when the tool exhausts the memory.
    static Process unprotected(Process tool) {
        Path score = Path.of("/proc", Long.toString(tool.pid()), "oom_score_adj");
        try {
            if (Files.readString(score).startsWith("-")) {
                Files.writeString(score, "0");
            }
        } catch (IOException _) {
            // The tool has already exited.
        }
        return tool;
    }

    /// Returns whether [#inLowerSession] runs a program of this name before the command.
    public static boolean isLauncher(String name) {
        return name.equals("setsid") || name.equals("nice");
    }

    /// Returns why the agent competes with PostgreSQL as an equal, or null if it has precedence.
    public static @Nullable String whyNoPrecedence() {
        Precedence precedence = PRECEDENCE.get();
        if (precedence == null) {
            return "the agent may not raise its priority";
        }
        try {
            return precedence.sessions() != null && SessionPriority.isOrdinary()
                    ? "the agent's session has an ordinary priority"
                    : null;
        } catch (IOException failure) {
            return "the priority of the agent's session cannot be read";
        }
    }
}
