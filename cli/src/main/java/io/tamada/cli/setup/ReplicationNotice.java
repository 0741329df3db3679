package io.tamada.cli.setup;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.SynchronousMode;
import java.util.ArrayList;
import java.util.List;

/// Explains what a cluster's replication mode means for its commits, and how to change the mode.
final class ReplicationNotice {

    private static final String FAST_FAILOVER_RISK =
            """
            Until it learns of the takeover, a former primary that is cut off can still answer reads, and
            accept commits that do not wait for a standby. Those commits are lost.
            """;

    static final String FAST_FAILOVER_QUESTION =
            "Fast failover replaces an unreachable primary in about a second, without waiting for its lease.\n"
                    + FAST_FAILOVER_RISK
                    + "Use fast failover?";

    static final List<String> FAST_FAILOVER_ON =
            ("Fast failover is on. It needs a synchronous standby; `tamada doctor` shows whether it is armed.\n"
                            + FAST_FAILOVER_RISK)
                    .lines()
                    .toList();

    static final String QUESTION =
            """
            With asynchronous replication, a failover can lose the most recent commits.
            Synchronous replication prevents this, but every commit waits for a standby, which adds
            a network round trip. While no standby is available, commits do not wait.
            Use synchronous replication?\
            """;

    private ReplicationNotice() {}

    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> lines(ClusterConfig.SyncSettings synchronous, NodeService service) {
        if (!synchronous.isOn()) {
            return List.of(
                    "Replication is asynchronous, so a failover can lose the most recent commits.",
                    "To use synchronous replication, with which every commit waits for a standby:",
                    "  " + service.command("config edit -s synchronous_mode=true"));
        }
        boolean isQuorum = synchronous.mode() == SynchronousMode.QUORUM;
        List<String> lines = new ArrayList<>();
        if (synchronous.strict()) {
            lines.add(
                    "Replication is synchronous (%sstrict): every commit waits for a standby. Writes block while"
                            .formatted(isQuorum ? "quorum, " : ""));
            lines.add(
                    "no standby is available, so the cluster needs a second node before it accepts any.");
        } else {
            lines.add(
                    "Replication is synchronous%s: every commit waits for a standby, if one is available."
                            .formatted(isQuorum ? " (quorum)" : ""));
        }
        lines.add(
                "To use asynchronous replication, with which a failover can lose the most recent commits:");
        lines.add("  " + service.command("config edit -s synchronous_mode=false"));
        return lines;
    }
}
