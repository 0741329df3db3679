package io.tamada.chaos.membership;

import static io.tamada.chaos.membership.MembershipWorld.MINUTE;
import static io.tamada.chaos.membership.MembershipWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes join etcd at the most inconvenient moments. The simulated etcd throws an exception if a
/// member is removed that has just started.
class JoiningSimulationTest {

    private static MembershipWorld world(long seed) {
        return new MembershipWorld(
                seed, MembershipMutation.NONE, /* hasSites= */ false, /* echo= */ false);
    }

    private static SimNode start(MembershipWorld world) {
        var node = new SimNode(world, world.nodes.size(), 3);
        world.nodes.add(node);
        node.start();
        return node;
    }

    private static void await(MembershipWorld world, BooleanSupplier condition) {
        long end = world.now() + 10 * MINUTE;
        while (!condition.getAsBoolean()) {
            assertThat(world.now()).as(() -> String.join("\n", world.lastLines())).isLessThan(end);
            world.runFor(SECOND / 100);
        }
    }

    private static long voters(MembershipWorld world) {
        return world.etcd.members().stream().filter(member -> !member.learner).count();
    }

    private static void found(MembershipWorld world) {
        for (int i = 0; i < 3; i++) {
            start(world);
        }
        await(world, () -> voters(world) == 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void threeNodesVoteInTimeEvenIfEveryMemberIsAsSlowAsPossible(long seed) {
        MembershipWorld world = world(seed);
        world.isEtcdSlow = true;

        found(world);

        // The random simulation checks once a second.
        assertThat(world.now() - world.etcd.foundedAt())
                .isLessThanOrEqualTo(MembershipSimulation.VOTES_PROMISED - SECOND);
    }

    @Test
    void noNodeJoinsEtcdUntilThePrimaryCanBeFenced() {
        MembershipWorld world = world(1);
        world.primaryIsPinned = true;
        for (int i = 0; i < 3; i++) {
            start(world);
        }
        await(world, () -> voters(world) == 1);
        world.runFor(5 * MINUTE);
        assertThat(world.etcd.members()).hasSize(1);

        world.primaryIsPinned = false;

        await(world, () -> voters(world) == 3);
    }

    /// A node is added and fails before it has joined, while another one waits for its place. It
    /// returns at about the time when its record has become stale.
    @ParameterizedTest
    @ValueSource(ints = {30, 35, 40, 45, 50})
    void aLearnerGetsTimeToStartAlthoughTheRecordOfItsNodeIsOld(int downSeconds) {
        MembershipWorld world = world(1);
        found(world);
        SimNode blocking = world.nodes.getLast();
        blocking.failEtcd(2 * MINUTE);
        SimNode late = start(world);
        world.runFor(2 * MINUTE - 5 * SECOND);
        late.stop();
        await(world, () -> world.etcd.members().size() == 4);
        start(world);
        world.runFor(downSeconds * SECOND);

        late.start();

        await(world, () -> voters(world) == 5);
        assertThat(world.etcd.memberOf(late)).extracting(member -> member.id).isEqualTo(4L);
    }
}
