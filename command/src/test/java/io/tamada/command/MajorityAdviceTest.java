package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import java.util.List;
import org.junit.jupiter.api.Test;

class MajorityAdviceTest {

    private static final MemberName A = new MemberName("a");

    @Test
    void theLastLeaderAndItsSynchronousStandbysAreNamed() {
        assertThat(MajorityAdvice.roles(A, new SyncState("a", List.of("b"), 0)))
                .isEqualTo("the leader was a, and its synchronous standby was b");
        assertThat(MajorityAdvice.roles(A, new SyncState("a", List.of("b", "c"), 1)))
                .endsWith("its synchronous standbys were b, c");
        assertThat(MajorityAdvice.roles(A, null)).endsWith("it had no synchronous standby");
        assertThat(MajorityAdvice.roles(null, null)).isNull();
    }

    @Test
    void theStandbysOfAnEarlierLeaderAreNotNamed() {
        assertThat(MajorityAdvice.roles(A, new SyncState("b", List.of("a", "c"), 1)))
                .endsWith("it had no synchronous standby");
    }
}
