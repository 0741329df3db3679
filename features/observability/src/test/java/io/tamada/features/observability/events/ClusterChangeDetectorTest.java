package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.Departures;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterChangeDetectorTest implements ClusterChangeDetector.StoredCauseLookup {

    private static final long MIB = 1 << 20;

    private final ClusterChangeDetector changes =
            new ClusterChangeDetector(this, (name, _) -> name + " is off");
    private EventLog log = EventLog.EMPTY;
    private LeaderTerm.@Nullable Transition end;
    private ClusterView view =
            ClusterView.EMPTY
                    .withRevision(1)
                    .withInitialization(
                            new Initialization.Done(new SystemIdentifier("7000000000000000001")));

    @Override
    public LeaderTerm.@Nullable Transition endOf(long epoch) {
        return end;
    }

    @Override
    public @Nullable ConfigChange lastConfigChange() {
        return new ConfigChange(
                "",
                "alice",
                "edit-config",
                List.of(
                        new ConfigChange.ChangedSetting(
                                "standby_cluster.restore_command", null, "\"fetch -k hush\""),
                        new ConfigChange.ChangedSetting("ttl", "30", "20")));
    }

    private static Member standby(String name) {
        return Member.at(new MemberName(name), "")
                .with()
                .identity(name)
                .state(MemberState.RUNNING)
                .role(MemberRole.REPLICA)
                .replicationState(Member.STREAMING)
                .walLocation(new Lsn(MIB))
                .build();
    }

    private void leads(String name, long epoch, Member... standbys) {
        view =
                view.withRevision(view.revision() + 1)
                        .withLeader(new LeaderKey(new MemberName(name), epoch, epoch, 1))
                        .withMembers(
                                Stream.concat(
                                                Stream.of(
                                                        standby(name).withRole(MemberRole.PRIMARY)),
                                                Stream.of(standbys))
                                        .toList());
    }

    /// The log goes through its stored form each time, as it does between two members.
    private List<String> newsAt(long second) {
        Monotonic now = new Monotonic(0).plus(Duration.ofSeconds(second));
        Snapshot snapshot =
                new Snapshot(
                        now,
                        view,
                        now,
                        null,
                        ClusterConfig.DEFAULTS,
                        ClusterConfig.DEFAULTS.timing(ClusterConfig.MemberKinds.TAMADA_ONLY),
                        new LeaderLease.Unknown(),
                        new LocalPostgres(
                                new DataDirectory.Empty(),
                                new ServerProcess.Down(),
                                new ServerTask.None()),
                        FencingStatus.OFF,
                        new Decision(
                                RuleId.RACE_NOT_OURS, "password=hidden", List.of(), Duration.ZERO),
                        null,
                        null,
                        false,
                        1,
                        1,
                        RejoinState.NONE);
        long before = log.last();
        log = EventLog.of(changes.apply(log, snapshot, Takeover.NONE, Instant.EPOCH).json());
        return log.after(before).stream()
                .map(event -> event.kind() + " " + event.member())
                .toList();
    }

    @BeforeEach
    void twoMembers() {
        leads("a", 1, standby("b"));
        assertThat(newsAt(0)).containsExactly("leader_changed a", "replica_added b");
    }

    @Test
    void aChangeOfTheConfigurationIsRecordedWithoutTheValuesOfCommands() {
        view = view.withConfig(ClusterConfig.DEFAULTS.withJson("{\"ttl\":30}"));
        newsAt(1);
        view = view.withConfig(ClusterConfig.DEFAULTS.withJson("{\"ttl\":20}"));
        assertThat(newsAt(2)).containsExactly("config_changed ");
        assertThat(log.json())
                .contains("standby_cluster.restore_command was set; ttl from 30 to 20")
                .doesNotContain("hush");
    }

    @Test
    void aSwitchoverIsNoFailoverAndItsFewSecondsOfTroubleAreNoNews() {
        view = view.withLeader(null);
        assertThat(newsAt(1)).isEmpty();
        leads("b", 2, standby("a").withState(MemberState.STOPPED));
        assertThat(newsAt(1)).as("before a has said why").isEmpty();
        end = new LeaderTerm.Transition("", RuleId.SWITCHOVER_HANDS_OVER.code(), "asked", "");
        assertThat(newsAt(2)).containsExactly("switchover b", "leader_changed b");
        leads("b", 2, standby("a"));
        assertThat(newsAt(30)).isEmpty();
    }

    @Test
    void aLeaderThatNobodyReplacesIsToldOfOnceAndForgottenInTheEnd() {
        view = view.withLeader(null).withMembers(List.of(standby("b")));
        assertThat(newsAt(1)).isEmpty();
        assertThat(newsAt(11)).containsExactly("leader_lost a", "node_unhealthy a");
        assertThat(newsAt(60)).isEmpty();
        leads("b", 2);
        assertThat(newsAt(61)).containsExactly("failover b", "leader_changed b");
        assertThat(newsAt(2000)).containsExactly("replica_removed a");
        assertThat(log.json()).contains("a is off").doesNotContain("hidden");
    }

    @Test
    void aMemberThatHasLeftIsRemovedAndNeverUnhealthy() {
        leads("a", 1);
        view = view.withDepartures(new Departures(new TreeSet<>(List.of("b")), new TreeSet<>()));
        assertThat(newsAt(1)).containsExactly("replica_removed b");
        assertThat(log.told().members()).containsOnlyKeys("a");
    }

    @Test
    void aStandbyIsNotBlamedWhileThereIsNoPrimaryToStreamFrom() {
        view =
                view.withMembers(
                        List.of(
                                standby("a").withState(MemberState.CRASHED),
                                standby("b").withReplicationState(null)));
        assertThat(newsAt(1)).isEmpty();
        assertThat(newsAt(11)).containsExactly("node_unhealthy a");
    }

    @Test
    void aLostLeaderIsReportedWithWhatKeepsEachMemberFromTakingOver() {
        view =
                view.withLeader(null)
                        .withMembers(
                                List.of(
                                        standby("b")
                                                .withWhyNot("its script said password=hidden")));
        assertThat(newsAt(1)).isEmpty();
        assertThat(newsAt(11)).contains("leader_lost a");
        assertThat(log.json())
                .contains("no member is eligible yet (b: its script said")
                .doesNotContain("hidden");
    }

    @Test
    void aMemberWithAnOlderViewTakesNothingBack() {
        ClusterView older = view;
        leads("b", 2);
        assertThat(newsAt(1)).contains("failover b");
        view = older;
        assertThat(newsAt(2)).isEmpty();
    }

    @Test
    void lagAndTheLossOfSynchronyHaveToLast() {
        view = view.withSync(new SyncState("a", List.of("b"), 0));
        assertThat(newsAt(1)).containsExactly("sync_established a");
        view =
                view.withSync(null)
                        .withStatus(
                                new ClusterStatus(new Lsn(100 * MIB), new TreeMap<>(), List.of()));
        assertThat(newsAt(2)).isEmpty();
        assertThat(newsAt(12)).containsExactly("lag_detected b", "sync_lost a");
        view = view.withStatus(ClusterStatus.EMPTY);
        assertThat(newsAt(13)).containsExactly("lag_recovered b");
    }

    @Test
    void oldEventsGoAndStayCounted() {
        log =
                log.plus(
                        Collections.nCopies(300, ClusterEvent.of(EventKind.FAILOVER, "a", "")),
                        Instant.EPOCH);
        assertThat(log.events()).hasSize(EventLog.KEPT);
        assertThat(log.count(EventKind.FAILOVER)).isEqualTo(300);
        assertThat(List.of("", "null", "{}", "[1]"))
                .allMatch(json -> EventLog.of(json).equals(EventLog.EMPTY));
    }

    @Test
    void aTamadaSpeaksForAPatroniThatLeads() {
        assertThat(EventRecorder.isPublisher(view, new MemberName("b"))).isFalse();
        view =
                view.withMembers(
                        List.of(standby("a").withIdentity(null), standby("b"), standby("c")));
        assertThat(EventRecorder.isPublisher(view, new MemberName("b"))).isTrue();
        assertThat(EventRecorder.isPublisher(view, new MemberName("c"))).isFalse();
    }
}
