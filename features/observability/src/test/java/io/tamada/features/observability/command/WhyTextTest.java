package io.tamada.features.observability.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ClusterViews;
import io.tamada.command.PatroniMember;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.decision.TermCauses;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberTags;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.platform.json.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class WhyTextTest {

    private static final Member B = ClusterViews.member("b", MemberRole.PRIMARY);
    private static final Member C = ClusterViews.member("c", MemberRole.REPLICA);
    private static final LeaderTerm.Transition WON =
            new LeaderTerm.Transition("T1", "E710", "won the election", "a is gone");

    private static JsonNode json(String text) throws Exception {
        return Json.MAPPER.readTree(text);
    }

    private static LeaderTerm term(String leader, long epoch) {
        return new LeaderTerm(new MemberName(leader), epoch, 2, WON, null);
    }

    @Test
    void theLeaderItsFailedPredecessorAndTheCandidatesAreExplained() throws Exception {
        String text =
                new WhyText(
                                "demo",
                                ClusterViews.view("b", B, C),
                                List.of(term("a", 0), term("b", 1)),
                                Map.of(
                                        "b",
                                        json(
                                                """
                                                {"decision": {"rule": "L610",
                                                "sentence": "leading", "since": "T2"}}\
                                                """),
                                        "c",
                                        json(
                                                """
                                                {"why_not": "tag nofailover",
                                                "decision": {"rule": "F810"}}\
                                                """)),
                                Map.of())
                        .of(null, "");

        assertThat(text)
                .contains(
                        "b is the leader of demo (since T1, on timeline 2).\n",
                        "It acquired the leader lock by rule E710: won the election (a is gone)\n",
                        "Its current decision is L610: leading\n",
                        "The previous leader was a (from T1, on timeline 2).\n  It acquired the leader lock by rule E710",
                        "It did not record why its term ended",
                        "  a: it is not registered in etcd",
                        "  c: not eligible: tag nofailover\n",
                        "tamada explain CODE");
    }

    @Test
    void withoutALeaderTheEligibilityOfEachMemberIsShown() throws Exception {
        ClusterView view = ClusterViews.view(null, B, C);
        LeaderTerm ended =
                term("b", 1).withEnded(new LeaderTerm.Transition("T3", "R540", "handing over", ""));
        WhyText why =
                new WhyText(
                        "demo",
                        view,
                        List.of(ended),
                        Map.of("b", json("{\"decision\": {\"rule\": \"E730\"}}")),
                        Map.of("c", "is not responding (refused)"));

        assertThat(why.of(null, ""))
                .contains(
                        "The cluster demo has no leader.",
                        "Its term ended at T3 by rule R540: handing over\n",
                        "  b: eligible\n",
                        "  c: it is not responding (refused); a member that does not respond cannot be elected");
        assertThat(why.of("c", ""))
                .contains(
                        "c is not the leader of demo.",
                        "Eligibility for promotion: it is not responding");
        assertThat(why.of("b", ""))
                .contains("Its last term as the leader began at T1", "Its term ended at T3");
    }

    private static LeaderTerm term(String leader, long epoch, String from, @Nullable String until) {
        return new LeaderTerm(
                new MemberName(leader),
                epoch,
                2,
                new LeaderTerm.Transition(from, "E710", "won the election", ""),
                until == null
                        ? null
                        : new LeaderTerm.Transition(until, "F820", "another member leads", ""));
    }

    private static String why(ClusterView view, LeaderTerm... terms) {
        return new WhyText("demo", view, List.of(terms), Map.of(), Map.of()).of(null, "");
    }

    /// Patroni answers every unknown path with status 503, even if the member is healthy.
    @Test
    void theEligibilityOfAPatroniMemberIsDerivedFromEtcd() {
        assertThat(nextToB(C)).contains("  c: eligible according to etcd");
        TreeMap<String, Object> tags = new TreeMap<>();
        tags.put("nofailover", true);
        Member tagged =
                ClusterViews.member(
                        "c", MemberRole.REPLICA, "10.0.0.1:5432", null, new MemberTags(tags));
        assertThat(nextToB(tagged)).contains("  c: not eligible: its tags");
    }

    private static String nextToB(Member patroni) {
        Map<String, String> silent = Map.of("c", PatroniMember.NOT_REPORTED);
        return new WhyText("demo", ClusterViews.view("b", B, patroni), List.of(), Map.of(), silent)
                .of(null, "");
    }

    @Test
    void anEndThatWasWrittenAfterTheNextTermBeganIsNotTakenForTheTimeOfTheEnd() {
        String text =
                why(
                        ClusterViews.view("b", B),
                        term("a", 0, "2026-03-01T12:00:00Z", "2026-03-01T14:57:51Z"),
                        term("b", 1, "2026-03-01T14:57:07Z", null));
        assertThat(text)
                .contains(
                        "Its term had already ended when b took over at 2026-03-01T14:57:07Z; a noticed this at"
                                + " 2026-03-01T14:57:51Z by rule F820: ")
                .doesNotContain("Its term ended at");
    }

    @Test
    void aPromotionWithinATermIsShown() {
        TimelineHistory history =
                new TimelineHistory(
                        List.of(
                                entry(1, "2026-03-01T12:00:00.5Z", "a"),
                                entry(2, "2026-03-01T14:57:08.123456789+00:00", "b"),
                                entry(3, "2026-03-01T14:59:25.123456789+00:00", "b")));
        String text =
                why(
                        ClusterViews.view("b", history, B),
                        term("a", 0, "2026-03-01T12:00:00Z", "2026-03-01T14:57:00Z"),
                        term("b", 1, "2026-03-01T14:57:07Z", null));
        assertThat(text)
                .containsOnlyOnce("It was promoted again")
                .contains("promoted again at 2026-03-01T14:59:25.123Z (timeline 3 to 4)");
    }

    @Test
    void anUnrelatedDecisionThatAnEarlierReleaseStoredIsNotGivenAsTheCause() {
        LeaderTerm stored =
                new LeaderTerm(
                        new MemberName("a"),
                        0,
                        2,
                        new LeaderTerm.Transition("T1", "S150", "a standby goes on", ""),
                        new LeaderTerm.Transition("T2", "O320", "an operation is running", "stop"));

        assertThat(why(ClusterViews.view("b", B), TermCauses.withoutUnrelated(stored)))
                .contains(
                        "It acquired the leader lock: " + TermCauses.LOCK_ACQUIRED,
                        "Its term ended at T2: " + TermCauses.LOCK_LOST)
                .doesNotContain("S150", "O320", "operation", "standby goes on");
    }

    @Test
    void theGuardIsNotPresentedAsARuleCode() {
        var fenced = new LeaderTerm.Transition("T2", "guard", "the guard stopped PostgreSQL", "");

        assertThat(why(ClusterViews.view("b", B), term("a", 0).withEnded(fenced)))
                .contains("Its term ended at T2: the guard stopped PostgreSQL\n");
    }

    @Test
    void withoutEtcdNoMemberIsCalledEligible() throws Exception {
        WhyText why =
                new WhyText(
                        "demo",
                        ClusterViews.view(null, C),
                        List.of(),
                        Map.of("c", json("{\"decision\": {}}")),
                        Map.of(),
                        /* withoutEtcd= */ true);

        assertThat(why.of(null, ""))
                .contains("  c: unknown while etcd is unavailable\n", "leaders cannot be read")
                .doesNotContain("No change of leader is recorded");
    }

    @Test
    void aClusterOfOneHasNobodyElse() {
        assertThat(why(ClusterViews.view("b", B)))
                .contains("there is no other member")
                .doesNotContain("Eligibility for promotion");
    }

    private static TimelineHistory.Entry entry(int timeline, String at, String newLeader) {
        return new TimelineHistory.Entry(
                new Timeline(timeline), new Lsn(timeline), "no recovery target", at, newLeader);
    }

    @Test
    void aFormerLeaderThatHasLeftIsNoCandidate() {
        ClusterView view =
                ClusterViews.view("b", B, C)
                        .with()
                        .departures(new Departures(new TreeSet<>(List.of("a")), new TreeSet<>()))
                        .build();
        WhyText why =
                new WhyText("demo", view, List.of(term("a", 0), term("b", 1)), Map.of(), Map.of());

        assertThat(why.of(null, ""))
                .contains("The previous leader was a", "  c: ")
                .doesNotContain("  a: ");
        assertThat(why.of("a", ""))
                .startsWith("a has left the cluster demo.")
                .doesNotContain("Eligibility for promotion");
    }
}
