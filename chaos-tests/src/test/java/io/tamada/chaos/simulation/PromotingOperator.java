package io.tamada.chaos.simulation;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.failover.PromotionVerdict;
import io.tamada.core.failover.RecoveredEtcdRules;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.KnownCluster;
import io.tamada.dcs.codec.RequestCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/// An operator who runs the commands that lead to a promotion, at random moments and whenever the
/// cluster has no leader. The ledger forgives only the losses of which a command has warned.
final class PromotingOperator {

    private static final long SECOND = 1_000_000_000L;

    private final SimWorld world;
    private final SimLedger ledger;
    private final SplittableRandom random;

    /// The candidates of the failovers that have warned since the leader lock was last acquired.
    private final Set<String> authorized = new TreeSet<>();

    /// Counts the beginnings and ends of the operator's shifts, so that an ended one does nothing.
    private int shift;

    PromotingOperator(SimWorld world, SimLedger ledger, SplittableRandom random) {
        this.world = world;
        this.ledger = ledger;
        this.random = random;
        world.etcd().watch(this::noteChanges);
    }

    private void noteChanges(List<SimEtcd.Change> changes) {
        for (SimEtcd.Change change : changes) {
            Bytes leader = change.after();
            if (change.key().text().endsWith("/leader")
                    && change.before() == null
                    && leader != null) {
                if (authorized.contains(leader.text())) {
                    ledger.acceptLoss(world.node(new MemberName(leader.text())).instance());
                }
                authorized.clear();
            }
        }
    }

    void begin() {
        if (world.options().promotions()) {
            next();
        }
    }

    void end() {
        if (world.options().promotions()) {
            shift++;
            world.setDemoted(false);
        }
    }

    private void next() {
        later(
                random.nextLong(3 * world.options().course().faultEveryNanos()),
                () -> {
                    act();
                    next();
                });
    }

    private void act() {
        ClusterView view = world.view();
        if (view == null
                || view.config() == null
                || !(view.initialization() instanceof Initialization.Done)) {
            return;
        }
        if (view.leader() == null || random.nextInt(3) == 0) {
            failOver(view, view.config());
        } else if (random.nextBoolean()) {
            demoteAndUndo();
        }
    }

    /// The command gives its verdict, waits for the confirmation, and then writes the request.
    private void failOver(ClusterView view, ClusterConfig config) {
        List<Member> candidates =
                view.members().stream()
                        .filter(it -> !it.tags().neverLeads() && !it.equals(view.leaderMember()))
                        .toList();
        if (candidates.isEmpty()) {
            return;
        }
        MemberName candidate = candidates.get(random.nextInt(candidates.size())).name();
        Runnable confirmation = prompt(candidate, view, config);
        later(
                random.nextLong(random.nextBoolean() ? SECOND : 4 * world.options().ttlNanos()),
                confirmation);
    }

    /// Starts `tamada failover`, and returns the operator's confirmation.
    Runnable prompt(MemberName candidate, ClusterView view, ClusterConfig config) {
        List<PeerReport> reports =
                view.members().stream()
                        .flatMap(
                                it -> Stream.ofNullable(SimPeers.answer(world.node(it.name()), it)))
                        .toList();
        PromotionVerdict verdict =
                PromotionRule.decide(
                        new PromotionFacts.ManualFailover(candidate, config, view, reports));
        world.trace().line("operator", "failover to " + candidate, verdict.warning());
        return () -> request(candidate, verdict);
    }

    private void request(MemberName candidate, PromotionVerdict verdict) {
        world.report().fault(FaultKind.ANOTHER_LEADER_ASKED);
        if (verdict.isSafe()) {
            world.report().losslessFailovers++;
        } else {
            world.report().warnedFailovers++;
            authorized.add(candidate.value());
            KeyValue leader = world.operator().read("leader");
            if (leader != null && leader.value().text().equals(candidate.value())) {
                ledger.acceptLoss(world.node(candidate).instance());
            }
        }
        var options =
                new FailoverRequest.FailoverOptions(
                        StopOptions.DEFAULT, false, null, null, verdict.isSafe());
        world.request(RequestCodec.encode(null, candidate.value(), null, options).text());
    }

    /// Runs `tamada node recover-etcd` on a node that has this copy of etcd.
    void recoverEtcd(Node node, SimEtcd.Snapshot copy) {
        PromotionVerdict verdict =
                PromotionRule.decide(
                        RecoveredEtcdRules.facts(new MemberName(node.name()), node.record()));
        world.trace().line("operator", "recover-etcd", verdict.warning());
        world.report().fault(FaultKind.ETCD_RESTORED);
        if (!verdict.hasEveryCommit()) {
            ledger.acceptLoss(node.instance());
        }
        world.restoreEtcd(copy);
        if (RecoveredEtcdRules.deletesLeaderLock(
                new MemberName(node.name()), Objects.requireNonNull(world.view()))) {
            boolean _ = world.operator().delete("leader");
        }
        if (world.mutation() != Mutation.TIMELINES_NOT_SKIPPED_IN_RECOVERY) {
            var alone = new KnownCluster(1, 1, List.of(), List.of(), null);
            world.operator()
                    .put(
                            "timeline",
                            RecoveredEtcdRules.timelineToClaim(
                                            Objects.requireNonNull(world.view()),
                                            node.record(),
                                            alone)
                                    .toString());
        }
    }

    /// A switch to another region begins and is undone. Nothing warns of a loss.
    private void demoteAndUndo() {
        world.report().fault(FaultKind.ANOTHER_LEADER_ASKED);
        world.report().demotions++;
        world.setDemoted(true);
        later(random.nextLong(6 * world.options().ttlNanos()), () -> world.setDemoted(false));
    }

    private void later(long nanos, Runnable action) {
        int own = shift;
        world.scheduler()
                .after(
                        nanos,
                        () -> {
                            if (own == shift) {
                                action.run();
                            }
                        });
    }
}
