package io.tamada.dcs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.LeaderTerm;
import io.tamada.dcs.kv.Bytes;
import org.junit.jupiter.api.Test;

class LeaderTermsCodecTest {

    @Test
    void aTermWithMissingOrUnknownFieldsIsKept() {
        String stored =
                """
                [{"leader": "a", "epoch": 3},
                 {"leader": "b", "epoch": 8, "began": {"rule": "E710", "new": 1}, "new": []}]\
                """;

        assertThat(LeaderTermsCodec.decode(Bytes.utf8(stored)))
                .extracting(LeaderTerm::epoch)
                .containsExactly(3L, 8L);
    }
}
