package io.tamada.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.cli.view.EtcdVotes;
import io.tamada.command.ClusterViews;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.features.api.Diagnosis;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ToleranceCheckTest {

    private static String report(int confirming, int answeringVoters) {
        List<String> standbys = List.of("b", "c", "d", "e");
        Member[] members =
                Stream.concat(
                                Stream.of(ClusterViews.member("a", MemberRole.PRIMARY)),
                                standbys.stream()
                                        .map(it ->
                                                ClusterViews.member(it, MemberRole.REPLICA)
                                                        .withReplicationState(Member.STREAMING)))
                        .toArray(Member[]::new);
        var settings =
                new ClusterConfig.SyncSettings(SynchronousMode.QUORUM, false, confirming, -1);
        ClusterView view =
                ClusterViews.view("a", members)
                        .withConfig(ClusterConfig.DEFAULTS.withSynchronous(settings))
                        .withSync(new SyncState("a", standbys, standbys.size() - confirming));
        var diagnosis = new Diagnosis();
        ToleranceCheck.run(
                diagnosis,
                view,
                new EtcdVotes(5, answeringVoters, true, List.of(), List.of(), false));
        return diagnosis.text();
    }

    @Test
    void fiveNodesAreAdvisedToWaitForTwoStandbys() {
        assertThat(report(1, 5))
                .contains("WARN  tolerance", "but not of any two", "synchronous_node_count=2");
        assertThat(report(2, 5))
                .contains("OK    tolerance: writes continue after the failure of any 2 nodes");
    }

    @Test
    void theVotesOfEtcdLimitTheTolerance() {
        assertThat(report(2, 4)).contains("any one node").doesNotContain("synchronous_node_count");
        assertThat(report(2, 3)).contains("the failure of one node can stop writes");
    }
}
