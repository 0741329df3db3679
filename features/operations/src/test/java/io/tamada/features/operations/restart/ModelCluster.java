package io.tamada.features.operations.restart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberTags;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.control.JsonBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A cluster whose members answer the requests of a rolling restart. At first `a` is the leader. A
/// server that was stopped passes through its stages of recovery, one for each status request.
final class ModelCluster implements OperationModel {

    private static final int STARTING = 6;
    private static final int NOT_STREAMING = 4;
    private static final int LAGGING = 2;

    /// One PostgreSQL server.
    static final class ModelServer {
        int starts;
        int version = 170_004;
        int recovery;
        boolean delayed;
        boolean startFails;
        boolean unreachable;
        String startProblem = "";
        String rule = "";
    }

    final ClusterScene scene = new ClusterScene();
    final Map<String, ModelServer> servers = new HashMap<>();

    /// The accepted commands, such as `restart b` and `switchover a b`.
    final List<String> commands = new ArrayList<>();

    final List<String> bodies = new ArrayList<>();

    /// The reason with which the leader refuses to stop; empty if it does not.
    String refusal = "";

    private int commandsBeforeMove;

    ModelCluster(String... names) {
        List<String> kept = List.of(names);
        scene.view =
                scene.view.withMembers(
                        scene.view.members().stream()
                                .filter(member -> kept.contains(member.name().value()))
                                .toList());
        kept.forEach(name -> servers.put(name, new ModelServer()));
    }

    ModelServer server(String name) {
        return Objects.requireNonNull(servers.get(name));
    }

    String leader() {
        return Objects.requireNonNull(scene.view.leader()).name().value();
    }

    void configure(UnaryOperator<ClusterConfig> change) {
        scene.view = scene.view.withConfig(change.apply(RollingRestartPlanner.config(scene.view)));
    }

    void tag(String name, String... tags) {
        TreeMap<String, Object> all = new TreeMap<>();
        Stream.of(tags).forEach(tag -> all.put(tag, true));
        scene.change(name, member -> member.withTags(new MemberTags(all)));
    }

    void promote(String name) {
        MemberRole role =
                RollingRestartPlanner.config(scene.view).standbyCluster()
                        ? MemberRole.STANDBY_LEADER
                        : MemberRole.PRIMARY;
        scene.change(
                leader(),
                member ->
                        member.withRole(MemberRole.REPLICA).withReplicationState(Member.STREAMING));
        scene.change(name, member -> member.withRole(role));
        scene.view = scene.view.withLeader(new LeaderKey(new MemberName(name), 1, 1, 1));
    }

    void remove(String name) {
        scene.view =
                scene.view.withMembers(
                        scene.view.members().stream()
                                .filter(member -> !member.name().value().equals(name))
                                .toList());
        servers.remove(name);
    }

    @Override
    public ClusterView view() {
        return scene.view;
    }

    @Override
    public Map<String, OperationKind> agents() {
        var cluster = new FakeCluster();
        cluster.view = this::view;
        cluster.handler =
                (member, request) ->
                        answer(
                                member,
                                request.method() + " " + request.path(),
                                Objects.requireNonNull(
                                        JsonBody.parse(
                                                Objects.requireNonNullElse(request.body(), "{}"))));
        return Map.of(leader(), new RollingRestart(cluster.access(leader())));
    }

    @Override
    public void afterMove(DurableOperation operation) {
        if (operation.isCancellationAccepted()) {
            assertThat(commands.subList(commandsBeforeMove, commands.size()))
                    .as("commands after the cancellation")
                    .isSubsetOf("withdraw");
        }
        commandsBeforeMove = commands.size();
        assertThat(servers.values())
                .filteredOn(server -> server.recovery > 0)
                .as("servers that are down or lag")
                .hasSizeLessThan(2);
    }

    private WebRequests.WebResult answer(Member member, String request, JsonNode body) {
        String name = member.name().value();
        ModelServer server = server(name);
        if (server.unreachable) {
            return new WebRequests.WebResult.NoResponse("no answer within 3 s");
        }
        if (request.equals("GET /patroni")) {
            return new WebRequests.WebResult.Responded(200, status(member, server).toString());
        }
        if (request.equals("POST /start-check")) {
            return new WebRequests.WebResult.Responded(
                    200,
                    "{\"problems\": [%s]}"
                            .formatted(
                                    server.startProblem.isEmpty()
                                            ? ""
                                            : '"' + server.startProblem + '"'));
        }
        if (request.equals("DELETE /switchover")) {
            commands.add("withdraw");
            scene.view = scene.view.withFailover(null);
            return new WebRequests.WebResult.Responded(200, "");
        }
        bodies.add(body.toString());
        if (name.equals(leader()) && !refusal.isEmpty()) {
            return new WebRequests.WebResult.Responded(503, refusal);
        }
        if (!member.isTamada() && body.has("skip_start_check")) {
            return new WebRequests.WebResult.Responded(
                    400, "Unknown filter for the scheduled restart: skip_start_check");
        }
        assertThat(servers.values())
                .as("a server is stopped only while all others are healthy")
                .allMatch(other -> other.recovery == 0);
        if (request.equals("POST /switchover")) {
            commands.add("switchover %s %s".formatted(name, body.path("candidate").asText()));
            promote(body.path("candidate").asText());
            if (member.role() == MemberRole.STANDBY_LEADER) {
                return new WebRequests.WebResult.Responded(200, "");
            }
        } else {
            assertThat(body.path("role").asText()).isEqualTo(member.role().text());
            commands.add("restart " + name);
        }
        server.starts++;
        server.version = 170_005;
        server.recovery = STARTING;
        return new WebRequests.WebResult.Responded(200, "");
    }

    private ObjectNode status(Member member, ModelServer server) {
        int stage = server.recovery;
        server.recovery =
                member.role().isLeading() && stage <= NOT_STREAMING ? 0 : Math.max(0, stage - 1);
        ObjectNode status = JsonBody.empty().put("role", member.role().text());
        if (server.startFails && server.starts > 0) {
            return status.put("state", "start failed");
        }
        if (stage > NOT_STREAMING) {
            return status.put("state", "starting");
        }
        status.put("state", "running")
                .put("server_version", server.version)
                .put(
                        "postmaster_start_time",
                        "2026-01-02 03:04:0%d.5+00:00".formatted(server.starts));
        status.putObject("tamada").putObject("rule").put("code", server.rule);
        if (member.role() == MemberRole.PRIMARY) {
            status.putObject("xlog").put("location", 100);
            return status;
        }
        boolean streams = stage <= LAGGING && !(server.delayed && server.starts > 0);
        status.put("replication_state", streams ? Member.STREAMING : Member.IN_ARCHIVE_RECOVERY);
        status.putObject("xlog")
                .put("received_location", stage > 0 ? 50 : 100)
                .put("replayed_location", stage > 0 || server.delayed ? 50 : 100);
        if (server.delayed) {
            server.recovery = 0;
            if (member.isTamada()) {
                status.putObject("tamada").put("replay_wait", "apply_delay");
            }
        }
        return status;
    }
}
