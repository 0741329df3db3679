package io.tamada.features.operations.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberTags;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.control.JsonBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Answers the requests of a rolling restart for the members of a [ModelCluster].
final class RestartModel implements OperationModel {

    /// The faults of one member that only its REST API shows.
    static final class ServerFaults {
        boolean delayed;
        boolean unreachable;
        String startProblem = "";
        String rule = "";
    }

    final ModelCluster cluster;

    /// The accepted commands, such as `restart b` and `switchover a b`.
    final List<String> commands = new ArrayList<>();

    final List<String> bodies = new ArrayList<>();

    /// The reason with which the leader refuses to stop; empty if it does not.
    String refusal = "";

    private final Map<String, ServerFaults> faults = new HashMap<>();
    private final FakeCluster agents;
    private int commandsBeforeMove;

    RestartModel(String... names) {
        this(new ModelCluster(names));
    }

    RestartModel(ModelCluster cluster) {
        this.cluster = cluster;
        agents =
                cluster.connect((member, request) ->
                        answer(
                                member,
                                request.method() + " " + request.path(),
                                ApiJson.parse(Objects.requireNonNullElse(request.body(), "{}"))));
    }

    ServerFaults faults(String name) {
        return faults.computeIfAbsent(name, _ -> new ServerFaults());
    }

    void tag(String name, String... tags) {
        TreeMap<String, Object> all = new TreeMap<>();
        Stream.of(tags).forEach(tag -> all.put(tag, true));
        cluster.member(name).describe(member -> member.withTags(new MemberTags(all)));
    }

    ModelRequest<RestartModel> request(String parameters) {
        return new ModelRequest<>(this, this::kind, ApiJson.parse(parameters));
    }

    OperationKind kind(ModelMember agent) {
        return new RollingRestart(agents.access(agent.name));
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    @Override
    public void afterMove(DurableOperation operation) {
        if (operation.isCancellationAccepted()) {
            assertThat(commands.subList(commandsBeforeMove, commands.size()))
                    .as("commands after the cancellation")
                    .isSubsetOf("withdraw");
        }
        commandsBeforeMove = commands.size();
        assertThat(cluster.members())
                .filteredOn(server -> server.recovery > 0)
                .as("servers that are down or lag")
                .hasSizeLessThan(2);
    }

    private WebRequests.WebResult answer(Member member, String request, JsonNode body) {
        String name = member.name().value();
        ServerFaults server = faults(name);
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
            cluster.etcd.remove(FakeCluster.key("failover"));
            return new WebRequests.WebResult.Responded(200, "");
        }
        bodies.add(body.toString());
        if (member.role().isLeading() && !refusal.isEmpty()) {
            return new WebRequests.WebResult.Responded(503, refusal);
        }
        if (!member.isTamada() && body.has("skip_start_check")) {
            return new WebRequests.WebResult.Responded(
                    400, "Unknown filter for the scheduled restart: skip_start_check");
        }
        assertThat(cluster.members())
                .as("a server is stopped only while all others are healthy")
                .allMatch(other -> other.recovery == 0);
        if (request.equals("POST /switchover")) {
            commands.add("switchover %s %s".formatted(name, body.path("candidate").asString("")));
            cluster.switchOver(body.path("candidate").asString(""));
        } else {
            assertThat(body.path("role").asString("")).isEqualTo(member.role().text());
            commands.add("restart " + name);
            cluster.restart(cluster.member(name));
        }

        return new WebRequests.WebResult.Responded(200, "");
    }

    private ObjectNode status(Member member, ServerFaults fault) {
        ModelMember server = cluster.member(member);
        ObjectNode status = JsonBody.empty().put("role", member.role().text());
        if (!server.isRunning) {
            return status.put(
                    "state", server.failsToStart ? "start failed" : member.state().text());
        }
        status.put("state", "running")
                .put("server_version", cluster.major() * 10_000 + (server.starts > 0 ? 5 : 4))
                .put(
                        "postmaster_start_time",
                        "2026-01-02 03:04:%02d.5+00:00".formatted(server.starts));
        status.putObject("tamada").putObject("rule").put("code", fault.rule);
        if (member.role() == MemberRole.PRIMARY) {
            status.putObject("xlog").put("location", 100);
            return status;
        }
        boolean streams =
                (member.role().isLeading() || cluster.isStreaming(server))
                        && !(fault.delayed && server.starts > 0);
        status.put("replication_state", streams ? Member.STREAMING : Member.IN_ARCHIVE_RECOVERY);
        status.putObject("xlog")
                .put("received_location", server.recovery > 0 ? 50 : 100)
                .put("replayed_location", server.recovery > 0 || fault.delayed ? 50 : 100);
        if (fault.delayed) {
            server.recovery = 0;
            if (member.isTamada()) {
                status.putObject("tamada").put("replay_wait", "apply_delay");
            }
        }
        return status;
    }
}
