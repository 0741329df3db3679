package io.tamada.core.loop;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.profile;
import static io.tamada.core.Facts.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.time.Monotonic;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Who counts as a member when the store has to be doubted.
class ClusterRecorderTest {

    private static final ClusterConfig CONFIG = config().build();
    private static final LeaseTiming TIMING = CONFIG.timing(ClusterConfig.MemberKinds.WITH_PATRONI);

    private final FakeOutage knowledge = new FakeOutage();
    private final ClusterRecorder records = new ClusterRecorder(knowledge.ports(), NOW);

    private static ClusterView view(long revision, @Nullable MemberName leader, Member... members) {
        return ClusterView.EMPTY
                .with()
                .revision(revision)
                .initialization(new Initialization.Done(SYSTEM))
                .leader(leader == null ? null : new LeaderKey(leader, 1, 1, 1))
                .members(List.of(members))
                .build();
    }

    private Set<String> membersAfter(Monotonic at, @Nullable MemberName leader, Member... members) {
        ClusterView view = view(7, leader, members);
        records.observed(view, view, profile(MemberTags.NONE), CONFIG, TIMING, at);
        ClusterRecord record = records.record();
        return record == null ? Set.of() : record.members().keySet();
    }

    @Test
    void whoComesBackLaterThanTheLeaderAfterAnOutageIsAMemberStill() {
        assertThat(membersAfter(NOW, B, replica(A), primary(B), replica(C)))
                .containsExactly("a", "b", "c");
        assertThat(membersAfter(in(1000), null)).containsExactly("a", "b", "c");
        assertThat(membersAfter(in(2000), B, replica(A))).containsExactly("a", "b", "c");
        assertThat(membersAfter(in(2299), B, replica(A), primary(B)))
                .containsExactly("a", "b", "c");
        assertThat(membersAfter(in(2300), B, replica(A), primary(B))).containsExactly("a", "b");
    }

    @Test
    void aPatroniThatLeadsMayHaveTakenTheNextNumber() {
        assertThat(takenAfter(B, primary(B))).isEqualTo(1);
        assertThat(takenAfter(B, Facts.ofPatroni(primary(B), "3.0.2"))).isEqualTo(2);
        assertThat(takenAfter(A, primary(A))).as("whoever leads next").isEqualTo(2);
    }

    private int takenAfter(MemberName leader, Member... members) {
        Set<String> _ = membersAfter(NOW, leader, members);
        return Objects.requireNonNull(records.record()).leaderState().highestTimeline().id();
    }

    /// A race waits for the answer of each that is asked.
    @Test
    void whoWasGoneForATtlWhileThereWasALeaderNeedNotBeAskedUnlessTheStoreIsDoubted() {
        membersAfter(NOW, B, replica(A), primary(B), replica(C));
        membersAfter(in(10), B, replica(A), primary(B));
        assertThat(records.isGone("c", TIMING.ttl(), in(39))).isFalse();
        assertThat(records.isGone("c", TIMING.ttl(), in(40))).isTrue();
        membersAfter(in(50), null, replica(A), replica(C));
        assertThat(records.isGone("c", TIMING.ttl(), in(60))).as("it is back").isFalse();
        membersAfter(in(60), B, replica(A), primary(B));
        assertThat(records.isGone("c", TIMING.ttl(), in(100))).isTrue();
        records.trusted(view(7, null), false, TIMING, in(100));
        records.trusted(view(3, null), false, TIMING, in(100));
        assertThat(records.isGone("c", TIMING.ttl(), in(100))).isFalse();
    }

    /// Seed 22517: the node crashed in the doubt, and by then the store had been written to so
    /// often that its revision looked like progress.
    @Test
    void aDoubtOutlivesTheAgent() {
        ClusterView before = view(500, B, replica(A), primary(B));
        records.trusted(before, false, TIMING, NOW);
        records.observed(before, before, profile(MemberTags.NONE), CONFIG, TIMING, NOW);
        records.trusted(view(400, null), false, TIMING, NOW);
        assertThat(records.suspicion().kind()).isEqualTo(StaleDcsCheck.OUTDATED);

        knowledge.earlier = knowledge.durable;
        ClusterRecorder next = new ClusterRecorder(knowledge.ports(), in(60));
        next.trusted(view(600, null), false, TIMING, in(60));
        assertThat(next.suspicion().kind()).isEqualTo(StaleDcsCheck.OUTDATED);
    }
}
