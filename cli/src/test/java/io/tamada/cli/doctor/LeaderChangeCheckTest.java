package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ClusterViews;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.features.api.Diagnosis;
import io.tamada.rest.control.JsonBody;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaderChangeCheckTest {

    private static final Member A = ClusterViews.member("a", MemberRole.PRIMARY);
    private static final Member B = ClusterViews.member("b", MemberRole.REPLICA);

    private final Diagnosis diagnosis = new Diagnosis();

    private MemberChecks checks(ClusterView view) {
        return new MemberChecks(
                diagnosis, new LeaderChangeDetector(view, LeaderChange.Evidence.none(0)).detect());
    }

    @Test
    void aFailoverNamesTheCandidatesAndAdvisesToWait() {
        ClusterView view = ClusterViews.view(null, B);
        checks(view).leader(view, Map.of());
        assertThat(diagnosis.text())
                .contains(
                        "FAIL  leader: failover in progress",
                        "b takes over",
                        "do not start a manual failover")
                .doesNotContain("the cluster has no leader", "no standby is known");
    }

    @Test
    void anElectionThatEveryCandidateKeepsDecliningIsNotInProgress() {
        ClusterView view = ClusterViews.view(null, B);
        var evidence = LeaderChange.Evidence.none(0).withDeclining(Set.of("b"));
        new MemberChecks(diagnosis, new LeaderChangeDetector(view, evidence).detect())
                .leader(view, Map.of());
        assertThat(diagnosis.text())
                .contains("the cluster has no leader", "tamada why")
                .doesNotContain("in progress");
    }

    @Test
    void aSwitchoverIsNoFailure() {
        ClusterView view =
                ClusterViews.view("a", A.withState(MemberState.STOPPED), B)
                        .withFailover(new FailoverRequest("a", "b", null, null, 1));
        MemberChecks checks = checks(view);
        checks.leader(view, Map.of());
        checks.member(
                view,
                "a",
                new MemberChecks.MemberReport(
                        JsonBody.empty().put("state", "stopped"), null, "", Instant.EPOCH));
        assertThat(diagnosis.text())
                .contains("WARN  leader: switchover in progress")
                .doesNotContain("FAIL");
    }

    @Test
    void aLeaderThatHasJustStoppedAnsweringIsReportedWithItsSuccessor() {
        ClusterView view = ClusterViews.view("a", A, B);
        checks(view)
                .leader(
                        view,
                        Map.of(
                                "a",
                                new MemberChecks.MemberReport(
                                        null, null, "timeout", Instant.EPOCH)));
        assertThat(diagnosis.text())
                .contains("if it has failed, a failover follows and b takes over");
    }
}
