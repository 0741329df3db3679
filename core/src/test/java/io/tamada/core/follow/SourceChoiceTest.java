package io.tamada.core.follow;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.ofPatroni;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.streaming;
import static io.tamada.core.Facts.tags;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceChoiceTest {

    private static final Member LEADER = primary(B);
    private static final MemberName D = new MemberName("d");

    private static ClusterView view(Member... members) {
        ClusterView empty = ClusterView.EMPTY;
        return ClusterView.EMPTY
                .with()
                .revision(1)
                .initialization(empty.initialization())
                .leader(new LeaderKey(B, 1, 1, 1))
                .members(List.of(members))
                .status(empty.status())
                .build();
    }

    private static MemberName replicatesFrom(MemberName named, Member... others) {
        return SourceChoice.ofReplication(A, named, view(others), LEADER).name();
    }

    private static MemberName copiesFrom(Member... others) {
        return SourceChoice.ofBaseBackup(A, null, view(others), LEADER).name();
    }

    @Test
    void theNamedMemberIsFollowedWhileItStreams() {
        assertThat(replicatesFrom(C, LEADER, streaming(replica(C), tags()))).isEqualTo(C);
    }

    /// It does not say whether it streams.
    @Test
    void soIsAnOldPatroni() {
        assertThat(replicatesFrom(C, LEADER, ofPatroni(replica(C), "3.0.2"))).isEqualTo(C);
    }

    @Test
    void theLeaderIsFollowedWhenTheNamedOneIsGoneOrDoesNotStreamOrLags() {
        assertThat(replicatesFrom(C, LEADER)).isEqualTo(B);
        assertThat(replicatesFrom(C, LEADER, replica(C))).isEqualTo(B);
        assertThat(
                        replicatesFrom(
                                C,
                                LEADER,
                                streaming(
                                        member(C, MemberState.STARTING, MemberRole.REPLICA, 1),
                                        tags())))
                .isEqualTo(B);
        assertThat(
                        replicatesFrom(
                                C,
                                LEADER,
                                streaming(
                                        member(C, MemberState.RUNNING, MemberRole.REPLICA, 2),
                                        tags())))
                .isEqualTo(B);
    }

    @Test
    void nobodyFollowsItself() {
        assertThat(replicatesFrom(A, LEADER, streaming(replica(A), tags()))).isEqualTo(B);
    }

    @Test
    void membersThatNameEachOtherFollowTheLeader() {
        Member c = streaming(replica(C), tags("replicatefrom", "d"));
        Member d = streaming(replica(D), tags("replicatefrom", "a"));
        assertThat(replicatesFrom(C, LEADER, c, d)).isEqualTo(B);
        Member onward = streaming(replica(D), tags("replicatefrom", "c"));
        assertThat(replicatesFrom(C, LEADER, c, onward)).isEqualTo(C);
    }

    @Test
    void aBaseBackupComesFromAStreamingMemberThatOffersItself() {
        assertThat(copiesFrom(LEADER, streaming(replica(C), tags("clonefrom", true)))).isEqualTo(C);
        assertThat(copiesFrom(LEADER, streaming(replica(C), tags()))).isEqualTo(B);
        assertThat(copiesFrom(LEADER, streaming(replica(A), tags("clonefrom", true)))).isEqualTo(B);
    }

    @ParameterizedTest
    @CsvSource({"east, b", "west, c", "north, d", "south, d"})
    void aBaseBackupComesFromTheOwnSiteIfItHasAMember(String site, String expected) {
        Member leader = LEADER.withSite("east");
        Member near =
                streaming(replica(C), tags())
                        .withSite("west")
                        .withReplayedLocation(Facts.lsn(5000));
        Member tagged = streaming(replica(D), tags("clonefrom", true)).withSite("north");

        assertThat(SourceChoice.ofBaseBackup(A, site, view(leader, near, tagged), leader).name())
                .hasToString(expected);
    }
}
