package io.tamada.features.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.health.HealthReport.HealthFinding;
import io.tamada.rest.ApiFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StandbyLagTrackerTest {

    private final StandbyLagTracker tracker = new StandbyLagTracker();
    private final ServerStatus primary = new ApiFixture().primaryStatus();
    private final ClusterScene scene = new ClusterScene();

    /// @param replayed the position of the standby `b`; negative if it is not connected.
    private StandbyLagTracker.StandbyDelay after(long seconds, long written, long replayed) {
        scene.pass(seconds);
        Lsn end = new Lsn(written);
        var connection =
                new ServerStatus.ReplicationConnection(
                        "b",
                        "replicator",
                        null,
                        "streaming",
                        "async",
                        0,
                        end,
                        end,
                        end,
                        new Lsn(Math.max(0, replayed)),
                        ServerStatus.ReplicationLag.UNKNOWN,
                        1,
                        Duration.ZERO);
        tracker.observe(
                primary.withWritten(end)
                        .withAskedAt(scene.now())
                        .withReplication(replayed < 0 ? List.of() : List.of(connection)),
                scene.view,
                Set.of("b"));
        return tracker.lags().getFirst();
    }

    @Test
    void anIdlePrimaryCausesNoLagEvenAtItsNextWrite() {
        assertThat(after(0, 100, 100).lag()).isZero();
        assertThat(after(3600, 100, 100).lag()).isZero();
        assertThat(after(10, 200, 100).lag()).isZero();
        assertThat(after(70, 200, 100).finding().remedy()).contains("replay is paused or slow");
        assertThat(after(10, 200, 200).finding().grade()).isEqualTo(Grade.OK);
    }

    @Test
    void aDisconnectedStandbyLagsFromTheFirstWriteThatItHasMissed() {
        var _ = after(0, 100, 100);
        scene.view = scene.view.withMembers(List.of());
        assertThat(after(600, 100, -1).lag()).isZero();
        for (int step = 1; step <= 5000; step++) {
            assertThat(after(10, 100 + step, -1).lag()).hasSeconds(10L * (step - 1));
        }
        assertThat(tracker.lags().getFirst().finding().remedy()).contains("tamada why b");
        assertThat(after(0, 5100, 5089).lag()).hasSeconds(100);
    }

    @Test
    void aCascadingStandbyIsJudgedByItsPublishedPosition() {
        var _ = after(0, 100, -1);
        var _ = after(10, 200, -1);
        scene.change("b", member -> member.withReplayedLocation(new Lsn(100)));
        assertThat(after(10, 300, -1).lag()).hasSeconds(10);
    }

    @Test
    void aStandbyThatServesNobodyMayBeDelayed() {
        scene.change(
                "b",
                member ->
                        member.withTags(
                                new MemberTags(
                                        new TreeMap<>(
                                                Map.of(
                                                        "nofailover",
                                                        true,
                                                        "noloadbalance",
                                                        true)))));
        var _ = after(0, 200, 100);
        assertThat(after(3600, 200, 100).finding())
                .isEqualTo(HealthFinding.ok("replication lag", "b is 60 min behind"));
    }
}
