package io.tamada.node.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdExitReasonTest {

    private static final String LAST_LINE = "{\"level\":\"info\",\"msg\":\"stopped remote peer\"}";

    @ParameterizedTest
    @CsvSource({
        "warn, data-dir used by this member must be removed",
        "panic, failed to find local ID in cluster members"
    })
    void aRemovedMemberHasNotFailed(String level, String message) {
        List<String> printed =
                List.of("{\"level\":\"%s\",\"msg\":\"%s\"}".formatted(level, message), LAST_LINE);
        assertThat(EtcdExitReason.isRemoval(printed)).isTrue();
        assertThat(EtcdExitReason.of(printed)).contains("removed from the etcd cluster");
    }

    @Test
    void anyOtherExitWithoutAnErrorIsUnexpected() {
        assertThat(EtcdExitReason.isRemoval(List.of(LAST_LINE))).isFalse();
        assertThat(EtcdExitReason.of(List.of(LAST_LINE))).contains("probably killed");
    }
}
