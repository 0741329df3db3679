package io.tamada.features.clusters.host;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.MemberApi;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.Upstream;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.operations.command.OperationClient;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Sends requests to the members of one cluster, with the credentials of its node on this machine.
public abstract class NodeAccess {

    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// A change may have to derive a key first.
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);

    /// An operation works with the host, a new cluster and its source.
    private static final int MAX_CACHED = 4;

    private record CachedAccess(NodeAccess access, List<Long> changedAt) {}

    /// The most recently used entry is the last.
    private static final SequencedMap<Path, CachedAccess> CACHE = new LinkedHashMap<>();

    public abstract AgentSettings agent();

    public abstract MemberApi api();

    /// Returns why an active operation of the cluster conflicts with these claims, or null.
    ///
    /// @throws IOException if the cluster's etcd is unreachable.
    public abstract @Nullable String conflict(ResourceClaims claims) throws IOException;

    /// Reads the node's files again only if one of them has changed.
    static NodeAccess of(Path configFile) throws IOException {
        synchronized (CACHE) {
            CachedAccess cached = CACHE.remove(configFile);
            // The times are taken before the files are read, so that no change is missed.
            List<Long> changedAt =
                    cached == null ? List.of() : cached.access().changedAt(configFile);
            if (cached == null || !changedAt.equals(cached.changedAt())) {
                cached = new CachedAccess(read(configFile), changedAt);
            }
            CACHE.put(configFile, cached);
            if (CACHE.size() > MAX_CACHED) {
                var _ = CACHE.pollFirstEntry();
            }
            return cached.access();
        }
    }

    /// Passwords and certificates are replaced by renaming, which changes their directories.
    private List<Long> changedAt(Path configFile) {
        Path data = agent().postgresql().dataDirectory();
        NodeDirectory node = NodeDirectory.of(data);
        return Stream.of(
                        configFile,
                        InstanceSettings.stateDirectoryOf(data),
                        node.path(),
                        node.tls())
                .map(path -> path.toFile().lastModified())
                .toList();
    }

    private static NodeAccess read(Path configFile) throws IOException {
        // The environment belongs to the host's agent, and must not override another node's file.
        Map<String, String> environment =
                DedicatedFiles.isMarked(configFile) ? Map.of() : System.getenv();
        if (SettingsReader.read(configFile, environment)
                        instanceof SettingsResult.Loaded(var agent, _)
                && DcsSettings.read(configFile, null, environment)
                        instanceof DcsSettings.DcsSettingsResult.Loaded(var settings)) {
            try {
                var api = new MemberApi(settings, TIMEOUT);
                return new NodeAccess() {
                    @Override
                    public AgentSettings agent() {
                        return agent;
                    }

                    @Override
                    public MemberApi api() {
                        return api;
                    }

                    @Override
                    public @Nullable String conflict(ResourceClaims claims) throws IOException {
                        try (var client = new OperationClient(settings, null, _ -> {})) {
                            return client.conflict(claims);
                        } catch (CommandException failure) {
                            throw new IOException(
                                    "The operations of the cluster %s cannot be read: %s"
                                            .formatted(agent.scope(), failure.getMessage()),
                                    failure);
                        }
                    }
                };
            } catch (CommandException _) {
                throw new IOException(
                        "The node of %s on %s has not started yet."
                                .formatted(agent.scope(), agent.name()));
            }
        }
        throw new IOException(configFile + " is not valid. Run tamada config validate for it.");
    }

    MemberApi.MemberApiResponse exchange(
            Member member, String method, String path, String body, Duration timeout) {
        return api().withTimeout(timeout).send(member, method, path, body);
    }

    /// Sends a request to an endpoint under `/v1`.
    <T> ApiResult<T> call(
            Member member, HostedClusters.RelayedRequest request, Duration timeout, Class<T> type) {
        MemberApi api = api().withTimeout(timeout);
        return new ApiClient(request.actor().isEmpty() ? api : api.onBehalfOf(request.actor()))
                .send(member, request.method(), request.path(), request.body(), type);
    }

    /// Returns a member's response, whatever its HTTP status is. It has no fields if the member
    /// does not respond.
    public JsonNode status(Member member, String path) {
        return ApiJson.parse(exchange(member, "GET", path, "", TIMEOUT).text());
    }

    /// Returns a document of the local node.
    public ObjectNode get(String path) throws IOException {
        return document(exchange(MemberApi.of(agent()), "GET", path, "", TIMEOUT));
    }

    /// Sends a change to the local node.
    ///
    /// @param body a record or a JSON tree; null for none.
    public void send(String method, String path, @Nullable Object body) throws IOException {
        String text = body == null ? "" : ApiJson.text(body);
        var _ = document(exchange(MemberApi.of(agent()), method, path, text, CHANGE_TIMEOUT));
    }

    /// Merges a patch into the dynamic configuration. A null value removes a setting.
    public void patchConfig(JsonNode patch) throws IOException {
        send("PATCH", "/config", patch);
    }

    /// Ends the replication of a follower, unless another member than this one leads it by now.
    public void promote(String leader) throws IOException {
        send(
                "PATCH",
                "/config?leader=" + URLEncoder.encode(leader, StandardCharsets.UTF_8),
                ApiJson.MAPPER.createObjectNode().putNull("standby_cluster"));
    }

    private ObjectNode document(MemberApi.MemberApiResponse response) throws IOException {
        ObjectNode json = response.json();
        if (response.isSuccess() && json != null) {
            return json;
        }
        throw new IOException(
                "The node of %s on %s is not ready: %s"
                        .formatted(
                                agent().scope(),
                                agent().name(),
                                response.status() == 0
                                        ? response.text()
                                        : json != null && json.has("detail")
                                                ? json.path("detail").asString("")
                                                : "HTTP status " + response.status()));
    }

    public ClusterConfig config() throws IOException {
        ClusterConfig config =
                ClusterConfigCodec.decode(Bytes.utf8(get("/config").toString()), _ -> {});
        if (config == null) {
            throw new IOException(
                    "The cluster %s has no dynamic configuration yet.".formatted(agent().scope()));
        }
        return config;
    }

    /// Returns the most recent operations, the oldest first.
    public List<OperationDocument> operations() throws IOException {
        return ApiJson.convert(get(OperationDocument.PATH), OperationDocument.OperationList.class)
                .operations();
    }

    public List<ClusterMember> members() throws IOException {
        return get("/cluster")
                .path("members")
                .valueStream()
                .map(it -> ApiJson.convert(it, ClusterMember.class))
                .toList();
    }

    /// Returns the primary, or the leader of a follower.
    public ClusterMember leader() throws IOException {
        return members().stream()
                .filter(it -> it.role().endsWith("leader"))
                .findFirst()
                .orElseThrow(() ->
                        new IOException(
                                "The cluster %s has no leader.".formatted(agent().scope())));
    }

    /// Returns the settings of the local server.
    public InstanceSettings instance() throws IOException {
        Path binaries = SettingsMapping.binDirectory(agent());
        if (binaries == null) {
            throw new IOException("PostgreSQL is not installed for %s.".formatted(agent().scope()));
        }
        return SettingsMapping.postgres(this::agent, binaries);
    }

    public static Member addressOf(ClusterMember member) {
        return Member.at(new MemberName(member.name()), member.apiUrl());
    }

    public static Upstream serverOf(ClusterMember member) throws IOException {
        String host = member.host();
        Integer port = member.port();
        if (host == null || port == null) {
            throw new IOException("%s has not published its address.".formatted(member.name()));
        }
        return new Upstream(host, port);
    }

    /// Connects to the server of a member as the superuser.
    public SqlSession connect(ClusterMember member) throws IOException, SqlFailure {
        InstanceSettings instance = instance();
        return SqlSession.remote(
                new Sessions(instance),
                serverOf(member),
                instance.roles().superuser(),
                CHANGE_TIMEOUT);
    }

    /// Runs a query on the server of a member, and returns whether it has found a row.
    public boolean finds(ClusterMember member, String query, String... parameters)
            throws IOException {
        try (SqlSession session = connect(member)) {
            return !session.rows(query, parameters).isEmpty();
        } catch (SqlFailure failure) {
            throw new IOException(
                    "PostgreSQL of %s on %s cannot be queried: %s"
                            .formatted(agent().scope(), member.name(), failure.getMessage()),
                    failure);
        }
    }
}
