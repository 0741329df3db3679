package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.wal.Timeline;
import io.tamada.rest.api.Caller;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The overrides of `/switchover`, `/failover` and `/restart`, and the refusals that name them.
@Tag("slow")
class RequestOptionsTest {

    private static final MemberName B = new MemberName("node-b");
    private static final String NO_CANDIDATES =
            "failover is not possible: no good candidates have been found";
    private static final String TO_B = "{\"candidate\":\"node-b\"}";
    private static final String CONFIRMED =
            "{\"candidate\":\"node-b\",\"former_primary_is_off\":true}";

    private final ApiFixture world = new ApiFixture();
    private final RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());
    private int port;

    @BeforeEach
    void serve() {
        world.process = new ServerProcess.Answering(world.primaryStatus());
        world.primary();
        world.peerReports = List.of(peer(B, false));
        port = ((RestServer.ListenResult.Listening) server.start()).port();
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    private static PeerReport peer(MemberName name, boolean primary) {
        return new PeerReport.Answered(
                name, primary, Timeline.FIRST, ApiFixture.LEADER_LSN, MemberTags.NONE, false);
    }

    private RawClient.RawClientResponse post(String path, String body, String... headers)
            throws IOException {
        return RawClient.command(port, "POST", path, body, headers);
    }

    private ClusterView ledByB() {
        MemberName before = world.leader;
        world.leader = B;
        ClusterView view = world.view();
        world.leader = before;
        return view;
    }

    /// The `failsafe` key of this world names node-a only.
    private void loseTheLeaderInFailsafeMode() {
        world.failsafeMode = true;
        world.leader = null;
        world.publish();
    }

    @Test
    void reasonsAreAppendedForTamadasClientsOnly() throws IOException {
        world.peerReports = List.of(new PeerReport.Unreachable(B, "<refused>"));

        assertThat(post("/failover", TO_B).body()).isEqualTo(NO_CANDIDATES);
        assertThat(post("/failover", TO_B, Caller.OPERATOR_HEADER + ": alice").body())
                .isEqualTo(NO_CANDIDATES + "\nnode-b is unavailable (?refused?).");
    }

    @Test
    void aFailoverThatMayLoseCommitsIsRecorded() throws IOException {
        world.store.thenShows(ledByB());
        assertThat(post("/failover", TO_B).status()).isEqualTo(200);
        assertThat(world.forcedFailovers)
                .containsExactly(
                        "A failover to node-b was requested. Acknowledged commits may be lost, because replication is asynchronous.");
    }

    @Test
    void aLosslessFailoverIsLeftToTheCandidateToVerify() throws IOException {
        world.store.thenShows(ledByB());
        assertThat(post("/failover", "{\"candidate\":\"node-b\",\"lossless\":true}").status())
                .isEqualTo(200);
        assertThat(world.store.options.lossless()).isTrue();
        assertThat(world.forcedFailovers).isEmpty();
    }

    @Test
    void aMemberMissingFromTheFailsafeKeyNeedsTheConfirmation() throws IOException {
        loseTheLeaderInFailsafeMode();
        world.store.thenShows(ledByB());

        RawClient.RawClientResponse refused = post("/failover", TO_B);
        assertThat(refused.status()).isEqualTo(412);
        assertThat(refused.body())
                .startsWith(NO_CANDIDATES + "\n")
                .contains("did not name it in the failsafe key", "--former-primary-is-off");
        assertThat(world.store.requests).isEmpty();

        assertThat(post("/failover", CONFIRMED).status()).isEqualTo(200);
        assertThat(world.store.options.formerPrimaryOff()).isEqualTo(new Timeline(3));
    }

    @Test
    void theConfirmationIsRefusedWhileTheFormerPrimaryAnswersOrHoldsTheLock() throws IOException {
        world.failsafeMode = true;
        world.publish();
        assertThat(post("/failover", CONFIRMED).body())
                .contains("node-a still holds the leader lock");

        loseTheLeaderInFailsafeMode();
        world.firstPeerReports = world.peerReports;
        world.peerReports = List.of(peer(new MemberName("node-a"), true));
        assertThat(post("/failover", CONFIRMED).body()).contains("node-a is not off");
        assertThat(world.store.requests).isEmpty();
    }

    @Test
    void aSwitchoverRefusedForASlotNamesTheSlotAndTheOverride() throws IOException {
        world.store.thenShows(
                world.view()
                        .withMembers(
                                List.of(
                                        world.member("node-a", MemberRole.PRIMARY)
                                                .withUsableSlots(List.of("feed")),
                                        world.member("node-b", MemberRole.REPLICA)
                                                .withUsableSlots(List.of()))));

        assertThat(post("/switchover", "{\"leader\":\"node-a\"}").body())
                .startsWith(
                        "Switchover failed\nnode-b has no usable copy of the permanent logical slot feed")
                .contains("--allow-slot-loss", "--wait");
    }

    @Test
    void aSwitchoverThatFailsForAReasonThatHasEndedNamesTheLeader() throws IOException {
        world.store.thenShows(world.view());

        assertThat(post("/switchover", "{\"leader\":\"node-a\"}", "Tamada-Operator: ann").body())
                .startsWith("Switchover failed\nnode-a is still the leader.");
    }

    @Test
    void theOptionsOfASwitchoverAreStored() throws IOException {
        world.store.thenShows(ledByB());

        post(
                "/switchover",
                "{\"leader\":\"node-a\",\"wait\":90,\"abort_transactions\":\"on\",\"allow_slot_loss\":true}");

        assertThat(world.store.options)
                .isEqualTo(
                        new FailoverRequest.FailoverOptions(
                                new StopOptions(Duration.ofSeconds(90), true), true, null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /switchover | {"leader":"node-a","wait":"soon"}                | wait is "soon", expected a duration
                    /switchover | {"leader":"node-a","wait":-1}                    | wait is -1, expected a duration
                    /switchover | {"leader":"node-a","allow_slot_loss":"maybe"}    | expected true or false
                    /switchover | {"leader":"node-a","former_primary_is_off":true} | applies only to a failover
                    /failover   | {"candidate":"node-b","wait":5}                  | applies to a switchover only
                    /restart    | {"wait":"2h"}                                    | at most 60 minutes
                    /restart    | {"abort_transactions":"maybe"}                   | expected true or false
                    """)
    void invalidOptionsAreRefused(String path, String body, String text) throws IOException {
        RawClient.RawClientResponse response = post(path, body);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains(text);
        assertThat(world.store.requests).isEmpty();
        assertThat(world.serverRequests.latest()).isNull();
    }
}
