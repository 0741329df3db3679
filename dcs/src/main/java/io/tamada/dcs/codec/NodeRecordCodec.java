package io.tamada.dcs.codec;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.membership.NodeRecord.Unreachable;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The value of a `tamada/nodes/ID` key. Fields that a later version adds are passed over.
public final class NodeRecordCodec {

    private NodeRecordCodec() {}

    public static Bytes encode(NodeRecord record) {
        ObjectNode json = DcsJson.object();
        json.put("name", record.name().value());
        NodeAddress address = record.address();
        json.put("host", address.host());
        json.put("api_port", address.apiPort());
        json.put("postgres_port", address.postgresPort());
        json.put("etcd_client_port", address.etcdClientPort());
        json.put("etcd_peer_port", address.etcdPeerPort());
        json.put("wants_vote", record.wantsVote());
        json.put("leaves", record.leaves());
        if (record.site() != null) {
            json.put("site", record.site());
        }
        if (record.witness()) {
            json.put("witness", true);
        }
        if (record.temporary()) {
            json.put("temporary", true);
        }
        ArrayNode unreachable = json.putArray("unreachable");
        for (Unreachable node : record.unreachable()) {
            ObjectNode one = unreachable.addObject();
            one.put("id", node.id().value());
            one.put("since_ms", node.sinceEpochMillis());
        }
        json.put("written_ms", record.writtenAtEpochMillis());
        return DcsJson.write(json);
    }

    /// Null when it cannot be understood.
    public static @Nullable NodeRecord decode(String id, Bytes value) {
        ObjectNode json = DcsJson.parseObject(value);
        if (json == null) {
            return null;
        }
        String name = DcsJson.scalar(json, "name");
        String host = DcsJson.scalar(json, "host");
        Long written = DcsJson.longValue(json, "written_ms");
        if (name == null || host == null || written == null) {
            return null;
        }
        try {
            return new NodeRecord(
                    new NodeId(id),
                    new MemberName(name),
                    new NodeAddress(
                            host,
                            port(json, "api_port"),
                            port(json, "postgres_port"),
                            port(json, "etcd_client_port"),
                            port(json, "etcd_peer_port")),
                    DcsJson.isTrue(json, "wants_vote"),
                    DcsJson.isTrue(json, "leaves"),
                    unreachable(json.path("unreachable")),
                    written,
                    RequestCodec.nonEmpty(DcsJson.scalar(json, "site")),
                    DcsJson.isTrue(json, "witness"),
                    DcsJson.isTrue(json, "temporary"));
        } catch (IllegalArgumentException nonsense) {
            return null;
        }
    }

    private static int port(ObjectNode json, String field) {
        Long port = DcsJson.longValue(json, field);
        if (port == null || port < 1 || port > 65_535) {
            throw new IllegalArgumentException(field);
        }
        return port.intValue();
    }

    /// Evidence against others: what is not clear in it does not count.
    private static List<Unreachable> unreachable(JsonNode list) {
        List<Unreachable> nodes = new ArrayList<>();
        for (JsonNode one : list) {
            String id = DcsJson.scalar(one, "id");
            Long since = DcsJson.longValue(one, "since_ms");
            if (id != null && since != null) {
                nodes.add(new Unreachable(new NodeId(id), since));
            }
        }
        return nodes;
    }
}
