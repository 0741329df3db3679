package io.tamada.command.cluster;

import io.tamada.haproxy.ProxyMember;
import io.tamada.platform.json.Json;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// The response of `GET /cluster`, which uses Patroni's field names.
///
/// @param notArmedBecause why fast failover is not armed; empty if it is armed or turned off.
public record ReportedCluster(String scope, List<ReportedMember> members, String notArmedBecause) {

    private static final int DEFAULT_REST_PORT = 8008;

    public ReportedCluster {
        members = List.copyOf(members);
    }

    /// One member as the response reports it.
    ///
    /// @param host the host of PostgreSQL; empty until the member has published it.
    /// @param timeline empty if unknown.
    /// @param lagBytes the lag behind the leader; empty for the leader and if unknown.
    public record ReportedMember(
            String name,
            String role,
            String state,
            String apiUrl,
            String host,
            int port,
            OptionalLong timeline,
            OptionalLong lagBytes,
            int poolerPort) {

        public boolean leads() {
            return role.equals("leader") || role.equals("standby_leader");
        }

        /// Whether the member is a streaming standby. Patroni before 3.1 reports it as `running`.
        public boolean follows() {
            return !leads()
                    && (state.equals("streaming") || state.equals("running"))
                    && timeline.isPresent();
        }

        public boolean overTls() {
            return apiUrl.startsWith("https:");
        }

        public String restHost() {
            String host = URI.create(apiUrl).getHost();
            return host == null ? "" : host;
        }

        public int restPort() {
            int port = URI.create(apiUrl).getPort();
            return port > 0 ? port : DEFAULT_REST_PORT;
        }
    }

    /// @throws IllegalArgumentException if the text is not a cluster document. The message says
    ///     what is missing.
    public static ReportedCluster parse(String text) {
        JsonNode root;
        try {
            root = Json.MAPPER.readTree(text);
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException(
                    "not JSON: " + malformed.getOriginalMessage(), malformed);
        }
        if (root == null || !root.path("members").isArray()) {
            throw new IllegalArgumentException("the response has no list of members");
        }
        var members = new ArrayList<ReportedMember>();
        for (JsonNode node : root.path("members")) {
            members.add(member(node));
        }
        return new ReportedCluster(
                root.path("scope").asString(""),
                members,
                root.path("fast_failover").path("reason").asString(""));
    }

    private static ReportedMember member(JsonNode node) {
        String name = node.path("name").asString("");
        String apiUrl = node.path("api_url").asString("");
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the response has a member without a name");
        }
        try {
            URI.create(apiUrl);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "member " + name + ": api_url '" + apiUrl + "' is not a URL", malformed);
        }
        return new ReportedMember(
                name,
                node.path("role").asString(""),
                node.path("state").asString(""),
                apiUrl,
                node.path("host").asString(""),
                node.path("port").asInt(0),
                number(node.path("timeline")),
                number(node.path("lag")),
                node.path("pooler_port").asInt(ProxyMember.DEFAULT_POOLER_PORT));
    }

    private static OptionalLong number(JsonNode node) {
        return node.isIntegralNumber() ? OptionalLong.of(node.asLong(0)) : OptionalLong.empty();
    }
}
