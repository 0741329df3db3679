package io.tamada.chaos.membership;

import static io.tamada.chaos.membership.MembershipWorld.HOUR;
import static io.tamada.chaos.membership.MembershipWorld.MINUTE;
import static io.tamada.chaos.membership.MembershipWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.MembershipRule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `tamada node recover-etcd`, and the return of the nodes that it has replaced.
@Tag("slow")
class RecoverySimulationTest {

    private final MembershipWorld world =
            new MembershipWorld(
                    1, MembershipMutation.NONE, /* hasSites= */ false, /* echo= */ false);
    private final SimNode first = start();
    private final SimNode second = start();

    private SimNode start() {
        var node = new SimNode(world, world.nodes.size(), world.nodes.isEmpty() ? 1 : 3);
        world.nodes.add(node);
        node.start();
        world.runFor(2 * MINUTE);
        return node;
    }

    private void synchronous() {
        first.synchronousPeer = second;
        second.synchronousPeer = first;
    }

    private void recover(SimNode node) {
        node.requestRecovery();
        world.runFor(MINUTE);
    }

    private void replaceFirstAndBootItInIsolation() {
        synchronous();
        first.stop();
        recover(second);
        first.side = 1;
        first.start();
        world.runFor(HOUR);
    }

    private void assertAllFollow(SimNode recovered) {
        world.runFor(5 * MINUTE);
        assertThat(recovered.cluster()).isSameAs(world.etcd);
        assertThat(world.nodes).allMatch(node -> node.cluster() == world.etcd && node.runsEtcd());
    }

    @Test
    void theOnlyVoterWaitsUntilItReachesTheRecoveredNodeAndThenRejoins() {
        replaceFirstAndBootItInIsolation();
        assertThat(first.shows(MembershipRule.AWAITS_LEARNER)).isTrue();
        assertThat(first.runsEtcd()).isFalse();

        first.side = 0;

        assertAllFollow(second);
    }

    @Test
    void theOverrideReplacesAnEarlierRecovery() {
        replaceFirstAndBootItInIsolation();

        recover(first);
        assertThat(first.runsEtcd()).isTrue();
        first.side = 0;

        assertAllFollow(first);
    }

    @Test
    void theOverrideAppliesToOneStart() {
        synchronous();
        second.stop();
        first.stop();
        first.start();
        world.runFor(MINUTE);
        recover(first);
        assertThat(first.runsEtcd()).isTrue();

        first.stop();
        first.start();
        world.runFor(5 * MINUTE);

        assertThat(first.shows(MembershipRule.AWAITS_LEARNER)).isTrue();
    }

    @Test
    void twoNodesThatBootTogetherConfirmEachOther() {
        synchronous();
        world.nodes.forEach(SimNode::stop);
        world.nodes.forEach(SimNode::start);
        world.runFor(20 * SECOND);

        assertThat(world.etcd.leader()).isNotNull();
    }

    @Test
    void aRestartOfOnlyTheAgentOrOnlyEtcdNeedsNoConfirmation() {
        synchronous();
        second.stop();

        first.killAgent();
        first.restartAgent();
        world.runFor(MINUTE);
        first.failEtcd(0);
        world.runFor(MINUTE);

        assertThat(world.etcd.leader()).isNotNull();
    }

    @Test
    void aFormerMajorityStopsAtItsFirstContactAndStaysStopped() {
        SimNode third = start();
        third.side = 1;
        SimEtcdCluster former = world.etcd;
        recover(third);
        assertThat(former.leader()).isNotNull();
        // Without the recovered member in its list, etcd itself would never notice anything.
        var _ = former.remove(3);

        third.side = 0;
        for (long end = world.now() + RecoveryInvariants.STOP_PROMISED;
                former.leader() != null;
                world.runFor(SECOND / 100)) {
            assertThat(world.now()).isLessThan(end);
        }
        third.side = 1;
        first.stop();
        second.stop();
        first.start();
        second.start();
        world.runFor(10 * MINUTE);
        assertThat(former.leader()).isNull();

        third.side = 0;
        assertAllFollow(third);
    }

    @Test
    void aRecoveryIsRefusedWhileEtcdRespondsOrTheRecoveredNodeDoes() {
        recover(second);
        assertThat(world.replaced).isEmpty();

        replaceFirstAndBootItInIsolation();
        second.failEtcd(HOUR);
        first.side = 0;
        world.runFor(MINUTE);
        recover(first);

        assertThat(first.shows(MembershipRule.SUPERSEDED)).isTrue();
        assertThat(world.lastLines())
                .anyMatch(line -> line.contains("node1 is running with the newer etcd data"));
    }

    @Test
    void aRecoveryThatFailsIsAbandonedWhenTheMajorityReturns() {
        SimNode third = start();
        first.stop();
        second.stop();
        third.failEtcd(5 * MINUTE);
        recover(third);
        assertThat(third.shows(MembershipRule.RECOVERS)).isTrue();

        first.start();
        second.start();
        world.runFor(5 * MINUTE);

        assertAllFollow(first);
        assertThat(world.replaced).isEmpty();
    }
}
