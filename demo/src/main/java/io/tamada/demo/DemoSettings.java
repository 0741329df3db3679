package io.tamada.demo;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a demo, derived from its command-line options.
///
/// @param disk whether the directory is kept at the end.
/// @param runFor null to run until the user stops the demo.
/// @param killEvery null to kill the leader only on a key press.
/// @param reviveAfter how long a killed node stays down; this should allow for a failover.
/// @param agentCommand the command that runs one agent; the YAML file is appended to it.
/// @param agentAccount the user that starts the agent.
/// @param postgresBin the directory that contains `initdb` and `postgres`.
record DemoSettings(
        int nodes,
        DirectoryPolicy disk,
        @Nullable Duration runFor,
        @Nullable Duration killEvery,
        Duration reviveAfter,
        List<String> agentCommand,
        AgentAccount agentAccount,
        Path postgresBin,
        boolean pooling,
        boolean fastFailover,
        boolean backups,
        boolean clusters) {

    DemoSettings {
        agentCommand = List.copyOf(agentCommand);
    }

    /// The endpoints for dedicated clusters and for a change of the topology require a password.
    boolean hasApiPassword() {
        return clusters || nodes == 1;
    }

    enum DirectoryPolicy {
        REMOVED,
        KEPT
    }

    /// A Tamada agent that is started as root switches to the owner of its data directory. Another
    /// agent command may not do so, and is therefore started as an unprivileged user.
    enum AgentAccount {
        AS_STARTED,
        UNPRIVILEGED
    }
}
