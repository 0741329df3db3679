package io.tamada.core.decision;

import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.AT_C;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.standbyPeer;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.decision.NewLeaderRulesTest.after;
import static io.tamada.core.decision.NewLeaderRulesTest.behindNofailover;
import static io.tamada.core.decision.NewLeaderRulesTest.electedBehind;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.postgres.PostgresCommand;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class WalFetchRulesTest {

    @Test
    void aCandidateFetchesTheWalThatItNeedsWithoutTheLeaderLock() {
        Decision decision = behindNofailover().decide();

        assertThat(Plan.commands(decision)).containsExactly(new PostgresCommand.FetchWal(AT_C));
        assertThat(decision.plan()).doesNotContain(new Action.AcquireLease());
        assertThat(behindNofailover().leaderlessSince(ago(3600)).decide().rule())
                .isEqualTo(RuleId.RACE_FETCHES_WAL);
        assertThat(behindNofailover().process(answering(standbyStatus(1, 6000))).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void aCandidateFetchesFromACompetitorOnlyAfterThatHasHadOneTtl() {
        Scene scene = behindNofailover().peers(standbyPeer(C, 1, 6000));

        assertThat(scene.leaderlessSince(ago(29)).decide().rule()).isEqualTo(RuleId.RACE_NOT_OURS);
        assertThat(scene.leaderlessSince(ago(30)).decide().rule())
                .isEqualTo(RuleId.RACE_FETCHES_WAL);
    }

    @Test
    void walThatAPromotionHasAbandonedIsNotFetched() {
        assertThat(behindNofailover().history(Facts.historyTo(2)).decide().rule())
                .isEqualTo(RuleId.RACE_NOT_OURS);
    }

    @Test
    void anElectedLeaderTriesEachSourceUntilItStalls() {
        Scene scene = electedBehind();
        assertThat(Plan.commands(scene.decide()))
                .containsExactly(new PostgresCommand.FetchWal(AT_C));

        CandidateMemory first = after(scene);
        scene.remembering(it -> it.withCandidate(fetching(first, 5, 5)));
        assertThat(Plan.commands(scene.decide()))
                .containsExactly(new PostgresCommand.FetchWal(AT_B));

        CandidateMemory second = after(scene);
        CandidateMemory none =
                after(scene.remembering(it -> it.withCandidate(fetching(second, 10, 5))));
        assertThat(scene.remembering(it -> it.withCandidate(none)).decide().rule())
                .isEqualTo(RuleId.LEADER_PROMOTES);
    }

    @Test
    void anElectedLeaderIsPromotedWithAllWalOrAfterTheTimeout() {
        assertThat(electedBehind().process(answering(standbyStatus(1, 6000))).decide().rule())
                .isEqualTo(RuleId.LEADER_PROMOTES);

        CandidateMemory slow = fetching(after(electedBehind()), 30, 0);
        assertThat(electedBehind().remembering(it -> it.withCandidate(slow)).decide().rule())
                .isEqualTo(RuleId.LEADER_PROMOTES);
    }

    private static CandidateMemory fetching(
            CandidateMemory memory, long startedAgo, long advancedAgo) {
        CandidateMemory.Fetch last = Objects.requireNonNull(memory.fetch());
        return memory.fetching(
                memory.sources(),
                new CandidateMemory.Fetch(
                        ago(startedAgo), ago(advancedAgo), last.position(), last.replayed()));
    }

    @Test
    void aStandbyReturnsToItsSlotIfItsSourceBecomesTheLeader() {
        CandidateMemory fetched = after(behindNofailover());
        Scene scene = Scene.following().remembering(it -> it.withCandidate(fetched));

        assertThat(Plan.commands(scene.decide())).containsExactly(new PostgresCommand.Follow(AT_B));
        assertThat(after(scene).usesNoSlot()).isFalse();
    }
}
