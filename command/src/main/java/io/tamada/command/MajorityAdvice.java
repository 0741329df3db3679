package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.node.NodeVolume;

/// Tells the operator of a node with managed etcd what to do when etcd does not answer.
public final class MajorityAdvice {

    /// The advice as a clause, for the hints of `doctor`.
    public static final String HINT =
            "there is no automatic failover without a majority of the etcd voters; start the missing nodes, or make sure that they are powered off and run tamada node recover-etcd on one remaining node";

    private static final String TEXT =
            """
            This node cannot reach a majority of the etcd voters. Without a majority there is no automatic failover.
            If the nodes are running, etcd may only be overloaded or electing a leader, so try again first. tamada doctor shows the details.
            Start the missing nodes, or make sure that they are powered off and run on one remaining node: tamada node recover-etcd
            A node that is only unreachable may still accept writes; recovering etcd then causes a split brain.""";

    private MajorityAdvice() {}

    /// Returns the message of the failure, followed by the advice if it applies.
    public static String appendedTo(DcsOptions.CommandException failure, DcsOptions store) {
        return failure.getMessage() + (failure.isOfStore && isManaged(store) ? "\n" + TEXT : "");
    }

    private static boolean isManaged(DcsOptions store) {
        AgentSettings agent = store.agent();
        return agent != null && NodeVolume.hasNode(NodeVolume.of(agent));
    }
}
