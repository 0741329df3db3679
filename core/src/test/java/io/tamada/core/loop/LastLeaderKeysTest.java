package io.tamada.core.loop;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.lsn;
import static io.tamada.core.Facts.profile;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.Facts.urls;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SlotSettings;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.MemberTags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Somebody deletes a key by hand, and the leader that would write it again is gone.
class LastLeaderKeysTest {

    private static final LeaderKey LEADER = new LeaderKey(A, 1, 1, 1);
    private static final ClusterStatus STATUS =
            new ClusterStatus(lsn(5000), new TreeMap<>(), List.of());
    private static final SyncState SYNC = new SyncState("a", List.of("b"), 0);

    private final LastLeaderKeys keys = new LastLeaderKeys(null);

    private static ClusterView view(
            @Nullable LeaderKey leader, ClusterStatus status, @Nullable SyncState sync) {
        return view(SYSTEM, leader, status, sync);
    }

    private static ClusterView view(
            SystemIdentifier system,
            @Nullable LeaderKey leader,
            ClusterStatus status,
            @Nullable SyncState sync) {
        return ClusterView.EMPTY
                .with()
                .revision(7)
                .initialization(new Initialization.Done(system))
                .leader(leader)
                .status(status)
                .sync(sync)
                .syncRevision(sync == null ? 0 : 5)
                .build();
    }

    private static final ClusterView BARE = view(null, ClusterStatus.EMPTY, null);

    @Test
    void whatALeaderHasWrittenCountsForThoseWhoWouldFollowIt() {
        keys.complete(view(LEADER, STATUS, SYNC), true, null);
        ClusterView completed = keys.complete(BARE, true, null);
        assertThat(completed.status()).isEqualTo(STATUS);
        assertThat(completed.sync()).isEqualTo(SYNC);
        assertThat(completed.syncRevision()).as("who writes it names what is there").isZero();
    }

    /// A Patroni that gives the lead away says nothing of them.
    @Test
    void whereALogicalSlotWasIsRememberedAsLongAsItIsWanted() {
        SlotSettings settings =
                new SlotSettings(
                        Duration.ZERO,
                        new TreeMap<>(
                                Map.of(
                                        "feed",
                                        new SlotSettings.Permanent(
                                                new SlotSettings.Logical("app", "pgoutput"),
                                                SlotSettings.ClusterKind.ANY))),
                        List.of(),
                        SlotSettings.WalBudget.UNLIMITED);
        ClusterStatus told =
                new ClusterStatus(
                        lsn(5000),
                        new TreeMap<>(Map.of("feed", lsn(4000), "b", lsn(4500))),
                        List.of());
        keys.withSlots(view(LEADER, told, SYNC), settings);
        assertThat(keys.withSlots(view(null, STATUS, SYNC), settings).status().slots())
                .isEqualTo(Map.of("feed", lsn(4000)));
        assertThat(keys.withSlots(view(LEADER, STATUS, SYNC), settings).status().slots())
                .containsKey("feed");
        keys.withSlots(view(LEADER, STATUS, SYNC), SlotSettings.DEFAULTS);
        assertThat(keys.withSlots(view(LEADER, STATUS, SYNC), settings).status().slots()).isEmpty();
    }

    @Test
    void aLeaderSeesThatItHasToWriteItAgain() {
        keys.complete(view(LEADER, STATUS, SYNC), true, null);
        ClusterView bare = view(LEADER, ClusterStatus.EMPTY, null);
        assertThat(keys.complete(bare, true, null)).isSameAs(bare);
        assertThat(keys.complete(BARE, true, null).sync()).isEqualTo(SYNC);
    }

    @Test
    void whoeverTurnsSynchronousModeOffHasTakenThePromiseBack() {
        keys.complete(view(LEADER, STATUS, SYNC), true, null);
        keys.complete(view(LEADER, STATUS, null), false, null);
        assertThat(keys.complete(BARE, true, null).sync()).isNull();
    }

    @Test
    void aStoreThatIsDoubtedAndAnotherClusterAreTakenAsTheyAre() {
        keys.complete(view(LEADER, STATUS, SYNC), true, null);
        assertThat(keys.complete(BARE, true, NOW).sync()).isNull();
        assertThat(keys.complete(BARE, true, NOW).status()).isEqualTo(STATUS);
        ClusterView other = view(Facts.OTHER_SYSTEM, null, ClusterStatus.EMPTY, null);
        assertThat(keys.complete(other, true, null)).isSameAs(other);
    }

    @Test
    void whatALeaderHasWrittenSinceTheStoreIsDoubtedCountsUntilItIsDoubtedAnew() {
        keys.complete(view(LEADER, STATUS, SYNC), true, NOW);
        assertThat(keys.complete(BARE, true, NOW).sync()).isEqualTo(SYNC);
        assertThat(keys.complete(BARE, true, NOW.plus(Duration.ofSeconds(1))).sync()).isNull();
    }

    private static LastLeaderKeys remembering(int timeline) {
        return new LastLeaderKeys(
                new ClusterRecord(
                        SYSTEM,
                        urls(A),
                        A,
                        null,
                        timeline(timeline),
                        1,
                        null,
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        new ClusterRecord.LastLeaderState(lsn(5000), SYNC)));
    }

    @Test
    void whatAnEarlierLifeHasRecordedCountsForANodeThatHasCrashedSince() {
        ClusterView completed = remembering(1).complete(BARE, true, null);
        assertThat(completed.status()).isEqualTo(STATUS);
        assertThat(completed.sync()).isEqualTo(SYNC);
        assertThat(remembering(1).complete(BARE, false, null).sync()).isNull();
    }

    @Test
    void whatHasBeenRecordedOfALeaderBeforeTheLastSaysNothing() {
        assertThat(remembering(2).complete(BARE, true, null)).isSameAs(BARE);
    }

    @Test
    void aPositionIsRecordedAtOnceWhenTheLeaderIsGoneAndSeldomWhileItLeads() {
        FakeOutage knowledge = new FakeOutage();
        ClusterRecorder records = new ClusterRecorder(knowledge.ports(), NOW);
        assertThat(said(records, view(LEADER, STATUS, SYNC))).isEqualTo(saying(5000));
        ClusterStatus later = new ClusterStatus(lsn(6000), new TreeMap<>(), List.of());
        assertThat(said(records, view(LEADER, later, SYNC))).isEqualTo(saying(5000));
        assertThat(said(records, view(null, later, SYNC))).isEqualTo(saying(6000));
        assertThat(said(records, BARE)).as("deleted by hand").isEqualTo(saying(6000));
    }

    private static ClusterRecord.LastLeaderState saying(long optime) {
        return new ClusterRecord.LastLeaderState(lsn(optime), SYNC);
    }

    private static ClusterRecord.@Nullable LastLeaderState said(
            ClusterRecorder records, ClusterView view) {
        ClusterConfig config = config().synchronous(SynchronousMode.ON).build();
        records.observed(
                view,
                view,
                profile(MemberTags.NONE),
                config,
                config.timing(ClusterConfig.MemberKinds.WITH_PATRONI),
                NOW);
        ClusterRecord record = records.record();
        return record == null ? null : record.leaderState();
    }
}
