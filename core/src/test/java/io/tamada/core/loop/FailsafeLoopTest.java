package io.tamada.core.loop;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.lsn;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.primaryStatus;
import static io.tamada.core.Facts.profile;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.streamingFrom;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.Facts.urls;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailsafeMembers;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.failsafe.FailsafeResponse;
import io.tamada.core.failsafe.FailsafeState.AcknowledgementResult;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.ClusterStore.AcquireResult;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.port.ClusterStore.RenewResult;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.LoopJournal;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The loop while the store is away and failsafe mode is on.
class FailsafeLoopTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final FailsafeResponse B_CONSENTS = new FailsafeResponse.Accepted("b", null);
    private static final FailsafeResponse C_CONSENTS = new FailsafeResponse.Accepted("c", null);

    private final FakeStore store = new FakeStore();
    private final FakePostgres postgres = new FakePostgres(primaryServer());
    private final FakeFencing fencing = new FakeFencing();
    private final FakeOutage knowledge = new FakeOutage();
    private final WriteDeadline deadline = new WriteDeadline();
    private final List<RuleId> rules = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private Facts.ConfigBuilder settings = config().failsafeMode();
    private SortedMap<String, String> key = urls(A, B, C);
    private List<Member> members = List.of(primary(A), replica(B), replica(C));
    private long keyRevision = 70;
    private Monotonic now = NOW;
    private Duration peersTake = Duration.ZERO;
    private @Nullable HaLoop loop;

    private HaLoop loop() {
        if (loop == null) {
            loop =
                    new HaLoop(
                            new HaLoop.LoopPorts(
                                    store,
                                    postgres,
                                    (members, timeout) -> {
                                        now = now.plus(peersTake);
                                        return List.of();
                                    },
                                    fencing,
                                    knowledge.ports(),
                                    new ServerRequestSlot(),
                                    new NoPoolers(),
                                    new UnusedPrimaryLink(),
                                    () -> now,
                                    journal(),
                                    new RegionInquiry(() -> {}),
                                    () -> Neighbors.SOME),
                            () -> profile(MemberTags.NONE),
                            config -> config,
                            ClusterConfig.DEFAULTS,
                            deadline,
                            new SnapshotHolder());
        }
        return loop;
    }

    private LoopJournal journal() {
        return new LoopJournal() {
            @Override
            public void decided(Decision decision) {
                rules.add(decision.rule());
            }

            @Override
            public void timingChanged(LeaseTiming effective, ClusterConfig wanted) {}

            @Override
            public void fencing(@Nullable String missing) {}

            @Override
            public void failed(Action action, String reason) {
                failures.add(reason);
            }
        };
    }

    private static LocalPostgres primaryServer() {
        return new LocalPostgres(
                primaryData(ControlState.IN_PRODUCTION, 1, 100),
                answering(primaryStatus(1, 5000)),
                new ServerTask.None());
    }

    private static LocalPostgres standbyServer() {
        return new LocalPostgres(
                standbyData(1, 5000),
                answering(streamingFrom(AT_B, 1, 5000)),
                new ServerTask.None());
    }

    /// A leader's record runs out with its key.
    private void shows(@Nullable MemberName leader) {
        List<Member> shown =
                members.stream()
                        .filter(member -> leader != null || !member.name().equals(B))
                        .toList();
        store.read =
                new ReadResult.View(
                        ClusterView.EMPTY
                                .with()
                                .revision(1)
                                .initialization(new Initialization.Done(SYSTEM))
                                .leader(leader == null ? null : new LeaderKey(leader, 1, 1, 1))
                                .members(shown)
                                .config(settings.build())
                                .history(historyTo(1))
                                .status(new ClusterStatus(lsn(5000), new TreeMap<>(), List.of()))
                                .failsafe(new FailsafeMembers(key, keyRevision))
                                .build(),
                        A.equals(leader),
                        false);
    }

    private void isSilent() {
        store.read = new ReadResult.Unreachable("no answer");
    }

    private RuleId tickAt(long seconds) {
        now = in(seconds);
        store.calls.clear();
        loop().tick();
        return rules.getLast();
    }

    /// Leads, with a renewal proven at second zero.
    private void lead() {
        shows(A);
        store.renewal = new RenewResult.Renewed(NOW, TTL);
        tickAt(0);
        postgres.submitted.clear();
    }

    private boolean writableAt(long seconds) {
        return deadline.covers(in(seconds));
    }

    @Test
    void allTheOthersTogetherMoveTheDeadlineFromWhenTheyWereAsked() {
        lead();
        isSilent();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        knowledge.beforeAnswers = () -> now = in(14);
        assertThat(tickAt(12)).isEqualTo(RuleId.FAILSAFE_ASKS);
        assertThat(knowledge.asked).containsExactly(urls(B, C));
        assertThat(writableAt(41)).isTrue();
        assertThat(writableAt(42)).isFalse();
        assertThat(fencing.calls).endsWith("42");
        assertThat(tickAt(15)).isEqualTo(RuleId.FAILSAFE_KEEPS);
        assertThat(knowledge.asked).hasSize(1);
    }

    @Test
    void aLeaderWithTheOthersConsentOutlivesItsLeaseAsLongAsTheyGoOnConsenting() {
        lead();
        isSilent();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        for (int second = 6; second < 300; second += 6) {
            tickAt(second);
        }
        assertThat(postgres.submitted).isEmpty();
        assertThat(writableAt(320)).isTrue();
        knowledge.answers = List.of(B_CONSENTS, new FailsafeResponse.Missing("c", "no answer"));
        assertThat(tickAt(310)).isEqualTo(RuleId.FAILSAFE_ASKS);
        assertThat(tickAt(314)).isEqualTo(RuleId.STORE_SILENT_DEADLINE_REACHED);
        assertThat(postgres.submitted).containsExactly(new PostgresCommand.Stop(StopMode.FAST));
    }

    /// The worst moment for etcd to go: a reading has been answered late, and then nothing is.
    @Test
    void silenceAfterALateReadingLeavesTimeToAskTheOthers() {
        lead();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        store.renewal = new RenewResult.Unknown("no answer");
        store.onRead = () -> now = now.plus(Duration.ofMillis(4_900));
        store.beforeRenewalIsAnswered = () -> now = now.plus(store.renewalTimeout);
        assertThat(tickAt(10)).isEqualTo(RuleId.LEADER_STEADY);
        isSilent();
        store.onRead = () -> now = now.plus(store.readTimeout);
        now = now.plus(Duration.ofMillis(100));
        loop().tick();
        assertThat(rules.getLast()).isEqualTo(RuleId.FAILSAFE_ASKS);
        assertThat(postgres.submitted).isEmpty();
        assertThat(writableAt(47)).isTrue();
    }

    @Test
    void aRoundReplacesAnUnconfirmedRenewalOrAcquisitionWhileReadsSucceed() {
        lead();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        store.renewal = new RenewResult.Unknown("no answer");
        for (int second = 10; second <= 60; second += 10) {
            shows(second < 30 ? A : null);
            assertThat(tickAt(second))
                    .isEqualTo(second < 30 ? RuleId.LEADER_STEADY : RuleId.RACE_PRIMARY_CONTINUES);
            assertThat(writableAt(second + 29)).isTrue();
            assertThat(writableAt(second + 30)).isFalse();
        }
        assertThat(postgres.submitted).isEmpty();
        assertThat(failures.getFirst()).startsWith("no answer; ").endsWith("[S175]");
    }

    @Test
    void noRoundFollowsARenewalThatShowsTheLossOfTheLock() {
        lead();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        store.renewal = new RenewResult.Lost("the leader is b");
        tickAt(10);
        assertThat(knowledge.asked).isEmpty();
        assertThat(writableAt(10)).isFalse();
    }

    @Test
    void aPrimaryThatIsBeingStoppedDoesNotDelayItsSuccessorWithARound() {
        lead();
        knowledge.answers = List.of(B_CONSENTS, new FailsafeResponse.Missing("c", "no answer"));
        store.renewal = new RenewResult.Unknown("no answer");
        tickAt(10);
        assertThat(failures.getLast()).endsWith("c: no answer [S170]");
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        assertThat(tickAt(20)).isEqualTo(RuleId.LEADER_TOO_LATE);
        assertThat(knowledge.asked).hasSize(1);
        assertThat(writableAt(30)).isFalse();
    }

    @Test
    void oneThatPromisesLessShortensTheDeadlineForAll() {
        lead();
        isSilent();
        knowledge.answers =
                List.of(B_CONSENTS, new FailsafeResponse.Accepted("c", Duration.ofSeconds(20)));
        tickAt(12);
        assertThat(writableAt(31)).isTrue();
        assertThat(writableAt(32)).isFalse();
    }

    @Test
    void oneMissingAnswerMovesNothing() {
        lead();
        isSilent();
        knowledge.answers = List.of(B_CONSENTS, new FailsafeResponse.Missing("c", "no answer"));
        tickAt(12);
        assertThat(writableAt(29)).isTrue();
        assertThat(writableAt(30)).isFalse();
    }

    @Test
    void consentThatIsAskedForTooLateRevivesNothing() {
        lead();
        isSilent();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        assertThat(tickAt(30)).isEqualTo(RuleId.STORE_SILENT_PRIMARY_WITHOUT_LEASE);
        assertThat(knowledge.asked).isEmpty();
        assertThat(deadline.current()).isNull();
    }

    @Test
    void theOnlyMemberNeedsNobodysConsent() {
        key = urls(A);
        members = List.of(primary(A));
        lead();
        isSilent();
        tickAt(12);
        assertThat(knowledge.asked).isEmpty();
        assertThat(writableAt(41)).isTrue();
    }

    @Test
    void whoeverAWriteThatMayStillArriveWouldNameIsAskedAsWell() {
        key = urls(A, B);
        store.failsafe = new WriteResult.Unknown("no answer");
        lead();
        isSilent();
        tickAt(12);
        assertThat(knowledge.asked).containsExactly(urls(B, C));
        key = urls(A, B);
        keyRevision = 71;
        members = List.of(primary(A), replica(B));
        shows(A);
        store.renewal = new RenewResult.Unknown("no answer");
        tickAt(13);
        isSilent();
        tickAt(17);
        assertThat(knowledge.asked.getLast()).isEqualTo(urls(B));
    }

    @Test
    void aKeyThatRanOutUnderAKeptLeaderIsTakenBackWithoutAPause() {
        lead();
        isSilent();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        tickAt(12);
        tickAt(24);
        shows(null);
        store.acquisition = new AcquireResult.Unknown("no answer");
        assertThat(tickAt(36)).isEqualTo(RuleId.RACE_PRIMARY_CONTINUES);
        assertThat(writableAt(50)).isTrue();
        store.acquisition = new AcquireResult.Acquired(in(37), TTL);
        tickAt(37);
        assertThat(writableAt(66)).isTrue();
        assertThat(postgres.submitted).isEmpty();
    }

    @Test
    void aKeyThatIsLostWhileItIsRenewedLeavesWhatTheOthersHaveConsentedToAndNoMore() {
        lead();
        isSilent();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        tickAt(5);
        shows(A);
        store.renewal = new RenewResult.Renewed(in(8), TTL);
        tickAt(8);
        assertThat(writableAt(37)).isTrue();
        store.renewal = new RenewResult.Lost("the leader key is gone");
        tickAt(18);
        assertThat(writableAt(34)).isTrue();
        assertThat(writableAt(35)).isFalse();
        assertThat(fencing.calls).as("the guard hears it too").endsWith("38", "35");
    }

    @Test
    void aKeptLeaderThatSeesAnotherOneStopsAtOnce() {
        lead();
        isSilent();
        knowledge.answers = List.of(B_CONSENTS, C_CONSENTS);
        tickAt(12);
        shows(B);
        assertThat(tickAt(13)).isEqualTo(RuleId.DEPOSED_PRIMARY_STOPS);
        assertThat(deadline.current()).isNull();
    }

    @Test
    void aConsentThatComesBetweenTheDecisionAndTheRaceStopsTheRace() {
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        shows(null);
        store.acquisition = new AcquireResult.Acquired(in(1), TTL);
        store.onRead =
                () ->
                        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                                .isInstanceOf(AcknowledgementResult.Accepted.class);
        assertThat(tickAt(1)).isEqualTo(RuleId.RACE_CONSENTED);
        assertThat(store.calls).doesNotContain("acquire");
        store.onRead = () -> {};
        assertThat(tickAt(30)).isEqualTo(RuleId.RACE_CONSENTED);
        assertThat(tickAt(31)).isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isEqualTo(new AcknowledgementResult.Leading());
    }

    /// The one that it has consented to may have written until the end, and a peer that answered
    /// before has not told of that.
    @Test
    void whatThePeersSaidBeforeTheConsentEndedDecidesNoRace() {
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isInstanceOf(AcknowledgementResult.Accepted.class);
        shows(null);
        store.acquisition = new AcquireResult.Acquired(in(31), TTL);
        peersTake = Duration.ofSeconds(2);
        assertThat(tickAt(29)).isEqualTo(RuleId.RACE_CONSENTED);
        assertThat(tickAt(31)).isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void aStandbyThatHoldsTheKeyInSpiteOfItsConsentIsNotPromoted() {
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isInstanceOf(AcknowledgementResult.Accepted.class);
        shows(A);
        store.renewal = new RenewResult.Renewed(in(1), TTL);
        assertThat(tickAt(1)).isEqualTo(RuleId.LEADER_PROMOTES);
        assertThat(postgres.submitted).isEmpty();
    }

    @Test
    void consentIsGivenOnlyUnderARecordThatIsOnTheDisk() {
        knowledge.diskWorks = false;
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        tickAt(1);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isEqualTo(new AcknowledgementResult.Disabled());
        knowledge.durable =
                new ClusterRecord(
                        SYSTEM,
                        urls(A),
                        B,
                        null,
                        timeline(1),
                        0,
                        null,
                        new ClusterRecord.RecordedFailsafe(true, TTL),
                        ClusterRecord.LastLeaderState.EMPTY);
        tickAt(2);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
    }

    @Test
    void aRestartedAgentConsentsByItsRecordAndHonoursWhatItMayHaveConsentedTo() {
        ClusterRecord record =
                new ClusterRecord(
                        SYSTEM,
                        urls(A, B),
                        B,
                        null,
                        timeline(1),
                        0,
                        null,
                        new ClusterRecord.RecordedFailsafe(true, TTL),
                        ClusterRecord.LastLeaderState.EMPTY);
        knowledge.earlier = record;
        knowledge.durable = record;
        postgres.local = standbyServer();
        isSilent();
        tickAt(0);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isEqualTo(new AcknowledgementResult.Accepted(TTL));
        assertThat(knowledge.failsafeState.terms().known()).isEqualTo(urls(A, B));
        shows(null);
        assertThat(tickAt(29)).isEqualTo(RuleId.RACE_CONSENTED);
        assertThat(tickAt(30)).isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void whoHasEndedInOrderAndBoundByNothingNeedNotWait() {
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        endInOrder(1);
        ClusterRecord left = knowledge.durable;
        assertThat(left == null ? null : left.failsafe())
                .isEqualTo(new ClusterRecord.RecordedFailsafe(true, TTL, true));
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isEqualTo(new AcknowledgementResult.Disabled());

        knowledge.earlier = left;
        loop = null;
        loop();
        assertThat(knowledge.durable == null ? null : knowledge.durable.failsafe())
                .as("the next life may be bound again")
                .isEqualTo(new ClusterRecord.RecordedFailsafe(true, TTL));
        postgres.local = standbyServer();
        shows(null);
        assertThat(tickAt(3)).isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void whoEndsUnderAConsentLeavesItToTheNextLife() {
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isInstanceOf(AcknowledgementResult.Accepted.class);
        endInOrder(1);
        assertThat(knowledge.durable == null ? null : knowledge.durable.failsafe())
                .isEqualTo(new ClusterRecord.RecordedFailsafe(true, TTL));
    }

    private void endInOrder(int second) {
        loop().requestShutdown();
        postgres.local =
                new LocalPostgres(postgres.local.directory(), Facts.down(), new ServerTask.None());
        tickAt(second);
        assertThat(loop().exit()).isNotNull();
    }

    @Test
    void theRecordKeepsTheMembersThatThereWereWhenThereLastWasALeader() {
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        ClusterRecord record = knowledge.durable;
        assertThat(record == null ? new TreeMap<>() : record.members()).isEqualTo(urls(A, B, C));
        assertThat(record == null ? null : record.leader()).isEqualTo(B);
        assertThat(record == null ? null : record.failsafe())
                .isEqualTo(new ClusterRecord.RecordedFailsafe(true, TTL));
    }

    @Test
    void turningTheModeOffDoesNotTakeBackAConsentInForce() {
        postgres.local = standbyServer();
        shows(B);
        tickAt(0);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isInstanceOf(AcknowledgementResult.Accepted.class);
        settings = config();
        shows(B);
        tickAt(1);
        assertThat(knowledge.durable == null ? null : knowledge.durable.failsafe().on())
                .isEqualTo(true);
        tickAt(31);
        assertThat(knowledge.durable == null ? null : knowledge.durable.failsafe().on())
                .isEqualTo(false);
        assertThat(knowledge.failsafeState.requestAcknowledgement(B, now))
                .isEqualTo(new AcknowledgementResult.Disabled());
    }
}
