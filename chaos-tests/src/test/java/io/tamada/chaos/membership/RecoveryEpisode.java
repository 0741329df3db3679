package io.tamada.chaos.membership;

import static io.tamada.chaos.membership.MembershipWorld.MINUTE;
import static io.tamada.chaos.membership.MembershipWorld.SECOND;

import io.tamada.core.membership.MembershipRule;
import java.util.List;
import java.util.function.LongConsumer;

/// The majority of etcd is lost or cut off. An operator runs `tamada node recover-etcd`, not always
/// wisely, and follows the advice of `tamada doctor` on a node that waits. The lost nodes return.
///
/// @param go lets time pass.
/// @param disturb causes one of the ordinary faults.
record RecoveryEpisode(MembershipWorld world, LongConsumer go, Runnable disturb) {

    private static final int MAX_STEPS = 12;

    /// When this returns, every node has been switched on again.
    void run() {
        List<SimNode> nodes = List.copyOf(world.nodes);
        if (nodes.size() == 2 && world.happens(80)) {
            world.log("--- replication is synchronous");
            nodes.getFirst().synchronousPeer = nodes.getLast();
            nodes.getLast().synchronousPeer = nodes.getFirst();
        }
        if (world.happens(80)) {
            loseMajority(nodes, any());
        }
        for (long steps = world.between(1, MAX_STEPS); steps > 0; steps--) {
            step(nodes);
            go.accept(world.between(0, world.happens(30) ? 3 * SECOND : 3 * MINUTE));
        }
        nodes.forEach(SimNode::start);
    }

    private void loseMajority(List<SimNode> nodes, SimNode survivor) {
        boolean isPoweredOff = world.happens(70);
        world.fault("all nodes but " + survivor + (isPoweredOff ? " lose power" : " are cut off"));
        survivor.side = 1;
        nodes.stream().filter(node -> isPoweredOff && node != survivor).forEach(SimNode::stop);
        go.accept(world.between(0, 2 * MINUTE));
        recover(survivor);
        go.accept(world.between(0, MINUTE));
    }

    private void step(List<SimNode> nodes) {
        SimNode node = any();
        switch (world.random.nextInt(12)) {
            case 0, 1 -> {
                world.fault("every node is switched on");
                nodes.forEach(SimNode::start);
            }
            case 2 -> {
                world.fault("every node boots");
                nodes.forEach(SimNode::stop);
                nodes.forEach(SimNode::start);
            }
            case 3 -> {
                world.fault(node + " loses power");
                node.stop();
            }
            case 4 -> {
                world.fault("the etcd member of " + node + " fails");
                node.failEtcd(world.happens(50) ? 0 : world.between(0, 5 * MINUTE));
            }
            case 5 -> recover(node);
            case 6 ->
                    nodes.stream()
                            .filter(RecoveryEpisode::isAdvisedToOverride)
                            .findFirst()
                            .ifPresent(this::recover);
            case 7 -> {
                world.fault("the network heals");
                nodes.forEach(each -> each.side = 0);
            }
            case 8, 9 -> meetBriefly(nodes);
            default -> disturb.run();
        }
    }

    /// The contact ends as soon as a node has learned of a recovery, and that node boots.
    private void meetBriefly(List<SimNode> nodes) {
        world.fault("the network heals for a moment");
        List<Integer> sides = nodes.stream().map(node -> node.side).toList();
        nodes.forEach(node -> node.side = 0);
        nodes.forEach(SimNode::start);
        for (int second = 0;
                second < 40 && nodes.stream().noneMatch(SimNode::wasToldOfReplacement);
                second++) {
            go.accept(SECOND);
        }
        for (int i = 0; i < nodes.size(); i++) {
            SimNode node = nodes.get(i);
            node.side = sides.get(i);
            if (node.wasToldOfReplacement()) {
                node.stop();
                node.start();
            }
        }
    }

    private static boolean isAdvisedToOverride(SimNode node) {
        return node.shows(MembershipRule.AWAITS_LEARNER) || node.shows(MembershipRule.SUPERSEDED);
    }

    private void recover(SimNode node) {
        world.fault("the operator runs recover-etcd on " + node);
        node.requestRecovery();
    }

    private SimNode any() {
        return world.nodes.get(world.random.nextInt(world.nodes.size()));
    }
}
