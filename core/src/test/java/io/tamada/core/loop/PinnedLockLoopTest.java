package io.tamada.core.loop;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.primaryStatus;
import static io.tamada.core.Facts.profile;
import static io.tamada.core.Facts.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.decision.Action;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberTags;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.ClusterStore;
import io.tamada.core.port.ClusterStore.ReadResult;
import io.tamada.core.port.ClusterStore.RenewResult;
import io.tamada.core.port.Fencing;
import io.tamada.core.port.LoopJournal;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The HA loop of a node that is, or has been, the only one.
class PinnedLockLoopTest {

    private static final Duration TTL = Duration.ofSeconds(30);
    private static final long DAY = 86_400;

    private final FakeStore store = new FakeStore();
    private final FakePostgres postgres =
            new FakePostgres(
                    new LocalPostgres(
                            primaryData(ControlState.IN_PRODUCTION, 1, 100),
                            answering(primaryStatus(1, 5000)),
                            new ServerTask.None()));
    private final FakeFencing fencing = new FakeFencing();
    private final FakeOutage disk = new FakeOutage();
    private final SnapshotHolder snapshots = new SnapshotHolder();

    private Neighbors neighbors = Neighbors.NONE;
    private List<Member> members = List.of(primary(A));
    private Monotonic now = NOW;
    private WriteDeadline deadline = new WriteDeadline();
    private HaLoop loop = newLoop();

    private HaLoop newLoop() {
        var journal =
                new LoopJournal() {
                    @Override
                    public void decided(Decision decision) {}

                    @Override
                    public void timingChanged(LeaseTiming effective, ClusterConfig wanted) {}

                    @Override
                    public void fencing(@Nullable String missing) {}

                    @Override
                    public void failed(Action action, String reason) {}
                };
        return new HaLoop(
                new HaLoop.LoopPorts(
                        store,
                        postgres,
                        (_, _) -> List.of(),
                        fencing,
                        disk.ports(),
                        new ServerRequestSlot(),
                        new NoPoolers(),
                        new UnusedPrimaryLink(),
                        () -> now,
                        journal,
                        new RegionInquiry(() -> {}),
                        () -> neighbors),
                () -> profile(MemberTags.NONE),
                config -> config,
                ClusterConfig.DEFAULTS,
                deadline,
                snapshots);
    }

    private void restartAgent() {
        disk.earlier = disk.durable;
        disk.config = config().build();
        deadline = new WriteDeadline();
        loop = newLoop();
    }

    private void showOwnKey(boolean isPinned, boolean isHeld) {
        store.read =
                new ReadResult.View(
                        ClusterView.EMPTY
                                .with()
                                .revision(1)
                                .initialization(new Initialization.Done(SYSTEM))
                                .leader(new LeaderKey(A, 1, 1, isPinned ? 0 : 1))
                                .members(members)
                                .config(config().build())
                                .history(historyTo(1))
                                .build(),
                        isHeld,
                        false);
    }

    private Snapshot tickAt(long seconds) {
        now = in(seconds);
        store.calls.clear();
        fencing.calls.clear();
        store.renewal = new RenewResult.Renewed(now, TTL);
        loop.tick();
        return Objects.requireNonNull(snapshots.latest());
    }

    private void leadAlone() {
        showOwnKey(false, true);
        tickAt(0);
        assertThat(store.calls).containsSubsequence("renew 30", "pin");
        showOwnKey(true, true);
        tickAt(1);
        assertThat(Long.parseLong(fencing.calls.getLast())).isGreaterThan(3650 * DAY);
        postgres.submitted.clear();
    }

    private boolean isRecordedAsPinned() {
        return Objects.requireNonNull(disk.durable).pinned();
    }

    @Test
    void thePrimarySurvivesTheLossOfEtcdAndOfTheAgent() {
        leadAlone();
        store.read = new ReadResult.Unreachable("no response");
        assertThat(tickAt(DAY).decision().rule()).isEqualTo(RuleId.STORE_SILENT_ONLY_NODE);

        neighbors = Neighbors.UNKNOWN;
        restartAgent();

        assertThat(tickAt(2 * DAY).decision().rule()).isEqualTo(RuleId.STORE_SILENT_ONLY_NODE);
        assertThat(deadline.covers(in(3 * DAY))).isTrue();
        assertThat(postgres.submitted).isEmpty();
    }

    private void stopServer() {
        postgres.local =
                new LocalPostgres(postgres.local.directory(), down(), new ServerTask.None());
    }

    @Test
    void thePrimaryIsStartedAfterAPowerFailureWithoutEtcd() {
        leadAlone();
        stopServer();
        store.read = new ReadResult.Unreachable("no response");
        neighbors = Neighbors.UNKNOWN;
        restartAgent();

        tickAt(DAY);

        assertThat(postgres.submitted).containsExactly(new PostgresCommand.StartAsPrimary());
    }

    @Test
    void theLockIsReleasedOnlyAfterTheRecordIsCleared() {
        leadAlone();
        stopServer();
        loop.requestShutdown();
        disk.diskWorks = false;

        tickAt(100);
        tickAt(101);
        assertThat(loop.exit()).isNull();
        tickAt(130);

        assertThat(store.calls).doesNotContain("release", "renew 30");
        assertThat(loop.exit()).isNotNull();
    }

    @Test
    void aLockThatWasReleasedIsNotResumed() {
        leadAlone();
        stopServer();
        loop.requestShutdown();
        tickAt(100);
        tickAt(101);
        assertThat(store.calls).contains("release").doesNotContain("pin");

        store.read = new ReadResult.Unreachable("no response");
        restartAgent();
        tickAt(DAY);

        assertThat(postgres.submitted).containsExactly(new PostgresCommand.StartAsStandby(null));
    }

    @Test
    void clientsAreRoutedToTheOnlyPrimaryBeforeEtcdHasResponded() {
        leadAlone();
        store.read = new ReadResult.Unreachable("no response");
        restartAgent();

        Snapshot snapshot = tickAt(DAY);

        assertThat(snapshot.view()).isNull();
        assertThat(Objects.requireNonNull(snapshot.routingView()).runningPrimary())
                .extracting(Member::name)
                .isEqualTo(A);
    }

    @Test
    void aFullEtcdNeitherEndsThePinNorHidesThePrimary() {
        leadAlone();
        neighbors = Neighbors.UNKNOWN;
        store.session = new ClusterStore.WriteResult.Unknown("database space exceeded");
        store.publication = store.session;
        members = List.of();
        showOwnKey(true, true);

        ClusterView view = Objects.requireNonNull(tickAt(DAY).view());

        assertThat(view.leaderMember()).extracting(Member::name).isEqualTo(A);
        assertThat(deadline.isUnlimited()).isTrue();
    }

    @Test
    void theDeadlineStaysIfThePinIsNotConfirmed() {
        store.pin = new ClusterStore.WriteResult.Unknown("no response");
        showOwnKey(false, true);

        tickAt(0);

        assertThat(deadline.covers(in(30))).isFalse();
        assertThat(fencing.calls).endsWith("30");
        assertThat(isRecordedAsPinned()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"SOME", "UNKNOWN"})
    void aNodeThatMayHaveNeighborsKeepsItsLease(Neighbors known) {
        neighbors = known;
        showOwnKey(false, true);

        tickAt(0);

        assertThat(store.calls).contains("renew 30").doesNotContain("pin");
    }

    @Test
    void theRecordAndTheGuardPrecedeTheReturnToALease() {
        leadAlone();
        members = List.of(primary(A), replica(B));
        showOwnKey(true, true);
        store.beforeRenewalIsAnswered =
                () -> {
                    assertThat(isRecordedAsPinned()).isFalse();
                    assertThat(fencing.calls).endsWith("130");
                    assertThat(deadline.covers(in(130))).isFalse();
                };

        tickAt(100);
        assertThat(fencing.calls).endsWith("130");
        tickAt(100);

        assertThat(store.calls).contains("renew 30").doesNotContain("pin");
    }

    @Test
    void theLockStaysPinnedWhileTheRecordCannotBeCleared() {
        leadAlone();
        neighbors = Neighbors.SOME;
        disk.diskWorks = false;

        tickAt(100);

        assertThat(store.calls).doesNotContain("renew 30");
        assertThat(deadline.covers(in(129))).isTrue();
        assertThat(isRecordedAsPinned()).isTrue();
    }

    @Test
    void theLockStaysPinnedWhileARequiredGuardIsMissing() {
        leadAlone();
        neighbors = Neighbors.SOME;
        fencing.answer = new Fencing.Armed.Refused("the guard does not run");

        tickAt(100);

        assertThat(store.calls).doesNotContain("renew 30");
        assertThat(deadline.covers(in(129))).isTrue();
        assertThat(isRecordedAsPinned()).isTrue();
    }

    @Test
    void theDeadlineStaysLimitedUntilThePinIsOnRecord() {
        showOwnKey(false, true);
        disk.diskWorks = false;
        tickAt(0);
        showOwnKey(true, true);

        tickAt(10);

        assertThat(store.calls).doesNotContain("renew 30");
        assertThat(fencing.calls).endsWith("40");
    }

    @Test
    void theGuardGetsADeadlineIfThePinnedKeyIsLost() {
        leadAlone();
        showOwnKey(false, false);

        tickAt(100);

        assertThat(fencing.calls).endsWith("130");
        assertThat(isRecordedAsPinned()).isFalse();
    }

    @Test
    void aKeyThatEtcdShowsOnALeaseHasADeadline() {
        leadAlone();
        neighbors = Neighbors.UNKNOWN;
        showOwnKey(false, true);

        tickAt(100);

        assertThat(deadline.covers(in(129))).isTrue();
        assertThat(deadline.covers(in(130))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"NONE, true", "SOME, false"})
    void aNodeWithoutDataAdoptsAPinnedLockOnlyIfNoOtherNodeCanOwnIt(
            Neighbors known, boolean adopts) {
        neighbors = known;
        postgres.local =
                new LocalPostgres(new DataDirectory.Empty(), down(), new ServerTask.None());
        members = List.of();
        showOwnKey(true, false);

        tickAt(0);

        assertThat(store.calls.contains("adopt")).isEqualTo(adopts);
    }
}
