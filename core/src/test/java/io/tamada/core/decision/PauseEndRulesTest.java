package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.Facts.urls;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.PauseNote;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PauseEndRulesTest {

    private static final PauseNote NOTE = new PauseNote("a new kernel", "2026-08-01T06:00:00Z", 0L);
    private static final Action END = new Action.EndPause(NOTE);

    /// In a pause that should have ended so many seconds ago.
    static Scene over(Scene scene, long seconds) {
        return scene.config(config().pause().pauseNote(NOTE))
                .pauseEndsIn(Duration.ofSeconds(-seconds));
    }

    /// Nobody leads, and the member that led last says nothing.
    static Scene abandoned() {
        return over(Scene.leaderless(), 9999)
                .knowledge(ledBy(B))
                .peers(new PeerReport.Unreachable(B, "no answer"));
    }

    private static LocalKnowledge ledBy(MemberName leader) {
        return new LocalKnowledge(
                null,
                null,
                new ClusterRecord(
                        SYSTEM,
                        urls(A, B),
                        leader,
                        null,
                        timeline(1),
                        0,
                        "{}",
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        ClusterRecord.LastLeaderState.EMPTY),
                new TreeMap<>(),
                null,
                null,
                null,
                LocalKnowledge.StaleDcsSuspicion.NONE);
    }

    @Test
    void theLeaderEndsAPauseAtItsTimeAndTheOthersAMinuteLater() {
        Decision early = over(Scene.leading(), -1).decide();
        assertThat(early.rule()).isEqualTo(RuleId.PAUSED_LEADER);
        assertThat(early.nextTick()).isEqualTo(Duration.ofSeconds(1));
        assertThat(over(Scene.leading(), 0).decide().plan()).contains(END);
        assertThat(over(Scene.following(), 59).decide().plan()).doesNotContain(END);
        assertThat(over(Scene.following(), 60).decide().plan()).contains(END);
    }

    @Test
    void aPauseWithoutTimeLastsUntilSomebodyEndsIt() {
        PauseNote forEver = new PauseNote("a new kernel", null);
        assertThat(Scene.leading().config(config().pause().pauseNote(forEver)).decide().rule())
                .isEqualTo(RuleId.PAUSED_LEADER);
    }

    /// Its agent was stopped for the work, as a pause allows, and its server goes on as a primary.
    @Test
    void noFailoverBeginsByItselfBesideAPrimaryWhoseAgentIsAway() {
        Decision waits = abandoned().decide();
        assertThat(waits.rule()).isEqualTo(RuleId.PAUSE_OUTLASTS_ITS_TIME);
        assertThat(waits.because()).contains("the agent of the last leader b is unreachable");
        assertThat(waits.plan()).doesNotContain(END);
        assertThat(abandoned().peers().decide().plan()).as("nobody was asked").doesNotContain(END);

        assertThat(abandoned().knowledge(ledBy(A)).decide().plan())
                .as("this member led last")
                .contains(END);
        assertThat(
                        abandoned()
                                .peers(
                                        new PeerReport.Answered(
                                                B,
                                                false,
                                                timeline(1),
                                                Lsn.ZERO,
                                                MemberTags.NONE,
                                                false))
                                .decide()
                                .plan())
                .contains(END);
    }

    @Test
    void aMemberWhoseServerIsDownAsksTheLastLeaderAsWell() {
        Observation seen = over(Scene.leaderless(), 60).process(down()).observation();
        for (long left : new long[] {-59, -60}) {
            assertThat(
                            PeerPolling.areNeeded(
                                    seen.view(),
                                    null,
                                    Duration.ofSeconds(left),
                                    seen.postgres(),
                                    A,
                                    LocalKnowledge.StaleDcsSuspicion.NONE))
                    .isEqualTo(left == -60);
        }
    }

    @Test
    void whatIsLeftOfAPauseThatSomebodyElseHasEndedIsTakenAwayByTheLeader() {
        assertThat(Scene.leading().config(config().pauseNote(NOTE)).decide().plan()).contains(END);
        assertThat(Scene.following().config(config().pauseNote(NOTE)).decide().plan())
                .doesNotContain(END);
        assertThat(Scene.leading().decide().plan()).noneMatch(Action.EndPause.class::isInstance);
    }
}
