package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.node.NodeVolume;
import io.tamada.postgres.files.UnmanagedMarker;
import org.jspecify.annotations.Nullable;

/// Tells the operator of a node with managed etcd what to do when etcd does not answer.
public final class MajorityAdvice {

    private static final String HINT =
            "there is no automatic failover without a majority of the etcd voters; start the missing nodes, or make sure that they are powered off and run tamada node recover-etcd on one remaining node";

    private static final String TEXT =
            """
            This node cannot reach a majority of the etcd voters. Without a majority there is no automatic failover.
            If the nodes are running, etcd may only be overloaded or electing a leader, so try again first. tamada doctor shows the details.
            Start the missing nodes, or make sure that they are powered off and run on one remaining node: tamada node recover-etcd
            A node that is only unreachable may still accept writes; recovering etcd then causes a split brain.\
            """;

    private static final String LONE_HINT =
            "etcd has no member on another node, so it is overloaded, starting or stopped here; try again, and check that the agent is running and that its disk has free space";

    private static final String LONE_TEXT =
            """
            etcd has no member on another node, so it is overloaded, starting or stopped here.
            Try again, and check that the agent is running and that its disk has free space. tamada doctor shows the details.\
            """;

    private MajorityAdvice() {}

    /// Returns the advice as a clause, for the hints of `doctor`.
    public static String hint(@Nullable AgentSettings agent) {
        return agent != null && NodeVolume.isOnlyEtcdMember(NodeVolume.of(agent))
                ? LONE_HINT
                : HINT;
    }

    /// Returns the message of the failure, followed by the advice if it applies.
    public static String appendedTo(DcsOptions.CommandException failure, DcsOptions store) {
        AgentSettings agent = failure.isOfStore ? store.agent() : null;
        if (agent != null && new UnmanagedMarker(agent.postgresql().dataDirectory()).exists()) {
            return "Tamada no longer manages the server in %s, because tamada node unmanage has given it to the operating system's service"
                    .formatted(agent.postgresql().dataDirectory());
        }
        if (agent == null || !NodeVolume.hasNode(NodeVolume.of(agent))) {
            return String.valueOf(failure.getMessage());
        }
        return failure.getMessage()
                + "\n"
                + (NodeVolume.isOnlyEtcdMember(NodeVolume.of(agent)) ? LONE_TEXT : TEXT);
    }
}
