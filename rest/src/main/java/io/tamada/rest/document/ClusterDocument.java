package io.tamada.rest.document;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.rest.health.HealthVerdict;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The topology of the cluster, in the format of Patroni 4.
///
/// @param members the members, ordered by name.
/// @param witnesses the nodes that vote in etcd and run no PostgreSQL, if there are any.
/// @param pause true if the cluster is in maintenance mode.
/// @param scheduledSwitchover present if a switchover is scheduled.
/// @param scope the name of the cluster.
/// @param tamada the state of the agent that responds.
/// @param membership present only on a node with managed etcd.
/// @param fastFailover present only if `tamada.fast_failover` is on.
public record ClusterDocument(
        List<ClusterMember> members,
        @Nullable List<WitnessStatus> witnesses,
        @Nullable Boolean pause,
        @Nullable ScheduledSwitchover scheduledSwitchover,
        String scope,
        AgentStatus tamada,
        @Nullable MembershipDocument membership,
        @Nullable FastFailoverStatus fastFailover) {

    /// Whether an unreachable primary would be replaced before its lease expires.
    ///
    /// @param reason present if fast failover is not armed.
    public record FastFailoverStatus(boolean armed, @Nullable String reason) {}

    /// A witness.
    ///
    /// @param state `running` or `unreachable`.
    public record WitnessStatus(String name, String host, @Nullable String site, String state) {

        static WitnessStatus of(NodeRecord node, ClusterView view) {
            return new WitnessStatus(
                    node.name().value(),
                    node.address().host(),
                    node.site(),
                    view.hasAgent(node.name()) ? "running" : "unreachable");
        }
    }

    /// The time of a scheduled switchover, its leader and its candidate.
    public record ScheduledSwitchover(String at, @Nullable String from, @Nullable String to) {}

    public static ClusterDocument of(
            DocumentHeader header,
            Snapshot snapshot,
            ClusterView view,
            @Nullable MembershipStatus membership) {
        FailoverRequest request = view.failover();
        String notArmed = TakeoverCheck.whyNotArmed(snapshot.config(), view);
        List<NodeRecord> nodes = membership == null ? List.of() : membership.nodes();
        return new ClusterDocument(
                view.members().stream()
                        .sorted(Comparator.comparing(Member::name))
                        .map(member -> ClusterMember.of(snapshot, view, member))
                        .toList(),
                Fields.unlessEmpty(
                        nodes.stream()
                                .filter(it -> it.witness() && !it.isReplacedIn(nodes))
                                .map(it -> WitnessStatus.of(it, view))
                                .toList()),
                Fields.trueOrAbsent(snapshot.config().pause()),
                request == null || request.scheduledAt() == null
                        ? null
                        : new ScheduledSwitchover(
                                request.scheduledAt(), request.leader(), request.candidate()),
                header.scope(),
                AgentStatus.of(header, snapshot, null, HealthVerdict.HEALTHY),
                membership == null ? null : MembershipDocument.of(membership),
                snapshot.config().fastFailover()
                        ? new FastFailoverStatus(notArmed == null, notArmed)
                        : null);
    }
}
