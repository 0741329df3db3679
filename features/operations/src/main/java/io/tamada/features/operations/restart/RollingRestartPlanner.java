package io.tamada.features.operations.restart;

import io.tamada.command.AbsentMembers;
import io.tamada.command.RestartOrder;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/// Plans a rolling restart from the members' records in etcd.
///
/// The plan fixes the members and their order. What is done to a member depends on its role when
/// its step runs, so the plan stays valid if the leader changes.
public final class RollingRestartPlanner {

    public static final String KIND = "rolling-restart";

    static final String CHECK = "check";
    static final String SWITCHOVER = "switchover";
    static final String RESTART = "restart";
    static final String RESTART_IN_PLACE = "restart-in-place";

    /// Like [#RESTART], but the plan has warned that there may be no standby to switch over to.
    static final String RESTART_LEADER = "restart-leader";

    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(15);

    private RollingRestartPlanner() {}

    public static PlanResult plan(JsonNode parameters, ClusterView cluster) {
        List<String> errors = RollingRestartOptions.errors(parameters);
        if (!errors.isEmpty()) {
            return new PlanResult.InvalidParameters(String.join("; ", errors));
        }
        RollingRestartOptions options = RollingRestartOptions.of(parameters);
        for (String name : options.members()) {
            if (cluster.member(name) == null) {
                return new PlanResult.InvalidParameters(
                        "members: found %s, expected one of %s"
                                .formatted(
                                        RollingRestartOptions.abbreviated(name),
                                        String.join(", ", cluster.memberNames(_ -> true))));
            }
        }
        List<Member> members =
                cluster.members().stream()
                        .filter(member ->
                                options.members().isEmpty()
                                        || options.members().contains(member.name().value()))
                        .filter(member -> !options.pending() || member.pendingRestart())
                        .toList();
        if (members.isEmpty() && options.pending()) {
            return new PlanResult.NothingToDo("No member has a pending restart.");
        }
        List<String> obstacles = obstacles(cluster, members);
        return obstacles.isEmpty()
                ? planned(options, cluster, members)
                : new PlanResult.NotPossible(String.join(" ", obstacles));
    }

    private static List<String> obstacles(ClusterView cluster, List<Member> members) {
        List<String> obstacles = new ArrayList<>();
        if (config(cluster).pause()) {
            obstacles.add(
                    "The cluster is paused, so no standby would take over if a server failed. Run tamada cluster resume first.");
        }
        if (!MemberHealth.leaderServes(cluster)) {
            obstacles.add("The cluster has no running leader.");
            return obstacles;
        }
        if (cluster.failover() != null && members.contains(cluster.leaderMember())) {
            obstacles.add(
                    "A switchover is scheduled or in progress. Wait for it, or cancel it with"
                            + " tamada cluster flush switchover.");
        }
        for (Member member : members) {
            // A delayed standby is tagged nofailover, and does not stream at times.
            boolean excused = member.state() == MemberState.RUNNING && member.tags().neverLeads();
            String problem = MemberHealth.problem(cluster, member);
            if (problem != null && !excused) {
                obstacles.add(
                        "%s is not healthy: %s. Repair it first, or name the other members to restart only them."
                                .formatted(member.name(), problem));
            }
        }
        return obstacles;
    }

    private static PlanResult planned(
            RollingRestartOptions options, ClusterView cluster, List<Member> members) {
        Duration timeout = RESTART_TIMEOUT.plus(options.waitDuration());
        boolean leaderFirst = RestartOrder.isLeaderFirst(members);
        List<Member> standbys =
                cluster.members().stream()
                        .filter(member ->
                                !member.equals(cluster.leaderMember())
                                        && MemberHealth.problem(cluster, member) == null)
                        .toList();
        List<OperationStep> steps =
                new ArrayList<>(
                        List.of(OperationStep.of(CHECK, "", "Check the members", CHECK_TIMEOUT)));
        List<String> warnings = new ArrayList<>();
        for (Member member : RestartOrder.of(members)) {
            String name = member.name().value();
            if (!member.equals(cluster.leaderMember())) {
                steps.add(OperationStep.of(RESTART, name, "Restart " + name, timeout));
            } else if (!leaderFirst
                    && standbys.stream().anyMatch(standby -> mayTakeOver(cluster, standby))) {
                steps.add(OperationStep.of(SWITCHOVER, name, "Switch over from " + name, timeout));
                steps.add(OperationStep.of(RESTART, name, "Restart " + name, timeout));
            } else {
                steps.add(
                        OperationStep.of(
                                leaderFirst ? RESTART_IN_PLACE : RESTART_LEADER,
                                name,
                                "Restart the leader " + name,
                                timeout));
                warnings.add(
                        "The leader %s is restarted without a switchover, because %s. It accepts no connections during its restart."
                                .formatted(
                                        name,
                                        leaderFirst
                                                ? "a parameter is being lowered that must not be lower on a standby than on the primary"
                                                : "no standby can take over"));
            }
        }
        for (Member other : cluster.members()) {
            String problem = MemberHealth.problem(cluster, other);
            if (problem != null && !members.contains(other)) {
                warnings.add(
                        "%s is not healthy: %s. The operation does not wait for it."
                                .formatted(other.name(), problem));
            }
        }
        for (String absent : AbsentMembers.of(cluster, List.of(), Instant.EPOCH).keySet()) {
            warnings.add(
                    "The agent of %s is down, so its server is not restarted.".formatted(absent));
        }
        ClusterConfig.SyncSettings synchronous = config(cluster).synchronous();
        List<Member> confirming =
                standbys.stream()
                        .filter(standby -> mayBecomeSynchronous(cluster, standby))
                        .toList();
        if (synchronous.isOn() && synchronous.strict() && confirming.size() == 1) {
            warnings.add(
                    "synchronous_mode_strict is on and there is only one synchronous standby, so commits wait while it restarts.");
        }
        return new PlanResult.Planned(
                steps, ResourceClaims.replacing(ClusterResource.SERVERS), warnings);
    }

    /// Whether the tags and the configuration allow a switchover to this standby.
    static boolean mayTakeOver(ClusterView cluster, Member standby) {
        MemberTags tags = standby.tags();
        if (tags.neverLeads() || tags.noStream()) {
            return false;
        }
        if (!config(cluster).synchronous().isOn() || isSynchronous(cluster, standby)) {
            return true;
        }
        if (config(cluster).standbyCluster()) {
            // It has no synchronous standbys, and the mode `on` accepts no other candidate.
            return config(cluster).synchronous().mode() == SynchronousMode.QUORUM;
        }
        return mayBecomeSynchronous(cluster, standby);
    }

    /// Only a standby that streams directly from the leader can acknowledge commits.
    private static boolean mayBecomeSynchronous(ClusterView cluster, Member standby) {
        MemberTags tags = standby.tags();
        return !tags.neverSynchronous()
                && !tags.noStream()
                && (tags.replicateFrom() == null
                        || cluster.member(tags.replicateFrom()) == null
                        || (cluster.leader() != null
                                && cluster.leader().name().equals(tags.replicateFrom())));
    }

    static boolean isSynchronous(ClusterView cluster, Member standby) {
        return cluster.sync() != null && cluster.sync().lists(standby.name());
    }

    static ClusterConfig config(ClusterView cluster) {
        return Objects.requireNonNullElse(cluster.config(), ClusterConfig.DEFAULTS);
    }

    /// The members that the operation restarts, in order.
    static List<String> targets(DurableOperation operation) {
        return operation.steps().stream()
                .map(OperationStep::target)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }
}
