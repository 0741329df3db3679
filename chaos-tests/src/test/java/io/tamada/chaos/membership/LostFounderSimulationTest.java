package io.tamada.chaos.membership;

import static io.tamada.chaos.membership.MembershipWorld.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipStep;
import org.junit.jupiter.api.Test;

/// A node that may create a cluster alone loses its volume after two nodes have joined it. The
/// simulated etcd throws an exception if a second cluster is created.
class LostFounderSimulationTest {

    private final MembershipWorld world =
            new MembershipWorld(
                    1, MembershipMutation.NONE, /* hasSites= */ false, /* echo= */ false);

    private SimNode start(int founders) {
        var node = new SimNode(world, world.nodes.size(), founders);
        world.nodes.add(node);
        node.start();
        world.runFor(2 * MINUTE);
        return node;
    }

    private SimNode founderWithoutVolume() {
        SimNode founder = start(1);
        start(3);
        start(3);
        founder.stop();
        founder.loseVolume();
        return founder;
    }

    @Test
    void itJoinsItsFormerClusterAlthoughNoOtherNodeIsListed() {
        SimNode founder = founderWithoutVolume();
        world.locations.listOnly(founder.host());

        founder.start();
        world.runFor(10 * MINUTE);

        assertThat(world.etcd.memberOf(founder)).isNotNull();
        assertThat(world.etcd.members()).hasSize(3).noneMatch(it -> it.learner);
    }

    @Test
    void itWaitsForAClusterThatItHasSeenBeforeTheNetworkFailed() {
        SimNode founder = founderWithoutVolume();
        // The node cannot join while it does not know its own address.
        world.locations.listOnly("192.0.2.1");
        founder.start();
        world.runFor(MINUTE);

        founder.side = 1;
        world.locations.listOnly(founder.host());
        world.runFor(10 * MINUTE);

        assertThat(founder.membershipStatus().latest().last())
                .extracting(MembershipStep::rule)
                .isEqualTo(MembershipRule.EARLIER_LIFE);
    }
}
