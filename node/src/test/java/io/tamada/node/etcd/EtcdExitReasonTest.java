package io.tamada.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdExitReasonTest {

    private static final String LAST_LINE = "{\"level\":\"info\",\"msg\":\"stopped remote peer\"}";

    @Test
    void aRemovedMemberHasNotBeenKilled() {
        List<String> printed =
                List.of(
                        "{\"level\":\"warn\",\"msg\":\"data-dir used by this member must be removed\"}",
                        LAST_LINE);
        assertThat(EtcdExitReason.isRemoval(printed)).isTrue();
        assertThat(EtcdExitReason.of(printed)).contains("removed from the etcd cluster");
    }

    @Test
    void anyOtherExitWithoutAnErrorIsUnexpected() {
        assertThat(EtcdExitReason.isRemoval(List.of(LAST_LINE))).isFalse();
        assertThat(EtcdExitReason.of(List.of(LAST_LINE))).contains("probably killed");
    }
}
