package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.wal.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Planned stops of a server that would not start again.
class StartCheckTest {

    private static final String PROBLEM = "server.key has group or world access";

    private final ApiFixture world = new ApiFixture();
    private final RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());
    private int port;

    @BeforeEach
    void serve() {
        world.process = new ServerProcess.Answering(world.primaryStatus());
        world.primary();
        world.trialStart = () -> List.of(PROBLEM);
        port = ((RestServer.ListenResult.Listening) server.start()).port();
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    private RawClient.RawClientResponse post(String path, String body) throws IOException {
        return RawClient.command(port, "POST", path, body);
    }

    private void assertRestarts(String body) throws Exception {
        ServerRequestSlot.Ticket before = world.serverRequests.latest();
        Thread loop =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
                            while (Objects.equals(world.serverRequests.latest(), before)
                                    && System.nanoTime() - end < 0) {
                                Thread.onSpinWait();
                            }
                            world.serverRequests.finish(
                                    new ServerRequestSlot.ServerRequestResult.Done());
                        });
        assertThat(post("/restart", body).body()).isEqualTo("restarted successfully");
        loop.join();
    }

    @Test
    void aRestartIsRefusedUnlessTheCheckIsSkipped() throws Exception {
        RawClient.RawClientResponse response = post("/restart", "");
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.body()).contains(PROBLEM, "--skip-start-check");
        assertThat(world.serverRequests.latest()).isNull();
        assertRestarts("{\"skip_start_check\":true}");
    }

    @Test
    void aCheckWithoutAResultIsReportedAndDoesNotPreventARestart() throws Exception {
        world.trialStart =
                () -> {
                    throw new IOException("disk full");
                };
        assertThat(post("/start-check", "").body())
                .isEqualTo("{\"problems\":[],\"ignored\":[],\"error\":\"disk full\"}");
        assertRestarts("");
    }

    @Test
    void aScheduledRestartIsCheckedWhenItIsDue() throws Exception {
        Semaphore trials = new Semaphore(0);
        world.trialStart =
                () -> {
                    trials.release();
                    return List.of(PROBLEM);
                };
        // One thread runs the schedule, so the second trial begins after the first restart was
        // skipped.
        for (int round = 0; round < 2; round++) {
            OffsetDateTime soon = OffsetDateTime.now(ZoneOffset.UTC).plusSeconds(1);
            assertThat(post("/restart", "{\"schedule\":\"" + soon + "\"}").status()).isEqualTo(202);
            assertThat(trials.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(world.serverRequests.latest()).isNull();
    }

    @Test
    void aSwitchoverGoesAheadWithAWarning() throws IOException {
        MemberName candidate = new MemberName("node-b");
        world.peerReports =
                List.of(
                        new PeerReport.Answered(
                                candidate,
                                false,
                                Timeline.FIRST,
                                ApiFixture.LEADER_LSN,
                                MemberTags.NONE,
                                false));
        world.failover = new FailoverRequest("node-a", "node-b", null, null, 9);
        ClusterView before = world.view();
        world.failover = null;
        MemberName leader = world.leader;
        world.leader = candidate;
        ClusterView after = world.view();
        world.leader = leader;
        world.store.thenShows(before, after);
        RawClient.RawClientResponse response = post("/switchover", "{\"leader\":\"node-a\"}");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.body())
                .startsWith("Successfully switched over")
                .contains("\nWarning: PostgreSQL on node-a will not start again", PROBLEM);
    }
}
