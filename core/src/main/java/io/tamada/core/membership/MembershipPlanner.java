package io.tamada.core.membership;

import static io.tamada.core.membership.MembershipSettings.MAX_VOTERS;

import io.tamada.core.membership.MembershipFacts.ObservedMember;
import io.tamada.core.membership.MembershipFacts.ObservedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Facts in, one change out: what whoever has the turn does about the membership of etcd
/// (docs/internals/adr/0015). The first rule that has something to do decides.
public final class MembershipPlanner {

    /// Between two removals without the node's own word.
    static final Duration REMOVAL_INTERVAL = Duration.ofMinutes(10);

    /// What a learner gets to start, and to answer while another node waits for its turn.
    static final Duration LEARNER_TIMEOUT = Duration.ofMinutes(5);

    /// How long a node has to be silent before another one counts as sitting in its place.
    private static final Duration VACANCY_TIMEOUT = MembershipFacts.FRESH.multipliedBy(2);

    /// etcd takes a new member only when all voters have been connected for five seconds.
    private static final Duration CONNECTED = Duration.ofSeconds(6);

    private static final Duration LEADER_MOVE_INTERVAL = Duration.ofMinutes(1);

    /// As many entries a learner may be behind; etcd has a rule of its own besides.
    private static final long CAUGHT_UP = 1000;

    private static final int MIN_VOTERS = 3;

    private final MembershipFacts facts;
    private final List<ObservedMember> voters = new ArrayList<>();
    private final @Nullable ObservedMember learner;
    private final List<ObservedNode> waiting;

    /// Told when there is nothing to do.
    private @Nullable MembershipStep heldBack;

    private MembershipPlanner(MembershipFacts facts) {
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
        this.waiting = facts.nodes().stream().filter(this::awaitsVacancy).toList();
    }

    public static MembershipPlan plan(MembershipFacts facts) {
        return new MembershipPlanner(facts).decide();
    }

    private MembershipPlan decide() {
        if (!hasMajority(voters.size(), answering(null))) {
            return nothing(
                    MembershipRule.NO_MAJORITY,
                    answering(null) + " of " + voters.size() + " answer");
        }
        List<PlanningRule> rules =
                List.of(
                        this::moved,
                        this::leaving,
                        this::dataLost,
                        this::supplanted,
                        this::twoNodes,
                        this::learnerOn,
                        this::unreachable,
                        this::adding,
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

    // --- D7 ---

    private @Nullable MembershipPlan moved() {
        for (ObservedNode node : facts.nodes()) {
            ObservedMember member = memberOf(node);
            String url = peerUrl(node);
            if (member != null
                    && node.isFresh()
                    && !member.member().peerUrls().equals(List.of(url))
                    && memberAt(url) == null) {
                // etcd up to 3.5 forgets that a learner is one when its address is changed, and
                // counts on a vote that it does not have (etcd issue 21694). It joins anew instead.
                MembershipChange change =
                        member.member().learner()
                                ? new MembershipChange.Remove(member.member().id())
                                : new MembershipChange.ChangePeerUrl(member.member().id(), url);
                return change(
                        MembershipRule.MOVED,
                        named(node) + " is at " + node.record().address().host(),
                        List.of("its own record says so", "etcd has " + member.member().peerUrls()),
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
        } else if (goes.leads()) {
            // Removing etcd's leader would cost an election, during which no lease is renewed.
            next =
                    new MembershipChange.MoveLeader(
                            goes.member().clientUrls().getFirst(), stays.member().id());
        } else {
            next = new MembershipChange.Remove(goes.member().id());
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

    private @Nullable MembershipPlan moveEtcdLeader() {
        ObservedMember leader = null;
        ObservedMember other = null;
        for (ObservedMember voter : voters) {
            ObservedNode node = nodeOf(voter);
            boolean besidePrimary = node != null && node.record().name().equals(facts.primary());
            if (voter.leads() && besidePrimary) {
                leader = voter;
            } else if (!besidePrimary
                    && voter.answers()
                    && node != null
                    && !node.record().leaves()) {
                other = other == null ? voter : other;
            }
        }
        if (leader == null
                || other == null
                || leader.member().clientUrls().isEmpty()
                || facts.sinceLeaderMoved().compareTo(LEADER_MOVE_INTERVAL) < 0) {
            return null;
        }
        return change(
                MembershipRule.LEADER_MOVES,
                "from " + named(leader) + " to " + named(other),
                List.of("the primary is " + facts.primary()),
                new MembershipChange.MoveLeader(
                        leader.member().clientUrls().getFirst(), other.member().id()));
    }

    // --- D2, D3: who goes ---

    private @Nullable MembershipPlan leaving() {
        for (ObservedNode node : facts.nodes()) {
            if (!node.record().leaves() || isSelf(node)) {
                continue;
            }
            ObservedMember member = memberOf(node);
            // Its data may be the only ones: somebody else has to have taken over first.
            String needed =
                    facts.primary() == null
                            ? "waits, as nobody leads the PostgreSQL cluster"
                            : neededFor(node);
            if (needed != null) {
                holdBack(MembershipRule.LEAVE_WAITS, named(node) + " " + needed);
            } else if (member == null) {
                return change(
                        MembershipRule.FORGOTTEN,
                        named(node),
                        List.of("it leaves, by its own record", "it has no member in etcd"),
                        new MembershipChange.Forget(node.record()));
            } else if (!isSafeWithout(member)) {
                holdBack(
                        MembershipRule.LEAVE_WAITS,
                        "without " + named(node) + " too few of etcd's voters would answer");
            } else {
                return change(
                        MembershipRule.LEAVES,
                        named(node),
                        List.of("it leaves, by its own record"),
                        new MembershipChange.Remove(member.member().id()));
            }
        }
        return null;
    }

    /// Its member key and what hangs on it may not go before PostgreSQL has let go of it.
    private @Nullable String neededFor(ObservedNode node) {
        if (node.record().name().equals(facts.primary())) {
            return "still leads the PostgreSQL cluster";
        }
        return facts.synchronous().contains(node.record().name())
                ? "is a standby that commits wait for"
                : null;
    }

    private @Nullable MembershipPlan dataLost() {
        for (ObservedNode node : facts.nodes()) {
            ObservedMember member = memberOf(node);
            if (member != null
                    && !isSelf(node)
                    && node.isFresh()
                    && node.record().hasLostItsMember()
                    // An older record speaks of the member before this one.
                    && member.knownFor().compareTo(MembershipFacts.FRESH) >= 0
                    && !member.answers()) {
                return removal(
                        MembershipRule.DATA_LOST,
                        node,
                        member,
                        List.of("its own record says so", "its member does not answer"));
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
                            "its record has not been written for " + describe(node.staleFor()));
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
                                + "; another voter went "
                                + describe(facts.sinceRemoval())
                                + " ago");
                continue;
            }
            // etcd takes no new member while a voter is missing: the lost one has to go first, and
            // goes only for another, or for one that leaves by the operator's word.
            if (!member.member().learner()
                    && voters.size() <= MIN_VOTERS
                    && waiting.isEmpty()
                    && facts.nodes().stream().noneMatch(other -> other.record().leaves())) {
                holdBack(
                        MembershipRule.REMOVAL_WAITS,
                        named(node) + "; there is no other node to take its place");
                continue;
            }
            MembershipPlan plan = removal(MembershipRule.SILENT, node, member, evidence(node));
            if (plan != null) {
                return plan;
            }
        }
        return null;
    }

    /// Everything of rule D2 together: places, time, a majority's probes, and etcd.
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
                "unreachable for " + node.absence().accusers(),
                "for " + describe(node.absence().unreachableFor()),
                "its etcd member does not answer");
    }

    /// Removes a member that is lost anyway, if what remains is safe (rule D3).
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
            return "without it too few of etcd's voters would answer";
        }
        for (ObservedMember voter : voters) {
            ObservedNode node = nodeOf(voter);
            if (!voter.equals(gone) && !voter.answers() && (node == null || !isGone(node))) {
                return named(voter) + " does not answer either, and may come back";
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

    // --- D5: who comes ---

    private @Nullable MembershipPlan learnerOn() {
        if (learner == null) {
            return null;
        }
        boolean othersWait = !waiting.isEmpty();
        ObservedNode node = nodeOf(learner);
        if (!learner.answers()) {
            boolean orphan = node == null || node.staleFor().compareTo(LEARNER_TIMEOUT) >= 0;
            boolean neverStarted = learner.member().name().isEmpty();
            if (neverStarted && (node == null || (othersWait && !node.isFresh()))) {
                // Its node has gone, or moved: it will never know this place for its own.
                return change(
                        MembershipRule.LEARNER_FAILED,
                        named(learner),
                        List.of(
                                "it has never started",
                                "no node has been at " + learner.member().peerUrls() + " of late"),
                        new MembershipChange.Remove(learner.member().id()));
            }
            if (learner.knownFor().compareTo(LEARNER_TIMEOUT) >= 0
                    && (othersWait ? orphan || neverStarted : orphan && neverStarted)) {
                return change(
                        MembershipRule.LEARNER_FAILED,
                        named(learner),
                        List.of(
                                "it has not answered",
                                "it was added " + describe(learner.knownFor()) + " ago"),
                        new MembershipChange.Remove(learner.member().id()));
            }
            holdBack(
                    MembershipRule.LEARNER_AWAITED,
                    named(learner)
                            + " does not answer yet"
                            + (neverStarted ? "" : ifLost(learner)));
            return null;
        }
        if (!isVoteUseful(othersWait)) {
            return null;
        }
        long behind = newestIndex() - learner.raftIndex();
        if (behind > CAUGHT_UP) {
            holdBack(MembershipRule.LEARNER_AWAITED, named(learner) + " is " + behind + " behind");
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

    /// An even number of voters is no safer than one less. It is a step on the way to an odd one,
    /// or the last one has to go.
    private boolean isVoteUseful(boolean othersWait) {
        int then = voters.size() + 1;
        return then <= MAX_VOTERS
                && (then % 2 == 1 || othersWait || voters.stream().anyMatch(this::isLeaving));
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
                                    ? " has only just come"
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
                List.of("its own record asks for it", "it is at " + peerUrl(next)),
                new MembershipChange.AddLearner(next.record().id(), peerUrl(next)));
    }

    private boolean awaitsVacancy(ObservedNode node) {
        return node.record().wantsVote()
                && !node.record().leaves()
                && node.isHeard()
                && memberOf(node) == null
                && memberAt(peerUrl(node)) == null;
    }

    // --- arithmetic ---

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

    // --- who is who ---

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
        // One that has not started has no name yet.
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

    // --- words ---

    private static String named(ObservedNode node) {
        return node.record().name().value();
    }

    private static String leaveCommand(ObservedNode node) {
        return "tamada leave " + named(node);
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
