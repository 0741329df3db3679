package io.tamada.features.clusters.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.ApiResult;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.MemberApi;
import io.tamada.command.ServiceRequest;
import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.config.Secret;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.shared.SharedRepository;
import io.tamada.features.backup.shared.SharedRepository.SetupInvocation;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.postgres.offline.OfflineServer;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/// One machine of a [HostModel]. It replaces the service that starts nodes, the other programs, and
/// the REST API of the host's agent.
final class ModelHostMachine extends HostMachine {

    /// The file that stands for the contents of a data directory. A copy writes it last.
    private static final String CONTENTS = "contents.json";

    /// The field of [#CONTENTS] with the secret from which the passwords of a fork are derived.
    private static final String ROLE_SECRET = "role_secret";

    private static final AgentSettings TEMPLATE =
            AgentFixtures.settings(
                    """
                    scope: shop
                    name: db1
                    etcd3: {hosts: "127.0.0.1:1"}
                    tamada: {node: {secret: %s}}
                    restapi: {listen: "127.0.0.1:1"}
                    postgresql:
                      listen: 127.0.0.1:2
                      authentication:
                        superuser: {username: postgres}
                        replication: {username: tamada_replicator}
                    """
                            .formatted(ModelCluster.SECRET),
                    Path.of("/nonexistent"));

    final LocalClusters local = new LocalClusters(this);

    /// Whether a program is writing to a data directory. It survives the death of the runner.
    boolean isCopying;

    private final HostModel model;
    private @Nullable RotatedSecret recordedSecret;

    private ModelHostMachine(HostModel model, FeatureContext context, Path file) {
        super(context, file);
        this.model = model;
    }

    /// @param directory its name is that of the machine.
    static ModelHostMachine create(HostModel model, Path directory) throws IOException {
        AgentSettings settings =
                settings(
                        HostModel.HOST,
                        String.valueOf(directory.getFileName()),
                        directory.resolve("data"));
        var context = new FakeContext(model.agents, settings, new ClusterScene());
        Files.createDirectories(context.stateDirectory());
        return new ModelHostMachine(model, context, directory.resolve(HostModel.HOST + ".yml"));
    }

    private static AgentSettings settings(String cluster, String machine, Path data) {
        return TEMPLATE.withScope(cluster)
                .withName(new MemberName(machine))
                .withPostgresql(TEMPLATE.postgresql().withDataDirectory(data));
    }

    /// Creates the files that this machine has for a running cluster.
    void install(DedicatedCluster cluster) throws IOException, InterruptedException {
        DedicatedFiles files = files(cluster.name());
        Files.createDirectories(directory());
        Files.writeString(files.recordCopy(), ApiJson.text(cluster) + "\n");
        if (cluster.nodes().contains(name())) {
            Files.createDirectories(InstanceSettings.stateDirectoryOf(files.data()));
            Files.createDirectories(files.data());
            Files.writeString(files.unitConfig(), "# " + DedicatedFiles.MARK);
        }
        reconcile();
    }

    /// Writes the files from which [LastKnownConfig] reads the dynamic configuration of each node.
    void recordConfigurations() throws IOException {
        for (String cluster : model.clusters.keySet()) {
            Path config = configOf(cluster);
            if (config != null) {
                Path state =
                        InstanceSettings.stateDirectoryOf(
                                nodeAt(config).agent().postgresql().dataDirectory());
                Files.createDirectories(state);
                String json = model.cluster(cluster).servers.config().json();
                Files.writeString(
                        state.resolve("cluster.json"),
                        ApiJson.text(Map.of("scope", cluster, "member", name(), "config", json)));
            }
        }
    }

    /// Does the work of the agent's background thread, unless there is nothing new to read.
    void reconcile() throws IOException, InterruptedException {
        ClusterInventory inventory = model.inventory();
        if (!inventory.equals(local.lastRead())
                || !inventory.releasedSlots().isEmpty()
                || !local.problems().isEmpty()) {
            local.reconcile();
        }
    }

    @Override
    public ClusterInventory inventory() {
        return model.inventory();
    }

    @Override
    public int version() {
        return model.cluster().major();
    }

    private static String clusterOf(Path config) {
        return String.valueOf(config.getFileName()).replace(".yml", "");
    }

    @Override
    public NodeAccess nodeAt(Path config) {
        String cluster = clusterOf(config);
        return new ModelNodeAccess(
                isHost(cluster)
                        ? hostNodeSettings()
                        : settings(cluster, name(), files(cluster).data()));
    }

    /// Returns the settings of the host's node with its present credentials. Its files are apart
    /// from those of the agent, whose secret store keeps the configured secret.
    private AgentSettings hostNodeSettings() {
        AgentSettings settings = settings(HostModel.HOST, name(), file().resolveSibling("node"));
        return model.cluster().has(name())
                ? model.cluster().member(name()).passwords.apply(settings)
                : settings;
    }

    /// Writes the node's copy of a rotation of the cluster secret, if that has changed.
    void recordSecret(@Nullable RotatedSecret secret) throws IOException {
        if (secret != null && !secret.equals(recordedSecret)) {
            secret.write(hostNodeSettings().postgresql().dataDirectory());
            recordedSecret = secret;
        }
    }

    @Override
    public void send(ServiceRequest request) throws IOException {
        String name = request.name();
        DedicatedFiles files = files(name);
        ServiceRequest.NodeParameters node = request.node();
        if (node == null) {
            Files.delete(files.unitConfig());
            model.cluster(name).removeNode(name());
            return;
        }
        ModelHostedCluster cluster =
                model.clusters.computeIfAbsent(
                        name, _ -> new ModelHostedCluster(model, name, new ModelCluster()));
        if (node.hosts().isEmpty()) {
            ClusterOrigin origin = model.recordOf(name).origin();
            if (origin != null && origin.kind().copiesData()) {
                assertThat(isCopying).as("a node starts on an incomplete copy").isFalse();
                cluster.contents.setAll(read(files.data().resolve(CONTENTS)));
                if (model.recordOf(name).isFork()) {
                    assertThat(cluster.contents.path(ROLE_SECRET).asString(""))
                            .isEqualTo(node.secret().reveal());
                }
                cluster.initialize(read(files.data().resolve("patroni.dynamic.json")));
            } else {
                cluster.initialize(
                        ApiJson.MAPPER.valueToTree(node.cluster().bootstrap().get("dcs")));
            }
        }
        Files.writeString(files.unitConfig(), "# " + DedicatedFiles.MARK);
        cluster.startNode(name(), node.secret().reveal(), node.hosts().isEmpty());
    }

    private static ObjectNode read(Path file) {
        assertThat(file).exists();
        try {
            return ModelCluster.json(Files.readString(file));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void run(Path config, List<String> arguments, Map<String, String> variables)
            throws IOException {
        model.cluster(clusterOf(config)).runCommand(arguments);
    }

    @Override
    public void runBaseBackup(List<String> command, Path work) throws IOException {
        Path data = Path.of(Objects.requireNonNull(option(command, "--pgdata=")));
        String slot = option(command, "--slot=");
        if (slot != null) {
            assertThat(sourceOf(data).slots).contains(slot);
        }
        copy(sourceOf(data).baseBackup(), data);
    }

    private static @Nullable String option(List<String> command, String prefix) {
        return command.stream()
                .filter(it -> it.startsWith(prefix))
                .map(it -> it.substring(prefix.length()))
                .findFirst()
                .orElse(null);
    }

    private ModelHostedCluster sourceOf(Path data) {
        ClusterOrigin origin = model.recordOf(String.valueOf(data.getFileName())).origin();
        return model.cluster(Objects.requireNonNull(origin).source());
    }

    private void copy(ObjectNode contents, Path data) throws IOException {
        assertThat(isCopying).as("an earlier program still writes to " + data).isFalse();
        assertThat(data).isEmptyDirectory();
        Files.writeString(data.resolve("backup_label"), "");
        model.effect(() -> isCopying = true);
        Files.writeString(data.resolve(CONTENTS), contents.toString());
        model.effect(() -> isCopying = false);
    }

    @Override
    public void recoverCopy(OfflineServer server, List<String> statements, Secret secret)
            throws IOException {
        Path file = server.data().resolve(CONTENTS);
        ObjectNode contents = read(file);
        if (statements.stream().anyMatch(it -> it.contains(ModelHostedCluster.DISABLING))) {
            contents.remove(ModelHostedCluster.SUBSCRIPTION);
        }
        Files.writeString(file, contents.put(ROLE_SECRET, secret.reveal()).toString());
        model.effect(() -> {});
    }

    @Override
    public void killProcessesOf(Path data, Path state) {
        isCopying = false;
    }

    @Override
    public SharedRepository backups() {
        return new SharedRepository() {
            @Override
            public @Nullable String repositoryOf(ClusterConfig config) {
                return ApiJson.parse(config.json())
                        .at("/tamada/backup/repository")
                        .stringValue(null);
            }

            @Override
            public boolean isUnconfigured(ClusterConfig config) {
                return repositoryOf(config) == null;
            }

            @Override
            public String accessOf(ClusterConfig config) {
                return "";
            }

            @Override
            public SetupInvocation prepareSetup(String location) {
                throw new UnsupportedOperationException("No operation sets up backups.");
            }

            @Override
            public boolean removeUnlessContinued(String location, String cluster, Instant since) {
                throw new UnsupportedOperationException("No operation removes backups.");
            }

            @Override
            public void restoreCopy(
                    InstanceSettings source,
                    @Nullable SqlSession primary,
                    String target,
                    Path data,
                    Path log)
                    throws IOException {
                copy(model.cluster(source.scope()).backups.getLast(), data);
            }
        };
    }

    /// Answers a request to this machine's node of a cluster.
    private Object respond(String cluster, String method, String path, JsonNode body)
            throws IOException {
        String[] words = path.split("[/?]", -1);
        if (isHost(cluster) && !model.isUp(name())) {
            throw new IOException("connection refused");
        } else if (path.startsWith(HostReport.PATH)) {
            String port = option(List.of(path.split("&", -1)), "port=");
            return new HostReport(
                    null,
                    version(),
                    List.of(version()),
                    4096,
                    1L << 40,
                    /* enforcesLimits= */ true,
                    port == null ? 0 : Integer.parseInt(port),
                    local.clusterIds(),
                    local.problems(),
                    ClusterInventory.FORMAT);
        } else if (path.startsWith(ClusterInfo.PATH) && method.equals("GET")) {
            return new ClusterInspector(this).describe(model.recordOf(words[3]), false, false);
        } else if (path.startsWith(ClusterInfo.PATH)) {
            return new ClusterRelay(this)
                    .sendForMember(
                            words[3],
                            ApiJson.MAPPER.treeToValue(body, HostedClusters.RelayedRequest.class));
        }
        return model.cluster(cluster).respond(name(), method, path, body);
    }

    private final class ModelNodeAccess extends NodeAccess {

        private final AgentSettings agent;

        ModelNodeAccess(AgentSettings agent) {
            this.agent = agent;
        }

        @Override
        public AgentSettings agent() {
            return agent;
        }

        @Override
        public @Nullable String conflict(ResourceClaims claims) throws IOException {
            if (model.cluster(agent.scope()).areOperationsUnreadable) {
                throw new IOException("etcd is unreachable");
            }
            return model.cluster(agent.scope()).conflicts.apply(claims);
        }

        @Override
        public MemberApi api() {
            throw new UnsupportedOperationException("The model has no network.");
        }

        @Override
        MemberApi.MemberApiResponse exchange(
                Member member, String method, String path, String body, Duration timeout) {
            var request = new HostedClusters.RelayedRequest(method, path, ApiJson.parse(body), "");
            return switch (call(member, request, timeout, JsonNode.class)) {
                case ApiResult.Succeeded(JsonNode document) ->
                        new MemberApi.MemberApiResponse(200, document.toString());
                case ApiResult.Rejected(Problem problem) ->
                        new MemberApi.MemberApiResponse(problem.status(), ApiJson.text(problem));
                case ApiResult.Unanswered(String reason, _) ->
                        new MemberApi.MemberApiResponse(0, reason);
            };
        }

        @Override
        <T> ApiResult<T> call(
                Member member,
                HostedClusters.RelayedRequest request,
                Duration timeout,
                Class<T> type) {
            JsonNode body = Objects.requireNonNullElse(request.body(), MissingNode.getInstance());
            try {
                Object response =
                        model.machine(member.name().value())
                                .respond(agent.scope(), request.method(), request.path(), body);
                return new ApiResult.Succeeded<>(
                        type.isInstance(response)
                                ? type.cast(response)
                                : ApiJson.MAPPER.convertValue(response, type));
            } catch (ProblemException refusal) {
                return new ApiResult.Rejected<>(refusal.problem());
            } catch (IOException failure) {
                return new ApiResult.Unanswered<>(String.valueOf(failure.getMessage()), false);
            }
        }

        @Override
        public InstanceSettings instance() {
            return SettingsMapping.postgres(this::agent, Path.of("/nonexistent"));
        }

        @Override
        public SqlSession connect(ClusterMember member) throws IOException {
            throw new IOException("The model has no server.");
        }

        @Override
        public boolean finds(ClusterMember member, String query, String... parameters)
                throws IOException {
            return model.cluster(agent.scope()).finds(member.name(), query, List.of(parameters));
        }
    }
}
