package io.tamada.rest.greeting;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.platform.json.BoundedJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Converts a handshake to and from JSON. Unknown fields are ignored, so that a newer node can add
/// fields.
final class HandshakeCodec {

    private static final ObjectMapper JSON = BoundedJson.mapper().build();

    private HandshakeCodec() {}

    static String of(Handshake handshake) {
        ObjectNode text = JSON.createObjectNode();
        text.put("id", handshake.id().value());
        text.put("name", handshake.name().value());
        NodeAddress address = handshake.address();
        text.putObject("address")
                .put("host", address.host())
                .put("api", address.apiPort())
                .put("postgres", address.postgresPort())
                .put("etcd_client", address.etcdClientPort())
                .put("etcd_peer", address.etcdPeerPort());
        text.put("etcd_cluster", handshake.etcdClusterId());
        text.put("system", handshake.systemIdentifier());
        ArrayNode sees = text.putArray("sees");
        handshake.sees().forEach(node -> sees.add(node.value()));
        NodeId founder = handshake.founder();
        text.put("founder", founder == null ? null : founder.value());
        text.put("votes", handshake.wantsVote());
        EtcdGenerations generations = handshake.generations();
        if (generations != null) {
            text.putObject("etcd_generations")
                    .put("own", generations.own())
                    .put("newest", generations.newest())
                    .put("pending", generations.pending());
        }
        text.put("etcd_free_bytes", handshake.etcdFreeBytes());
        return text.toString();
    }

    /// @throws IOException when it is none.
    static Handshake read(String text) throws IOException {
        try {
            JsonNode root = JSON.readTree(text);
            JsonNode address = root.path("address");
            JsonNode generations = root.path("etcd_generations");
            List<NodeId> sees = new ArrayList<>();
            root.path("sees").forEach(node -> sees.add(new NodeId(node.asString(""))));
            return new Handshake(
                    new NodeId(root.path("id").asString("")),
                    new MemberName(root.path("name").asString("")),
                    new NodeAddress(
                            address.path("host").asString(""),
                            address.path("api").asInt(0),
                            address.path("postgres").asInt(0),
                            address.path("etcd_client").asInt(0),
                            address.path("etcd_peer").asInt(0)),
                    root.path("etcd_cluster").asLong(0),
                    root.hasNonNull("system") ? root.path("system").asString("") : null,
                    sees,
                    root.hasNonNull("founder")
                            ? new NodeId(root.path("founder").asString(""))
                            : null,
                    root.path("votes").asBoolean(true),
                    generations.isObject()
                            ? new EtcdGenerations(
                                    generations.path("own").asLong(0),
                                    generations.path("newest").asLong(0),
                                    generations.path("pending").asLong(0))
                            : null,
                    root.hasNonNull("etcd_free_bytes")
                            ? root.path("etcd_free_bytes").asLong(0)
                            : null);
        } catch (JacksonException | IllegalArgumentException other) {
            throw new IOException("the handshake response is invalid", other);
        }
    }
}
