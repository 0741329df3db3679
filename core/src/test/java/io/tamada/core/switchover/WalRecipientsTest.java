package io.tamada.core.switchover;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.tags;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.SyncFacts;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalRecipientsTest {

    private static ClusterView withThird(Member third) {
        return ClusterView.EMPTY.withMembers(List.of(primary(A), replica(B), third));
    }

    @Test
    void successorsAreTheMembersThatCouldBeElected() {
        ClusterView all = withThird(replica(C)).withSync(SyncFacts.published(0, "c"));
        ClusterView barred = withThird(replica(C).withTags(tags("nofailover", true)));

        assertThat(WalRecipients.of(A, null, config().build(), all).successors())
                .containsExactly("b", "c");
        assertThat(
                        WalRecipients.of(
                                        A,
                                        null,
                                        config().synchronous(SynchronousMode.ON).build(),
                                        all)
                                .successors())
                .containsExactly("c");
        assertThat(WalRecipients.of(A, null, config().build(), barred).successors())
                .containsExactly("b");
    }

    @Test
    void aCascadingCandidateIsServedThroughItsSource() {
        ClusterView cascade = withThird(replica(C).withTags(tags("replicatefrom", "b")));

        assertThat(WalRecipients.of(A, "c", config().build(), cascade).candidate()).isEqualTo("b");
    }
}
