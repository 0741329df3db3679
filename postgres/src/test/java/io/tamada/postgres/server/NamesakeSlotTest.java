package io.tamada.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import org.junit.jupiter.api.Test;

class NamesakeSlotTest {

    private final NamesakeSlot slot = new NamesakeSlot();

    private boolean isLeftover(long position, long flushed) {
        return slot.isLeftover(new Lsn(position), new Lsn(flushed));
    }

    @Test
    void aSlotThatStaysBehindIsALeftoverFromTheSecondObservation() {
        assertThat(isLeftover(100, 200)).isFalse();
        assertThat(isLeftover(100, 200)).isTrue();
    }

    @Test
    void aSlotThatKeepsUpWithAnIdleSourceIsNoLeftover() {
        assertThat(isLeftover(100, 100)).isFalse();
        assertThat(isLeftover(100, 100)).isFalse();
        assertThat(isLeftover(100, 120)).as("its member has had no time to confirm").isFalse();
    }

    @Test
    void aSlotThatHasAdvancedIsInUseUntilItIsDropped() {
        isLeftover(100, 200);
        assertThat(isLeftover(100, 200)).isTrue();
        assertThat(isLeftover(150, 300)).isFalse();
        assertThat(isLeftover(150, 400)).isFalse();

        slot.dropped();
        assertThat(isLeftover(0, 400)).isFalse();
        assertThat(isLeftover(0, 400)).isTrue();
    }
}
