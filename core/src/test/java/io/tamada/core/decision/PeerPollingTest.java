package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerTask;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Whom a request for another leader spares the questions to the others.
class PeerPollingTest {

    private static final FailoverRequest FAILOVER = new FailoverRequest(null, "a", null, null, 60);
    private static final FailoverRequest SWITCHOVER = new FailoverRequest("b", "a", null, null, 60);
    private static final LocalKnowledge.StaleDcsSuspicion DOUBT =
            new LocalKnowledge.StaleDcsSuspicion(StaleDcsCheck.WIPED, NOW, 0, false, false, null);

    /// A standby, while there is no leader.
    private static boolean asks(
            @Nullable FailoverRequest request,
            @Nullable SyncState sync,
            LocalKnowledge.StaleDcsSuspicion suspicion) {
        return asks(List.of(), request, sync, suspicion);
    }

    private static boolean asks(
            List<Member> members,
            @Nullable FailoverRequest request,
            @Nullable SyncState sync,
            LocalKnowledge.StaleDcsSuspicion suspicion) {
        ClusterView view = view(null, members, request, sync);
        LocalPostgres standby =
                new LocalPostgres(
                        standbyData(1, 5000),
                        answering(standbyStatus(1, 5000)),
                        new ServerTask.None());
        return PeerPolling.areNeeded(view, null, null, standby, A, suspicion);
    }

    private static ClusterView view(
            @Nullable LeaderKey leader,
            List<Member> members,
            @Nullable FailoverRequest request,
            @Nullable SyncState sync) {
        return ClusterView.EMPTY
                .with()
                .revision(1)
                .initialization(new Initialization.Done(SYSTEM))
                .leader(leader)
                .members(members)
                .history(historyTo(1))
                .sync(sync)
                .failover(request)
                .build();
    }

    @Test
    void whoIsAskedForByNameAsksNobody() {
        assertThat(asks(FAILOVER, null, LocalKnowledge.StaleDcsSuspicion.NONE)).isFalse();
        assertThat(asks(SWITCHOVER, null, LocalKnowledge.StaleDcsSuspicion.NONE)).isFalse();
        assertThat(asks(null, null, LocalKnowledge.StaleDcsSuspicion.NONE)).isTrue();
    }

    /// It waited for ever for answers to questions that it never put.
    @Test
    void whoIsNamedByASwitchoverIsComparedAllTheSameWhileTheStoreIsDoubted() {
        assertThat(asks(SWITCHOVER, null, DOUBT)).isTrue();
        assertThat(asks(FAILOVER, null, DOUBT)).as("an operator overrules the doubt").isFalse();
    }

    @Test
    void whoIsNamedByASwitchoverIsComparedWhereNothingMayBeLost() {
        assertThat(asks(SWITCHOVER, SyncState.leaderOnly(A), LocalKnowledge.StaleDcsSuspicion.NONE))
                .isTrue();
        assertThat(asks(FAILOVER, SyncState.leaderOnly(A), LocalKnowledge.StaleDcsSuspicion.NONE))
                .isFalse();
    }

    /// Or a switchover would wait a ttl for a former leader that starts as a standby.
    @Test
    void whoIsAskedForByNameAsksThoseWhoseServerMayRun() {
        for (MemberState state : MemberState.values()) {
            boolean runs =
                    state == MemberState.RUNNING
                            || state == MemberState.STARTING
                            || state == MemberState.STOPPING;
            Member former = member(B, state, MemberRole.REPLICA, 1);
            assertThat(
                            asks(
                                    List.of(former),
                                    SWITCHOVER,
                                    null,
                                    LocalKnowledge.StaleDcsSuspicion.NONE))
                    .as("%s", state)
                    .isEqualTo(runs);
        }
    }

    @Test
    void aLeaderThatAScriptKeepsFromItsPromotionAsksWhoElseHasEveryCommit() {
        assertThat(
                        asksAsLeader(
                                SyncState.leaderOnly(A),
                                failed(ServerTask.TaskKind.PRE_PROMOTE, 1)))
                .isTrue();
        assertThat(asksAsLeader(SyncState.leaderOnly(A), failed(ServerTask.TaskKind.PROMOTE, 1)))
                .isFalse();
        assertThat(asksAsLeader(null, failed(ServerTask.TaskKind.PRE_PROMOTE, 1))).isFalse();
    }

    private static boolean asksAsLeader(@Nullable SyncState sync, ServerTask task) {
        LocalPostgres standby =
                new LocalPostgres(standbyData(1, 5000), answering(standbyStatus(1, 5000)), task);
        return PeerPolling.areNeeded(
                view(new LeaderKey(A, 10, 20, 30), List.of(), null, sync),
                null,
                null,
                standby,
                A,
                LocalKnowledge.StaleDcsSuspicion.NONE);
    }
}
