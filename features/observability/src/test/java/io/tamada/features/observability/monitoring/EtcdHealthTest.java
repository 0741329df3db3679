package io.tamada.features.observability.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdHealthTest {

    private static final EtcdMemberStatus STATUS =
            new EtcdMemberStatus(1, 1, 1, 1, false, 0, 0, 1, "3.5", List.of());

    private static EtcdMember member(String name, boolean learner) {
        return new EtcdMember(1, name, List.of(), List.of(name), learner);
    }

    private static EtcdHealth check(String... answering) {
        var members =
                List.of(
                        member("a", false),
                        member("b", false),
                        member("c", false),
                        member("d", true));
        return EtcdHealth.check(
                new EtcdResult.Done<>(new Members(1, members)),
                url ->
                        List.of(answering).contains(url)
                                ? new EtcdResult.Done<>(STATUS)
                                : new EtcdResult.Unknown<>("timeout"),
                () -> List.of("proxy:2379"));
    }

    @Test
    void aDeadVoterCountsAndADeadLearnerDoesNot() {
        assertThat(check("a", "b", "c").isDegraded()).isFalse();
        assertThat(check("a", "b")).isEqualTo(new EtcdHealth(3, List.of("c")));
    }

    @Test
    void theAgentsOwnEndpointsCountIfNoAdvertisedAddressAnswers() {
        assertThat(check().message(name -> name))
                .isEqualTo("Unreachable etcd endpoints: proxy:2379.");
    }

    @Test
    void fourOfFiveVotersTolerateAnotherFailure() {
        assertThat(new EtcdHealth(5, List.of("e")).message(name -> name))
                .isEqualTo("Reachable voting etcd members: 4 of 5. Unreachable: e.");
    }
}
