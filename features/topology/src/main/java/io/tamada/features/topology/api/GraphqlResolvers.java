package io.tamada.features.topology.api;

import io.tamada.config.AgentSettings;
import io.tamada.core.net.HostPort;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.MonthlyCost;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.settings.SettingValues;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;

/// Answers the fields of one GraphQL request with [TopologyService].
final class GraphqlResolvers {

    static final ObjectMapper CAMEL_CASE =
            ApiJson.MAPPER
                    .rebuild()
                    .propertyNamingStrategy(PropertyNamingStrategies.LOWER_CAMEL_CASE)
                    .build();

    record PoolingPayload(
            boolean success,
            String operationId,
            @Nullable String poolingEndpoint,
            @Nullable BigDecimal estimatedMonthlyCost) {}

    record ReplicaPayload(
            boolean success,
            String operationId,
            List<ReplicaNode> replicas,
            @Nullable ProxyEndpoints haproxyEndpoints) {}

    record ReplicaNode(String id, String status, @Nullable Long lagBytes) {}

    record ProxyEndpoints(
            @Nullable String readWrite, @Nullable String readOnly, @Nullable String stats) {}

    record HighAvailabilityPayload(
            boolean success,
            String migrationJobId,
            long estimatedDurationMinutes,
            String patroniClusterName) {}

    private final TopologyService service;
    private final String actor;

    /// A request can name the field many times, but the members are asked only once.
    private @Nullable TopologyDocument topology;

    GraphqlResolvers(TopologyService service, String actor) {
        this.service = service;
        this.actor = actor;
    }

    private TopologyService service(JsonNode arguments) {
        return service.named(arguments.path("serviceId").asString(""));
    }

    Object topology(JsonNode arguments) throws UnavailableException {
        TopologyService named = service(arguments);
        if (topology == null) {
            topology = named.topology();
        }
        return topology;
    }

    Object enablePooling(JsonNode arguments) throws UnavailableException {
        var body = CAMEL_CASE.convertValue(arguments.path("config"), StageBodies.PoolingBody.class);
        TopologyService.StartedChange started = service(arguments).start(body.request(), actor);
        MonthlyCost cost = started.plan().cost();
        return new PoolingPayload(
                true,
                started.operation().id(),
                Boolean.FALSE.equals(body.enabled())
                        ? null
                        : ownAddress(settings().tamada().pooler().port()),
                cost == null ? null : cost.total());
    }

    Object addReplica(JsonNode arguments) throws UnavailableException {
        boolean routes = arguments.path("enableHAProxy").asBoolean(false);
        var body =
                new StageBodies.ReplicasBody(arguments.path("count").asInt(0), null, null, routes);
        TopologyService named = service(arguments);
        List<ReplicaNode> replicas = new ArrayList<>();
        named.health().members().stream()
                .filter(member -> member.role().equals("replica"))
                .forEach(it ->
                        replicas.add(
                                new ReplicaNode(
                                        it.name(), it.state(), it.lag() < 0 ? null : it.lag())));
        TopologyService.StartedChange started = named.start(body.request(), actor);
        started.plan()
                .newNodes()
                .forEach(node -> replicas.add(new ReplicaNode(node, "provisioning", null)));
        return new ReplicaPayload(
                true,
                started.operation().id(),
                replicas,
                routes && started.plan().toStage() >= 2 ? proxyEndpoints() : null);
    }

    /// If no HAProxy is running yet, it will run on the leader's node. The ports are those of this
    /// node, which are usually the same everywhere.
    private ProxyEndpoints proxyEndpoints() throws UnavailableException {
        TopologyDocument.RoutingLayer routing = service.topology().routing();
        if (routing.rwEndpoint() != null) {
            return new ProxyEndpoints(
                    routing.rwEndpoint(), routing.roEndpoint(), routing.statsEndpoint());
        }
        ClusterShape shape = service.site().shape(/* probesEtcd= */ false);
        String node = Objects.requireNonNullElse(shape.leader(), service.site().cluster().name());
        SettingValues ports = settings().values();
        return new ProxyEndpoints(
                shape.addressOf(node, ports.get(TopologySettings.WRITE_PORT)),
                shape.addressOf(node, ports.get(TopologySettings.READ_PORT)),
                shape.addressOf(node, ports.get(TopologySettings.STATISTICS_PORT)));
    }

    Object enableHighAvailability(JsonNode arguments) throws UnavailableException {
        var body =
                CAMEL_CASE.convertValue(
                        arguments.path("config"), StageBodies.HighAvailabilityBody.class);
        TopologyService.StartedChange started = service(arguments).start(body.request(), actor);
        return new HighAvailabilityPayload(
                true,
                started.operation().id(),
                Math.ceilDiv(started.plan().estimatedSeconds(), 60),
                service.site().scope());
    }

    Object switchOver(JsonNode arguments) throws UnavailableException {
        return service(arguments).switchOver(arguments.path("targetNode").asString(""), actor);
    }

    private AgentSettings settings() {
        return service.site().context().settings();
    }

    private String ownAddress(int port) {
        return new HostPort(settings().postgresql().connectAddress().host(), port).toString();
    }
}
