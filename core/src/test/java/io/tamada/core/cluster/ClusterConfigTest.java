package io.tamada.core.cluster;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.withIdentity;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterConfigTest {

    private static LeaseTiming timing(int ttl, int loopWait, int retryTimeout) {
        return new LeaseTiming(
                Duration.ofSeconds(ttl),
                Duration.ofSeconds(loopWait),
                Duration.ofSeconds(retryTimeout));
    }

    private static ClusterView members(Member... members) {
        return ClusterView.EMPTY
                .with()
                .revision(1)
                .initialization(new Initialization.Done(SYSTEM))
                .members(List.of(members))
                .history(historyTo(1))
                .build();
    }

    @Test
    void amongTamadasShortTimesCount() {
        assertThat(config().times(5, 1, 2).build().timing(ClusterConfig.MemberKinds.TAMADA_ONLY))
                .isEqualTo(timing(5, 1, 2));
    }

    @Test
    void inCompanyWithPatroniItsMinimaApply() {
        assertThat(config().times(5, 1, 2).build().timing(ClusterConfig.MemberKinds.WITH_PATRONI))
                .isEqualTo(timing(20, 1, 3));
    }

    @Test
    void anybodyWithoutAnIdentityIsTakenForAPatroni() {
        assertThat(members(replica(B), withIdentity(replica(C), null)).memberKinds(A))
                .isEqualTo(ClusterConfig.MemberKinds.WITH_PATRONI);
    }

    @Test
    void ownOldRecordDoesNotMakeCompany() {
        assertThat(members(withIdentity(replica(A), null), replica(B)).memberKinds(A))
                .isEqualTo(ClusterConfig.MemberKinds.TAMADA_ONLY);
    }
}
