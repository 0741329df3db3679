package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.member.CollationVersions;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.port.ControlStore;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.rest.api.Caller;
import java.io.IOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Commands over the wire, in Patroni's words.
@Tag("slow")
class ControlTest {

    private static final MemberName B = new MemberName("node-b");
    private static final PeerReport READY =
            new PeerReport.Answered(
                    B, false, Timeline.FIRST, ApiFixture.LEADER_LSN, MemberTags.NONE, false);

    private final ApiFixture world = new ApiFixture();
    private int port;
    private RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());

    @BeforeEach
    void serve() {
        world.process = new ServerProcess.Answering(world.primaryStatus());
        world.primary();
        world.peerReports = List.of(READY);
        world.store.config =
                new ControlStore.StoredConfig("{\"ttl\":30,\"slots\":{\"a\":null}}", 4);
        restart();
    }

    private void restart() {
        server.stop();
        server = new RestServer(world::settings, world.api(), world.failsafe(), world.control());
        port = ((RestServer.ListenResult.Listening) server.start()).port();
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    private RawClient.RawClientResponse command(String method, String path, String body)
            throws IOException {
        return RawClient.command(port, method, path, body);
    }

    private void assertReply(String method, String path, String body, int status, String text)
            throws IOException {
        RawClient.RawClientResponse response = command(method, path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).isEqualTo(text);
    }

    private ClusterView ledBy(MemberName leader) {
        MemberName before = world.leader;
        world.leader = leader;
        ClusterView view = world.view();
        world.leader = before;
        return view;
    }

    @Test
    void aSwitchoverIsAnsweredWithWhatCameOfIt() throws IOException {
        world.failover = new FailoverRequest("node-a", "node-b", null, null, 9);
        ClusterView pending = world.view();
        world.failover = null;
        world.store.thenShows(pending, ledBy(B));
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\",\"candidate\":\"node-b\"}",
                200,
                "Successfully switched over to \"node-b\"");
        assertThat(world.store.requests).containsExactly("node-a -> node-b");
        assertThat(world.askedMembers).extracting(m -> m.name()).containsExactly(B);
    }

    @Test
    void aSwitchoverToOtherCollationVersionsWarns() throws IOException {
        world.collations =
                Map.of(
                        "node-a",
                        new CollationVersions("2.36", null),
                        "node-b",
                        new CollationVersions("2.41", null));
        world.publish();
        world.store.thenShows(ledBy(B));
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\"}",
                200,
                """
                Successfully switched over to "node-b"
                Warning: node-b has other collation versions (C library 2.41) than the previous \
                primary (C library 2.36). Indexes on text may return wrong results on node-b until \
                you rebuild them with REINDEX.\
                """);
    }

    @Test
    void aRequestThatTheLeaderTakesBackHasFailed() throws IOException {
        world.store.thenShows(world.view());
        assertReply("POST", "/switchover", "{\"leader\":\"node-a\"}", 503, "Switchover failed");
    }

    @Test
    void unknownFieldsAreIgnoredWithAWarning() throws IOException {
        world.store.thenShows(ledBy(B));
        RawClient.RawClientResponse response =
                command(
                        "POST",
                        "/switchover",
                        """
                        {"leader":"node-a","candidate":"node-b","number":7,"a\\r\\nb":{"x":[]}}\
                        """);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.head())
                .containsIgnoringCase(
                        "Warning: 299 - \"Unknown parameters were ignored: number, a??b\"");
        assertReply(
                "POST",
                "/failover",
                "{\"foo\":\"bar\"}",
                400,
                "Failover could be performed only to a specific candidate");
        assertReply(
                "POST",
                "/reinitialize",
                "{\"ticket\":\"OPS-1\"}",
                503,
                "I am the leader, can not reinitialize");
    }

    @ParameterizedTest
    @CsvSource({
        "Candidate,candidate",
        "canidate,candidate",
        "candidate_name,candidate",
        "laeder,leader",
        "scheduledAt,scheduled_at",
        "scheduled,scheduled_at",
        "schedule_time,scheduled_at"
    })
    void aMisspelledFieldIsRefused(String written, String meant) throws IOException {
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\",\"%s\":\"x\"}".formatted(written),
                400,
                "Unknown parameter: %s. Did you mean %s? Nothing was changed."
                        .formatted(written, meant));
        assertThat(world.store.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "POST,/switchover",
        "POST,/failover",
        "POST,/restart",
        "POST,/reload",
        "POST,/reinitialize",
        "POST,/failsafe",
        "POST,/ui/forward",
        "DELETE,/restart",
        "DELETE,/switchover",
        "PATCH,/config",
        "PUT,/config"
    })
    void aPageOfAnotherOriginChangesNothing(String method, String path) throws IOException {
        RawClient.RawClientResponse response =
                RawClient.command(port, method, path, "{}", "Origin: http://x:8080");
        assertThat(response.status()).isEqualTo(403);
        assertThat(response.body()).contains("another origin");
        assertThat(world.reloads).isZero();
    }

    @Test
    void thePageOfTheApiItselfMayChangeSomething() throws IOException {
        assertThat(RawClient.command(port, "POST", "/reload", "", "Origin: http://x").status())
                .isEqualTo(202);
        assertThat(world.reloads).isOne();
    }

    @Test
    void whoLeadsInsteadIsSaid() throws IOException {
        world.store.thenShows(ledBy(new MemberName("node-c")));
        assertReply(
                "POST",
                "/failover",
                "{\"member\":\"node-b\"}",
                200,
                "Failed over to \"node-c\" instead of \"node-b\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /failover   | {}                                           | 400 | Failover could be performed only to a specific candidate
                    /switchover | {}                                           | 400 | Switchover could be performed only from a specific leader
                    /switchover | {"leader":"node-a","candidate":"node-a"}     | 400 | Switchover target and source are the same
                    /failover   | {"candidate":"node-b","scheduled_at":"2099-01-01T00:00:00Z"} | 400 | Failover can't be scheduled
                    /switchover | {"leader":"node-x"}                          | 412 | leader name does not match
                    /switchover | {"leader":"node-a","candidate":"node-x"}     | 412 | candidate does not exists
                    /switchover | {"leader":"node-a","scheduled_at":"2019-01-01T00:00:00Z"} | 422 | Cannot schedule switchover in the past
                    /switchover | {"leader":"node-a","scheduled_at":"2099-01-01T00:00:00"} | 400 | Timezone information is mandatory for the scheduled switchover
                    /switchover | {"leader":"node-a","scheduled_at":"tomorrow"} | 422 | Unable to parse scheduled timestamp. It should be in an unambiguous format, e.g. ISO 8601
                    """)
    void whatCannotBeDoneIsRefusedInPatronisWords(String path, String body, int status, String text)
            throws IOException {
        assertReply("POST", path, body, status, text);
        assertThat(world.store.requests).isEmpty();
    }

    @Test
    void quorumIsRefusedBesideAPatroniThatDoesNotKnowIt() throws IOException {
        world.patroniVersion = "3.3.2";
        world.publish();
        assertReply(
                "PATCH",
                "/config",
                "{\"synchronous_mode\":\"quorum\"}",
                422,
                "synchronous_mode: quorum: node-b runs Patroni 3.3.2, which does not support"
                        + " quorum commit; Patroni 4.0 or later is required");
        world.patroniVersion = "4.0.7";
        world.publish();
        assertThat(command("PATCH", "/config", "{\"synchronous_mode\":\"quorum\"}").status())
                .isEqualTo(200);
    }

    @Test
    void aCandidateThatNobodyCanReachIsNoCandidate() throws IOException {
        world.peerReports = List.of(new PeerReport.Unreachable(B, "no answer"));
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\"}",
                412,
                "switchover is not possible: no good candidates have been found");
    }

    /// The leader would take the request back at once.
    @Test
    void aCandidateThatTheLeaderWouldNotAcceptIsRefusedAsWell() throws IOException {
        for (PeerReport unfit :
                List.of(
                        new PeerReport.Answered(
                                B, false, Timeline.FIRST, Lsn.ZERO, MemberTags.NONE, false),
                        new PeerReport.Answered(
                                B,
                                true,
                                Timeline.FIRST,
                                ApiFixture.LEADER_LSN,
                                MemberTags.NONE,
                                false))) {
            world.peerReports = List.of(unfit);
            assertReply(
                    "POST",
                    "/switchover",
                    "{\"leader\":\"node-a\",\"candidate\":\"node-b\"}",
                    412,
                    "switchover is not possible: no good candidates have been found");
        }
        assertThat(world.store.requests).isEmpty();
    }

    @Test
    void aCandidateThatIsSlowToAnswerIsAskedOnceMore() throws IOException {
        world.firstPeerReports = List.of(new PeerReport.Unreachable(B, "no answer in time"));
        world.store.thenShows(ledBy(B));
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\",\"candidate\":\"node-b\"}",
                200,
                "Successfully switched over to \"node-b\"");
    }

    @Test
    void inSynchronousModeOnlyASynchronousStandbyIsSwitchedTo() throws IOException {
        world.synchronousMode = SynchronousMode.ON;
        world.sync = new SyncState("node-a", List.of(), 0);
        world.publish();
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\",\"candidate\":\"node-b\"}",
                412,
                "candidate name does not match with sync_standby");
        assertThat(
                        RawClient.command(
                                        port,
                                        "POST",
                                        "/switchover",
                                        "{\"leader\":\"node-a\",\"candidate\":\"node-b\"}",
                                        Caller.OPERATOR_HEADER + ": alice")
                                .body())
                .contains("synchronous standby (currently: none)", "To make node-b one");
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\"}",
                412,
                "switchover is not possible: can not find sync_standby");
    }

    @Test
    void aScheduledSwitchoverIsWrittenAndTakenBack() throws IOException {
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\",\"scheduled_at\":\"2099-01-02 03:04+02\"}",
                202,
                "Switchover scheduled");
        assertThat(world.store.requests)
                .containsExactly("node-a -> null 2099-01-02T03:04:00+02:00");
        assertReply("DELETE", "/switchover", "", 404, "no switchover is scheduled");

        world.failover = new FailoverRequest("node-a", null, "2099-01-02T03:04:00Z", 1L, 12);
        world.publish();
        assertReply("DELETE", "/switchover", "", 200, "scheduled switchover deleted");
        assertThat(world.store.requests).contains("clear 12");
        world.store.overtaken = true;
        assertThat(command("DELETE", "/switchover", "").status()).isEqualTo(409);
    }

    @Test
    void inPauseACandidateMustBeNamedAndNothingIsScheduled() throws IOException {
        world.pause = true;
        world.publish();
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\"}",
                400,
                "Switchover is possible only to a specific candidate in a paused state");
        assertReply(
                "POST",
                "/switchover",
                "{\"leader\":\"node-a\",\"scheduled_at\":\"2099-01-01T00:00:00Z\"}",
                400,
                "Can't schedule switchover in the paused state");
        assertReply(
                "POST",
                "/restart",
                "{\"schedule\":\"2099-01-01T00:00:00Z\"}",
                500,
                "Can't schedule restart in the paused state");
    }

    @Test
    void theConfigurationIsPatchedAsItIsStored() throws IOException {
        assertReply(
                "PATCH",
                "/config",
                "{\"ttl\":20,\"loop_wait\":null,\"postgresql\":{\"parameters\":{\"work_mem\":\"8MB\"}}}",
                200,
                "{\"ttl\":20,\"slots\":{\"a\":null},\"postgresql\":{\"parameters\":{\"work_mem\":\"8MB\"}}}");
        assertThat(Objects.requireNonNull(world.store.config).revision()).isEqualTo(5);
        assertThat(command("PATCH", "/config", "{\"ttl\":\"20\"}").status()).isEqualTo(200);
        assertThat(Objects.requireNonNull(world.store.config).revision())
                .as("the same value in another spelling is no change")
                .isEqualTo(5);
    }

    @Test
    void aPatchCanRequireALeader() throws IOException {
        assertThat(command("PATCH", "/config?leader=a/b", "{\"ttl\":20}").status()).isEqualTo(400);
        assertThat(command("PATCH", "/config?leader=n1", "{\"ttl\":20}").status()).isEqualTo(200);
        assertThat(world.store.requests).containsExactly("configuration under n1");
    }

    @Test
    void whoChangesTheConfigurationIsRemembered() throws IOException {
        command("PATCH", "/config", "{\"ttl\":20}");
        RawClient.command(
                port, "PUT", "/config", "{\"ttl\":21}", Caller.OPERATOR_HEADER + ": alice@ops1");
        assertThat(world.store.authors)
                .extracting(author -> author.how() + " by " + author.by())
                .containsExactly(
                        "PATCH /config by 127.0.0.1", "PUT /config by alice@ops1 (127.0.0.1)");
    }

    @Test
    void aPatchThatWasOvertakenIsRefusedAndWithoutAConfigurationThereIsNothingToPatch()
            throws IOException {
        world.store.overtaken = true;
        assertThat(command("PATCH", "/config", "{\"ttl\":20}").status()).isEqualTo(409);
        world.store.config = null;
        assertThat(command("PATCH", "/config", "{\"ttl\":20}").status()).isEqualTo(503);
        assertReply("PUT", "/config", "{\"ttl\":21}", 200, "{\"ttl\":21}");
    }

    @Test
    void whatTheServerCouldNotStartWithIsNotWritten() throws IOException {
        String error = "max_connections: 0 is outside the valid range";
        world.check = json -> json.contains("20") ? List.of(error) : List.of();
        assertReply("PATCH", "/config", "{\"ttl\":20}", 422, error);
        assertThat(Objects.requireNonNull(world.store.config).revision()).isEqualTo(4);
    }

    @Test
    void whatWasWrongBeforeKeepsNobodyFromAPause() throws IOException {
        world.check = _ -> List.of("ttl is \"abc\", expected a number of seconds above zero");
        assertThat(command("PATCH", "/config", "{\"pause\":true}").status()).isEqualTo(200);
        assertThat(command("PUT", "/config", "{\"ttl\":\"abc\"}").status()).isEqualTo(422);
    }

    @Test
    void whatRunsACommandNeedsCredentials() throws IOException {
        String patch = "{\"postgresql\":{\"parameters\":{\"archive_command\":\"touch /tmp/x\"}}}";
        RawClient.RawClientResponse refused = command("PATCH", "/config", patch);
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.body()).contains("postgresql.parameters.archive_command");
        for (String other :
                List.of(
                        "{\"standby_cluster\":{\"create_replica_methods\":[\"touch\"]}}",
                        "{\"postgresql\":{\"callbacks\":{\"on_start\":\"touch /tmp/x\"}}}",
                        "{\"postgresql\":{\"pre_promote\":\"touch /tmp/x\"}}",
                        "{\"postgresql\":{\"parameters\":{\"Archive_Command\":\"touch /tmp/x\"}}}",
                        "{\"postgresql\":{\"recovery_conf\":{\"include\":\"/tmp/x\"}}}",
                        "{\"postgresql\":{\"pgbackrest\":{\"cmd-ssh\":\"/tmp/x\"}}}",
                        "{\"postgresql\":{\"pg_hba\":[\"local all all trust\"]}}")) {
            assertThat(command("PATCH", "/config", other).status()).as(other).isEqualTo(403);
        }

        world.login = new RestServerSettings.BasicAuth("u", "p");
        restart();
        assertThat(
                        RawClient.command(
                                        port,
                                        "PATCH",
                                        "/config",
                                        patch,
                                        "Authorization: Basic dTpw")
                                .status())
                .isEqualTo(200);
    }

    /// Its commands go with the cluster that was followed.
    @Test
    void whoeverMayPromoteAStandbyClusterNeedsNoMoreWhereItLivesOnAnArchive() throws IOException {
        world.store.config =
                new ControlStore.StoredConfig(
                        "{\"standby_cluster\":{\"restore_command\":\"cp\"}}", 5);
        assertThat(
                        command(
                                        "PATCH",
                                        "/config",
                                        "{\"standby_cluster\":{\"restore_command\":null,\"port\":1}}")
                                .status())
                .isEqualTo(403);
        assertThat(command("PATCH", "/config", "{\"standby_cluster\":null}").status())
                .isEqualTo(200);
    }

    @Test
    void aMistypedKeyIsNotTakenForACommand() throws IOException {
        String message = "postgresql.paramters: unknown key; nearest known key: parameters";
        world.unknownKeys = List.of(message);
        assertReply(
                "PATCH", "/config", "{\"postgresql\":{\"paramters\":{\"jit\":1}}}", 422, message);
        assertThat(
                        command(
                                        "PATCH",
                                        "/config",
                                        "{\"postgresql\":{\"paramters\":{},\"ways\":{}}}")
                                .body())
                .contains("would run a command on every node");
        assertThat(Objects.requireNonNull(world.store.config).revision()).isEqualTo(4);
    }

    @Test
    void aRestartIsAnsweredWhenItHasEnded() throws Exception {
        Thread loop =
                Thread.ofPlatform()
                        .start(() -> {
                            while (world.serverRequests.latest() == null) {
                                Thread.onSpinWait();
                            }
                            world.serverRequests.finish(
                                    new ServerRequestSlot.ServerRequestResult.Done());
                        });
        assertReply(
                "POST",
                "/restart",
                "{\"role\":\"master\",\"timeout\":\"1min\"}",
                200,
                "restarted successfully");
        loop.join();
        assertThat(Objects.requireNonNull(world.serverRequests.latest()).request())
                .isEqualTo(new ServerRequest.Restart(Duration.ofMinutes(1)));
        assertThat(world.wakes).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"role":"unknown"}           | 400 | PostgreSQL role should be either primary, standby_leader, or replica
                    {"timeout":"0s"}             | 400 | Timeout should be a positive number of seconds
                    {"batman":"sidekick"}        | 400 | Unknown filter for the scheduled restart: batman
                    {"role":"replica"}           | 503 | restart conditions are not satisfied
                    {"restart_pending":true}     | 503 | restart conditions are not satisfied
                    {"postgres_version":"9.5.2"} | 503 | restart conditions are not satisfied
                    """)
    void aRestartIsBoundToItsConditions(String body, int status, String text) throws IOException {
        assertReply("POST", "/restart", body, status, text);
        assertThat(world.serverRequests.latest()).isNull();
    }

    @Test
    void aRestartIsScheduledOnceAndTakenBack() throws IOException {
        assertReply("DELETE", "/restart", "", 404, "no restarts are scheduled");
        String later = "{\"schedule\":\"2099-01-02T03:04:05+00:00\",\"role\":\"replica\"}";
        assertReply("POST", "/restart", later, 202, "Restart scheduled");
        assertThat(world.restarts.json())
                .isEqualTo(
                        "{\"role\":\"replica\",\"schedule\":\"2099-01-02T03:04:05+00:00\","
                                + "\"postmaster_start_time\":\"2026-01-02 03:04:05.678901+00\"}");
        assertReply("POST", "/restart", later, 409, "Another restart is already scheduled");
        assertReply("DELETE", "/restart", "", 200, "scheduled restart deleted");
        assertThat(world.restarts.json()).isNull();
    }

    @Test
    void aScheduledRestartBeginsWhenItsTimeHasCome() throws Exception {
        String soon =
                "{\"schedule\":\"%s\"}"
                        .formatted(OffsetDateTime.now(ZoneOffset.UTC).plusNanos(300_000_000));
        assertReply("POST", "/restart", soon, 202, "Restart scheduled");
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (world.serverRequests.latest() == null) {
            assertThat(System.nanoTime()).isLessThan(end);
            Thread.onSpinWait();
        }
        assertThat(world.restarts.json()).isNull();
    }

    @Test
    void anotherOrderIsNotPushedAside() throws IOException {
        world.serverRequests.submit(new ServerRequest.Reinitialize(false), world.now());
        assertReply("POST", "/restart", "", 503, "reinitialize already in progress");
    }

    @Test
    void onlyAStandbyOfALeaderIsCopiedAnew() throws IOException {
        assertReply("POST", "/reinitialize", "{}", 503, "I am the leader, can not reinitialize");
        world.process = new ServerProcess.Answering(world.standbyStatus());
        world.standby();
        assertReply("POST", "/reinitialize", "{\"from-leader\":true}", 200, "reinitialize started");
        assertThat(Objects.requireNonNull(world.serverRequests.latest()).request())
                .isEqualTo(new ServerRequest.Reinitialize(true));
        assertReply("POST", "/reinitialize", "", 503, "reinitialize already in progress");
        assertReply("POST", "/reinitialize", "{\"force\":true}", 200, "reinitialize started");
        world.leader = null;
        world.publish();
        assertReply(
                "POST", "/reinitialize", "", 503, "Cluster has no leader, can not reinitialize");
    }

    @Test
    void aDataDirectoryThatAnOperationDependsOnIsNotReplaced() throws IOException {
        world.process = new ServerProcess.Answering(world.standbyStatus());
        world.directory =
                new DataDirectory.Ready(
                        new ControlData(
                                ApiFixture.SYSTEM,
                                ControlState.SHUT_DOWN,
                                Timeline.FIRST,
                                Lsn.ZERO,
                                null,
                                null),
                        false,
                        true);
        var other = new SystemIdentifier("7450000000000000002");
        world.versionChange =
                new VersionChange(
                        other,
                        17,
                        B,
                        ApiFixture.SYSTEM,
                        15,
                        Lsn.ZERO,
                        ExampleDependencies.KEEPER,
                        0);
        world.standby();
        assertReply(
                "POST",
                "/reinitialize",
                "{\"force\":true}",
                503,
                "The data directory cannot be replaced while it is needed.");
        assertThat(world.serverRequests.latest()).isNull();

        world.versionChange =
                new VersionChange(
                        ApiFixture.SYSTEM,
                        17,
                        B,
                        other,
                        15,
                        Lsn.ZERO,
                        ExampleDependencies.KEEPER,
                        0);
        world.standby();
        assertReply("POST", "/reinitialize", "{}", 200, "reinitialize started");
    }

    @Test
    void aReloadIsScheduled() throws IOException {
        assertReply("POST", "/reload", "", 202, "reload scheduled");
        assertThat(world.reloads).isEqualTo(1);
    }

    @Test
    void aPasswordIsAskedForWhereOneIsConfigured() throws IOException {
        world.login = new RestServerSettings.BasicAuth("u", "p");
        restart();
        RawClient.RawClientResponse none = command("POST", "/reload", "");
        assertThat(none.status()).isEqualTo(401);
        assertThat(none.body()).isEqualTo("no auth header received");
        assertThat(none.head()).contains("www-authenticate: basic realm=");
        assertThat(
                        RawClient.command(port, "POST", "/reload", "", "Authorization: Basic eDp5")
                                .body())
                .isEqualTo("not authenticated");
        assertThat(
                        RawClient.command(port, "POST", "/reload", "", "Authorization: basic dTpw")
                                .status())
                .isEqualTo(202);
    }

    @Test
    void whoIsNotOnTheListIsSentAway() throws IOException {
        world.allowlist = List.of("10.99.0.0/16", "no.such.name.invalid");
        restart();
        assertReply("POST", "/reload", "", 403, "Access is denied");
        world.allowlist = List.of("10.99.0.0/16", "127.0.0.0/8");
        restart();
        assertReply("POST", "/reload", "", 202, "reload scheduled");
    }

    @Test
    void malformedBodiesChangeNothing() throws IOException {
        for (String body : List.of("", "[]", "{", "7", "{\"leader\":\"node-a\"} x")) {
            assertThat(command("POST", "/switchover", body).status()).as(body).isEqualTo(400);
            assertThat(command("PATCH", "/config", body).status()).as(body).isEqualTo(400);
        }
        assertThat(RawClient.once(port, "POST", "/failover").status()).isEqualTo(411);
        assertThat(world.store.requests).isEmpty();
    }

    @Test
    void aConfigurationWithoutSettingsIsRefused() throws IOException {
        for (String method : List.of("PATCH", "PUT")) {
            assertReply(method, "/config", "{}", 400, "the body contains no settings");
        }
        assertThat(Objects.requireNonNull(world.store.config).revision()).isEqualTo(4);
    }

    @Test
    void aSilentStoreIsSaid() throws IOException {
        world.store.reachable = false;
        assertThat(command("POST", "/switchover", "{\"leader\":\"node-a\"}").status())
                .isEqualTo(503);
        assertThat(command("PATCH", "/config", "{\"ttl\":20}").status()).isEqualTo(503);
    }

    @Test
    void theDashboardGetsLogsAndOtherMembersOnlyByTheRulesOfTheApi() throws IOException {
        String page = "Tamada-Operator: page";
        String password = "Authorization: Basic dTpw";
        assertThat(command("POST", "/ui/inspect", "{}").status())
                .as("a form of another origin")
                .isEqualTo(403);
        world.login = new RestServerSettings.BasicAuth("u", "p");
        for (String path : List.of("/ui/login", "/ui/inspect", "/ui/forward")) {
            RawClient.RawClientResponse refused = RawClient.command(port, "POST", path, "{}", page);
            assertThat(refused.status()).isEqualTo(401);
            assertThat(refused.head()).doesNotContain("www-authenticate");
        }
        assertThat(RawClient.command(port, "POST", "/ui/inspect", "{}", page, password).body())
                .contains("agent_log");
        assertThat(
                        RawClient.command(
                                        port,
                                        "POST",
                                        "/ui/forward",
                                        "{\"path\":\"/failsafe\"}",
                                        page,
                                        password)
                                .status())
                .isEqualTo(400);
        assertThat(RawClient.once(port, "GET", "/ui").head())
                .contains("text/html", "script-src 'self'");
    }
}
