package io.tamada.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EtcdGenerationsTest {

    private static final long NOW = 1_800_000_000_000L;

    private static long recovered(EtcdGenerations before, long wallMillis, long memberId) {
        return EtcdGenerations.ofRaftTerm(
                before.recovering(wallMillis, memberId).pendingRaftTerm() + 500);
    }

    @Test
    void aRecoveryReplacesWhatItKnowsOfWhateverTheClockSays() {
        long first = recovered(EtcdGenerations.NONE, NOW, 99);

        assertThat(recovered(EtcdGenerations.NONE, -NOW, -7)).isPositive();
        assertThat(recovered(EtcdGenerations.NONE, Long.MAX_VALUE, 1)).isGreaterThan(first);
        assertThat(recovered(EtcdGenerations.memberOf(first), 0, 0)).isGreaterThan(first);
        assertThat(recovered(EtcdGenerations.NONE.heardOf(first), 0, 0)).isGreaterThan(first);
    }

    @Test
    void theLaterOfTwoSeparateRecoveriesWins() {
        long first = recovered(EtcdGenerations.NONE, NOW, 99);
        long later = recovered(EtcdGenerations.NONE, NOW + 1000, 0);

        assertThat(EtcdGenerations.memberOf(first).heardOf(later).isReplaced()).isTrue();
        assertThat(EtcdGenerations.memberOf(later).heardOf(first).isReplaced()).isFalse();
        assertThat(EtcdGenerations.NONE.recovering(NOW, 99).heardOf(later).isRecovering())
                .isFalse();
        assertThat(EtcdGenerations.NONE.recovering(NOW + 1000, 0).heardOf(first).isRecovering())
                .isTrue();
    }
}
