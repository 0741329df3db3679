package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.MembershipStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationWriterTest {

    private static final String OWN = "https://db1:2379";
    private static final String OTHER = "https://db2:2379";

    @Test
    void commandsKnowALearnerBeforeTheLoopUsesIt() {
        assertThat(urls(List.of(OWN), /* isLearner= */ true)).containsExactly(OWN, OTHER);
        assertThat(urls(List.of(OWN, OTHER), /* isLearner= */ true)).containsExactly(OWN, OTHER);
    }

    /// After a recovery, such a voter may belong to the etcd cluster that was replaced.
    @Test
    void aVoterThatTheLoopDoesNotUseIsOmitted() {
        assertThat(urls(List.of(OWN), /* isLearner= */ false)).containsExactly(OWN);
    }

    @Test
    void aLearnerAloneDoesNotReplaceTheEndpoints() {
        assertThat(urls(List.of(), /* isLearner= */ true)).isEmpty();
    }

    private static List<String> urls(List<String> used, boolean isLearner) {
        var other = new EtcdMember(2, "db2", List.of(), List.of(OTHER), isLearner);
        return ConfigurationWriter.withLearners(
                new MembershipStatus(null, 1, used, List.of(other), List.of(), null));
    }
}
