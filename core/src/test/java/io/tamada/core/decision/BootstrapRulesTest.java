package io.tamada.core.decision;

import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.OTHER_SYSTEM;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.control;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.justFailed;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.tags;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask.TaskKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BootstrapRulesTest {

    @Test
    void aMemberThatNeverLeadsCreatesNoCluster() {
        MemberTags never = new MemberTags(new TreeMap<>(Map.of("nofailover", true)));
        Decision decision = Scene.empty().tags(never).decide();
        assertThat(decision.rule()).isEqualTo(RuleId.BOOTSTRAP_AWAITED);
        assertThat(decision.because()).contains("nofailover");
    }

    @Test
    void aMemberWhoseConfigurationSaysNothingOfABootstrapCreatesNoCluster() {
        Decision decision = Scene.empty().withoutBootstrap().decide();
        assertThat(decision.rule()).isEqualTo(RuleId.BOOTSTRAP_AWAITED);
        assertThat(decision.because()).contains("no bootstrap section");
    }

    @Test
    void anUnsupportedSettingPreventsOnlyTheCreationOfACluster() {
        var config = new Facts.ConfigBuilder().unsupported("the_setting");
        assertThat(Scene.empty().config(config).decide().plan())
                .containsExactly(
                        new Action.Exit(2, RuleId.BOOTSTRAP_FAILED.message() + ": the_setting"));
        assertThat(Scene.empty().config(config).members(replica(B)).decide().rule())
                .isEqualTo(RuleId.CLONE_AWAITS_LEADER);
    }

    @Test
    void onlyOneMemberMayRunInitdb() {
        assertThat(Scene.empty().decide().plan()).contains(new Action.ClaimInitialization());
        assertThat(commands(Scene.empty().holdsInitialization().decide()))
                .containsExactly(new PostgresCommand.Initdb());
        assertThat(
                        commands(
                                Scene.empty()
                                        .initialization(new Initialization.InProgress(9))
                                        .decide()))
                .isEmpty();
    }

    @Test
    void nobodyClaimsWhileAMemberWithDataIsThere() {
        assertThat(Scene.empty().members(replica(B)).decide().rule())
                .isEqualTo(RuleId.CLONE_AWAITS_LEADER);
    }

    @Test
    void nobodyClaimsWhileAnAbsentMemberMayHaveSynchronousCommits() {
        Scene scene = Scene.empty().sync(new SyncState(B.value(), List.of(), 0));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.BOOTSTRAP_AWAITED);
        assertThat(scene.decide().because()).contains("tamada cluster remove");

        scene.members(member(B, MemberState.STOPPED, MemberRole.UNINITIALIZED, 1));
        assertThat(scene.decide().plan()).contains(new Action.ClaimInitialization());
    }

    /// Otherwise claiming and giving back would chase each other, and initdb never run again.
    @Test
    void aFailedInitdbIsTriedAgainUnderTheClaimOnceItsPauseIsOver() {
        Scene claimed = Scene.empty().holdsInitialization();
        assertThat(commands(claimed.operation(justFailed(TaskKind.INITDB, 1)).decide()))
                .containsExactly(new PostgresCommand.Initdb());
        assertThat(claimed.operation(justFailed(TaskKind.INITDB, 2)).decide().plan())
                .contains(new Action.AbandonInitialization());
        assertThat(commands(claimed.operation(failed(TaskKind.INITDB, 2)).decide()))
                .containsExactly(new PostgresCommand.Initdb());
    }

    @Test
    void whileItPausesTheClaimIsLeftToOthers() {
        assertThat(Scene.empty().operation(justFailed(TaskKind.INITDB, 2)).decide().plan())
                .doesNotContain(new Action.ClaimInitialization());
    }

    @Test
    void afterTheLastAttemptTheClaimIsGivenBackAndTheAgentEnds() {
        assertThat(
                        Scene.empty()
                                .holdsInitialization()
                                .operation(failed(TaskKind.INITDB, 3))
                                .decide()
                                .plan())
                .contains(new Action.AbandonInitialization());
        assertThat(Scene.empty().operation(failed(TaskKind.INITDB, 3)).decide().plan())
                .hasAtLeastOneElementOfType(Action.Exit.class);
    }

    @Test
    void aClaimBesideALeaderOrOnAnInterruptedCopyIsGivenBack() {
        Scene overtaken = Scene.empty().holdsInitialization();
        assertThat(overtaken.lease(new LeaderLease.HeldByOther(B)).decide().plan())
                .contains(new Action.AbandonInitialization());
        assertThat(
                        Scene.empty()
                                .holdsInitialization()
                                .directory(new DataDirectory.Interrupted("clone"))
                                .decide()
                                .plan())
                .contains(new Action.AbandonInitialization());
    }

    @Test
    void aBootstrapThatCannotBeProvisionedEndsTheAgent() {
        assertThat(
                        Scene.leading()
                                .holdsInitialization()
                                .operation(failed(TaskKind.PROVISION, 1))
                                .decide()
                                .plan())
                .hasAtLeastOneElementOfType(Action.Exit.class);
    }

    @Test
    void aForeignDirectoryIsNamedAndNothingIsChanged() {
        Decision decision =
                Scene.rejoining().initialization(new Initialization.Done(OTHER_SYSTEM)).decide();
        assertThat(decision.plan()).hasOnlyElementsOfType(Action.Exit.class);
        assertThat(((Action.Exit) decision.plan().getFirst()).code()).isEqualTo(4);
        assertThat(decision.because()).contains(SYSTEM.value(), OTHER_SYSTEM.value());
    }

    @Test
    void aServerThatInitdbHasMadeTooLateGivesWayToACopyOfTheCluster() {
        var unused =
                new DataDirectory.Ready(
                        control(ControlState.SHUT_DOWN, 1, 100),
                        false,
                        true,
                        DataDirectory.Backup.NONE,
                        DataDirectory.BootstrapStage.UNUSED);
        Scene late = Scene.following().directory(unused).process(down());
        assertThat(commands(late.initialization(new Initialization.Done(OTHER_SYSTEM)).decide()))
                .containsExactly(new PostgresCommand.Clone(B, AT_B));
        assertThat(late.initialization(new Initialization.InProgress(7)).decide().rule())
                .isEqualTo(RuleId.BOOTSTRAP_AWAITED);
    }

    @Test
    void aCloneThatFailsIsTriedAgainEverLaterButWithinAMinute() {
        Scene cloning = Scene.following().directory(new DataDirectory.Empty()).process(down());
        assertThat(commands(cloning.operation(justFailed(TaskKind.CLONE, 1)).decide()))
                .containsExactly(new PostgresCommand.Clone(B, AT_B));
        assertThat(commands(cloning.operation(justFailed(TaskKind.CLONE, 99)).decide())).isEmpty();
        assertThat(commands(cloning.operation(failed(TaskKind.CLONE, 99)).decide())).hasSize(1);
    }

    @Test
    void aNofailoverMemberDoesNotAdoptAStoppedInstance() {
        Scene adopting =
                Scene.empty()
                        .directory(
                                new DataDirectory.Ready(
                                        control(ControlState.SHUT_DOWN, 1, 100), false, false));
        assertThat(adopting.decide().plan()).contains(new Action.AcquireLease());
        MemberTags never = tags("nofailover", true);
        assertThat(adopting.tags(never).decide().rule()).isEqualTo(RuleId.RACE_NOT_OURS);
    }
}
