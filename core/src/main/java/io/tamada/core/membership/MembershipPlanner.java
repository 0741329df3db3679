package io.tamada.core.membership;

import static io.tamada.core.membership.MembershipSettings.MAX_VOTERS;
import static io.tamada.core.membership.MembershipSettings.MIN_VOTERS;

import io.tamada.core.membership.MembershipFacts.ObservedMember;
import io.tamada.core.membership.MembershipFacts.ObservedNode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Plans at most one change of the etcd membership, on the node that holds the membership lock
/// (docs/internals/adr/0015). The first rule that has something to do decides.
public final class MembershipPlanner {

    /// The minimum interval between two removals of nodes that did not ask to leave.
    static final Duration REMOVAL_INTERVAL = Duration.ofMinutes(10);

    /// The time that a learner gets to start, and to respond while another node waits to join.
    static final Duration LEARNER_TIMEOUT = Duration.ofMinutes(5);

    /// A node must be unreachable for this long before another node is accepted as its replacement.
    private static final Duration VACANCY_TIMEOUT = MembershipFacts.FRESH.multipliedBy(2);

    /// etcd takes a new member only when all voters have been connected for five seconds.
    private static final Duration CONNECTED = Duration.ofSeconds(6);

    private static final Duration LEADER_MOVE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration URGENT_LEADER_MOVE_INTERVAL = Duration.ofSeconds(2);

    /// A learner may be this many entries behind when it is promoted. etcd also applies its own
    /// limit.
    private static final long CAUGHT_UP = 1000;

    private final MembershipFacts facts;
    private final List<ObservedMember> voters = new ArrayList<>();
    private final @Nullable ObservedMember learner;
    private final List<ObservedNode> waiting;

    /// The nodes that are neither lost nor replaced.
    private final List<NodeRecord> staying;

    private final @Nullable VoterSpread spread;

    /// The step that is reported if no change is made.
    private @Nullable MembershipStep heldBack;

    private final Duration leaderMoveInterval;

    private MembershipPlanner(MembershipFacts facts, Duration leaderMoveInterval) {
        this.leaderMoveInterval = leaderMoveInterval;
        this.facts = facts;
        ObservedMember found = null;
        for (ObservedMember member : facts.members()) {
            if (member.member().learner()) {
                found = member;
            } else {
                voters.add(member);
            }
        }
        this.learner = found;
        this.staying =
                facts.nodes().stream()
                        .filter(node -> !isGone(node) && successorOf(node) == null)
                        .map(ObservedNode::record)
                        .toList();
        this.spread = VoterSpread.of(staying);
        this.waiting = facts.nodes().stream().filter(this::awaitsVacancy).toList();
    }

    public static MembershipPlan plan(MembershipFacts facts) {
        return new MembershipPlanner(facts, LEADER_MOVE_INTERVAL).decide();
    }

    /// Plans like [#plan], but moves etcd's leader away from the primary within seconds. If both
    /// fail together, the election in etcd takes longer than the rest of a fast failover.
    ///
    /// @param primaryHasSettled see [PrimaryUptime].
    public static MembershipPlan planForFastFailover(
            MembershipFacts facts, boolean primaryHasSettled) {
        return new MembershipPlanner(
                        facts,
                        primaryHasSettled
                                ? URGENT_LEADER_MOVE_INTERVAL
                                : ChronoUnit.FOREVER.getDuration())
                .decide();
    }

    private MembershipPlan decide() {
        if (!hasMajority(voters.size(), answering(null))) {
            return nothing(
                    MembershipRule.NO_MAJORITY,
                    answering(null) + " of " + voters.size() + " respond");
        }
        List<PlanningRule> rules =
                List.of(
                        this::moved,
                        this::leaving,
                        this::dataLost,
                        this::supplanted,
                        this::yielding,
                        this::twoNodes,
                        this::learnerOn,
                        this::unreachable,
                        this::adding,
                        this::spreading,
                        this::forgetting,
                        this::moveEtcdLeader);
        for (PlanningRule rule : rules) {
            MembershipPlan plan = rule.apply();
            if (plan != null) {
                return plan;
            }
        }
        return heldBack != null
                ? new MembershipPlan(heldBack, new MembershipChange.Nothing())
                : nothing(MembershipRule.STEADY, "");
    }

    private interface PlanningRule {
        @Nullable MembershipPlan apply();
    }

    // --- Moving members ---

    private @Nullable MembershipPlan moved() {
        for (ObservedNode node : facts.nodes()) {
            ObservedMember member = memberOf(node);
            String url = peerUrl(node);
            if (member != null
                    && node.isFresh()
                    && !member.member().peerUrls().equals(List.of(url))
                    && memberAt(url) == null) {
                // etcd up to 3.5 turns a learner into a voting member when its address is changed,
                // and then relies on a vote that it does not have. The learner therefore joins
                // again instead.
                MembershipChange change =
                        member.member().learner()
                                ? new MembershipChange.Remove(member.member().id())
                                : new MembershipChange.ChangePeerUrl(member.member().id(), url);
                return change(
                        MembershipRule.MOVED,
                        named(node) + " is at " + node.record().address().host(),
                        List.of(
                                "its node record has this address",
                                "etcd has " + member.member().peerUrls()),
                        change);
            }
        }
        return null;
    }

    /// Two voters stop when either one fails. With two nodes the only vote is therefore on the
    /// primary's node, and the standby runs a learner. etcd cannot demote a voter: the primary's
    /// member is promoted, then the other one is removed and joins again. The primary's node makes
    /// all of these changes, because only that node knows for certain that it holds the leader
    /// lock.
    private @Nullable MembershipPlan twoNodes() {
        List<ObservedNode> pair = facts.nodes().stream().filter(this::competesForVote).toList();
        if (pair.size() != 2 || facts.members().size() != 2) {
            return null;
        }
        boolean firstLeads = pair.getFirst().record().name().equals(facts.primary());
        if (firstLeads == pair.getLast().record().name().equals(facts.primary())) {
            return null;
        }
        ObservedNode primary = firstLeads ? pair.getFirst() : pair.getLast();
        ObservedMember stays = memberOf(primary);
        ObservedMember goes = memberOf(firstLeads ? pair.getLast() : pair.getFirst());
        if (stays == null || goes == null || goes.member().learner() || !stays.answers()) {
            return null;
        }
        MembershipChange next;
        if (!isSelf(primary)) {
            next = new MembershipChange.ReleaseLock();
        } else if (stays.member().learner()) {
            if (newestIndex() - stays.raftIndex() > CAUGHT_UP) {
                holdBack(MembershipRule.LEARNER_AWAITED, named(primary));
                return null;
            }
            next = new MembershipChange.Promote(stays.member().id());
        } else {
            next = removeOrMoveLeader(goes, Comparator.comparing(it -> !it.equals(stays)));
        }
        return change(
                MembershipRule.VOTE_FOLLOWS_PRIMARY,
                "from " + named(goes) + " to " + named(primary),
                List.of("the cluster has two nodes", "the primary is " + facts.primary()),
                next);
    }

    private boolean competesForVote(ObservedNode node) {
        return !node.record().leaves()
                && (memberOf(node) != null
                        || (node.record().wantsVote()
                                && node.staleFor().compareTo(VACANCY_TIMEOUT) < 0));
    }

    /// If etcd's leader failed together with the primary, its election would delay the failover.
    private @Nullable MembershipPlan moveEtcdLeader() {
        ObservedMember leader =
                voters.stream().filter(ObservedMember::leads).findFirst().orElse(null);
        // A machine that has just frozen may have answered, but falls behind.
        ObservedMember other =
                voters.stream()
                        .filter(it -> it.answers() && nodeOf(it) != null && !isLeaving(it))
                        .max(
                                Comparator.comparingInt(this::distanceFromPrimary)
                                        .thenComparingLong(ObservedMember::raftIndex))
                        .orElse(null);
        if (leader == null
                || other == null
                || distanceFromPrimary(other) <= distanceFromPrimary(leader)
                || leader.member().clientUrls().isEmpty()
                || facts.sinceLeaderMoved().compareTo(leaderMoveInterval) < 0) {
            return null;
        }
        return change(
                MembershipRule.LEADER_MOVES,
                "from " + named(leader) + " to " + named(other),
                List.of("the primary is " + facts.primary()),
                new MembershipChange.MoveLeader(
                        leader.member().clientUrls().getFirst(), other.member().id()));
    }

    // --- Removing members ---

    private @Nullable MembershipPlan leaving() {
        for (ObservedNode node : facts.nodes()) {
            if (!node.record().leaves() || isSelf(node)) {
                continue;
            }
            ObservedMember member = memberOf(node);
            // The leader lock and the synchronous list name the replacement of a lost node.
            boolean isLostAndReplaced =
                    isReplaced(node) && (member == null ? !node.isFresh() : !member.answers());
            // The node may have the only copy of the data, so another member must have taken over
            // first.
            String needed =
                    facts.primary() == null
                            ? "must wait until the PostgreSQL cluster has a leader"
                            : isLostAndReplaced ? null : neededFor(node);
            if (needed != null) {
                holdBack(MembershipRule.LEAVE_WAITS, named(node) + " " + needed);
            } else if (member == null) {
                return change(
                        MembershipRule.FORGOTTEN,
                        named(node),
                        List.of("its node record says that it is leaving", "it has no etcd member"),
                        new MembershipChange.Forget(node.record()));
            } else if (!isSafeWithout(member)) {
                holdBack(
                        MembershipRule.LEAVE_WAITS,
                        "without "
                                + named(node)
                                + ", too few voting etcd members would be reachable");
            } else {
                return change(
                        MembershipRule.LEAVES,
                        named(node),
                        List.of("its node record says that it is leaving"),
                        removeOrMoveLeader(member, Comparator.comparing(this::isLeaving)));
            }
        }
        return null;
    }

    /// Removes the member of a temporary node, once three other members vote.
    private @Nullable MembershipPlan yielding() {
        for (ObservedNode node : facts.nodes()) {
            ObservedMember member = memberOf(node);
            if (member == null
                    || !node.record().yieldsVote()
                    || !(member.member().learner() || answering(member) >= MIN_VOTERS)) {
                continue;
            }
            return change(
                    MembershipRule.YIELDS_VOTE,
                    named(node),
                    List.of(
                            "it leaves the cluster when it is stopped",
                            "three other nodes can vote"),
                    isSelf(node)
                            ? new MembershipChange.ReleaseLock()
                            : removeOrMoveLeader(member, Comparator.comparing(this::yieldsVote)));
        }
        return null;
    }

    private boolean yieldsVote(ObservedMember member) {
        ObservedNode node = nodeOf(member);
        return node != null && node.record().yieldsVote();
    }

    /// Removes a member that responds, after it has transferred the etcd leadership. Removing the
    /// leader would cost an election, during which no lease is renewed. If it is one of two voters
    /// and stops before the other one knows of the removal, that election can never succeed.
    ///
    /// @param preference orders the other voters, with the best successor first.
    private MembershipChange removeOrMoveLeader(
            ObservedMember member, Comparator<ObservedMember> preference) {
        if (!member.leads()) {
            return new MembershipChange.Remove(member.member().id());
        }
        ObservedMember successor =
                voters.stream()
                        .filter(it -> it.answers() && !it.equals(member))
                        .min(preference)
                        .orElseThrow();
        return new MembershipChange.MoveLeader(
                member.member().clientUrls().getFirst(), successor.member().id());
    }

    /// Returns why PostgreSQL still needs the node. Its member key must not be deleted until then.
    private @Nullable String neededFor(ObservedNode node) {
        if (node.record().name().equals(facts.primary())) {
            return "is still the leader of the PostgreSQL cluster";
        }
        return facts.synchronous().contains(node.record().name())
                ? "is still a synchronous standby"
                : null;
    }

    private @Nullable MembershipPlan dataLost() {
        for (ObservedNode node : facts.nodes()) {
            ObservedMember member = memberOf(node);
            if (member != null
                    && !isSelf(node)
                    && node.isFresh()
                    && node.record().hasLostItsMember()
                    // An older record refers to the node's previous etcd member.
                    && member.knownFor().compareTo(MembershipFacts.FRESH) >= 0
                    && !member.answers()) {
                return removal(
                        MembershipRule.DATA_LOST,
                        node,
                        member,
                        List.of(
                                "its node record reports the data loss",
                                "its etcd member does not answer"));
            }
        }
        return null;
    }

    /// Another identity has the same address or the same name: the old node's disk or machine has
    /// been replaced. If the node had only moved, its own record would be fresh.
    private @Nullable MembershipPlan supplanted() {
        for (ObservedNode node : facts.nodes()) {
            ObservedNode successor = isSelf(node) ? null : successorOf(node);
            ObservedMember member = memberOf(node);
            if (member != null && member.answers()) {
                continue;
            }
            if (successor == null) {
                if (member != null && isReplaced(node)) {
                    holdBack(
                            MembershipRule.REPLACEMENT_WAITS,
                            named(node) + "; to remove it now, run: " + leaveCommand(node));
                }
                continue;
            }
            List<String> evidence =
                    List.of(
                            "the new node " + named(successor) + " has its name or its address",
                            "its node record has not been updated for "
                                    + describe(node.staleFor()));
            if (member == null) {
                return change(
                        MembershipRule.FORGOTTEN,
                        named(node),
                        evidence,
                        new MembershipChange.Forget(node.record()));
            }
            MembershipPlan plan = removal(MembershipRule.SUPPLANTED, node, member, evidence);
            if (plan != null) {
                return plan;
            }
        }
        return null;
    }

    private boolean isReplaced(ObservedNode node) {
        return node.record()
                .isReplacedIn(facts.nodes().stream().map(ObservedNode::record).toList());
    }

    private @Nullable ObservedNode successorOf(ObservedNode node) {
        if (node.staleFor().compareTo(VACANCY_TIMEOUT) < 0) {
            return null;
        }
        NodeAddress place = node.record().address();
        for (ObservedNode other : facts.nodes()) {
            NodeAddress address = other.record().address();
            boolean samePlace =
                    address.host().equals(place.host())
                            && address.apiPort() == place.apiPort()
                            && address.etcdPeerPort() == place.etcdPeerPort();
            if (!other.equals(node)
                    && other.isFresh()
                    && (samePlace || other.record().name().equals(node.record().name()))) {
                return other;
            }
        }
        return null;
    }

    private @Nullable MembershipPlan unreachable() {
        for (ObservedNode node : facts.nodes()) {
            ObservedMember member = memberOf(node);
            if (member == null || isSelf(node) || !isGone(node)) {
                continue;
            }
            if (facts.sinceRemoval().compareTo(REMOVAL_INTERVAL) < 0) {
                holdBack(
                        MembershipRule.REMOVAL_WAITS,
                        named(node)
                                + "; another voting member was removed "
                                + describe(facts.sinceRemoval())
                                + " ago");
                continue;
            }
            // etcd accepts no new member while a voting member is unreachable, so the lost member
            // must be removed first. It is removed only if another node waits to join or has asked
            // to leave.
            if (!member.member().learner()
                    && voters.size() <= MIN_VOTERS
                    && waiting.isEmpty()
                    && facts.nodes().stream().noneMatch(other -> other.record().leaves())) {
                holdBack(
                        MembershipRule.REMOVAL_WAITS,
                        named(node) + "; there is no other node to replace it");
                continue;
            }
            MembershipPlan plan = removal(MembershipRule.SILENT, node, member, evidence(node));
            if (plan != null) {
                return plan;
            }
        }
        return null;
    }

    /// Returns whether all conditions for a lost node hold: it is missing from the seed lists,
    /// enough time has passed, a majority cannot reach it, and its etcd member does not respond.
    private boolean isGone(ObservedNode node) {
        MembershipSettings settings = facts.settings();
        ObservedMember member = memberOf(node);
        return !node.isFresh()
                && node.staleFor().compareTo(settings.removalDelay()) >= 0
                && node.absence().sources().size() >= settings.sourcesForRemoval()
                && hasMajority(voters.size(), node.absence().accusers().size())
                && node.absence().unreachableFor().compareTo(settings.removalDelay()) >= 0
                && (member == null || !member.answers());
    }

    private List<String> evidence(ObservedNode node) {
        return List.of(
                "not listed by " + String.join(", ", node.absence().sources()),
                "unreachable from " + node.absence().accusers(),
                "for " + describe(node.absence().unreachableFor()),
                "its etcd member does not answer");
    }

    /// Removes a lost member, if the remaining members are safe without it.
    private @Nullable MembershipPlan removal(
            MembershipRule rule, ObservedNode node, ObservedMember member, List<String> evidence) {
        String risk = riskWithout(member);
        if (risk != null) {
            holdBack(MembershipRule.REMOVAL_WAITS, named(node) + "; " + risk);
            return null;
        }
        return change(
                rule, named(node), evidence, new MembershipChange.Remove(member.member().id()));
    }

    private @Nullable String riskWithout(ObservedMember gone) {
        if (gone.member().learner()) {
            return null;
        }
        if (!isSafeWithout(gone)) {
            return "without it, too few voting etcd members would be reachable";
        }
        for (ObservedMember voter : voters) {
            ObservedNode node = nodeOf(voter);
            if (!voter.equals(gone) && !voter.answers() && (node == null || !isGone(node))) {
                return named(voter) + " is also unreachable, and may come back";
            }
        }
        return null;
    }

    private @Nullable MembershipPlan forgetting() {
        for (ObservedNode node : facts.nodes()) {
            if (memberOf(node) == null
                    && !isSelf(node)
                    && isGone(node)
                    && neededFor(node) == null) {
                return change(
                        MembershipRule.FORGOTTEN,
                        named(node),
                        evidence(node),
                        new MembershipChange.Forget(node.record()));
            }
        }
        return null;
    }

    // --- Adding members ---

    private @Nullable MembershipPlan learnerOn() {
        if (learner == null) {
            return null;
        }
        boolean othersWait = !waiting.isEmpty();
        ObservedNode node = nodeOf(learner);
        if (!learner.answers()) {
            boolean orphan = node == null || node.staleFor().compareTo(LEARNER_TIMEOUT) >= 0;
            boolean neverStarted = learner.member().name().isEmpty();
            // The record may have been old already when the learner was added.
            boolean isAbsent =
                    node != null
                            && !node.isFresh()
                            && learner.knownFor().compareTo(MembershipFacts.FRESH) >= 0;
            if (neverStarted && (node == null || (othersWait && isAbsent))) {
                // The learner's node has disappeared or moved, so it will never claim this member.
                return change(
                        MembershipRule.LEARNER_FAILED,
                        named(learner),
                        List.of(
                                "it has never started",
                                "no node has been seen at "
                                        + learner.member().peerUrls()
                                        + " recently"),
                        new MembershipChange.Remove(learner.member().id()));
            }
            if (learner.knownFor().compareTo(LEARNER_TIMEOUT) >= 0
                    && (othersWait ? orphan || neverStarted : orphan && neverStarted)) {
                return change(
                        MembershipRule.LEARNER_FAILED,
                        named(learner),
                        List.of("it has not answered for " + describe(learner.knownFor())),
                        new MembershipChange.Remove(learner.member().id()));
            }
            holdBack(
                    MembershipRule.LEARNER_AWAITED,
                    named(learner)
                            + " does not answer yet"
                            + (neverStarted ? "" : ifLost(learner)));
            return null;
        }
        if (freeVotes(node) <= 0) {
            // etcd allows one learner at a time.
            return othersWait
                    ? surplus(learner, new MembershipChange.Remove(learner.member().id()))
                    : null;
        }
        if (!isVoteUseful(othersWait)) {
            return null;
        }
        long behind = newestIndex() - learner.raftIndex();
        if (behind > CAUGHT_UP) {
            holdBack(
                    MembershipRule.LEARNER_AWAITED,
                    named(learner) + " is " + behind + " entries behind");
            return null;
        }
        if (!hasMajority(voters.size() + 1, answering(null) + 1)) {
            return null;
        }
        return change(
                MembershipRule.PROMOTES,
                named(learner),
                List.of("it is " + Math.max(0, behind) + " entries behind"),
                new MembershipChange.Promote(learner.member().id()));
    }

    /// An even number of voting members is no safer than one fewer. It is useful only as a step to
    /// an odd number, or if another voting member has to leave.
    private boolean isVoteUseful(boolean othersWait) {
        int then = voters.size() + 1;
        return then <= MAX_VOTERS
                && (then % 2 == 1
                        || othersWait
                        || voters.stream()
                                .anyMatch(it -> isLeaving(it) || isSurplus(it) || yieldsVote(it)));
    }

    private boolean isLeaving(ObservedMember voter) {
        ObservedNode node = nodeOf(voter);
        return node != null
                && (node.record().leaves()
                        || (!voter.answers() && (isGone(node) || successorOf(node) != null)));
    }

    private @Nullable MembershipPlan adding() {
        if (learner != null || waiting.isEmpty() || voters.size() >= MAX_VOTERS) {
            return null;
        }
        for (ObservedMember voter : voters) {
            String why =
                    !voter.answers()
                            ? " does not answer" + ifLost(voter)
                            : voters.size() > 1 && voter.knownFor().compareTo(CONNECTED) < 0
                                    ? " has only just joined"
                                    : null;
            if (why != null) {
                holdBack(
                        MembershipRule.ADDING_WAITS,
                        named(waiting.getFirst()) + "; " + named(voter) + why);
                return null;
            }
        }
        ObservedNode next = waiting.getFirst();
        return change(
                MembershipRule.ADDS_LEARNER,
                named(next),
                List.of("its node record requests a vote", "it is at " + peerUrl(next)),
                new MembershipChange.AddLearner(next.record().id(), peerUrl(next)));
    }

    private boolean awaitsVacancy(ObservedNode node) {
        return node.record().wantsVote()
                && !node.record().leaves()
                && node.isHeard()
                && freeVotes(node) > 0
                && memberOf(node) == null
                && memberAt(peerUrl(node)) == null;
    }

    // --- Sites ---

    /// Returns how many more votes the node's site may have; a negative number if it has too many.
    private long freeVotes(@Nullable ObservedNode node) {
        return spread == null || node == null
                ? MAX_VOTERS
                : spread.perSite()
                        - VoterSpread.votesIn(
                                node.record().site(),
                                staying,
                                voters.stream().map(ObservedMember::member).toList());
    }

    private boolean isSurplus(ObservedMember voter) {
        return freeVotes(nodeOf(voter)) < 0;
    }

    /// Takes a vote from a site that has too many. The votes of the other sites are added first,
    /// unless etcd has no room for them.
    private @Nullable MembershipPlan spreading() {
        boolean isPending =
                !waiting.isEmpty() || (learner != null && freeVotes(nodeOf(learner)) > 0);
        if (spread == null
                || (isPending ? voters.size() < MAX_VOTERS : voters.size() <= spread.voters())
                || answering(null) < voters.size()
                || facts.nodes().stream()
                        .anyMatch(it -> staying.contains(it.record()) && !it.isFresh())) {
            return null;
        }
        ObservedMember goes =
                voters.stream()
                        .filter(it ->
                                isSurplus(it) && !it.member().name().equals(facts.self().value()))
                        .min(
                                Comparator.comparing(this::isBesidePrimary)
                                        .thenComparing(ObservedMember::leads))
                        .orElse(null);
        if (goes == null) {
            return null;
        }
        return surplus(goes, removeOrMoveLeader(goes, Comparator.comparing(this::isSurplus)));
    }

    private MembershipPlan surplus(ObservedMember member, MembershipChange change) {
        VoterSpread wanted = Objects.requireNonNull(spread);
        return change(
                MembershipRule.SPREADS_VOTES,
                "%s in the site %s".formatted(named(member), siteOf(member)),
                List.of(
                        "a site may have %d of %d votes"
                                .formatted(wanted.perSite(), wanted.voters())),
                change);
    }

    private @Nullable String siteOf(ObservedMember member) {
        ObservedNode node = nodeOf(member);
        return node == null ? null : node.record().site();
    }

    private boolean isBesidePrimary(ObservedMember member) {
        ObservedNode node = nodeOf(member);
        return node != null && node.record().name().equals(facts.primary());
    }

    /// Returns 0 on the primary's node, 1 elsewhere in its site, and 2 for all other members.
    private int distanceFromPrimary(ObservedMember member) {
        String site = siteOf(member);
        if (isBesidePrimary(member)) {
            return 0;
        }
        return site != null
                        && staying.stream()
                                .anyMatch(it ->
                                        it.name().equals(facts.primary()) && site.equals(it.site()))
                ? 1
                : 2;
    }

    // --- Majorities ---

    private static boolean hasMajority(int voters, int present) {
        return present > voters / 2;
    }

    private int answering(@Nullable ObservedMember except) {
        return (int)
                voters.stream().filter(voter -> !voter.equals(except) && voter.answers()).count();
    }

    private boolean isSafeWithout(ObservedMember member) {
        return member.member().learner()
                || (voters.size() > 1 && hasMajority(voters.size() - 1, answering(member)));
    }

    private long newestIndex() {
        return voters.stream()
                .map(ObservedMember::raftIndex)
                .max(Comparator.naturalOrder())
                .orElse(0L);
    }

    // --- Matching nodes and etcd members ---

    private boolean isSelf(ObservedNode node) {
        return node.record().id().equals(facts.self());
    }

    private String peerUrl(ObservedNode node) {
        return EtcdUrls.peer(node.record().address(), facts.settings().tls());
    }

    private @Nullable ObservedMember memberOf(ObservedNode node) {
        for (ObservedMember member : facts.members()) {
            if (member.member().name().equals(node.record().id().value())) {
                return member;
            }
        }
        // A member that has not started has no name yet.
        ObservedMember at = memberAt(peerUrl(node));
        return at != null && at.member().name().isEmpty() ? at : null;
    }

    private @Nullable ObservedMember memberAt(String peerUrl) {
        for (ObservedMember member : facts.members()) {
            if (member.member().peerUrls().contains(peerUrl)) {
                return member;
            }
        }
        return null;
    }

    private @Nullable ObservedNode nodeOf(ObservedMember member) {
        for (ObservedNode node : facts.nodes()) {
            if (member.equals(memberOf(node))) {
                return node;
            }
        }
        return null;
    }

    // --- Message text ---

    private static String named(ObservedNode node) {
        return node.record().name().value();
    }

    private static String leaveCommand(ObservedNode node) {
        return "tamada node remove " + named(node);
    }

    private String ifLost(ObservedMember member) {
        ObservedNode node = nodeOf(member);
        return node == null ? "" : "; if it is permanently lost, run: " + leaveCommand(node);
    }

    private String named(ObservedMember member) {
        ObservedNode node = nodeOf(member);
        return node != null ? named(node) : "member " + Long.toHexString(member.member().id());
    }

    private static String describe(Duration duration) {
        return duration.toMinutes() > 0
                ? duration.toMinutes() + " min"
                : duration.toSeconds() + " s";
    }

    private void holdBack(MembershipRule rule, String words) {
        if (heldBack == null) {
            heldBack = new MembershipStep(rule, words, List.of());
        }
    }

    private static MembershipPlan nothing(MembershipRule rule, String words) {
        return change(rule, words, List.of(), new MembershipChange.Nothing());
    }

    private static MembershipPlan change(
            MembershipRule rule, String words, List<String> evidence, MembershipChange change) {
        return new MembershipPlan(new MembershipStep(rule, words, evidence), change);
    }
}
