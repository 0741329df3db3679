package io.tamada.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ClusterViews;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.MemberRole;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdMembership;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class EtcdVotesTest {

    private static final ClusterView TWO =
            ClusterViews.view(
                    "a",
                    ClusterViews.member("a", MemberRole.PRIMARY),
                    ClusterViews.member("b", MemberRole.REPLICA));
    private static final ClusterView ALONE =
            ClusterViews.view("a", ClusterViews.member("a", MemberRole.PRIMARY));

    private static EtcdMember member(String name, int id, boolean learner) {
        String url = "http://10.0.0." + id;
        return new EtcdMember(id, name, List.of(url + ":2380"), List.of(url + ":2379"), learner);
    }

    private static EtcdVotes ofNodes(int voters, int learners, int silent) {
        List<EtcdMember> all = new ArrayList<>();
        for (int i = 1; i <= voters + learners; i++) {
            all.add(member("%032x".formatted(i), i, i > voters));
        }
        return EtcdVotes.of(
                new EtcdMembership(
                        all,
                        all.stream()
                                .map(EtcdMember::id)
                                .filter(id -> id > silent)
                                .collect(Collectors.toSet()),
                        List.of()));
    }

    @Test
    void nodesWithFewerThanThreeVotesSayThatOneDeathEndsTheCluster() {
        assertThat(ofNodes(1, 1, 0).whyNoFailureTolerated(TWO))
                .isEqualTo("etcd has 1 voting member, and three are needed");
        assertThat(ofNodes(2, 0, 0).whyNoFailureTolerated(TWO))
                .startsWith("etcd has 2 voting members");
        assertThat(ofNodes(3, 0, 1).whyNoFailureTolerated(TWO))
                .isEqualTo("2 of 3 voting etcd members are reachable");
    }

    @Test
    void withThreeVotesItTakesAStandbyThatStreams() {
        ClusterView copying =
                ClusterViews.view(
                        "a",
                        ClusterViews.member("a", MemberRole.PRIMARY),
                        ClusterViews.member("b", MemberRole.UNINITIALIZED));
        assertThat(ofNodes(3, 1, 0).whyNoFailureTolerated(copying))
                .isEqualTo("no standby is streaming yet");
        assertThat(ofNodes(3, 1, 0).whyNoFailureTolerated(TWO)).isEmpty();
    }

    @Test
    void whoIsAloneAndWhoseEtcdIsRunByOthersIsToldNothing() {
        assertThat(ofNodes(1, 0, 0).whyNoFailureTolerated(ALONE)).isEmpty();
        EtcdVotes others =
                EtcdVotes.of(
                        new EtcdMembership(
                                List.of(member("etcd-1", 1, false)), Set.of(1L), List.of()));
        assertThat(others).isEqualTo(new EtcdVotes(1, 1, false, List.of(), List.of(), false));
        assertThat(others.whyNoFailureTolerated(TWO)).isEmpty();
    }
}
