package io.tamada.node;

import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.KnownCluster.KnownNode;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.NodeFiles;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The files in which a node stores its ID and the last known state of its cluster, next to the
/// data directory.
final class VolumeFiles implements NodeFiles {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeFiles.class);
    static final String IDENTITY = "node-id";
    private static final String MEMORY = "known-cluster.json";
    private static final int ID_BYTES = 16;

    private final Path directory;

    VolumeFiles(Path directory) {
        this.directory = directory;
    }

    /// Returns the node ID, which is generated at the first start and never changes.
    ///
    /// @throws IOException if the stored ID cannot be read. A new ID would make this a different
    ///     node.
    NodeId identity() throws IOException {
        Path file = directory.resolve(IDENTITY);
        String known = DurableFiles.readOrNull(file);
        if (known != null) {
            try {
                return new NodeId(known.strip());
            } catch (IllegalArgumentException torn) {
                throw new IOException(
                        file
                                + " does not contain a valid node ID; restore it, or start on an"
                                + " empty volume",
                        torn);
            }
        }
        byte[] bytes = new byte[ID_BYTES];
        new SecureRandom().nextBytes(bytes);
        NodeId made = new NodeId(HexFormat.of().formatHex(bytes));
        DurableFiles.replace(file, made.value() + "\n");
        return made;
    }

    @Override
    public StoredCluster read() {
        Path file = directory.resolve(MEMORY);
        try {
            String text = DurableFiles.readOrNull(file);
            return text == null ? new StoredCluster.None() : new StoredCluster.Known(cluster(text));
        } catch (JacksonException | IllegalArgumentException torn) {
            return new StoredCluster.Unreadable(file + " is damaged");
        } catch (IOException unreadable) {
            return new StoredCluster.Unreadable(FileFailure.text(unreadable));
        }
    }

    @Override
    public boolean write(KnownCluster known) {
        try {
            DurableFiles.replace(directory.resolve(MEMORY), text(known));
            return true;
        } catch (IOException failure) {
            LOG.error("cannot save the cluster membership to disk: {}", FileFailure.text(failure));
            return false;
        }
    }

    private static String text(KnownCluster known) {
        ObjectNode root = Json.MAPPER.createObjectNode();
        root.put("cluster", known.clusterId());
        root.put("member", known.memberId());
        NodeId founder = known.founder();
        root.put("founder", founder == null ? null : founder.value());
        root.putObject("generations")
                .put("own", known.generations().own())
                .put("newest", known.generations().newest())
                .put("pending", known.generations().pending());
        ArrayNode members = root.putArray("members");
        for (EtcdMember member : known.members()) {
            ObjectNode one = members.addObject();
            one.put("id", member.id());
            one.put("name", member.name());
            one.put("learner", member.learner());
            member.peerUrls().forEach(one.putArray("peer_urls")::add);
            member.clientUrls().forEach(one.putArray("client_urls")::add);
        }
        ArrayNode nodes = root.putArray("nodes");
        for (KnownNode node : known.nodes()) {
            NodeAddress address = node.address();
            nodes.addObject()
                    .put("id", node.id().value())
                    .put("host", address.host())
                    .put("api", address.apiPort())
                    .put("postgres", address.postgresPort())
                    .put("etcd_client", address.etcdClientPort())
                    .put("etcd_peer", address.etcdPeerPort());
        }
        return root.toPrettyString() + "\n";
    }

    private static KnownCluster cluster(String text) throws IOException {
        JsonNode root = Json.MAPPER.readTree(text);
        if (!root.path("cluster").isIntegralNumber()) {
            throw new IllegalArgumentException("no cluster id");
        }
        List<EtcdMember> members = new ArrayList<>();
        for (JsonNode member : root.path("members")) {
            members.add(
                    new EtcdMember(
                            member.path("id").asLong(0),
                            member.path("name").asString(""),
                            Json.texts(member.path("peer_urls")),
                            Json.texts(member.path("client_urls")),
                            member.path("learner").asBoolean(false)));
        }
        List<KnownNode> nodes = new ArrayList<>();
        for (JsonNode node : root.path("nodes")) {
            nodes.add(
                    new KnownNode(
                            new NodeId(node.path("id").asString("")),
                            new NodeAddress(
                                    node.path("host").asString(""),
                                    node.path("api").asInt(0),
                                    node.path("postgres").asInt(0),
                                    node.path("etcd_client").asInt(0),
                                    node.path("etcd_peer").asInt(0))));
        }
        JsonNode generations = root.path("generations");
        return new KnownCluster(
                root.path("cluster").asLong(0),
                root.path("member").asLong(0),
                members,
                nodes,
                root.hasNonNull("founder") ? new NodeId(root.path("founder").asString("")) : null,
                new EtcdGenerations(
                        generations.path("own").asLong(0),
                        generations.path("newest").asLong(0),
                        generations.path("pending").asLong(0)));
    }
}
