package io.tamada.cli.haproxy;

import io.tamada.haproxy.ProxyMember;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Stores the last known members, so that `--follow` finds the cluster after a reboot even if all
/// the machines named by `--from` have been replaced.
///
/// @param seeds the value of `--from`. A file written for another value is ignored, because the
///     operator may have pointed the proxy at another cluster.
record MembersFile(Path path, String seeds) {

    /// @param scope the name of the cluster; empty if it is unknown.
    record StoredMembers(String scope, List<KnownMembers.KnownMember> members) {

        static final StoredMembers EMPTY = new StoredMembers("", List.of());
    }

    static MembersFile nextTo(Path configFile, List<URI> seeds) {
        return new MembersFile(
                Path.of(configFile.toAbsolutePath() + ".members"),
                String.join(",", seeds.stream().map(URI::toString).sorted().toList()));
    }

    StoredMembers read() throws IOException {
        try {
            JsonNode root = Json.tree(Files.readString(path));
            if (!root.path("from").asString("").equals(seeds)) {
                return StoredMembers.EMPTY;
            }
            List<KnownMembers.KnownMember> members = new ArrayList<>();
            for (JsonNode member : root.path("members")) {
                members.add(
                        new KnownMembers.KnownMember(
                                new ProxyMember(
                                        member.path("name").asString(""),
                                        member.path("address").asString(""),
                                        member.path("port").asInt(0),
                                        member.path("api_port").asInt(0),
                                        member.path("pooler_port").asInt(0)),
                                URI.create(member.path("api_url").asString(""))));
            }
            return new StoredMembers(root.path("scope").asString(""), members);
        } catch (NoSuchFileException firstStart) {
            return StoredMembers.EMPTY;
        } catch (IllegalArgumentException damaged) {
            throw new IOException(damaged.getMessage(), damaged);
        }
    }

    void write(StoredMembers content) throws IOException {
        ObjectNode root =
                Json.MAPPER.createObjectNode().put("from", seeds).put("scope", content.scope());
        ArrayNode members = root.putArray("members");
        for (KnownMembers.KnownMember entry : content.members()) {
            ProxyMember server = entry.server();
            members.addObject()
                    .put("name", server.name())
                    .put("address", server.host())
                    .put("port", server.postgresPort())
                    .put("api_port", server.restPort())
                    .put("pooler_port", server.poolerPort())
                    .put("api_url", entry.api().toString());
        }
        boolean _ = DurableFiles.replace(path, root.toPrettyString() + "\n");
    }
}
