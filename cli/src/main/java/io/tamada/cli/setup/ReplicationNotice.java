package io.tamada.cli.setup;

import io.tamada.config.NewCluster;
import java.util.List;

/// Explains what a cluster's replication mode means for its commits, and how to change the mode.
final class ReplicationNotice {

    static final String QUESTION =
            """
            With asynchronous replication, a failover can lose the most recent commits.
            Synchronous replication prevents this, but every commit waits for a standby, which adds
            a network round trip. While no standby is available, commits do not wait.
            Use synchronous replication?\
            """;

    private ReplicationNotice() {}

    static List<String> lines(NewCluster.SyncPreset mode, NodeService service) {
        String disable = "  " + service.command("edit-config -s synchronous_mode=false");
        String toAsynchronous =
                "To use asynchronous replication, with which a failover can lose the most recent commits:";
        return switch (mode) {
            case OFF ->
                    List.of(
                            "Replication is asynchronous, so a failover can lose the most recent commits.",
                            "To use synchronous replication, with which every commit waits for a standby:",
                            "  " + service.command("edit-config -s synchronous_mode=true"));
            case ON, QUORUM ->
                    List.of(
                            "Replication is synchronous%s: every commit waits for a standby, if one is available."
                                    .formatted(
                                            mode == NewCluster.SyncPreset.QUORUM
                                                    ? " (quorum)"
                                                    : ""),
                            toAsynchronous,
                            disable);
            case STRICT ->
                    List.of(
                            "Replication is synchronous (strict): every commit waits for a standby. Writes block while",
                            "no standby is available, so the cluster needs a second node before it accepts any.",
                            toAsynchronous,
                            disable);
        };
    }
}
