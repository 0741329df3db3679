package io.tamada.features.observability.command;

import io.tamada.command.AbsentMembers;
import io.tamada.command.LeaderHistory;
import io.tamada.command.PatroniMember;
import io.tamada.command.TimeArgument;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.RuleId;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.member.Member;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.DeadLeaderRelease;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Composes the output of `tamada why`.
///
/// @param responses the members' responses to `GET /why`, by name.
/// @param unreachable the reason for each member that has not responded, by name.
/// @param withoutEtcd whether the members are those that the local agent has recorded.
record WhyText(
        String scope,
        ClusterView view,
        List<LeaderTerm> terms,
        Map<String, JsonNode> responses,
        Map<String, String> unreachable,
        boolean withoutEtcd) {

    /// The rules by which a standby acquires the leader lock. A promotion follows each of them.
    private static final Set<String> PROMOTING =
            Set.of(
                    RuleId.RACE_WON_BY_RIGHT.code(),
                    RuleId.TAKEOVER_DEPOSES.code(),
                    RuleId.REQUESTED_TAKES_OVER.code());

    /// These causes of a transition are stored in place of a rule code.
    private static final Set<String> NOT_RULES = Set.of(TermCauses.LEASE, DeadLeaderRelease.GUARD);

    private static final String RULES =
            "To see what a rule code means and what to do, run: tamada explain CODE\n";

    WhyText(
            String scope,
            ClusterView view,
            List<LeaderTerm> terms,
            Map<String, JsonNode> responses,
            Map<String, String> unreachable) {
        this(scope, view, terms, responses, unreachable, /* withoutEtcd= */ false);
    }

    /// @param only the member to explain; null for the whole cluster.
    /// @param causes the text of the [IncidentList].
    String of(@Nullable String only, String causes) {
        StringBuilder text = new StringBuilder();
        if (only == null) {
            leader(text);
            lastChange(text);
            next(text);
        } else {
            member(text, only);
        }
        return text.append(causes).append('\n').append(RULES).toString();
    }

    private void next(StringBuilder text) {
        SortedSet<String> others = names();
        if (view.leader() != null) {
            others.remove(view.leader().name().value());
        }
        if (others.isEmpty()) {
            text.append("\nThere is no failover candidate, because there is no other member.\n");
            return;
        }
        text.append("\nEligibility for promotion:\n");
        for (String name : others) {
            text.append("  ").append(name).append(": ").append(eligibility(name)).append('\n');
        }
    }

    private SortedSet<String> names() {
        TreeSet<String> names = new TreeSet<>();
        view.members().forEach(member -> names.add(member.name().value()));
        // The agent's record already includes the absent members, and omits those that have left.
        if (!withoutEtcd) {
            Set<String> absent = AbsentMembers.of(view, terms, Instant.now()).keySet();
            terms.stream()
                    .map(term -> term.leader().value())
                    .filter(absent::contains)
                    .forEach(names::add);
        }
        return names;
    }

    private @Nullable LeaderTerm currentTerm() {
        LeaderKey key = view.leader();
        if (key == null) {
            return null;
        }
        return terms.stream()
                .filter(term -> term.epoch() == key.createRevision())
                .findFirst()
                .orElse(null);
    }

    private void leader(StringBuilder text) {
        LeaderKey key = view.leader();
        if (key == null) {
            text.append("The cluster ").append(scope).append(" has no leader.\n");
            return;
        }
        LeaderTerm term = currentTerm();
        text.append(key.name()).append(" is the leader of ").append(scope);
        if (term == null) {
            text.append(
                    ".\n  There is no record of how it became the leader. Patroni agents do not record this.\n");
        } else {
            text.append(
                    " (since %s, on timeline %d).\n".formatted(term.began().at(), timeline(term)));
            text.append("  It acquired the leader lock").append(cause(term.began())).append('\n');
            promotedAgain(text, term);
        }
        now(text, key.name().value());
    }

    private int timeline(LeaderTerm term) {
        Member member = view.leaderMember();
        return member != null && member.timeline() != null
                ? Math.max(member.timeline().id(), term.timeline())
                : term.timeline();
    }

    private void now(StringBuilder text, String name) {
        JsonNode answer = responses.get(name);
        if (answer == null) {
            text.append("  It ").append(unreachableReason(name)).append(".\n");
            return;
        }
        JsonNode decision = answer.path("decision");
        text.append("  Its current decision is ")
                .append(decision.path("rule").asString(""))
                .append(": ")
                .append(decision.path("sentence").asString(""));
        if (decision.has("because")) {
            text.append(" (").append(decision.path("because").asString("")).append(')');
        }
        // For the leader, this time would differ confusingly from the beginning of its term.
        if (decision.has("since")
                && !decision.path("rule").asString("").equals(RuleId.LEADER_STEADY.code())) {
            text.append("; it first made this decision at ")
                    .append(TimeArgument.shortened(decision.path("since").asString("")));
        }
        text.append('\n');
        if (answer.has("store_failure")) {
            text.append("  It cannot reach etcd: ")
                    .append(answer.path("store_failure").asString(""))
                    .append('\n');
        }
    }

    private void lastChange(StringBuilder text) {
        LeaderTerm current = currentTerm();
        LeaderTerm before = null;
        for (LeaderTerm term : terms) {
            before = current == null || term.epoch() < current.epoch() ? term : before;
        }
        if (withoutEtcd && terms.isEmpty()) {
            text.append("\nThe history of leaders cannot be read while etcd is unavailable.\n");
            return;
        }
        if (before == null) {
            text.append(
                    terms.isEmpty()
                            ? "\nNo change of leader is recorded.\n"
                            : "\nNo previous leader is recorded.\n");
            return;
        }
        text.append(
                "\nThe previous leader was %s (from %s, on timeline %d).\n  It acquired the leader lock%s\n"
                        .formatted(
                                before.leader(),
                                before.began().at(),
                                before.timeline(),
                                cause(before.began())));
        text.append("  ").append(end(before)).append('\n');
    }

    private String end(LeaderTerm term) {
        LeaderTerm.Transition ended = term.ended();

        LeaderTerm next =
                terms.stream()
                        .filter(other -> other.epoch() > term.epoch())
                        .findFirst()
                        .orElse(null);
        if (ended == null) {
            return next != null && next.began().rule().equals(RuleId.TAKEOVER_DEPOSES.code())
                    ? "Its term ended when %s took over by fast failover.".formatted(next.leader())
                    : "It did not record why its term ended: its lease expired or was revoked while it could not write to etcd.";
        }
        return next != null && TimeArgument.isBefore(next.began().at(), ended.at())
                ? "Its term had already ended when %s took over at %s; %s noticed this at %s%s"
                        .formatted(
                                next.leader(),
                                next.began().at(),
                                term.leader(),
                                ended.at(),
                                cause(ended))
                : "Its term ended at %s%s".formatted(ended.at(), cause(ended));
    }

    /// Describes the promotions in this term other than the initial one. Each of them interrupted
    /// writes.
    private void promotedAgain(StringBuilder text, LeaderTerm term) {
        boolean beganByPromotion =
                PROMOTING.contains(term.began().rule())
                        || term.began().rule().equals(TermCauses.LEASE);
        for (TimelineHistory.Entry entry : view.history().entries()) {
            String at = entry.at();
            if (at == null
                    || !term.leader().value().equals(entry.newLeader())
                    || TimeArgument.isBefore(at, term.began().at())) {
                continue;
            }
            ClusterConfig config = view.config();
            if (config != null && (config.standbyCluster() || config.hasOtherRegion())) {
                // The leader of a standby cluster also records the timelines of its source.
                text.append(
                        "  Its timeline changed from %d to %d at %s.\n"
                                .formatted(
                                        entry.timeline().id(),
                                        entry.timeline().id() + 1,
                                        TimeArgument.shortened(at)));
                continue;
            }
            if (beganByPromotion) {
                beganByPromotion = false;
                continue;
            }
            text.append(
                    "  It was promoted again at %s (timeline %d to %d), after its server had stopped. For details, run: tamada events %s\n"
                            .formatted(
                                    TimeArgument.shortened(at),
                                    entry.timeline().id(),
                                    entry.timeline().id() + 1,
                                    term.leader()));
        }
    }

    /// Returns the cause in a form that can be appended to a clause.
    private static String cause(LeaderTerm.Transition transition) {
        String rule = NOT_RULES.contains(transition.rule()) ? "" : " by rule " + transition.rule();
        return rule + ": " + LeaderHistory.reason(transition);
    }

    private void member(StringBuilder text, String name) {
        boolean leads = view.leader() != null && view.leader().name().value().equals(name);
        if (leads) {
            leader(text);
        } else if (view.hasLeft(name)) {
            text.append(name).append(" has left the cluster ").append(scope).append(".\n");
        } else {
            text.append(name).append(" is not the leader of ").append(scope).append(".\n");
            now(text, name);
            text.append("  Eligibility for promotion: ").append(eligibility(name)).append('\n');
        }
        LeaderTerm last = null;
        for (LeaderTerm term : terms) {
            boolean current = leads && term.equals(currentTerm());
            last = !current && term.leader().value().equals(name) ? term : last;
        }
        if (last != null) {
            text.append(
                    "\nIts %s term as the leader began at %s, on timeline %d.\n  It acquired the leader lock%s\n  %s\n"
                            .formatted(
                                    leads ? "previous" : "last",
                                    last.began().at(),
                                    last.timeline(),
                                    cause(last.began()),
                                    end(last)));
        }
    }

    private String eligibility(String name) {
        JsonNode answer = responses.get(name);
        Member member = view.member(name);
        if (answer == null
                && member != null
                && PatroniMember.NOT_REPORTED.equals(unreachable.get(name))) {
            String against = PatroniMember.whyNot(view, member);
            return against == null
                    ? "eligible according to etcd; it runs Patroni, which reports no further details"
                    : "not eligible: " + against;
        }
        if (answer == null) {
            return "it "
                    + unreachableReason(name)
                    + "; a member that does not respond cannot be elected";
        }
        if (answer.has("why_not")) {
            String rule = answer.path("decision").path("rule").asString("");
            return "not eligible: "
                    + answer.path("why_not").asString("")
                    + (TermCauses.declinesLock(rule) ? " [" + rule + "]" : "");
        }
        return withoutEtcd ? "unknown while etcd is unavailable" : "eligible";
    }

    private String unreachableReason(String name) {
        return unreachable.getOrDefault(
                name, "is not registered in etcd: its agent is stopped or cannot reach etcd");
    }
}
