package io.tamada.chaos.membership;

import io.tamada.core.loop.MembershipLoop.Planners;
import io.tamada.core.membership.EtcdBootstrapFacts;
import io.tamada.core.membership.EtcdBootstrapPlan;
import io.tamada.core.membership.EtcdBootstrapPlan.BootstrapAction;
import io.tamada.core.membership.EtcdBootstrapPlanner;
import io.tamada.core.membership.MembershipFacts;
import io.tamada.core.membership.MembershipFacts.Absence;
import io.tamada.core.membership.MembershipFacts.ObservedMember;
import io.tamada.core.membership.MembershipFacts.ObservedNode;
import io.tamada.core.membership.MembershipPlan;
import io.tamada.core.membership.MembershipPlanner;
import io.tamada.core.membership.MembershipSettings;
import java.time.Duration;
import java.util.List;

/// Mistakes that are planted to see that the simulator finds them. Each is one that has been made.
enum MembershipMutation {
    NONE(""),

    /// Who is missing in one source's list is taken for gone.
    REMOVES_WHOM_ONE_LIST_OMITS("is removed") {
        @Override
        Planners planners() {
            return new Planners(EtcdBootstrapPlanner::plan, MembershipMutation::believeOneList);
        }

        @Override
        Duration silence() {
            return Duration.ofMinutes(1);
        }
    },

    /// Nobody has answered, so there is no cluster yet.
    FOUNDS_WITHOUT_PROOF("second cluster") {
        @Override
        Planners planners() {
            return new Planners(MembershipMutation::foundWhenAlone, MembershipPlanner::plan);
        }
    },

    /// The first nodes get the votes, wherever they are.
    IGNORES_SITES("would take etcd's majority with it"),

    /// A node that leaves when it is stopped votes like any other.
    IGNORES_TEMPORARY_NODES("a temporary node has a member"),

    /// The only voter of two starts after a delay, although a synchronous standby is on record.
    STARTS_WITHOUT_CONFIRMATION("nobody has overridden"),

    /// A recovered node does not tell the others.
    HIDES_RECOVERY("recovered|still serves"),

    /// Only the learner's etcd member can confirm, which needs the voter to start first.
    NEVER_CONFIRMS("does not come to rest"),

    /// A node knows only until its next start that its etcd was replaced.
    FORGETS_REPLACEMENT("knows to be replaced"),

    /// A new member has a vote before it has run.
    ADDS_VOTERS("without a majority"),

    /// One peer is in a cluster that does not answer here: the data must be wrong.
    SETS_ASIDE_WITHOUT_PROOF("gives up the data") {
        @Override
        Planners planners() {
            return new Planners(MembershipMutation::setAsideWhenAlone, MembershipPlanner::plan);
        }
    };

    private final String harm;

    MembershipMutation(String harm) {
        this.harm = harm;
    }

    /// A regular expression for what the violation has to say.
    String harm() {
        return harm;
    }

    Planners planners() {
        return Planners.USUAL;
    }

    Duration silence() {
        return MembershipSimulation.SILENCE;
    }

    private static MembershipPlan believeOneList(MembershipFacts facts) {
        List<ObservedNode> nodes =
                facts.nodes().stream()
                        .map(node -> node.absence().sources().isEmpty() ? node : gone(node, facts))
                        .toList();
        List<ObservedMember> members =
                facts.members().stream()
                        .map(member ->
                                new ObservedMember(
                                        member.member(),
                                        member.answers() && !isGone(member, nodes),
                                        member.leads(),
                                        member.raftIndex(),
                                        member.knownFor()))
                        .toList();
        return MembershipPlanner.plan(
                new MembershipFacts(
                        new MembershipSettings(3, true, Duration.ofMinutes(1), 1),
                        facts.self(),
                        members,
                        nodes,
                        facts.primary(),
                        facts.synchronous(),
                        facts.sinceRemoval(),
                        facts.sinceLeaderMoved()));
    }

    private static boolean isGone(ObservedMember member, List<ObservedNode> nodes) {
        return nodes.stream()
                .anyMatch(node ->
                        node.record().id().value().equals(member.member().name())
                                && !node.absence().sources().isEmpty());
    }

    private static ObservedNode gone(ObservedNode node, MembershipFacts facts) {
        return new ObservedNode(
                node.record(),
                Duration.ofHours(1),
                new Absence(
                        node.absence().sources(),
                        facts.nodes().stream().map(other -> other.record().id()).toList(),
                        Duration.ofHours(1)));
    }

    private static EtcdBootstrapPlan foundWhenAlone(EtcdBootstrapFacts facts) {
        EtcdBootstrapPlan plan = EtcdBootstrapPlanner.plan(facts);
        boolean nobody = facts.met().stream().allMatch(other -> other.etcdClusterId() == 0);
        return facts.disk() == EtcdBootstrapFacts.DiskState.EMPTY
                        && facts.members() == null
                        && nobody
                        && facts.stable()
                        && plan.action() instanceof BootstrapAction.Wait
                ? new EtcdBootstrapPlan(plan.step(), new BootstrapAction.CreateCluster())
                : plan;
    }

    private static EtcdBootstrapPlan setAsideWhenAlone(EtcdBootstrapFacts facts) {
        return facts.disk() == EtcdBootstrapFacts.DiskState.DATA
                        && facts.members() == null
                        && facts.known() != null
                        && facts.met().stream().anyMatch(other -> other.etcdClusterId() != 0)
                ? new EtcdBootstrapPlan(
                        EtcdBootstrapPlanner.plan(facts).step(),
                        new BootstrapAction.SetAside("a peer is in a cluster, and we are not", 0))
                : EtcdBootstrapPlanner.plan(facts);
    }
}
