package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.control;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.Facts.urls;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.DataDirectory.Backup;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A directory into which somebody has restored a backup that has yet to recover.
class RestoredBackupRulesTest {

    private static final Initialization ABSENT = new Initialization.Absent();

    private static DataDirectory.Ready restored(Backup backup) {
        return new DataDirectory.Ready(
                control(ControlState.IN_PRODUCTION, 1, 100), false, true, backup);
    }

    private static Scene withoutCluster(Backup backup) {
        return Scene.leaderless()
                .initialization(ABSENT)
                .process(down())
                .directory(restored(backup));
    }

    /// The store shows no cluster, and this member has been in one with B and C.
    private static LocalKnowledge recorded(StaleDcsCheck doubt) {
        ClusterRecord record =
                new ClusterRecord(
                        SYSTEM,
                        urls(A, B, C),
                        B,
                        null,
                        timeline(1),
                        7,
                        "{}",
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        ClusterRecord.LastLeaderState.EMPTY);
        return new LocalKnowledge(
                null,
                null,
                record,
                new TreeMap<>(),
                null,
                null,
                null,
                new LocalKnowledge.StaleDcsSuspicion(doubt, ago(60), 0, false, false, null));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aBackupBeginsTheClusterWhereThereIsNone(Backup backup) {
        assertThat(withoutCluster(backup).decide().rule()).isEqualTo(RuleId.ADOPT_STOPPED_INSTANCE);
        Scene leads = Scene.leading().initialization(ABSENT).process(down());
        assertThat(commands(leads.directory(restored(backup)).decide()))
                .contains(new PostgresCommand.StartAsPrimary());
    }

    @Test
    void aStandbysBackupIsNoLessAFirstPrimary() {
        DataDirectory ofStandby =
                new DataDirectory.Ready(
                        control(ControlState.IN_ARCHIVE_RECOVERY, 1, 100),
                        false,
                        false,
                        Backup.FROM_ARCHIVE);
        assertThat(withoutCluster(Backup.NONE).directory(ofStandby).decide().rule())
                .isEqualTo(RuleId.ADOPT_STOPPED_INSTANCE);
    }

    /// It is not promoted there.
    @Test
    void aStandbysDataBeginAStandbyCluster() {
        DataDirectory standby =
                new DataDirectory.Ready(
                        control(ControlState.IN_PRODUCTION, 1, 100), true, false, Backup.PLAIN);
        Scene scene = withoutCluster(Backup.NONE).directory(standby);
        assertThat(scene.decide().rule()).isEqualTo(RuleId.START_WITHOUT_LEADER);
        assertThat(scene.config(config().standbyCluster()).decide().rule())
                .isEqualTo(RuleId.ADOPT_STOPPED_INSTANCE);
    }

    @Test
    void whatAnOperatorHasRemovedIsBegunAnewFromABackupAndWhatIsLostIsNot() {
        Scene scene = withoutCluster(Backup.TO_TARGET);
        assertThat(scene.knowledge(recorded(StaleDcsCheck.REMOVED)).decide().rule())
                .isEqualTo(RuleId.ADOPT_STOPPED_INSTANCE);
        Scene lost = scene.knowledge(recorded(StaleDcsCheck.WIPED));
        assertThat(lost.decide().rule()).isEqualTo(RuleId.CLUSTER_RECORDED);
        assertThat(lost.decide().because()).contains("b, c").contains("DATA_DIR.tamada");
        assertThat(
                        lost.peers(new PeerReport.WithoutData(B), new PeerReport.WithoutData(C))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.ADOPT_STOPPED_INSTANCE);
    }

    @Test
    void aBackupWaitsForAMemberThatRunsAndMayHaveNewerData() {
        assertThat(withoutCluster(Backup.FROM_ARCHIVE).members(replica(B)).decide().rule())
                .isEqualTo(RuleId.CLUSTER_RECORDED);
    }

    @Test
    void inAClusterThatExistsABackupIsAStandbyAndDoesNotPassItsTargetAlone() {
        Scene leaderless = Scene.leaderless().process(down());
        assertThat(commands(leaderless.directory(restored(Backup.FROM_ARCHIVE)).decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(null));
        Decision targeted = leaderless.directory(restored(Backup.TO_TARGET)).decide();
        assertThat(commands(targeted)).isEmpty();
        assertThat(targeted.because()).contains("tamada cluster remove");
    }

    /// Its control file is that of the primary from which it was copied.
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aBackupFollowsTheLeaderWithoutARewind(Backup backup) {
        Scene rejoining = Scene.rejoining().config(config().usePgRewind());
        assertThat(rejoining.directory(restored(backup)).decide().rule())
                .isEqualTo(RuleId.REJOIN_AS_STANDBY);
        assertThat(
                        rejoining
                                .members(member(B, MemberState.RUNNING, MemberRole.PRIMARY, 2))
                                .history(historyTo(2))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.REJOIN_AS_STANDBY);
    }

    @Test
    void aBackupInThePlaceOfTheLeadersDataIsNotWhatWasElected() {
        Decision decision =
                Scene.leading().process(down()).directory(restored(Backup.FROM_ARCHIVE)).decide();
        assertThat(decision.rule()).isEqualTo(RuleId.LEADER_HANDS_OVER);
    }

    /// Recovery ends by itself, and asks for no lease then.
    @Test
    void aBackupRecoversUnderALeaseOnlyAndIsNotPromotedEarly() {
        Scene recovering =
                Scene.leading()
                        .initialization(ABSENT)
                        .process(answering(standbyStatus(1, 100)))
                        .directory(restored(Backup.FROM_ARCHIVE));
        assertThat(commands(recovering.decide())).isEmpty();
        PostgresCommand stop = new PostgresCommand.Stop(StopMode.FAST);
        assertThat(commands(Scene.leaderless().directory(restored(Backup.FROM_ARCHIVE)).decide()))
                .containsExactly(stop);
        assertThat(commands(Scene.following().directory(restored(Backup.FROM_ARCHIVE)).decide()))
                .containsExactly(stop);
    }
}
