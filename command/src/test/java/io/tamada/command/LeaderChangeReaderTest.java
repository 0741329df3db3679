package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.failover.LeaderChange.Predecessor;
import io.tamada.core.member.MemberName;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderChangeReaderTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:07Z");
    private static final LeaderTerm.Transition WON =
            new LeaderTerm.Transition("2026-03-01T12:00:00Z", "E710", "", "");
    private static final LeaderTerm A =
            new LeaderTerm(
                    new MemberName("a"), 3, 1, WON, new LeaderTerm.Transition("", "T1130", "", ""));
    private static final LeaderTerm B = new LeaderTerm(new MemberName("b"), 8, 2, WON, null);
    private static final LeaderKey KEY_OF_B = new LeaderKey(B.leader(), 8, 8, 1);

    @Test
    void theRecordedTermsTellWhoLedBeforeAndWhetherTheChangeWasPlanned() {
        assertThat(LeaderChangeReader.predecessor(KEY_OF_B, List.of(A, B), NOW))
                .isEqualTo(new Predecessor("a", true, Duration.ofSeconds(7)));
        assertThat(LeaderChangeReader.predecessor(KEY_OF_B, List.of(A), NOW))
                .isEqualTo(new Predecessor("a", true, null));
        assertThat(LeaderChangeReader.predecessor(null, List.of(A, B), NOW))
                .isEqualTo(new Predecessor("b", false, null));
        assertThat(LeaderChangeReader.predecessor(KEY_OF_B, List.of(B), NOW)).isNull();
    }

    @Test
    void aMemberCountsAsDecliningAfterTenSeconds() {
        String why =
                "{\"time\": \"2027-01-31T00:00:%s\", \"decision\": {\"rule\": \"%s\", \"since\": \"2027-01-31T00:00:00Z\"}}";
        assertThat(LeaderChangeReader.keepsDeclining(ApiJson.parse(why.formatted("10Z", "E735"))))
                .isTrue();
        assertThat(LeaderChangeReader.keepsDeclining(ApiJson.parse(why.formatted("09Z", "E735"))))
                .isFalse();
        assertThat(LeaderChangeReader.keepsDeclining(ApiJson.parse(why.formatted("10Z", "L610"))))
                .isFalse();
        assertThat(LeaderChangeReader.keepsDeclining(null)).isFalse();
    }
}
