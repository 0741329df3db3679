package io.tamada.chaos.regions;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.features.clusters.lifecycle.FollowerLag;
import io.tamada.features.operations.model.StepCheck;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs `tamada cluster unfollow` at a random moment, and again after it has timed out. The
/// decisions are those of [FollowerLag]; the steps that concern passwords and subscriptions are
/// left out.
record FollowerOperator(RegionWorld world, RegionFaults faults) {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(550);

    /// The operator cancels a command that waits for longer.
    private static final int MAX_CHECKS = 100;

    void work(RegionThread thread) {
        thread.pass(world.upTo(120_000));
        while (world.west.config().isReadOnly()) {
            boolean losesLeader = world.random.nextBoolean();
            if (losesLeader) {
                faults.stallOthers(world.west, leader(world.west));
                thread.pass(world.upTo(5000));
            }
            FollowerLag lag = lag();
            if (lag != null) {
                unfollow(thread, lag.expectedVerdict(), losesLeader);
            }
            thread.pass(world.upTo(8000));
        }
    }

    /// @param losesLeader whether the leader fails as soon as the cluster has been promoted.
    private void unfollow(RegionThread thread, PromotionVerdict shown, boolean losesLeader) {
        boolean acceptsLoss = FollowerLag.losesCommits(shown);
        world.west.commandHasWarned = shown.warning().contains("Acknowledged commits may be lost");
        world.invariants.unfollowBegins();
        world.trace.line("admin", "unfollow", shown.warning());
        if (world.random.nextBoolean()) {
            world.after(world.upTo(1500), faults::injectOne);
        }
        Map<String, String> notes = new HashMap<>();
        for (int i = 0; i < MAX_CHECKS; i++) {
            thread.pass(i == 0 ? world.upTo(1000) : CHECK_INTERVAL);
            FollowerLag lag = lag();
            StepCheck check = lag == null ? StepCheck.waiting("") : lag.check(notes, acceptsLoss);
            notes.putAll(check.notes());
            RegionNode leader = leader(world.west);
            if (check.finding() == StepCheck.StepFinding.EXECUTE
                    && leader != null
                    && world.west.promote(leader)) {
                world.west.confirmPromotion();
                if (losesLeader) {
                    faults.powerOff(leader);
                }
                world.count(acceptsLoss ? "unfollow with a warning of loss" : "unfollow");
                return;
            }
        }
    }

    /// Returns null while the follower has no running leader.
    private @Nullable FollowerLag lag() {
        RegionNode follower = leader(world.west);
        RegionNode source = leader(world.east);
        return follower == null
                ? null
                : new FollowerLag(
                        world.east.name,
                        source != null
                                        && source.server.isPrimary()
                                        && world.connects(follower, source)
                                ? end(source)
                                : null,
                        end(follower),
                        follower.server.isStreaming());
    }

    private @Nullable RegionNode leader(RegionCluster cluster) {
        ClusterView view = cluster.view();
        Member leader = view == null ? null : view.leaderMember();
        RegionNode node = leader == null ? null : world.node(leader.name().value());
        return node != null && node.server.isRunning() ? node : null;
    }

    private static WalPoint end(RegionNode node) {
        return new WalPoint(node.server.wal.timeline, new Lsn(node.server.wal.end));
    }
}
