package io.tamada.command;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.text.Quoting;
import io.tamada.node.NodeVolume;
import io.tamada.postgres.files.UnmanagedMarker;
import java.nio.file.Path;
import java.util.List;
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

    private static final String JOINING_HINT =
            "this node has not joined an etcd cluster yet; try again, or see in its log what it is waiting for";

    private static final String JOINING_TEXT =
            "This node has not joined an etcd cluster yet. Try again, or see in its log what it is waiting for.";

    private MajorityAdvice() {}

    /// Returns the advice as a clause, for the hints of `doctor`.
    public static String hint(@Nullable AgentSettings agent) {
        return agent == null ? HINT : adviceFor(agent).hint();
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
        return failure.getMessage() + "\n" + adviceFor(agent).text();
    }

    /// The same advice as a clause and as sentences.
    private record EtcdOutageAdvice(String hint, String text) {}

    private static EtcdOutageAdvice adviceFor(AgentSettings agent) {
        if (isJoining(agent)) {
            return new EtcdOutageAdvice(JOINING_HINT, JOINING_TEXT);
        }
        if (NodeVolume.isOnlyEtcdMember(NodeVolume.of(agent))) {
            return new EtcdOutageAdvice(LONE_HINT, LONE_TEXT);
        }
        String roles = lastRoles(agent);
        return roles == null
                ? new EtcdOutageAdvice(HINT, TEXT)
                : new EtcdOutageAdvice(
                        HINT + "; when this node last reached etcd, " + roles,
                        TEXT + "\nWhen this node last reached etcd, %s.".formatted(roles));
    }

    /// A node with a record of its PostgreSQL cluster has joined, even if its etcd files are lost.
    private static boolean isJoining(AgentSettings agent) {
        Path volume = NodeVolume.of(agent);
        return NodeVolume.hasNode(volume)
                && NodeVolume.isJoining(volume)
                && MembersWithoutDcs.recordOf(agent) == null;
    }

    private static @Nullable String lastRoles(AgentSettings agent) {
        ClusterRecord record = MembersWithoutDcs.recordOf(agent);
        return record == null ? null : roles(record.leader(), record.leaderState().sync());
    }

    /// Names the members on which a recovery loses the fewest commits.
    ///
    /// @return null if no leader is known.
    static @Nullable String roles(@Nullable MemberName leader, @Nullable SyncState sync) {
        if (leader == null) {
            return null;
        }
        List<String> standbys = sync != null && sync.isLeader(leader) ? sync.standbys() : List.of();
        String names = String.join(", ", standbys);
        String commits =
                switch (standbys.size()) {
                    case 0 -> "it had no synchronous standby";
                    case 1 -> "its synchronous standby was " + names;
                    default -> "its synchronous standbys were " + names;
                };
        return Quoting.printable("the leader was %s, and %s".formatted(leader, commits));
    }
}
