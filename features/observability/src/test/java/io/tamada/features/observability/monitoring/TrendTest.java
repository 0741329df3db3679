package io.tamada.features.observability.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.member.PendingRestart;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerStatusBuilder;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.features.api.ClusterScene;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TrendTest {

    private final ClusterScene scene = new ClusterScene();
    private final Trend trend = new Trend();

    private void observe(long secondsLater, long position) {
        scene.pass(secondsLater);
        ServerStatus status =
                ServerStatusBuilder.builder()
                        .askedAt(scene.now())
                        .timeline(Timeline.FIRST)
                        .written(new Lsn(position))
                        .history(TimelineHistory.EMPTY)
                        .slots(List.of())
                        .replication(List.of())
                        .restart(PendingRestart.NONE)
                        .postmasterStart("")
                        .synchronous(ServerStatus.SyncStatus.NONE)
                        .replay(ServerStatus.Replay.COMPLETE)
                        .build();
        scene.postgres =
                new LocalPostgres(
                        new DataDirectory.Empty(),
                        new ServerProcess.Answering(status),
                        new ServerTask.None());
        trend.observed(scene.snapshot());
    }

    private String rows() {
        return ApiJson.text(trend.samples(scene.now()));
    }

    @Test
    void samplesAreFiveSecondsApartAndARewindGivesNoNegativeRate() {
        observe(0, 1000);
        observe(1, 2000);
        scene.view =
                scene.view.withStatus(new ClusterStatus(new Lsn(65), new TreeMap<>(), List.of()));
        observe(4, 6000);
        observe(5, 500);
        assertThat(rows()).isEqualTo("[[10,0,0],[5,1000,64],[0,0,64]]");
    }

    @Test
    void samplesOlderThanFifteenMinutesAreRemoved() {
        observe(0, 0);
        observe(901, 901);
        assertThat(rows()).isEqualTo("[[0,1,0]]");
    }
}
