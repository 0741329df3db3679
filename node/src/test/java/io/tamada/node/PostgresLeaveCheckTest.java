package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PostgresLeaveCheckTest {

    private static final MemberName SELF = new MemberName("node1");

    private static Member node2(MemberState state) {
        return Member.at(new MemberName("node2"), "http://node2:8008/patroni")
                .with()
                .connUrl("postgres://node2:5432/postgres")
                .state(state)
                .role(MemberRole.REPLICA)
                .version("4.0.0")
                .build();
    }

    private static ClusterView view(
            @Nullable String leader, @Nullable SyncState sync, Member... members) {
        ClusterView none = ClusterView.EMPTY;
        return none.with()
                .revision(1)
                .leader(leader == null ? null : new LeaderKey(new MemberName(leader), 1, 1, 1))
                .members(List.of(members))
                .historyRevision(0)
                .sync(sync)
                .syncRevision(0)
                .failover(null)
                .claimedTimeline(null)
                .build();
    }

    @Test
    void thePrimaryStaysWhileTheOthersStillCopyIt() {
        assertThat(
                        PostgresLeaveCheck.whyNot(
                                view("node1", null, node2(MemberState.CREATING_REPLICA)),
                                SELF,
                                false))
                .contains("no other member can become the leader");
        assertThat(
                        PostgresLeaveCheck.whyNot(
                                view("node1", null, node2(MemberState.RUNNING)), SELF, false))
                .isNull();
        assertThat(PostgresLeaveCheck.whyNot(view("node2", null), SELF, false))
                .as("a standby may always go")
                .isNull();
    }

    @Test
    void inSynchronousModeOnlyAStandbyThatCountsCanFollow() {
        Member other = node2(MemberState.RUNNING);
        assertThat(
                        PostgresLeaveCheck.whyNot(
                                view("node1", SyncState.leaderOnly(SELF), other), SELF, true))
                .isNotNull();
        assertThat(
                        PostgresLeaveCheck.whyNot(
                                view("node1", new SyncState("node1", List.of("node2"), 0), other),
                                SELF,
                                true))
                .isNull();
    }
}
