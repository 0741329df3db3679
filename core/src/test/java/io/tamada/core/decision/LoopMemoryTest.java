package io.tamada.core.decision;

import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.succeeded;
import static io.tamada.core.Facts.timeline;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.ServerTask;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoopMemoryTest {

    private static final Duration TTL = Duration.ofSeconds(30);

    private static Decision remembering(MemoryUpdate what) {
        return new Decision(RuleId.FOLLOWING, "", List.of(), TTL).remembering(what);
    }

    private static LoopMemory seen(Scene scene) {
        Observation facts = scene.observation();
        return facts.memory().seen(facts);
    }

    @Test
    void whatDependsOnThePlanIsRememberedOnlyWhenItWasDone() {
        LoopMemory before = LoopMemory.fresh(ago(60));
        Decision madeRoom = remembering(new MemoryUpdate.Yielded());
        assertThat(before.after(madeRoom, false, NOW, TTL).raceBarredUntil()).isNull();
        assertThat(before.after(madeRoom, true, NOW, TTL).raceBarredUntil()).isEqualTo(in(30));
        Decision unrecoverable = remembering(new MemoryUpdate.Unrecoverable("its WAL is gone"));
        assertThat(before.after(unrecoverable, false, NOW, TTL).rejoinState().unrecoverable())
                .isNull();
        assertThat(before.after(unrecoverable, true, NOW, TTL).rejoinState().unrecoverable())
                .isEqualTo("its WAL is gone");
    }

    @Test
    void aNoteOfTheWayBackEndsWithTheFirstDecisionThatSaysNothingOfIt() {
        RejoinNote note = new RejoinNote(RejoinStep.REWIND, 1, "");
        LoopMemory told =
                LoopMemory.fresh(ago(60))
                        .after(remembering(new MemoryUpdate.Rejoin(note)), false, NOW, TTL);
        assertThat(told.rejoinState().note()).isEqualTo(note);
        Decision silent = new Decision(RuleId.FOLLOWING, "", List.of(), TTL);
        assertThat(told.after(silent, true, NOW, TTL).rejoinState().note()).isNull();
    }

    @Test
    void whoeverMadeRoomJoinsTheNextRaceOnceSomebodyHasLed() {
        assertThat(seen(Scene.leaderless().raceBarredUntil(in(9))).raceBarredUntil())
                .isEqualTo(in(9));
        assertThat(seen(Scene.following().raceBarredUntil(in(9))).raceBarredUntil()).isNull();
    }

    @Test
    void aDivergenceIsForgottenWhenItIsRepaired() {
        Scene diverged = Scene.following().divergedFrom(2).process(down());
        assertThat(seen(diverged).divergedFrom()).isEqualTo(timeline(2));
        assertThat(seen(diverged.operation(succeeded(ServerTask.TaskKind.REWIND))).divergedFrom())
                .isNull();
    }

    @Test
    void aSilentStoreChangesNothingThatOnlyItCanTell() {
        Scene leaderless =
                Scene.leaderless().leaderlessSince(ago(9)).process(answering(standbyStatus(1, 5)));
        assertThat(seen(leaderless).leaderlessSince()).isEqualTo(ago(9));
        assertThat(seen(leaderless.storeAnswers(false)).leaderlessSince()).isEqualTo(ago(9));
        assertThat(seen(Scene.following().leaderlessSince(ago(9))).leaderlessSince()).isNull();
        assertThat(seen(Scene.leaderless()).leaderlessSince()).isEqualTo(NOW);
    }
}
