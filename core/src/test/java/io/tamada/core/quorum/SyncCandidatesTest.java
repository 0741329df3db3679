package io.tamada.core.quorum;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.SyncFacts.connection;
import static io.tamada.core.SyncFacts.published;
import static io.tamada.core.SyncFacts.standby;
import static io.tamada.core.SyncFacts.streams;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.SyncFacts;
import io.tamada.core.cluster.ClusterConfig.SyncSettings;
import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.RecordedSites;
import io.tamada.core.cluster.SiteSettings;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatus.ReplicationConnection;
import io.tamada.core.postgres.ServerStatus.SlotState;
import io.tamada.core.quorum.SyncCandidates.Measure;
import io.tamada.core.quorum.SyncTarget.WhenEmpty;
import io.tamada.core.site.SyncSites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Whom the leader a, which has written up to 5000, is to wait for.
class SyncCandidatesTest {

    private final List<Member> members = new ArrayList<>(List.of(standby(B), standby(C)));
    private SyncState published = published(0);
    private SynchronousMode mode = SynchronousMode.ON;
    private final List<String> departed = new ArrayList<>();
    private String names = "";
    private boolean strict;
    private int nodeCount = 1;
    private long maximumLag = -1;
    private Set<String> awaited = Set.of();
    private Measure measure = Measure.FLUSHED;
    private @Nullable MemberName rebuilding;
    private List<SlotState> slots = List.of();
    private @Nullable String site;
    private RecordedSites recorded = RecordedSites.NONE;
    private SiteSettings siteSettings = SiteSettings.DEFAULTS;

    private SyncTarget choose(ReplicationConnection... connections) {
        return SyncCandidates.choose(
                new SyncSettings(mode, strict, nodeCount, maximumLag),
                A,
                members,
                published,
                SyncFacts.with(
                        Facts.primaryWithSlots(Facts.lsn(5000), slots),
                        names,
                        ClientAdmission.OPEN,
                        connections),
                awaited,
                Set.of(),
                measure,
                rebuilding,
                departed::contains,
                SyncSites.of(
                        A,
                        site,
                        ClusterView.EMPTY
                                .withMembers(members)
                                .withSync(published)
                                .withStatus(ClusterStatus.EMPTY.withSites(recorded)),
                        siteSettings));
    }

    @Test
    void aStandbyThatIsCatchingUpIsNotReplacedByOneThatIsAheadForAMoment() {
        assertThat(choose(streams("b", 4990), streams("c", 5000))).isEqualTo(all("c"));
        names = "b";
        assertThat(choose(streams("b", 4990), streams("c", 5000))).isEqualTo(all("b"));
    }

    /// PostgreSQL counts connections, not names.
    @Test
    void whereSeveralAreWaitedForOneThatStreamsTwiceIsNotAmongThem() {
        ReplicationConnection b = streams("b", 5000);
        assertThat(choose(b, b)).isEqualTo(all("b"));
        nodeCount = 2;
        assertThat(choose(b, b, streams("c", 5000))).isEqualTo(all("c"));
        assertThat(choose(b, streams("c", 5000))).isEqualTo(all("b", "c"));
    }

    private static SyncTarget all(String... names) {
        return new SyncTarget(names.length, List.of(names), WhenEmpty.COMMIT_ALONE);
    }

    private void tag(MemberName name, String tag, Object value) {
        TreeMap<String, Object> tags = new TreeMap<>();
        tags.put(tag, value);
        members.removeIf(m -> m.name().equals(name));
        members.add(Facts.streaming(standby(name), new MemberTags(tags)));
    }

    /// Flushed up to 5000, replayed less.
    private static ReplicationConnection replaying(String name, long replayed) {
        ReplicationConnection flushed = streams(name, 5000);
        return new ReplicationConnection(
                flushed.applicationName(),
                flushed.user(),
                flushed.clientAddress(),
                flushed.state(),
                flushed.syncState(),
                flushed.syncPriority(),
                flushed.sent(),
                flushed.written(),
                flushed.flushed(),
                Facts.lsn(replayed),
                ServerStatus.ReplicationLag.UNKNOWN,
                flushed.pid(),
                Duration.ZERO);
    }

    private static ReplicationConnection from(String address, ReplicationConnection connection) {
        return new ReplicationConnection(
                connection.applicationName(),
                connection.user(),
                address,
                connection.state(),
                connection.syncState(),
                connection.syncPriority(),
                connection.sent(),
                connection.written(),
                connection.flushed(),
                connection.replayed(),
                connection.lag(),
                connection.pid(),
                Duration.ZERO);
    }

    /// PostgreSQL waits for either of them, and only one may be elected here.
    @Test
    void whoSharesItsNameWithTheLeaderOfAnotherSiteIsNotWaitedFor() {
        ReplicationConnection here = from("10.0.0.2", streams("b", 5000));
        assertThat(choose(here, from("10.9.0.2", streams("b", 5000)), streams("c", 4000)))
                .isEqualTo(all("c"));
        assertThat(choose(here, here, streams("c", 4000)))
                .as("its former connection")
                .isEqualTo(all("b"));
        slots = List.of(new SlotState("b", true, true, Facts.lsn(5000)));
        assertThat(choose(here, here, streams("c", 4000)))
                .as("its slot serves one, and the other one lives on the same machine")
                .isEqualTo(all("c"));
    }

    @Test
    void theOneThatHasMostIsChosen() {
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("c"));
    }

    @Test
    void whoIsWaitedForIsNotGivenUpForASmallDifference() {
        published = published(0, "b");
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("b"));
        maximumLag = 400;
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("c"));
    }

    @Test
    void aNewcomerMustBeWithinHalfOfTheBound() {
        maximumLag = 1000;
        assertThat(choose(streams("b", 4400), streams("c", 5000)))
                .as("600 behind")
                .isEqualTo(all("c"));
        nodeCount = 2;
        assertThat(choose(streams("b", 4400), streams("c", 5000))).isEqualTo(all("c"));
        assertThat(choose(streams("b", 4600), streams("c", 5000))).isEqualTo(all("b", "c"));
    }

    @Test
    void theOnlyStandbyIsMeasuredByThePrimary() {
        maximumLag = 1000;
        published = published(0, "b");
        assertThat(choose(streams("b", 4000))).isEqualTo(all("b"));
        assertThat(choose(streams("b", 3999))).isEqualTo(SyncTarget.nobody(WhenEmpty.COMMIT_ALONE));
    }

    @Test
    void withRemoteApplyWhoDoesNotReplayIsTooFarBehind() {
        published = published(0, "b");
        maximumLag = 1000;
        ReplicationConnection[] seen = {replaying("b", 1000), replaying("c", 5000)};
        assertThat(choose(seen)).isEqualTo(all("b"));
        measure = Measure.of("remote_apply");
        assertThat(choose(seen)).isEqualTo(all("c"));
        assertThat(Measure.of("on")).isEqualTo(Measure.FLUSHED);
        assertThat(Measure.of(null)).isEqualTo(Measure.FLUSHED);
    }

    @Test
    void theHigherPriorityComesFirstAndWhoNeverLeadsLast() {
        tag(B, "sync_priority", 2L);
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("b"));
        tag(B, "nofailover", true);
        assertThat(choose(streams("b", 5000), streams("c", 4500))).isEqualTo(all("c"));
        assertThat(choose(streams("b", 5000))).isEqualTo(all("b"));
    }

    @Test
    void whoIsTaggedNosyncOrDoesNotStreamIsNoCandidate() {
        tag(C, "nosync", true);
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("b"));
        tag(C, "sync_priority", 0L);
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("b"));
        assertThat(choose(connection("b", 4000, "catchup"), streams("c", 4500)))
                .isEqualTo(SyncTarget.nobody(WhenEmpty.COMMIT_ALONE));
        assertThat(choose(streams("stranger", 5000)))
                .isEqualTo(SyncTarget.nobody(WhenEmpty.COMMIT_ALONE));
    }

    @Test
    void whatAStandbyHasOfAFormerTimelineIsNoConfirmation() {
        ReplicationConnection ahead = SyncFacts.ahead("c", 4000, 4900);
        assertThat(choose(streams("b", 1000), ahead)).isEqualTo(all("b"));
        published = published(0, "c");
        assertThat(choose(ahead)).isEqualTo(SyncTarget.nobody(WhenEmpty.COMMIT_ALONE));
        measure = Measure.REPLAYED;
        assertThat(choose(ahead)).isEqualTo(SyncTarget.nobody(WhenEmpty.COMMIT_ALONE));
    }

    /// The leader has sent it more than its own timeline goes on from, while both were standbys.
    @Test
    void whoHasNotComeToTheLeadersTimelineYetIsNotWaitedFor() {
        members.remove(standby(C));
        Member former =
                Facts.streaming(
                        Facts.member(C, MemberState.RUNNING, MemberRole.REPLICA, 2),
                        MemberTags.NONE);
        members.add(former);
        assertThat(choose(streams("b", 1000), streams("c", 5000))).isEqualTo(all("b"));
    }

    @Test
    void ofTwoConnectionsOfOneNameTheWorseCounts() {
        nodeCount = 2;
        maximumLag = 1000;
        assertThat(choose(streams("b", 5000), streams("b", 1000), streams("c", 5000)))
                .isEqualTo(all("c"));
    }

    @Test
    void whoWasMissedAMomentAgoIsKept() {
        published = published(0, "b");
        assertThat(choose(streams("c", 5000))).isEqualTo(all("c"));
        awaited = Set.of("b");
        assertThat(choose(streams("c", 5000))).isEqualTo(all("b"));
    }

    @Test
    void inQuorumModeEverybodyCountsAndSoManyMustHaveIt() {
        mode = SynchronousMode.QUORUM;
        assertThat(choose(streams("b", 4000), streams("c", 4500)))
                .isEqualTo(new SyncTarget(1, List.of("b", "c"), WhenEmpty.COMMIT_ALONE));
        nodeCount = 5;
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("b", "c"));
    }

    @Test
    void inStrictModeTheLastOnesStayButNotOneThatMustNotCount() {
        strict = true;
        assertThat(choose()).isEqualTo(SyncTarget.nobody(WhenEmpty.WAIT));
        published = published(0, "b");
        assertThat(choose()).isEqualTo(new SyncTarget(1, List.of("b"), WhenEmpty.WAIT));
        tag(B, "nosync", true);
        assertThat(choose()).isEqualTo(SyncTarget.nobody(WhenEmpty.WAIT));
    }

    @Test
    void inStrictModeWhoseDataAreGoneOrAboutToBeReplacedIsNotKept() {
        strict = true;
        published = published(0, "b", "c");
        rebuilding = B;
        assertThat(choose()).isEqualTo(new SyncTarget(1, List.of("c"), WhenEmpty.WAIT));
        members.remove(standby(C));
        members.add(Facts.member(C, MemberState.STOPPED, MemberRole.UNINITIALIZED, 1));
        assertThat(choose()).isEqualTo(SyncTarget.nobody(WhenEmpty.WAIT));
    }

    @Test
    void inStrictModeAStandbyThatHasLeftTheClusterIsNotKept() {
        strict = true;
        published = published(0, "b", "c");
        departed.add("b");
        assertThat(choose()).isEqualTo(new SyncTarget(1, List.of("c"), WhenEmpty.WAIT));
    }

    @Test
    void ofTwoMembersWhoseNamesDifferInCaseNeitherCounts() {
        members.clear();
        members.addAll(Arrays.asList(standby(B), standby(new MemberName("B")), standby(C)));
        assertThat(choose(streams("b", 5000), streams("c", 10))).isEqualTo(all("c"));
    }

    @Test
    void theNamesOfAnotherLeadersKeyAreNotPreferred() {
        published = new SyncState("c", List.of("b"), 0);
        assertThat(choose(streams("b", 4000), streams("c", 4500))).isEqualTo(all("c"));
    }

    /// The leader and b are in one site, and c is in another.
    private void inTwoSites() {
        site = "east";
        members.replaceAll(it -> it.withSite(it.name().equals(B) ? "east" : "west"));
    }

    @ParameterizedTest
    @EnumSource(names = {"ON", "QUORUM"})
    void aLocalStandbyCannotConfirmACommitAlone(SynchronousMode wanted) {
        mode = wanted;
        tag(B, "sync_priority", 9L);
        inTwoSites();

        assertThat(choose(streams("b", 5000), streams("c", 4000))).isEqualTo(all("c"));
        assertThat(choose(streams("b", 5000))).as("without the other site").isEqualTo(all("b"));
        nodeCount = 2;
        assertThat(choose(streams("b", 5000), streams("c", 4000))).isEqualTo(all("b", "c"));
    }

    @Test
    void strictModeWaitsForAFailedSiteButNotForANewOne() {
        strict = true;
        inTwoSites();
        assertThat(choose(streams("b", 5000)).standbys()).containsExactly("b");

        recorded = new RecordedSites("east", new TreeMap<>(Map.of("c", "west")));
        members.removeIf(it -> it.name().equals(C));
        assertThat(choose(streams("b", 5000))).isEqualTo(SyncTarget.nobody(WhenEmpty.BLOCK));

        siteSettings = new SiteSettings(false, List.of());
        assertThat(choose(streams("b", 5000)).standbys()).containsExactly("b");
    }

    @Test
    void aStandbyThatIsNeverPromotedIsNoSecondSite() {
        tag(C, "nofailover", true);
        inTwoSites();

        assertThat(choose(streams("b", 5000), streams("c", 5000))).isEqualTo(all("b"));
    }
}
