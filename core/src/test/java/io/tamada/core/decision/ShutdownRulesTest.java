package io.tamada.core.decision;

import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.running;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.StopMode;
import org.junit.jupiter.api.Test;

class ShutdownRulesTest {

    private static final PostgresCommand FAST = new PostgresCommand.Stop(StopMode.FAST);
    private static final PostgresCommand IMMEDIATE = new PostgresCommand.Stop(StopMode.IMMEDIATE);

    private static Scene ending() {
        return Scene.leading().runMode(RunMode.SHUT_DOWN);
    }

    @Test
    void theServerIsAskedToStopBeforeTheStoreIsAskedForAnything() {
        assertThat(ending().decide().plan().getFirst()).isEqualTo(new Action.Instance(FAST));
        assertThat(ending().decide().plan()).contains(new Action.RenewLease());
    }

    @Test
    void theStopTurnsHardWhenTheLeaseWouldNotOutlastAFastOne() {
        Scene silent = ending().storeAnswers(false);
        assertThat(commands(silent.lease(new LeaderLease.Unconfirmed(in(11))).decide()))
                .containsExactly(FAST);
        assertThat(commands(silent.lease(new LeaderLease.Unconfirmed(in(10))).decide()))
                .containsExactly(IMMEDIATE);
        assertThat(commands(silent.lease(new LeaderLease.Unknown()).decide()))
                .containsExactly(IMMEDIATE);
        assertThat(
                        commands(
                                ending().lease(new LeaderLease.Held(in(9)))
                                        .unconfirmedRenewals(1)
                                        .decide()))
                .containsExactly(IMMEDIATE);
    }

    @Test
    void theOnlyNodeExitsEvenIfEtcdRefusesTheReleaseOfItsLock() {
        assertThat(ending().pinned().process(down()).decide().plan())
                .noneMatch(Action.Exit.class::isInstance);

        var plan =
                ending().pinned()
                        .process(down())
                        .remembering(it -> it.withHasTriedRelease(true))
                        .decide()
                        .plan();

        assertThat(plan.getFirst()).isInstanceOf(Action.Exit.class);
        assertThat(plan).contains(new Action.RenewLease());
        assertThat(plan.getLast()).isInstanceOf(Action.ReleaseLease.class);
    }

    @Test
    void theStopIsHardWhenAnotherLeads() {
        assertThat(commands(ending().lease(new LeaderLease.HeldByOther(B)).decide()))
                .containsExactly(IMMEDIATE);
    }

    @Test
    void anOperationIsCancelledBeforeTheAgentEnds() {
        assertThat(commands(ending().process(down()).operation(running(TaskKind.CLONE)).decide()))
                .containsExactly(FAST);
    }

    @Test
    void theShutdownCheckpointIsToldBeforeTheLeaseIsGivenAway() {
        Decision decision =
                ending().process(down())
                        .directory(primaryData(ControlState.SHUT_DOWN, 1, 6000))
                        .decide();
        assertThat(decision.plan()).hasSize(3);
        assertThat(decision.plan().getFirst()).isInstanceOf(Action.WriteStatus.class);
        assertThat(decision.plan().get(1))
                .isInstanceOfSatisfying(
                        Action.PublishMember.class,
                        reported ->
                                assertThat(reported.member().state())
                                        .isEqualTo(MemberState.STOPPED));
        assertThat(decision.plan().getLast()).isInstanceOf(Action.ReleaseLease.class);
    }

    @Test
    void anOldCheckpointNeverLowersThePositionThatCandidatesAreMeasuredAgainst() {
        for (ControlState state : ControlState.values()) {
            assertThat(
                            ending().process(down())
                                    .directory(primaryData(state, 1, 100))
                                    .decide()
                                    .plan())
                    .noneMatch(Action.WriteStatus.class::isInstance);
        }
    }

    @Test
    void theExitDoesNotDependOnWhatTheStoreSays() {
        Decision decision = Scene.rejoining().runMode(RunMode.SHUT_DOWN).decide();
        assertThat(decision.plan().getFirst()).isInstanceOf(Action.Exit.class);
    }

    @Test
    void inPauseTheServerAndTheLeaseStay() {
        Decision decision = ending().config(config().pause()).decide();
        assertThat(decision.plan()).hasOnlyElementsOfType(Action.Exit.class);
    }
}
