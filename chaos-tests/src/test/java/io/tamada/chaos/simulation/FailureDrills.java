package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.FailureTolerance;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Makes a healthy cluster prove the tolerance that `doctor` would state for it. The nodes that
/// fail stay off, and no operator helps, until a commit has been acknowledged. Further drills
/// arrange the sequences of a command and a failure that random faults seldom produce.
final class FailureDrills {

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    /// Lets the simulated time pass.
    interface Clockwork {
        void advanceUntil(long untilNanos, BooleanSupplier isDone);
    }

    private final SimWorld world;
    private final SimLedger ledger;
    private final PromotingOperator operator;
    private final SplittableRandom random;
    private final Clockwork time;
    private final BooleanSupplier heal;

    FailureDrills(
            SimWorld world,
            SimLedger ledger,
            PromotingOperator operator,
            SplittableRandom random,
            Clockwork time,
            BooleanSupplier heal) {
        this.world = world;
        this.ledger = ledger;
        this.operator = operator;
        this.random = random;
        this.time = time;
        this.heal = heal;
    }

    /// Runs one drill, and returns whether the cluster is healthy again.
    boolean run() {
        if (!world.options().promotions()) {
            return true;
        }
        boolean restarts = random.nextInt(3) == 0;
        for (Node node : world.nodes()) {
            if (!restarts && !node.instance().acceptsWrites() && random.nextInt(3) == 0) {
                node.retag(
                        new MemberTags(new TreeMap<>(Map.<String, Object>of("nofailover", true))));
            }
        }
        pass(4 * world.longestTtlNanos());
        ClusterView view = world.view();
        int tolerated =
                view == null || view.config() == null
                        ? 0
                        : FailureTolerance.of(view.config(), view);
        if (view != null && tolerated < 2 && promisesTwoFailures(view)) {
            world.violation(
                    Violation.Kind.FAILURE_NOT_TOLERATED, "five nodes tolerate only " + tolerated);
        }
        if (tolerated > 0 && !world.isOver()) {
            world.report().drills++;
            world.trace().line("drill", restarts ? "restart" : "failure", "tolerates " + tolerated);
            if (restarts && world.settings().synchronous().isOn()) {
                restartThenFail();
            } else {
                fail(tolerated);
            }
        }
        if (world.isOver() || !heal.getAsBoolean()) {
            return false;
        }
        if (world.settings().synchronous().isOn()) {
            pass(world.longestTtlNanos());
            switch (random.nextInt(4)) {
                case 0 -> failDuringDemotion();
                case 3 -> failOverToAbsentMember();
                case 1 -> confirmLate();
                default -> recoverOutdatedEtcd();
            }
            return !world.isOver() && heal.getAsBoolean();
        }
        return true;
    }

    /// The manual promises this for five nodes with the defaults of `setup`.
    private boolean promisesTwoFailures(ClusterView view) {
        JsonSettings settings = world.settings();
        return settings.synchronous().isOn()
                && settings.synchronous().followsMembership()
                && settings.automaticFailover()
                && !settings.pause().on()
                && view.members().size() >= 5
                && view.members().stream().allMatch(it -> it.tags().all().isEmpty());
    }

    /// The primary continues alone, and fails during a demotion that is then undone.
    private void failDuringDemotion() {
        Node primary = primary();
        world.nodes().forEach(it -> world.network().cut(primary.index(), it.index()));
        pass(world.longestTtlNanos());
        world.setDemoted(true);
        pass(random.nextLong(2 * SECOND));
        powerOff(primary);
        pass(3 * world.longestTtlNanos());
        world.setDemoted(false);
        pass(2 * world.longestTtlNanos());
    }

    /// The operator starts a failover during an election, and confirms it after the next leader has
    /// continued without the candidate and has failed too.
    private void confirmLate() {
        powerOff(primary());
        time.advanceUntil(
                world.nowNanos() + 3 * world.longestTtlNanos(),
                () -> !world.operator().has("leader"));
        ClusterView view = world.view();
        if (view == null || view.config() == null || view.members().isEmpty()) {
            return;
        }
        Node candidate =
                world.node(view.members().get(random.nextInt(view.members().size())).name());
        Runnable confirmation =
                operator.prompt(new MemberName(candidate.name()), view, view.config());
        int before = ledger.count();
        time.advanceUntil(
                world.nowNanos() + world.longestTtlNanos(), () -> ledger.count() > before);
        if (candidate.instance().acceptsWrites()) {
            return;
        }
        world.nodes().forEach(it -> world.network().cut(it.index(), candidate.index()));
        pass(2 * world.longestTtlNanos());
        world.nodes().stream().filter(it -> it.instance().acceptsWrites()).forEach(this::powerOff);
        confirmation.run();
        pass(3 * world.longestTtlNanos());
    }

    /// The nodes fail while some standbys have not received the latest WAL.
    private void fail(int count) {
        List<Node> nodes = new ArrayList<>(world.nodes());
        Collections.shuffle(nodes, new Random(random.nextLong()));
        Node primary = primary();
        if (random.nextInt(4) > 0) {
            nodes.remove(primary);
            nodes.addFirst(primary);
        }
        if (world.settings().synchronous().isOn()) {
            for (Node node : nodes) {
                if (node != primary && random.nextBoolean()) {
                    world.network().cut(primary.index(), node.index());
                }
            }
            // The leader gives up a silent standby later than this, which changes the tolerance.
            pass(random.nextLong(600 * MILLI));
        }
        nodes.subList(0, count).forEach(this::powerOff);
        world.network().healAll();
        // A commit that had been confirmed before may still be acknowledged.
        pass(SECOND);
        requireCommit(
                "the failure of " + nodes.subList(0, count).stream().map(Node::name).toList());
    }

    private void restartThenFail() {
        for (Node node : world.nodes()) {
            powerOff(node);
            world.scheduler().after(random.nextLong(15 * SECOND), node::boot);
        }
        requireCommit("a restart of all nodes");
        if (!world.isOver() && mayHaveSuccessor(primary())) {
            powerOff(primary());
            requireCommit("the failure of the first primary after a restart");
        }
    }

    /// The restart may have made the only member without the tag `nosync` the primary.
    private boolean mayHaveSuccessor(Node primary) {
        return world.nodes().stream()
                .anyMatch(it -> it != primary && !it.tags().neverSynchronous());
    }

    /// The candidate of a warned failover is cut off. Another member becomes the leader, commits
    /// alone, and fails before it has removed the request.
    private void failOverToAbsentMember() {
        Node primary = primary();
        Node candidate = world.nodes().get((primary.index() + 1) % world.nodes().size());
        ClusterView view = world.view();
        if (view == null || view.config() == null) {
            return;
        }
        isolate(candidate);
        powerOff(primary);
        operator.prompt(new MemberName(candidate.name()), view, view.config()).run();
        time.advanceUntil(
                world.nowNanos() + 4 * world.longestTtlNanos(),
                () -> world.nodes().stream().anyMatch(it -> it.instance().acceptsWrites()));
        List<Node> successors =
                world.nodes().stream().filter(it -> it.instance().acceptsWrites()).toList();
        successors.forEach(this::isolate);
        pass(SECOND);
        successors.forEach(this::powerOff);
        world.network().healAll();
        pass(3 * world.longestTtlNanos());
    }

    private void isolate(Node node) {
        for (int other = 0; other <= world.network().etcd(); other++) {
            world.network().cut(other, node.index());
            world.network().cut(node.index(), other);
        }
    }

    /// A standby is cut off with its copy of etcd. The others continue, perhaps with a failover,
    /// and are then lost.
    private void recoverOutdatedEtcd() {
        Node primary = primary();
        Node survivor = world.nodes().get((primary.index() + 1) % world.nodes().size());
        SimEtcd.Snapshot copy = world.etcd().snapshot();
        isolate(survivor);
        pass(random.nextLong(world.longestTtlNanos()));
        powerOff(primary);
        pass(random.nextLong(3 * world.longestTtlNanos()));
        world.nodes().stream().filter(it -> it != survivor).forEach(this::powerOff);
        pass(world.longestTtlNanos());

        operator.recoverEtcd(survivor, copy);
        world.network().healAll();
        pass(3 * world.longestTtlNanos());
        ClusterView view = world.view();
        if (view != null && view.config() != null && view.leader() == null) {
            operator.prompt(new MemberName(survivor.name()), view, view.config()).run();
            pass(2 * world.longestTtlNanos());
        }
    }

    private Node primary() {
        return world.nodes().stream()
                .filter(it -> it.instance().acceptsWrites())
                .findFirst()
                .orElseThrow();
    }

    private void powerOff(Node node) {
        world.report().fault(FaultKind.NODE_CRASH);
        world.trace().line("drill", "power off", node.name());
        node.crash();
    }

    private void requireCommit(String after) {
        int before = ledger.count();
        time.advanceUntil(
                world.nowNanos() + world.options().livenessBound().toNanos(),
                () -> ledger.count() > before);
        if (ledger.count() == before) {
            world.violation(Violation.Kind.FAILURE_NOT_TOLERATED, "no commit after " + after);
        }
    }

    private void pass(long nanos) {
        time.advanceUntil(world.nowNanos() + nanos, () -> false);
    }
}
