package io.tamada.chaos.membership;

import static io.tamada.chaos.membership.MembershipWorld.HOUR;
import static io.tamada.chaos.membership.MembershipWorld.MINUTE;
import static io.tamada.chaos.membership.MembershipWorld.SECOND;

import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One life of a cluster, drawn from a seed: it is founded, and then one thing after another
/// happens to it, in bad weather or in good. After each it has to come to rest; quiet hours
/// are leapt over.
final class MembershipSimulation {

    /// After so long a node may be removed without its own word.
    static final Duration SILENCE = Duration.ofMinutes(30);

    private static final long MAX_REST = 20 * 24 * HOUR;
    private static final int MAX_NODES = 8;
    private static final int FIRST_FOUNDERS = 3;

    /// What a node needs that comes or goes on purpose, when all is well.
    static final long PROMISED = 60 * SECOND;

    /// Within which nodes that are started together all have their votes, once there is a cluster:
    /// a first standby takes about as long to copy the data.
    static final long VOTES_PROMISED = 20 * SECOND;

    /// A simulated learner takes up to 15 s to catch up, and etcd then needs 5 s.
    private static final long ADDITIONAL_VOTE = 20 * SECOND;

    private static final long LIMIT = 4 * HOUR;

    enum Layout {
        PLAIN,
        SITES,
        TEMPORARY_NODES
    }

    /// @param violation null when every invariant held.
    record Result(
            long seed,
            @Nullable String violation,
            double days,
            long ticks,
            long faults,
            long slowestJoin,
            long slowestLeave,
            long slowestStop,
            List<String> lastLines) {}

    private final MembershipWorld world;
    private int numbers;
    private long slowestJoin;
    private long slowestLeave;

    private MembershipSimulation(MembershipWorld world) {
        this.world = world;
    }

    static Result run(long seed, double days, MembershipMutation error, boolean echo) {
        Layout layout =
                switch (error) {
                    case IGNORES_SITES -> Layout.SITES;
                    case IGNORES_TEMPORARY_NODES -> Layout.TEMPORARY_NODES;
                    default -> Layout.PLAIN;
                };
        return run(seed, days, error, layout, echo);
    }

    static Result run(
            long seed, double days, MembershipMutation error, Layout layout, boolean echo) {
        MembershipWorld world = new MembershipWorld(seed, error, layout == Layout.SITES, echo);
        world.hasTemporaryNodes = layout == Layout.TEMPORARY_NODES;
        MembershipSimulation simulation = new MembershipSimulation(world);
        String violation = null;
        try {
            simulation.live((long) (days * 24 * HOUR));
        } catch (MembershipViolation broken) {
            violation = broken.getMessage();
            world.log("VIOLATION " + violation);
        }
        return new Result(
                seed,
                violation,
                world.now() / (24.0 * HOUR),
                world.ticks,
                world.faults,
                simulation.slowestJoin / SECOND,
                simulation.slowestLeave / SECOND,
                world.recoveries.slowestStop / SECOND,
                world.lastLines());
    }

    private void live(long until) {
        begin();
        while (world.now() < until) {
            happen();
            clear();
            settle(LIMIT);
            if (alive().size() == 2
                    && world.etcd.records.size() == 2
                    && alive().stream().noneMatch(it -> it.witness)) {
                switchOver();
            }
            if (alive().size() > 1
                    && world.etcd.records.size() == alive().size()
                    && world.happens(alive().size() == 2 ? 60 : 15)) {
                recover();
            }
            world.leap(world.between(0, MAX_REST));
            world.log("--- " + alive().size() + " nodes, after a rest");
            if (world.happens(30)) {
                lie();
            }
            go(2 * MINUTE);
            settle(10 * MINUTE);
        }
    }

    /// One node alone, or three at once, whose lists lie and whose network is cut now and then.
    private void begin() {
        int first = world.happens(30) ? 1 : FIRST_FOUNDERS;
        for (int i = 0; i < first; i++) {
            SimNode node = newNode(first);
            world.scheduler.after(world.between(0, 20 * SECOND), node::start);
        }
        if (first > 1 && world.happens(60)) {
            go(world.between(0, 10 * SECOND));
            storm(world.between(0, 20 * MINUTE));
        } else {
            voteTogether();
        }
        clear();
        settle(10 * MINUTE);
    }

    private void voteTogether() {
        for (String problem = problem(); problem != null; problem = problem()) {
            go(SECOND);
            long since = world.etcd.clusterId() == 0 ? 0 : world.now() - world.etcd.foundedAt();
            if (since > VOTES_PROMISED) {
                throw new MembershipViolation(
                        "nodes that began together do not vote yet: " + problem);
            }
        }
    }

    // --- what happens ---

    private void happen() {
        boolean stormy = world.happens(50);
        if (stormy) {
            disturb();
        } else if (world.happens(60)) {
            clear();
        }
        // A node that is gone for good is in the way of others until there is proof.
        boolean calm =
                !stormy
                        && world.locations.areHonest()
                        && world.etcd.records.size() == alive().size();
        int nodes = alive().size();
        int dice = world.random.nextInt(100);
        if (dice < 20 && nodes < MAX_NODES) {
            join(calm);
        } else if (dice < 32 && nodes > 1) {
            leave(calm);
        } else if (dice < 44) {
            lose(SimNode::stop, "is gone for good", true);
        } else if (dice < 54) {
            lose(MembershipSimulation::wipe, "is back with an empty disk", false);
        } else if (dice < 60) {
            lose(MembershipSimulation::loseEtcd, "has lost etcd's data", false);
        } else if (dice < 72 && nodes > 2) {
            SimNode node = any();
            world.fault(node + " moves");
            node.stop();
            go(world.between(0, MINUTE));
            node.moveTo(world.newHost());
            node.start();
        } else if (dice < 82) {
            world.fault("everybody starts anew");
            for (SimNode node : alive()) {
                node.stop();
                world.scheduler.after(world.between(0, 2 * MINUTE), node::start);
            }
            go(2 * MINUTE);
        }
        if (stormy) {
            storm(world.between(0, 40 * MINUTE));
        }
    }

    /// The primary of two nodes changes, and the only vote has to follow it.
    private void switchOver() {
        for (int round = 0; round < 2; round++) {
            SimNode primary = any();
            world.primary = primary;
            world.fault(primary + " becomes the primary");
            if (world.happens(50)) {
                go(world.between(0, 10 * SECOND));
                storm(world.between(0, 10 * MINUTE));
                clear();
                settle(LIMIT);
            } else {
                long _ = inTime("the vote moves");
            }
        }
        world.primary = null;
    }

    private void recover() {
        new RecoveryEpisode(world, this::go, this::disturb).run();
        clear();
        // Faults and requests of the episode may still be due.
        go(6 * MINUTE);
        settle(LIMIT);
        alive().forEach(node -> node.synchronousPeer = null);
    }

    /// The operator runs `tamada node remove NAME`. The machine may be switched on again
    /// afterwards.
    private void removeByCommand(SimNode node) {
        go(world.between(10 * SECOND, 5 * MINUTE));
        world.fault(node + " is removed by the operator");
        world.etcd.ban(node.id());
        if (world.happens(50)) {
            go(world.between(0, 2 * MINUTE));
            world.fault(node + " is switched on again");
            world.nodes.add(node);
            node.start();
            go(world.between(0, 2 * MINUTE));
            node.stop();
            world.nodes.remove(node);
        }
    }

    private void join(boolean calm) {
        int more = !calm && world.happens(50) ? 2 : 1;
        for (int i = 0; i < more; i++) {
            SimNode node = newNode(FIRST_FOUNDERS);
            world.fault(node + " comes");
            node.start();
        }
        if (calm) {
            slowestJoin = Math.max(slowestJoin, inTime("a node joins"));
        }
    }

    private void leave(boolean calm) {
        SimNode node = any();
        world.fault(node + " leaves");
        int members = world.etcd.members().size();
        node.leave();
        if (calm) {
            LongSupplier limit = () -> PROMISED + additionalVotes(node, members) * ADDITIONAL_VOTE;
            slowestLeave = Math.max(slowestLeave, inTime("a node leaves", limit));
        }
    }

    /// When the last node of a third site leaves, the other sites may have five votes instead of
    /// three. etcd adds those members one after another, after the node has left.
    private long additionalVotes(SimNode leaving, int membersBefore) {
        return alive().contains(leaving)
                ? 0
                : Math.max(0, world.etcd.members().size() - membersBefore);
    }

    private long inTime(String what) {
        return inTime(what, () -> PROMISED);
    }

    private long inTime(String what, LongSupplier limit) {
        long began = world.now();
        for (String problem = problem(); problem != null; problem = problem()) {
            go(SECOND);
            if (world.now() - began > limit.getAsLong()) {
                throw new MembershipViolation(
                        "%s and it takes longer than %d s: %s"
                                .formatted(what, limit.getAsLong() / SECOND, problem));
            }
        }
        return world.now() - began;
    }

    private interface Loss {
        void happensTo(SimNode node);
    }

    /// Only what leaves etcd its majority: the rest is for people, with a command.
    private void lose(Loss loss, String words, boolean forGood) {
        SimNode node = any();
        if (!isSafeWithout(node)) {
            return;
        }
        world.fault(node + " " + words);
        loss.happensTo(node);
        if (forGood) {
            world.nodes.remove(node);
            world.gone.add(node);
            if (world.happens(40)) {
                removeByCommand(node);
            }
            if (world.happens(70)) {
                go(world.between(0, 20 * MINUTE));
                SimNode other = newNode(FIRST_FOUNDERS);
                world.fault(other + " comes instead");
                other.start();
            }
        }
    }

    private static void wipe(SimNode node) {
        node.stop();
        node.loseVolume();
        node.start();
    }

    private static void loseEtcd(SimNode node) {
        node.stop();
        node.loseEtcdData();
        node.start();
    }

    private boolean isSafeWithout(SimNode node) {
        int voters = 0;
        int rest = 0;
        boolean votes = false;
        for (SimEtcdCluster.Voter member : world.etcd.members()) {
            if (!member.learner) {
                voters++;
                votes |= member.node == node;
                rest += member.node != node && member.node.isPresent() ? 1 : 0;
            }
        }
        return !votes || rest > voters / 2;
    }

    // --- the weather ---

    private void storm(long nanos) {
        long until = world.now() + nanos;
        while (world.now() < until) {
            disturb();
            go(world.between(5 * SECOND, 5 * MINUTE));
        }
    }

    private void disturb() {
        SimNode node = any();
        switch (world.random.nextInt(9)) {
            case 0, 1 -> lie();
            case 2 -> {
                world.fault(node + " is cut off");
                node.side = 1 + world.random.nextInt(3);
            }
            case 3 -> {
                world.fault("the network parts");
                alive().forEach(each -> each.side = sideOf(each, node));
            }
            case 4 -> {
                world.fault("the network heals");
                alive().forEach(each -> each.side = 0);
            }
            case 5 -> {
                world.lossPercent = world.random.nextInt(30);
                world.fault(world.lossPercent + " % of the messages are lost");
            }
            case 6 -> {
                world.fault(node + " has a new agent");
                node.killAgent();
                world.scheduler.after(world.between(0, MINUTE), node::restartAgent);
            }
            case 7 -> {
                world.fault(node + " starts anew");
                node.stop();
                world.scheduler.after(world.between(0, 5 * MINUTE), node::start);
            }
            default -> {
                world.fault(node + " has another wall clock");
                node.stepWallClock(world.between(-4 * 3600_000, 4 * 3600_000));
            }
        }
    }

    /// With sites, the network parts between the given node's site and the others.
    private int sideOf(SimNode node, SimNode isolated) {
        if (!world.hasSites) {
            return world.random.nextInt(2);
        }
        return Objects.equals(node.site, isolated.site) ? 1 : 0;
    }

    private void lie() {
        SimDiscovery.Manner[] all = SimDiscovery.Manner.values();
        SimDiscovery.Manner manner = all[world.random.nextInt(all.length)];
        int source = world.random.nextInt(3);
        world.fault((source == 2 ? "both sources are " : "source " + source + " is ") + manner);
        if (source != 1) {
            world.locations.lie(0, manner);
        }
        if (source != 0) {
            world.locations.lie(1, manner);
        }
    }

    private void clear() {
        world.lossPercent = 0;
        world.locations.stopLying();
        for (SimNode node : world.nodes) {
            node.side = 0;
        }
        world.log("--- the weather is fine");
    }

    // --- the judge ---

    private void go(long nanos) {
        long until = world.scheduler.nowNanos() + nanos;
        while (world.scheduler.nowNanos() < until) {
            world.runFor(Math.min(10 * SECOND, until - world.scheduler.nowNanos()));
            world.forgetUnusedClusters();
            world.recoveries.check();
            for (SimNode node : List.copyOf(world.nodes)) {
                node.checkHealth();
                if (node.isUp() && node.leaves() && hasLeft(node)) {
                    world.log(node + " ends");
                    node.stop();
                    world.nodes.remove(node);
                    world.gone.add(node);
                }
            }
        }
    }

    private static boolean hasLeft(SimNode node) {
        var last = node.membershipStatus().latest().last();
        return last != null && last.rule() == MembershipRule.HAS_LEFT;
    }

    private void settle(long limit) {
        long until = world.now() + limit;
        while (problem() != null) {
            if (world.now() > until) {
                throw new MembershipViolation("the cluster does not come to rest: " + problem());
            }
            go(10 * SECOND);
        }
    }

    /// What is not as it should be once nothing is wrong any more; null when all is.
    private @Nullable String problem() {
        if (world.etcd.leader() == null) {
            return "etcd has no leader";
        }
        if (!world.replaced.isEmpty()) {
            return "a node still has the data of a replaced etcd";
        }
        List<SimNode> all = alive();
        int votes = 0;
        int lost = 0;
        for (SimNode node : all) {
            if (!node.isUp()) {
                return node + " is down";
            }
            if (node.leaves()) {
                return node + " has not left yet";
            }
            if (node.membershipStatus().latest().clusterId() != world.etcd.clusterId()) {
                return node + " is in no cluster";
            }
            if (!world.etcd.records.containsKey(node.id())) {
                return node + " has no record";
            }
        }
        for (SimEtcdCluster.Voter member : world.etcd.members()) {
            boolean present =
                    all.contains(member.node) && world.etcd.memberOf(member.node) == member;
            if (!present) {
                lost++;
            } else if (!world.etcd.isHealthy(member)) {
                return "the member of " + member.node + " is not healthy";
            } else if (!member.peerUrl.equals(member.node.peerUrl())) {
                return "etcd has an old address of " + member.node;
            } else if (!member.learner) {
                votes++;
            }
        }
        for (NodeId node : world.etcd.records.keySet()) {
            if (world.etcd.isBanned(node)) {
                return "a node that the operator has removed still has a record";
            }
        }
        if (world.primary != null) {
            for (SimNode node : all) {
                SimEtcdCluster.Voter member = world.etcd.memberOf(node);
                if (member == null || member.learner == (node == world.primary)) {
                    return "the only vote of two nodes is not the primary's";
                }
            }
        }
        int permanent = (int) all.stream().filter(it -> !it.temporary).count();
        int candidates = Math.max(permanent, Math.min(all.size(), MembershipSettings.MIN_VOTERS));
        if (all.stream().filter(it -> it.temporary && world.etcd.memberOf(it) != null).count()
                > candidates - permanent) {
            return "a temporary node has a member that is not needed";
        }
        int wanted = Math.min(candidates, MembershipSettings.MAX_VOTERS);
        Map<String, Long> sizes =
                all.stream()
                        .collect(
                                Collectors.groupingBy(
                                        it -> String.valueOf(it.site),
                                        TreeMap::new,
                                        Collectors.counting()));
        if (sizes.size() >= 3 && lost == 0) {
            for (String site : sizes.keySet()) {
                long own =
                        world.etcd.members().stream()
                                .filter(it -> !it.learner && site.equals(it.node.site))
                                .count();
                if (votes - own <= votes / 2) {
                    return "the site " + site + " would take etcd's majority with it";
                }
            }
        }
        if (sizes.size() >= 3
                && sizes.values().stream().mapToLong(size -> Math.min(size, 2)).sum()
                        < MembershipSettings.MAX_VOTERS) {
            wanted = 3;
        }
        if (votes < wanted - (wanted + 1) % 2) {
            return votes + " votes for " + all.size() + " nodes";
        }
        // Nobody is there to take its place.
        boolean mayStay = votes == all.size() && votes == 2 && lost == 1;
        if (lost > 0 && !mayStay) {
            return lost + " members of nodes that are gone";
        }
        return world.etcd.records.size() > all.size() + (mayStay ? 1 : 0)
                ? "records of nodes that are gone"
                : null;
    }

    // --- nodes ---

    private SimNode newNode(int founders) {
        SimNode node = new SimNode(world, numbers++, founders);
        world.nodes.add(node);
        return node;
    }

    private List<SimNode> alive() {
        return List.copyOf(world.nodes);
    }

    private SimNode any() {
        return world.nodes.get(world.random.nextInt(world.nodes.size()));
    }

    /// `[--seeds N] [--from S] [--days D] [--mistake NAME] [--sites | --temporary] [-v]`.
    public static void main(String[] arguments) {
        List<String> all = Arrays.asList(arguments);
        long from = number(all, "--from", number(all, "--seed", 1));
        long seeds = all.contains("--seed") ? 1 : number(all, "--seeds", 100);
        long days = number(all, "--days", 200);
        int at = all.indexOf("--mistake");
        MembershipMutation error =
                at < 0 ? MembershipMutation.NONE : MembershipMutation.valueOf(all.get(at + 1));
        Layout layout =
                all.contains("--sites")
                        ? Layout.SITES
                        : all.contains("--temporary") ? Layout.TEMPORARY_NODES : Layout.PLAIN;
        List<Result> results = new ArrayList<>();
        long began = System.nanoTime();
        for (long seed = from; seed < from + seeds; seed++) {
            results.add(run(seed, (double) days, error, layout, all.contains("-v")));
        }
        System.out.printf(
                "%s, %.1f s%n", text(results), (double) (System.nanoTime() - began) / 1e9);
        List<Result> broken = results.stream().filter(one -> one.violation() != null).toList();
        broken.forEach(one -> System.out.println("seed " + one.seed() + ": " + one.violation()));
        if (!broken.isEmpty() && !all.contains("-v")) {
            broken.getFirst().lastLines().forEach(System.out::println);
        }
        System.exit(broken.isEmpty() ? 0 : 1);
    }

    private static long number(List<String> all, String name, long otherwise) {
        int at = all.indexOf(name);
        return at < 0 ? otherwise : Long.parseLong(all.get(at + 1));
    }

    static String text(List<Result> results) {
        return String.format(
                "%d clusters, %.0f virtual days, %d turns, %d faults; slowest join %d s, leave %d s, stop of a replaced etcd %d s",
                results.size(),
                results.stream().mapToDouble(Result::days).sum(),
                results.stream().mapToLong(Result::ticks).sum(),
                results.stream().mapToLong(Result::faults).sum(),
                results.stream().mapToLong(Result::slowestJoin).max().orElse(0),
                results.stream().mapToLong(Result::slowestLeave).max().orElse(0),
                results.stream().mapToLong(Result::slowestStop).max().orElse(0));
    }
}
