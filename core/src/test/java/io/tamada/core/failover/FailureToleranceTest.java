package io.tamada.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.SyncFacts;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureToleranceTest {

    /// @param listed how many standbys the `sync` key lists.
    /// @param confirming how many of them a commit waits for.
    /// @param tagged how many standbys are tagged `nofailover`.
    @ParameterizedTest
    @CsvSource({
        "OFF,    false, 3, 0, 0, 0, 2",
        "OFF,    false, 3, 0, 0, 2, 0",
        "QUORUM, false, 2, 1, 1, 0, 1",
        "QUORUM, true,  2, 1, 1, 0, 0",
        "QUORUM, false, 3, 0, 0, 0, 0",
        "QUORUM, false, 3, 2, 1, 0, 1",
        "QUORUM, false, 3, 2, 1, 1, 1",
        "QUORUM, false, 5, 4, 1, 0, 1",
        "QUORUM, false, 5, 4, 2, 0, 2",
        "QUORUM, true,  5, 4, 2, 3, 1",
        "ON,     false, 5, 1, 1, 0, 1",
        "ON,     false, 5, 2, 2, 0, 2",
        "ON,     false, 3, 1, 1, 1, 0"
    })
    void theToleranceFollowsFromTheElection(
            SynchronousMode mode,
            boolean strict,
            int nodes,
            int listed,
            int confirming,
            int tagged,
            int tolerated) {
        List<Member> members = new ArrayList<>(List.of(Facts.primary(Facts.A)));
        List<String> names = IntStream.range(1, nodes).mapToObj(n -> "s" + n).toList();
        for (String name : names) {
            MemberTags tags = Facts.tags("nofailover", names.indexOf(name) < tagged);
            members.add(SyncFacts.standby(Facts.B).withName(new MemberName(name)).withTags(tags));
        }
        ClusterConfig config =
                ClusterConfig.DEFAULTS.withSynchronous(
                        new ClusterConfig.SyncSettings(mode, strict, 1, -1));
        ClusterView view =
                Objects.requireNonNull(Scene.leading().observation().view())
                        .withMembers(members)
                        .withSync(
                                new SyncState("a", names.subList(0, listed), listed - confirming));

        assertThat(FailureTolerance.of(config, view)).isEqualTo(tolerated);
    }

    @Test
    void inStrictModeAStandbyBehindAnUnsynchronizedOneDoesNotCount() {
        Member next = SyncFacts.standby(Facts.A);
        Member relay = SyncFacts.standby(Facts.B).withTags(Facts.tags("nosync", true));
        Member cascading = SyncFacts.standby(Facts.C).withTags(Facts.tags("replicatefrom", "b"));
        ClusterConfig config =
                ClusterConfig.DEFAULTS.withSynchronous(
                        new ClusterConfig.SyncSettings(SynchronousMode.QUORUM, true, 1, -1));

        assertThat(
                        FailureTolerance.canCommit(
                                next, List.of(next, relay, cascading), config, ClusterView.EMPTY))
                .isFalse();
        assertThat(
                        FailureTolerance.canCommit(
                                next, List.of(next, cascading), config, ClusterView.EMPTY))
                .isTrue();
    }
}
