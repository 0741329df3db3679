package io.tamada.core.loop;

import io.tamada.core.membership.AbsenceWatch;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdUrls;
import io.tamada.core.membership.MembershipChange;
import io.tamada.core.membership.MembershipFacts;
import io.tamada.core.membership.MembershipFacts.ObservedMember;
import io.tamada.core.membership.MembershipFacts.ObservedNode;
import io.tamada.core.membership.MembershipPlan;
import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.core.membership.MembershipStep;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.ThisNode;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages the etcd membership of all nodes while this node holds the membership lock.
final class MembershipCoordinator {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private final MembershipLoop.MembershipPorts ports;
    private final MembershipSettings settings;
    private final Function<MembershipFacts, MembershipPlan> planner;

    private @Nullable Monotonic lockHeldUntil;
    private final TreeMap<Long, Monotonic> firstSeen = new TreeMap<>();
    private final TreeMap<Long, Monotonic> lastResponse = new TreeMap<>();
    private final TreeMap<NodeId, Integer> tried = new TreeMap<>();
    private Monotonic voterGoneAt;
    private Monotonic leaderMovedAt;
    private int voters;

    MembershipCoordinator(
            MembershipLoop.MembershipPorts ports,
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
        lastResponse.keySet().retainAll(firstSeen.keySet());
    }

    void releaseLock() {
        if (lockHeldUntil != null) {
            lockHeldUntil = null;
            ports.records().releaseLock(TIMEOUT);
        }
    }

    /// Plans and applies at most one membership change, if this node holds the lock or can acquire
    /// it.
    ///
    /// @return the decision, and whether a change was attempted or is still due.
    CoordinationResult run(
            ThisNode me, List<EtcdMember> members, List<NodeRecord> records, AbsenceWatch watch) {
        if (!holdsLock(me)) {
            return new CoordinationResult(
                    new MembershipStep(MembershipRule.NOT_OUR_TURN, "", List.of()), false);
        }
        MembershipPlan plan = planner.apply(facts(me, members, records, watch));
        if (plan.change() instanceof MembershipChange.Nothing) {
            return new CoordinationResult(plan.step(), false);
        }
        if (plan.change() instanceof MembershipChange.ReleaseLock) {
            releaseLock();
            return new CoordinationResult(plan.step(), false);
        }
        if (plan.change() instanceof MembershipChange.AddLearner && me.primaryIsPinned()) {
            String reason =
                    "the agent of %s has not enabled the fencing of its primary yet"
                            .formatted(me.primary());
            return new CoordinationResult(
                    new MembershipStep(MembershipRule.ADDING_WAITS, reason, List.of()), true);
        }
        if (plan.step().rule() == MembershipRule.LEARNER_FAILED && !areUnchanged(records)) {
            return new CoordinationResult(plan.step(), true);
        }
        // A request that is sent shortly before the lock expires could take effect when another
        // node holds the lock.
        if (lockHeldUntil == null
                || ports.time().now().plus(TIMEOUT.multipliedBy(2)).isAtOrAfter(lockHeldUntil)) {
            return new CoordinationResult(plan.step(), false);
        }
        EtcdResult<?> response = act(plan.change());
        ports.journal().acted(plan.step(), describe(response));
        return new CoordinationResult(plan.step(), true);
    }

    /// A node that returns writes its record before it starts its learner. That may have happened
    /// while the members were being queried.
    private boolean areUnchanged(List<NodeRecord> records) {
        return ports.records().read(TIMEOUT)
                        instanceof EtcdResult.Done<List<NodeRecord>>(List<NodeRecord> now)
                && now.equals(records);
    }

    record CoordinationResult(MembershipStep step, boolean changed) {}

    private boolean holdsLock(ThisNode me) {
        Monotonic sent = ports.time().now();
        if (lockHeldUntil != null && sent.plus(TTL.dividedBy(2)).isBefore(lockHeldUntil)) {
            return true;
        }
        boolean ours =
                ports.records().holdLock(me.id(), TTL, TIMEOUT)
                                instanceof EtcdResult.Done<Boolean>(Boolean done)
                        && done;
        lockHeldUntil = ours ? sent.plus(TTL) : null;
        return ours;
    }

    private MembershipFacts facts(
            ThisNode me, List<EtcdMember> members, List<NodeRecord> records, AbsenceWatch watch) {
        List<ObservedMember> seen = new ArrayList<>();
        for (EtcdMember member : members) {
            seen.add(queryStatus(member, records, watch));
        }
        Monotonic now = ports.time().now();
        List<ObservedNode> nodes = new ArrayList<>();
        records.forEach(record -> nodes.add(watch.absence(record, now)));
        // Nodes that have had more attempts to join are considered later.
        nodes.sort(
                Comparator.comparingInt(
                                (ObservedNode node) -> tried.getOrDefault(node.record().id(), 0))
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

    private ObservedMember queryStatus(
            EtcdMember member, List<NodeRecord> records, AbsenceWatch watch) {
        Duration known =
                firstSeen.getOrDefault(member.id(), ports.time().now()).until(ports.time().now());
        if (!member.clientUrls().isEmpty()
                && ports.cluster().status(member.clientUrls().getFirst(), STATUS_TIMEOUT)
                        instanceof EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus status)
                && status.memberId() == member.id()
                && status.leaderId() != 0) {
            lastResponse.put(member.id(), ports.time().now());
            return new ObservedMember(
                    member, true, status.leaderId() == member.id(), status.raftIndex(), known);
        }
        Duration silent = member.learner() ? silence(member, known, records, watch) : known;
        return new ObservedMember(member, false, false, 0, silent);
    }

    /// A learner gets its full time again when it has responded, or when its node has returned.
    private Duration silence(
            EtcdMember learner, Duration known, List<NodeRecord> records, AbsenceWatch watch) {
        Stream<Monotonic> returns =
                records.stream()
                        .filter(node ->
                                learner.peerUrls()
                                        .contains(EtcdUrls.peer(node.address(), settings.tls())))
                        .flatMap(node -> Stream.ofNullable(watch.returnedAt(node.id())));
        return Stream.concat(returns, Stream.ofNullable(lastResponse.get(learner.id())))
                .map(at -> at.until(ports.time().now()))
                .reduce(known, BinaryOperator.minBy(Comparator.naturalOrder()));
    }

    private EtcdResult<?> act(MembershipChange change) {
        return switch (change) {
            case MembershipChange.Nothing _, MembershipChange.ReleaseLock _ ->
                    new EtcdResult.Done<>(false);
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

    private static String describe(EtcdResult<?> response) {
        return switch (response) {
            case EtcdResult.Done<?> _ -> "done";
            case EtcdResult.Refused<?>(String reason) -> "refused: " + reason;
            case EtcdResult.Unknown<?>(String reason) -> "outcome unknown: " + reason;
        };
    }
}
