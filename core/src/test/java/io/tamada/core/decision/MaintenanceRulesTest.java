package io.tamada.core.decision;

import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ServerProcess;
import org.junit.jupiter.api.Test;

class MaintenanceRulesTest {

    @Test
    void inPauseOnlyTheLeaseOfARunningPrimaryIsLookedAfter() {
        var pause = config().pause();
        assertThat(Scene.leading().config(pause).decide().plan()).contains(new Action.RenewLease());
        assertThat(Scene.primaryWithoutLease().config(pause).decide().plan())
                .contains(new Action.AcquireLease());
        assertThat(Scene.leaderless().config(pause).decide().plan())
                .doesNotContain(new Action.AcquireLease());
        assertThat(Scene.leading().process(down()).config(pause).decide().plan().getFirst())
                .isInstanceOf(Action.ReleaseLease.class);
        assertThat(
                        commands(
                                Scene.leading()
                                        .lease(new LeaderLease.HeldByOther(B))
                                        .config(pause)
                                        .decide()))
                .isEmpty();
    }

    @Test
    void aPausedMemberReportsACrashedServerAsStopped() {
        Scene crashed = Scene.leaderless().process(new ServerProcess.Down(true));
        assertThat(Plans.self(crashed.observation()).state()).isEqualTo(MemberState.CRASHED);
        assertThat(Plans.self(crashed.config(config().pause()).observation()).state())
                .isEqualTo(MemberState.STOPPED);
    }
}
