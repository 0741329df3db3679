package io.tamada.core.loop;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.lsn;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.Facts.urls;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.decision.LocalKnowledge;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A store that goes back, seen from one member.
class StaleDcsWatchTest {

    private static final LeaseTiming TIMING =
            ClusterConfig.DEFAULTS.timing(ClusterConfig.MemberKinds.TAMADA_ONLY);

    private static final ClusterRecord RECORD =
            new ClusterRecord(
                    SYSTEM,
                    urls(A, B),
                    B,
                    null,
                    timeline(3),
                    5_000,
                    "{}",
                    new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                    ClusterRecord.LastLeaderState.EMPTY);

    private final StaleDcsWatch watch = new StaleDcsWatch(5_000);

    private static ClusterView view(long revision, int timeline, @Nullable LeaderKey leader) {
        return view(revision, timeline, leader, 40, 41);
    }

    private static ClusterView view(
            long revision,
            int timeline,
            @Nullable LeaderKey leader,
            long syncRevision,
            long failoverRevision) {
        return ClusterView.EMPTY
                .with()
                .revision(revision)
                .initialization(new Initialization.Done(SYSTEM))
                .leader(leader)
                .members(List.of(member(B, MemberState.RUNNING, MemberRole.PRIMARY, timeline)))
                .history(historyTo(timeline))
                .historyRevision(1)
                .sync(SyncState.leaderOnly(A))
                .syncRevision(syncRevision)
                .failover(new FailoverRequest(null, "a", null, null, failoverRevision))
                .build();
    }

    private boolean look(ClusterView view, int second) {
        return watch.check(view, RECORD, false, TIMING, at(second));
    }

    private static Monotonic at(int second) {
        return Facts.NOW.plus(Duration.ofSeconds(second));
    }

    @Test
    void aRevisionThatWasReachedBeforeIsADoubtAlsoOnTheSameTimeline() {
        assertThat(look(view(5_000, 3, null), 0)).isFalse();
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.NONE);
        look(view(5_001, 3, null), 1);
        look(view(5_000, 3, null), 2);
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.OUTDATED);
        assertThat(watch.suspicion().since()).isEqualTo(at(2));
    }

    @Test
    void anOlderTimelineIsADoubtWhateverTheRevision() {
        look(view(9_000, 2, null), 0);
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.OUTDATED);
    }

    @Test
    void aRequestForTheLockCountsOnlyUntilTheNextRestore() {
        watch.requestsLock();
        look(view(900, 2, null), 0);
        assertThat(watch.suspicion().ownsNewLock()).isFalse();
        watch.requestsLock();
        look(view(910, 2, null), 1);
        assertThat(watch.suspicion().ownsNewLock()).isTrue();
        look(view(800, 2, null), 2);
        assertThat(watch.suspicion().ownsNewLock()).isFalse();
    }

    @Test
    void aLeaderThatHasRewrittenItsKeyKeepsItAfterAMissedDeadline() {
        LeaderKey restored = new LeaderKey(B, 800, 800, 7);
        LeaderKey rewritten = new LeaderKey(B, 800, 902, 8);
        watch.check(view(900, 2, restored), RECORD, true, TIMING, at(0));
        watch.check(view(901, 2, restored), RECORD, true, TIMING, at(1));
        assertThat(watch.suspicion().ownsNewLock()).isFalse();
        watch.check(view(902, 2, rewritten), RECORD, true, TIMING, at(2));
        look(view(903, 2, rewritten), 3);
        assertThat(watch.suspicion().ledThrough()).isFalse();
        assertThat(watch.suspicion().ownsNewLock()).isTrue();
    }

    /// Seed 887 of the simulator: the `initialize` key was deleted by hand, and while that was
    /// doubted etcd was restored to a key of a leader of former times.
    @Test
    void aStoreThatIsDoubtedAlreadyMayGoBackOnceMore() {
        look(view(5_100, 3, null), 0);
        ClusterView deleted =
                ClusterView.EMPTY
                        .with()
                        .revision(5_101)
                        .leader(new LeaderKey(B, 5_000, 5_000, 7))
                        .history(historyTo(3))
                        .historyRevision(1)
                        .build();
        look(deleted, 1);
        look(view(5_102, 3, new LeaderKey(B, 5_000, 5_000, 7)), 2);
        assertThat(watch.suspicion().isStale(5_000)).as("only one key is gone").isFalse();
        LeaderKey former = new LeaderKey(A, 4_000, 4_000, 8);
        ClusterView restored = view(4_500, 2, former);
        look(restored, 3);
        assertThat(watch.suspicion().since()).isEqualTo(at(3));
        assertThat(watch.suspicion().isLeaderStale(restored)).isTrue();
    }

    @Test
    void whatAnOldStoreSaysOfPromisesAndRequestsDoesNotCountButWhatIsWrittenSinceDoes() {
        ClusterView old = view(900, 3, null);
        look(old, 0);
        assertThat(watch.trusted(old).sync()).isNull();
        assertThat(watch.trusted(old).syncRevision()).isEqualTo(40);
        assertThat(watch.trusted(old).failover()).isNull();
        ClusterView rewritten = view(902, 3, null, 901, 902);
        look(rewritten, 1);
        assertThat(watch.trusted(rewritten)).isEqualTo(rewritten);
    }

    @Test
    void aLeaderThatHasRunForATtlSettlesTheDoubt() {
        LeaderKey old = new LeaderKey(B, 7, 7, 7);
        assertThat(look(view(900, 2, old), 0)).isFalse();
        assertThat(look(view(900, 2, old), 60)).as("as old as the store").isFalse();
        LeaderKey leader = new LeaderKey(B, 901, 901, 7);
        assertThat(look(view(902, 2, null), 60)).isFalse();
        assertThat(look(view(903, 2, leader), 61)).isTrue();
        assertThat(watch.suspicion().since()).isNull();
        assertThat(watch.newestRevision()).isEqualTo(903);
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.NONE);
    }

    /// Seed 212 of the simulator: a leader whose disk hung led for a ttl and wrote no history; the
    /// next one began a timeline that there had been.
    @Test
    void aLeaderThatHasNotWrittenItsHistorySettlesNothing() {
        LeaderKey leader = new LeaderKey(B, 901, 901, 7);
        ClusterView silent =
                ClusterView.EMPTY
                        .with()
                        .revision(902)
                        .initialization(new Initialization.Done(SYSTEM))
                        .leader(leader)
                        .members(List.of(member(B, MemberState.RUNNING, MemberRole.PRIMARY, 4)))
                        .history(historyTo(2))
                        .historyRevision(1)
                        .build();
        look(view(900, 2, null), 0);
        assertThat(look(silent, 60)).isFalse();
        assertThat(look(view(903, 4, leader), 61)).isTrue();
    }

    @Test
    void anOldKeyOfALeaderOnTheRecordedTimelineWillDoWhenItHasOutlastedEveryLeaseOfThatTime() {
        LeaderKey old = new LeaderKey(B, 7, 7, 7);
        assertThat(look(view(900, 3, old), 0)).isFalse();
        assertThat(look(view(901, 3, old), 31)).as("a lease that was restored").isFalse();
        assertThat(look(view(901, 3, old), 61)).as("and reset by a new etcd leader").isFalse();
        assertThat(look(view(902, 3, old), 62)).isTrue();
    }

    @Test
    void theNewestTimelineThatAPeerTellsWhileTheStoreIsDoubtedIsRemembered() {
        PeerReport peer =
                new PeerReport.Answered(B, false, timeline(5), lsn(1), MemberTags.NONE, false);
        watch.heard(List.of(peer));
        assertThat(watch.suspicion()).isEqualTo(LocalKnowledge.StaleDcsSuspicion.NONE);
        look(view(900, 3, null), 0);
        watch.heard(List.of(peer));
        look(view(901, 3, null), 1);
        watch.heard(List.of(new PeerReport.Unreachable(B, "gone")));
        assertThat(watch.suspicion().heard()).isEqualTo(timeline(5));
    }

    @Test
    void aKeyThatIsOlderThanBeforeIsADoubtAlsoWhereTheRevisionHasCaughtUp() {
        look(view(5_000, 3, new LeaderKey(B, 4_900, 4_900, 7)), 0);
        look(view(5_100, 3, new LeaderKey(A, 10, 10, 6)), 1);
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.OUTDATED);
    }

    @Test
    void aDoubtDoesNotEndBecauseRevisionsCatchUp() {
        look(view(900, 3, null), 0);
        look(view(6_000, 3, null), 1);
        assertThat(watch.suspicion().since()).isEqualTo(at(0));
    }

    @Test
    void aRequestThatStandsAloneInAnEmptiedStoreIsNewerThanThat() {
        ClusterView asked =
                ClusterView.EMPTY
                        .with()
                        .revision(9)
                        .history(historyTo(1))
                        .failover(new FailoverRequest(null, "a", null, null, 5))
                        .build();
        look(asked, 0);
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.WIPED);
        assertThat(watch.trusted(asked).failover()).isNotNull();
    }

    @Test
    void aStoreThatGoesBackOnceMoreIsDoubtedAnew() {
        look(view(900, 3, null), 0);
        look(view(5, 3, null), 9);
        assertThat(watch.suspicion().since()).isEqualTo(at(9));
        assertThat(watch.suspicion().isStale(6)).isFalse();
    }

    private static ClusterView empty(long revision) {
        return ClusterView.EMPTY.withRevision(revision).withHistory(historyTo(1));
    }

    @Test
    void aMemberThatWasInNoClusterYetSeesTooThatTheStoreHasGoneBack() {
        StaleDcsWatch young = new StaleDcsWatch(0);
        young.check(empty(50), null, false, TIMING, at(0));
        assertThat(young.suspicion().kind()).isEqualTo(StaleDcsCheck.NONE);
        young.check(empty(3), null, false, TIMING, at(1));
        assertThat(young.suspicion().kind()).isEqualTo(StaleDcsCheck.WIPED);
        young.check(empty(60), null, false, TIMING, at(2));
        assertThat(young.suspicion().since()).as("revisions catch up").isEqualTo(at(1));
        young.check(view(10, 1, null), null, false, TIMING, at(3));
        assertThat(young.suspicion())
                .as("there is a cluster to join")
                .isEqualTo(LocalKnowledge.StaleDcsSuspicion.NONE);
        assertThat(young.newestRevision()).isEqualTo(10);
    }

    @Test
    void aRecordedClusterThatIsShownInItsFirstMomentsIsADoubt() {
        ClusterView first =
                ClusterView.EMPTY
                        .with()
                        .revision(9)
                        .initialization(new Initialization.InProgress(7))
                        .history(historyTo(1))
                        .build();
        look(first, 0);
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.OUTDATED);
    }

    @Test
    void whatAnEmptiedStoreHoldsWasWrittenSince() {
        ClusterView promised =
                ClusterView.EMPTY
                        .with()
                        .revision(9)
                        .history(historyTo(1))
                        .sync(SyncState.leaderOnly(B))
                        .syncRevision(5)
                        .build();
        look(promised, 0);
        assertThat(watch.suspicion().kind()).isEqualTo(StaleDcsCheck.WIPED);
        assertThat(watch.trusted(promised)).isEqualTo(promised);
    }

    /// Seeds 4467 and 8856: the snapshot was taken while the `initialize` key was deleted, and who
    /// had led then took its old key for a valid one.
    @Test
    void whatWasRestoredWithoutTheRecordOfTheClusterIsNoNewerForThat() {
        ClusterView restored =
                ClusterView.EMPTY
                        .with()
                        .revision(900)
                        .leader(new LeaderKey(A, 700, 700, 1))
                        .history(historyTo(2))
                        .historyRevision(600)
                        .sync(SyncState.leaderOnly(A))
                        .syncRevision(800)
                        .build();
        look(restored, 0);
        assertThat(watch.suspicion().isLeaderStale(restored)).isTrue();
        assertThat(watch.trusted(restored).sync()).isNull();
    }
}
