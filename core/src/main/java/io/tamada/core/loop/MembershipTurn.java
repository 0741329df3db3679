package io.tamada.core.loop;

import io.tamada.core.membership.AbsenceWatch;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.MembershipChange;
import io.tamada.core.membership.MembershipFacts;
import io.tamada.core.membership.MembershipFacts.MemberSight;
import io.tamada.core.membership.MembershipFacts.NodeSight;
import io.tamada.core.membership.MembershipPlan;
import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.MembershipStep;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.ThisNode;
import io.tamada.core.port.EtcdCluster.Reply;
import io.tamada.core.port.EtcdCluster.Status;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Manages the etcd membership of all nodes while this node holds the membership lock.
final class MembershipTurn {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private final MembershipLoop.Ports ports;
    private final MembershipSettings settings;
    private final Function<MembershipFacts, MembershipPlan> planner;

    private @Nullable Monotonic turnUntil;
    private final TreeMap<Long, Monotonic> firstSeen = new TreeMap<>();
    private final TreeMap<NodeId, Integer> tried = new TreeMap<>();
    private Monotonic voterGoneAt;
    private Monotonic leaderMovedAt;
    private int voters;

    MembershipTurn(
            MembershipLoop.Ports ports,
            MembershipSettings settings,
            Function<MembershipFacts, MembershipPlan> planner) {
        this.ports = ports;
        this.settings = settings;
        this.planner = planner;
        this.voterGoneAt = ports.time().now();
        this.leaderMovedAt = voterGoneAt;
    }

    /// Records a member list. This must be called for every list that is read, whether or not this
    /// node holds the lock.
    void saw(List<EtcdMember> members, Monotonic now) {
        int before = voters;
        voters = (int) members.stream().filter(member -> !member.learner()).count();
        if (voters < before) {
            voterGoneAt = now;
        }
        members.forEach(member -> firstSeen.putIfAbsent(member.id(), now));
        firstSeen.keySet().retainAll(members.stream().map(EtcdMember::id).toList());
    }

    void giveBack() {
        if (turnUntil != null) {
            turnUntil = null;
            ports.records().giveTurnBack(TIMEOUT);
        }
    }

    /// Plans and applies at most one membership change, if this node holds the lock or can acquire
    /// it.
    ///
    /// @return the decision, and whether a change was attempted.
    Result run(
            ThisNode me, List<EtcdMember> members, List<NodeRecord> records, AbsenceWatch watch) {
        if (!holds(me)) {
            return new Result(
                    new MembershipStep(MembershipRule.NOT_OUR_TURN, "", List.of()), false);
        }
        MembershipPlan plan = planner.apply(facts(me, members, records, watch));
        if (plan.change() instanceof MembershipChange.Nothing) {
            return new Result(plan.step(), false);
        }
        if (plan.change() instanceof MembershipChange.GiveTurnBack) {
            giveBack();
            return new Result(plan.step(), false);
        }
        // A request that is sent shortly before the lock expires could take effect when another
        // node holds the lock.
        if (turnUntil == null
                || ports.time().now().plus(TIMEOUT.multipliedBy(2)).isAtOrAfter(turnUntil)) {
            return new Result(plan.step(), false);
        }
        Reply<?> reply = act(plan.change());
        ports.journal().acted(plan.step(), words(reply));
        return new Result(plan.step(), true);
    }

    record Result(MembershipStep step, boolean changed) {}

    private boolean holds(ThisNode me) {
        Monotonic sent = ports.time().now();
        if (turnUntil != null && sent.plus(TTL.dividedBy(2)).isBefore(turnUntil)) {
            return true;
        }
        boolean ours =
                ports.records().holdTurn(me.id(), TTL, TIMEOUT)
                                instanceof Reply.Done<Boolean>(Boolean done)
                        && done;
        turnUntil = ours ? sent.plus(TTL) : null;
        return ours;
    }

    private MembershipFacts facts(
            ThisNode me, List<EtcdMember> members, List<NodeRecord> records, AbsenceWatch watch) {
        List<MemberSight> seen = new ArrayList<>();
        for (EtcdMember member : members) {
            seen.add(ask(member));
        }
        Monotonic now = ports.time().now();
        List<NodeSight> nodes = new ArrayList<>();
        records.forEach(record -> nodes.add(watch.sight(record, now)));
        // Nodes that have had more attempts to join are considered later.
        nodes.sort(
                Comparator.comparingInt(
                                (NodeSight node) -> tried.getOrDefault(node.record().id(), 0))
                        .thenComparing(node -> node.record().id()));
        return new MembershipFacts(
                settings,
                me.id(),
                seen,
                nodes,
                me.primary(),
                me.synchronous(),
                voterGoneAt.until(now),
                leaderMovedAt.until(now));
    }

    private MemberSight ask(EtcdMember member) {
        Duration known =
                firstSeen.getOrDefault(member.id(), ports.time().now()).until(ports.time().now());
        if (!member.clientUrls().isEmpty()
                && ports.cluster().status(member.clientUrls().getFirst(), STATUS_TIMEOUT)
                        instanceof Reply.Done<Status>(Status status)
                && status.memberId() == member.id()
                && status.leaderId() != 0) {
            return new MemberSight(
                    member, true, status.leaderId() == member.id(), status.raftIndex(), known);
        }
        return new MemberSight(member, false, false, 0, known);
    }

    private Reply<?> act(MembershipChange change) {
        return switch (change) {
            case MembershipChange.Nothing _, MembershipChange.GiveTurnBack _ ->
                    new Reply.Done<>(false);
            case MembershipChange.AddLearner(NodeId node, String url) -> {
                tried.merge(node, 1, Integer::sum);
                yield ports.cluster().addLearner(url, TIMEOUT);
            }
            case MembershipChange.Promote(long member) -> ports.cluster().promote(member, TIMEOUT);
            case MembershipChange.Remove(long member) -> ports.cluster().remove(member, TIMEOUT);
            case MembershipChange.ChangePeerUrl(long member, String url) ->
                    ports.cluster().changePeerUrls(member, List.of(url), TIMEOUT);
            case MembershipChange.MoveLeader(String leader, long to) -> {
                leaderMovedAt = ports.time().now();
                yield ports.cluster().moveLeader(leader, to, TIMEOUT);
            }
            case MembershipChange.Forget(NodeRecord record) ->
                    ports.records().forget(record, TIMEOUT);
        };
    }

    private static String words(Reply<?> reply) {
        return switch (reply) {
            case Reply.Done<?> _ -> "done";
            case Reply.Refused<?>(String reason) -> "refused: " + reason;
            case Reply.Unknown<?>(String reason) -> "outcome unknown: " + reason;
        };
    }
}
