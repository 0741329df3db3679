package io.tamada.features.kubernetes;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.membership.NodeRecord;
import io.tamada.platform.dependency.Dependencies;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The decisions about readiness, draining and scaling, as pure functions.
final class PodRules {

    /// Only the pods with lower ordinals run etcd.
    static final int VOTING_PODS = 3;

    private static final Pattern ORDINAL = Pattern.compile(".*-([0-9]{1,6})");

    private PodRules() {}

    /// Returns the number of a pod in its StatefulSet, or -1 for a member that is not a pod.
    static int ordinal(MemberName name) {
        Matcher matcher = ORDINAL.matcher(name.value());
        return matcher.matches() ? Integer.parseInt(matcher.group(1)) : -1;
    }

    static boolean isPrimary(ClusterView view, MemberName name) {
        Member primary = view.runningPrimary();
        return primary != null && primary.name().equals(name);
    }

    /// Returns why the cluster cannot spare another pod although this standby streams, or null if
    /// it can. A rolling update waits only for the pod that it has replaced last, so that pod has
    /// to consider the others too.
    ///
    /// @param etcd null if etcd is unreachable.
    /// @param others the status of the other pods that respond.
    static @Nullable String whyNoPodCanBeSpared(
            MemberName self,
            ClusterView view,
            int replicas,
            @Nullable EtcdMembership etcd,
            Map<MemberName, PodStatus> others) {
        Member primary = view.runningPrimary();
        if (primary == null) {
            return "The cluster has no primary.";
        }
        if (etcd == null) {
            return "etcd is unreachable.";
        }
        int voters = replicas < VOTING_PODS ? 1 : VOTING_PODS;
        if (etcd.answeringVoters() < voters) {
            return "Only %d of %d voting etcd members are running. Run tamada node list for details."
                    .formatted(etcd.answeringVoters(), voters);
        }
        SyncState sync = view.sync();
        if (isSynchronous(view)
                && (sync == null || !sync.isLeader(primary.name()) || sync.standbys().isEmpty())) {
            return "The cluster has no synchronous standby yet.";
        }
        // A DNS cache can give the other pods this pod's former address for a while.
        long standbys =
                view.members().stream()
                        .filter(it -> it.isStreaming() && !it.tags().noLoadBalance())
                        .count();
        for (Member member : view.members()) {
            PodStatus pod = others.get(member.name());
            if (!member.name().equals(self)
                    && member.state() == MemberState.RUNNING
                    && (pod == null || pod.primaries() != 1 || pod.standbys() < standbys)) {
                return "%s does not route to all servers yet.".formatted(member.name());
            }
        }
        return null;
    }

    private static boolean isSynchronous(ClusterView view) {
        return view.config() != null && view.config().synchronous().isOn();
    }

    /// Returns the standbys that stay and may lead, with the preferred one first. A rolling update
    /// has already replaced the higher ordinals, and scaling down never removes a voting pod.
    static List<MemberName> successors(ClusterView view, Map<MemberName, PodStatus> others) {
        return view.members().stream()
                .filter(it -> it.isStreaming() && !it.tags().neverLeads())
                .map(Member::name)
                .filter(name -> others.containsKey(name) && !others.get(name).draining())
                .sorted(
                        Comparator.comparing((MemberName name) -> ordinal(name) >= VOTING_PODS)
                                .thenComparingInt(name -> -ordinal(name)))
                .toList();
    }

    static boolean canTakeOverNow(ClusterView view, MemberName name) {
        return !isSynchronous(view) || (view.sync() != null && view.sync().lists(name));
    }

    /// Whether all synchronous standbys keep running. A candidate may need the vote of each, so a
    /// switchover would stall while one of them stops.
    static boolean doSynchronousStandbysStay(ClusterView view, Map<MemberName, PodStatus> others) {
        SyncState sync = view.sync();
        return sync == null
                || sync.standbys().stream()
                        .map(name -> others.get(new MemberName(name)))
                        .allMatch(pod -> pod != null && !pod.draining());
    }

    /// Returns the voting pods that must leave before the StatefulSet may shrink to this size.
    static List<String> mustLeave(List<NodeRecord> nodes, int replicas) {
        return nodes.stream()
                .filter(it -> it.wantsVote() && ordinal(it.name()) >= replicas)
                .map(it -> it.name().value())
                .distinct()
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /// Returns why the StatefulSet must not shrink to this size while an operation is unconfirmed,
    /// or null if no operation depends on the pods that it would remove.
    static @Nullable String dependencyConflict(
            List<NodeRecord> nodes, Dependencies dependencies, int replicas) {
        return nodes.stream()
                .filter(it -> ordinal(it.name()) >= replicas)
                .map(it -> dependencies.conflictWithRemovalOf(it.name().value()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// Returns the nodes without a vote whose pods the StatefulSet has removed. A node that an
    /// operation depends on stays a member, so that its pod can return with its volume.
    static List<NodeRecord> surplus(
            List<NodeRecord> nodes, ClusterView view, Dependencies dependencies, int replicas) {
        return nodes.stream()
                .filter(it ->
                        !it.wantsVote()
                                && !it.leaves()
                                && ordinal(it.name()) >= replicas
                                && view.member(it.name()) == null)
                .filter(it -> dependencies.conflictWithRemovalOf(it.name().value()) == null)
                .toList();
    }

    /// Returns whether pooling should be on. The services use a pod's poolers until the pod is
    /// replaced, so only pod 0, which a rolling update replaces last, turns pooling off.
    static boolean wantsPooling(
            MemberName self, boolean podIsPooled, boolean isOn, boolean isStarting) {
        return podIsPooled || (isOn && !(isStarting && ordinal(self) == 0));
    }
}
