package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeMemberApi;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.api.PlainThreads;
import io.tamada.features.api.PlannedStopHook.PlannedStop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The primary `a` pauses the poolers, which drain at once.
class PlannedPauseTest {

    private static final FailoverRequest REQUEST = new FailoverRequest("a", "b", null, null, 11);

    private final FakeMemberApi poolers = new FakeMemberApi(200, "{\"drained\": true}");
    private final List<Thread> started = new ArrayList<>();
    private final ClusterScene scene;
    private final PlannedPause pause;

    PlannedPauseTest(@TempDir Path directory) throws IOException {
        FakeNode node = new FakeNode(directory, 6432);
        node.pooling(Fixtures.SETTINGS);
        node.startServer(/* inRecovery= */ false);
        scene = node.scene;
        scene.view = scene.view.withMembers(List.of(poolers.member("a")));
        FeatureThreads threads =
                new FeatureThreads() {
                    @Override
                    public Thread start(String name, BackgroundTask task) {
                        started.add(new PlainThreads().start(name, task));
                        return started.getLast();
                    }

                    @Override
                    public Thread repeat(String name, Duration interval, BackgroundTask task) {
                        throw new UnsupportedOperationException(name);
                    }
                };
        pause = new PlannedPause(new MemberName("a"), node.peers(), node.server(), scene, threads);
    }

    @AfterEach
    void close() {
        poolers.close();
    }

    private void cycle(RuleId rule, @Nullable FailoverRequest request) {
        scene.rule = rule;
        scene.view = scene.view.withFailover(request);
        pause.observed(scene.snapshot());
    }

    private void pauseIn(RuleId rule, @Nullable FailoverRequest request) {
        cycle(rule, request);
        pause.run(
                new PlannedStop(
                        scene.now(),
                        /* abortTransactions= */ true,
                        scene.snapshot(),
                        refusal -> assertThat(refusal).isNull()));
        assertThat(poolers.requests).anyMatch(sent -> sent.body().contains("\"pause\""));
    }

    private long resumes() throws InterruptedException {
        for (Thread thread : started) {
            thread.join();
        }
        return poolers.requests.stream().filter(sent -> sent.body().contains("\"resume\"")).count();
    }

    @Test
    void thePoolersResumeAtOnceWhenTheSwitchoverIsRefused() throws InterruptedException {
        pauseIn(RuleId.SWITCHOVER_PREPARES, REQUEST);
        cycle(RuleId.POOLERS_PAUSE, REQUEST);
        assertThat(resumes()).isZero();

        cycle(RuleId.SWITCHOVER_CLEARED, REQUEST);
        cycle(RuleId.LEADER_STEADY, null);
        cycle(RuleId.LEADER_STEADY, null);
        assertThat(resumes()).isOne();
    }

    @Test
    void thePoolersStayPausedOnceTheServerIsStopping() throws InterruptedException {
        pauseIn(RuleId.SWITCHOVER_PREPARES, REQUEST);
        cycle(RuleId.SWITCHOVER_STOPS, REQUEST);
        cycle(RuleId.LEADER_STEADY, null);
        assertThat(resumes()).isZero();
    }

    @Test
    void aRestartKeepsThePoolersPausedAlthoughNoSwitchoverIsRequested()
            throws InterruptedException {
        pauseIn(RuleId.RESTART_PREPARES, null);
        cycle(RuleId.POOLERS_PAUSE, null);
        assertThat(resumes()).isZero();
    }
}
