package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.observability.Snapshots;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ConfigChangeRecorderTest {

    private static final LeaderLease HELD = new LeaderLease.Held(Snapshots.AT);
    private static final LeaderLease OTHERS = new LeaderLease.HeldByOther(new MemberName("b"));

    private final ClusterScene clock = new ClusterScene();
    private int attempts;
    private boolean unreachable;
    private final ConfigChangeRecorder notes =
            new ConfigChangeRecorder(
                    _ -> {
                        attempts++;
                        return !unreachable;
                    },
                    clock);

    private boolean cycle(int ttl, LeaderLease lease) {
        notes.observed(Snapshots.configured("{\"ttl\":" + ttl + "}", lease), Instant.EPOCH);
        return notes.flush();
    }

    @Test
    void theLeaderUpdatesTheHistoryOnlyWhenTheConfigurationChanges() {
        cycle(30, HELD);
        cycle(30, HELD);
        assertThat(attempts).isEqualTo(1);
        cycle(20, HELD);
        assertThat(attempts).isEqualTo(2);
    }

    @Test
    void aStandbyUpdatesTheHistoryOnlyOnceItIsTheLeader() {
        cycle(30, HELD);
        cycle(20, OTHERS);
        cycle(10, OTHERS);
        assertThat(attempts).isEqualTo(1);
        cycle(10, HELD);
        assertThat(attempts).isEqualTo(2);
    }

    @Test
    void aFailedWriteIsRetriedUntilTheTimeout() {
        unreachable = true;
        assertThat(cycle(30, HELD)).isFalse();
        assertThat(cycle(30, HELD)).isFalse();
        clock.pass(PendingWrites.RETRY_TIMEOUT.toSeconds());
        assertThat(cycle(30, HELD)).isTrue();
        assertThat(cycle(30, HELD)).isTrue();
        assertThat(attempts).isEqualTo(3);
    }
}
