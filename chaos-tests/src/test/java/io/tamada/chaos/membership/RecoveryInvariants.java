package io.tamada.chaos.membership;

import static io.tamada.chaos.membership.MembershipWorld.MINUTE;
import static io.tamada.chaos.membership.MembershipWorld.SECOND;

import java.util.HashMap;
import java.util.Map;

/// Checks that an etcd cluster which a recovery has replaced does not serve beside the new one.
final class RecoveryInvariants {

    /// The manual states this time, from the first contact until the replaced etcd has stopped.
    static final long STOP_PROMISED = MINUTE;

    /// An etcd member that has been down for this long counts as booting, even if its agent ran.
    private static final long LONG_OUTAGE = MINUTE;

    private final MembershipWorld world;

    /// Since when each replaced cluster has served while it was in contact with a later one.
    private final Map<SimEtcdCluster, Long> contactSince = new HashMap<>();

    long slowestStop;

    RecoveryInvariants(MembershipWorld world) {
        this.world = world;
    }

    /// This is called every few seconds.
    void check() {
        for (SimEtcdCluster cluster : world.replaced) {
            SimEtcdCluster.Voter leader = cluster.leader();
            if (leader == null || !isInContact(cluster, leader.node)) {
                contactSince.remove(cluster);
                continue;
            }
            long lasted = world.now() - contactSince.computeIfAbsent(cluster, _ -> world.now());
            slowestStop = Math.max(slowestStop, lasted);
            if (lasted > STOP_PROMISED) {
                throw new MembershipViolation(
                        "the replaced etcd of %s still serves %d s after its first contact"
                                .formatted(leader.node, lasted / SECOND));
            }
        }
    }

    /// A contact needs running agents, a network without losses, and a way to learn the address.
    private boolean isInContact(SimEtcdCluster cluster, SimNode leader) {
        if (world.lossPercent > 0) {
            return false;
        }
        for (SimEtcdCluster.Voter member : cluster.members()) {
            if (member.node.runsEtcd() && !member.node.runsAgent()) {
                return false;
            }
        }
        return world.nodes.stream()
                .anyMatch(other ->
                        other.isRecoveredAfter(cluster)
                                && other.runsAgent()
                                && world.areLinked(leader, other)
                                && (world.locations.areHonest()
                                        || cluster.records.containsKey(other.id())));
    }

    /// This is called when a node starts its etcd member on existing data.
    ///
    /// @param downSince when the node was switched on, or else when its member stopped.
    void starting(SimNode node, SimEtcdCluster cluster, long downSince, boolean hasBooted) {
        if (node.wasToldOfReplacement()) {
            throw new MembershipViolation(
                    node + " starts an etcd member that it knows to be replaced");
        }
        if (!cluster.isOnlyVoter(node) || node.synchronousPeer == null) {
            return;
        }
        SimNode peer = node.synchronousPeer;
        long bootedAt =
                hasBooted
                        ? downSince
                        : world.now() - downSince > LONG_OUTAGE ? world.now() - LONG_OUTAGE : -1;
        if (peer.isRecoveredAfter(cluster) && peer.recoveredAt() < bootedAt) {
            throw new MembershipViolation(
                    "%s serves after a boot, although %s was recovered and nobody has overridden the wait"
                            .formatted(node, peer));
        }
    }
}
