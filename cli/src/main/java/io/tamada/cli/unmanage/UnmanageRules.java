package io.tamada.cli.unmanage;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.slot.ArchiveSlot;
import io.tamada.platform.dependency.Dependencies;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Decides whether the cluster allows its server to continue without an agent. Nothing fences that
/// server afterward, so no other server may be able to become the primary.
final class UnmanageRules {

    /// @param others every other member or node that has not left, whether it is running or not.
    /// @param dedicated the dedicated clusters on this machine.
    record ClusterFacts(
            MemberName self,
            ClusterView view,
            Collection<String> others,
            Dependencies dependencies,
            List<String> dedicated) {}

    private UnmanageRules() {}

    /// Returns the reasons for a refusal, each with the commands that remove it.
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> refusals(ClusterFacts facts) {
        ClusterView view = facts.view();
        ClusterConfig config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        List<String> reasons = new ArrayList<>();
        Member primary = view.runningPrimary();
        if (config.standbyCluster()) {
            reasons.add(
                    "This cluster follows another one. Run the command there, or promote this cluster first: tamada cluster promote");
        } else if (primary == null) {
            reasons.add("The cluster has no running primary. To see the reason, run: tamada why");
        } else if (!primary.name().equals(facts.self())) {
            // The other reasons depend on which node is to remain.
            return List.of(
                    "%s is a standby. Run the command on %s, or run first: tamada switchover --candidate %1$s"
                            .formatted(facts.self(), primary.name()));
        }
        SortedSet<String> others = new TreeSet<>(facts.others());
        view.agents().forEach(agent -> others.add(agent.name().value()));
        others.remove(facts.self().value());
        others.forEach(name -> reasons.add(otherNode(name, view)));
        if (config.hasOtherRegion()) {
            reasons.add(
                    "The other region could be promoted. Run in both regions: tamada cluster region remove");
        } else {
            facts.dependencies().all().stream()
                    .map(it -> it.explain("The cluster cannot be given up"))
                    .findFirst()
                    .ifPresent(reasons::add);
        }
        for (String name : facts.dedicated()) {
            reasons.add(
                    "The dedicated cluster %s depends on this node. Export its databases with tamada db export, and run: tamada cluster destroy %1$s"
                            .formatted(name));
        }
        if (config.pause()) {
            reasons.add(
                    "The cluster is paused, so the agent would not stop PostgreSQL. Run: tamada cluster resume");
        }
        return reasons;
    }

    private static String otherNode(String name, ClusterView view) {
        if (!view.hasAgent(new MemberName(name))) {
            return "%s is down, but could return and take part in a failover. Make sure that it stays down, and run here: tamada node remove %1$s"
                    .formatted(name);
        }
        return "%s %s. Run tamada node remove on that node. With an external etcd, stop and disable its service instead, and run here: tamada node remove %1$s"
                .formatted(
                        name,
                        view.member(name) == null
                                ? "is a witness of this cluster"
                                : "could become the primary");
    }

    /// Returns the reasons for a refusal that only the server shows.
    static List<String> refusals(ManagedServer server, Set<String> memberSlots) {
        List<String> reasons = new ArrayList<>();
        if (server.blocksClients()) {
            reasons.add(
                    "The server refuses clients until a synchronous standby has its commits. Run: tamada config edit -s synchronous_mode=false");
        }
        for (ManagedServer.ServerSlot slot : server.slots()) {
            if (slot.isActive()
                    && isOurs(slot, memberSlots)
                    && !slot.name().equals(ArchiveSlot.NAME)) {
                reasons.add(
                        "A standby still streams from the slot %s, and could be promoted. Stop that server."
                                .formatted(slot.name()));
            }
        }
        return reasons;
    }

    /// Whether the slot serves a member or a feature. A logical slot always has another consumer.
    static boolean isOurs(ManagedServer.ServerSlot slot, Set<String> memberSlots) {
        return slot.isPhysical()
                && (memberSlots.contains(slot.name())
                        || slot.name().equals(ArchiveSlot.NAME)
                        || slot.name().equals(RemoteSource.REGION_SLOT)
                        || slot.name().startsWith("tamada_follower_"));
    }
}
