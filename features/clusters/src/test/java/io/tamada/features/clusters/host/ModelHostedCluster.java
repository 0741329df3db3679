package io.tamada.features.clusters.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.clusters.step.OperationLauncher;
import io.tamada.features.operations.DependencyStatus;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.model.Admission;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Gives a [ModelCluster] on the machines of a [HostModel] its REST API, its catalog of databases
/// and its commands.
public final class ModelHostedCluster {

    /// The field of [#contents] that exists while a subscription is enabled.
    static final String SUBSCRIPTION = "subscription";

    static final String DISABLING = "SET subenabled = false, subslotname = NULL";

    /// The field of [#contents] with the major version of a copy.
    private static final String MAJOR = "major";

    private static final String WORKERS = "max_logical_replication_workers";

    /// The number of moves after which the primary has created or dropped a slot.
    private static final int SLOT_DELAY = 3;

    /// The number of moves after which an operation finishes whose command has been killed.
    private static final int OPERATION_DELAY = 8;

    public final ModelCluster servers;

    /// The replication slots that exist on the primary.
    public final Set<String> slots = new HashSet<>();

    /// The secrets with which the nodes were started.
    public final Set<String> secrets = new HashSet<>();

    /// The contents that each backup has.
    public final List<ObjectNode> backups = new ArrayList<>();

    /// The accounts and the databases whose passwords were changed, in that order.
    public final List<String> rotations = new ArrayList<>();

    /// The members that were restarted, in that order.
    public final List<String> restarts = new ArrayList<>();

    public boolean isDown;

    /// The end of the WAL that the leader has written or received.
    public long walPosition = 100;

    /// The requests, as the method and the path, that are refused with the status 409.
    public Predicate<String> refuses = _ -> false;

    /// Whether a request for the operations of this cluster fails.
    public boolean areOperationsUnreadable;

    /// Returns why an active operation of this cluster conflicts with the claims, or null.
    public Function<ResourceClaims, @Nullable String> conflicts;

    /// What a base backup copies.
    final ObjectNode contents = ModelCluster.json("{'databases': {}}");

    private final Set<String> withoutWorkers = new HashSet<>();
    private final List<DurableOperation> operations = new ArrayList<>();
    private final HostModel model;
    private final String name;
    private ClusterConfig parsed = ClusterConfig.DEFAULTS;
    private ObjectNode config = ApiJson.MAPPER.createObjectNode();
    private Runnable finishLatest = () -> {};

    ModelHostedCluster(HostModel model, String name, ModelCluster servers) {
        this.model = model;
        this.name = name;
        this.servers = servers;
        conflicts = this::conflict;
    }

    private @Nullable String conflict(ResourceClaims wanted) {
        return operations.stream()
                .filter(it -> !it.state().isFinished() && !it.kind().equals("backup"))
                .map(it -> Admission.conflict(wanted, it, OperationLauncher.CLAIMS))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> servers.operations.conflict(wanted));
    }

    /// Returns the dynamic configuration, which the caller must not change.
    public ObjectNode config() {
        if (!parsed.equals(servers.config())) {
            parsed = servers.config();
            config = servers.configJson();
        }
        return config;
    }

    public boolean isInRecovery() {
        return servers.isInRecovery;
    }

    private List<String> nodes() {
        return servers.upMembers().stream().map(it -> it.name).sorted().toList();
    }

    List<String> running() {
        return nodes().stream().filter(it -> servers.member(it).isRunning).toList();
    }

    void initialize(ObjectNode initialConfig) {
        assertThat(servers.leader()).as("the node that has initialized %s already", name).isNull();
        servers.put("config", initialConfig.toString());
        applyConfig();
    }

    /// @param isFirst whether the node has the data. Any other node clones it.
    void startNode(String machine, String secret, boolean isFirst) {
        secrets.add(secret);
        ModelMember member = servers.add(machine);
        servers.restart(member);
        if (isFirst) {
            member.data = servers.data();
            member.failsToStart =
                    contents.path(MAJOR).asInt(model.recordOf(name).version())
                            != model.recordOf(name).version();
            servers.setLeader(member);
        }
    }

    void removeNode(String machine) {
        servers.remove(machine);
        if (servers.members().isEmpty()) {
            model.clusters.remove(name);
        }
    }

    /// Returns what a base backup of the primary copies.
    ObjectNode baseBackup() throws IOException {
        if (servers.runningLeader() == null) {
            throw new IOException("connection refused");
        }
        return contents.deepCopy().put(MAJOR, servers.major());
    }

    /// Merges a patch into the dynamic configuration, and applies it at once.
    public ModelHostedCluster configure(String patch) {
        servers.configure(patch);
        applyConfig();
        return this;
    }

    private void applyConfig() {
        servers.isInRecovery = servers.config().standbyCluster();
        applySlots();
    }

    private void applySlots() {
        slots.clear();
        config().path("slots").forEachEntry((slot, _) -> slots.add(slot));
    }

    public ModelHostedCluster withRepository() {
        return configure("{'tamada': {'backup': {'repository': '/backups/%s'}}}".formatted(name));
    }

    public void takeBackup() {
        backups.add(contents.deepCopy());
    }

    public void subscribe() {
        contents.put(SUBSCRIPTION, true);
    }

    public boolean hasSubscription() {
        return contents.has(SUBSCRIPTION);
    }

    /// Whether any server would start a subscription as the primary.
    public boolean hasWorkers() {
        return !withoutWorkers.containsAll(nodes());
    }

    public boolean hasWorkersEverywhere() {
        return withoutWorkers.isEmpty();
    }

    /// The documents of `/v1/databases`, by name.
    public ObjectNode databases() {
        return contents.withObjectProperty("databases");
    }

    /// Returns the document of a database, which is created if it does not exist.
    public ObjectNode database(String database) {
        return databases().withObjectProperty(database).put("name", database).put("state", "ready");
    }

    Object respond(String machine, String method, String path, JsonNode body) throws IOException {
        // A node of a new cluster responds only when the cluster is running.
        if (isDown
                || !nodes().contains(machine)
                || (!name.equals(HostModel.HOST)
                        && (!running().contains(machine) || servers.runningLeader() == null))) {
            throw new IOException("connection refused");
        } else if (refuses.test(method + " " + path)) {
            throw new ProblemException(409, "refused", "The request is refused.");
        } else if (path.startsWith("/v1/databases")) {
            if (servers.runningLeader() == null) {
                throw ProblemException.unavailable("The cluster has no primary.");
            }
            return respondAboutDatabases(
                    method, path.replaceFirst("\\?.*", "").split("/", -1), body);
        } else if (method.equals("PATCH") && path.matches("/config(\\?leader=.+)?")) {
            model.later(SLOT_DELAY, this::applySlots);
            model.effect(() -> servers.configure((ObjectNode) body));
            return servers.configJson();
        }
        return switch (path) {
            case "/config" -> servers.configJson();
            case "/cluster" -> Map.of("members", nodes().stream().map(this::member).toList());
            case "/v1/backups" -> Map.of("backups", backups);
            case OperationDocument.PATH ->
                    new OperationDocument.OperationList(
                            Stream.concat(servers.operations.list().stream(), operations.stream())
                                    .map(it -> OperationDocument.of(it, null, List.of()))
                                    .toList());
            case "/patroni" ->
                    Map.of(
                            "timeline",
                            1,
                            "xlog",
                            Map.of(isInRecovery() ? "replayed_location" : "location", walPosition));
            case DependencyStatus.PATH, "/pooler", "/pooler/read-only" -> Map.of();
            default -> throw new AssertionError("Unexpected request: " + method + " " + path);
        };
    }

    private ObjectNode member(String machine) {
        boolean isFollower = servers.config().standbyCluster();
        boolean isLeader = servers.member(machine).equals(servers.runningLeader());
        boolean isPrimary = isLeader && !isFollower;
        String standby = isFollower ? "replica" : "quorum_standby";
        return ApiJson.MAPPER
                .createObjectNode()
                .put("name", machine)
                .put("role", isPrimary ? "leader" : isLeader ? "standby_leader" : standby)
                .put(
                        "state",
                        !running().contains(machine)
                                ? "starting"
                                : isPrimary ? "running" : "streaming")
                .put("api_url", "http://" + machine)
                .put("host", machine)
                .put("port", 5432);
    }

    /// @param path the segments of the path, of which the fourth is the name of a database.
    private Object respondAboutDatabases(String method, String[] path, JsonNode body) {
        if (method.equals("GET")) {
            return path.length == 3
                    ? Map.of("databases", databases().valueStream().toList())
                    : databases().required(path[3]).deepCopy();
        }
        assertThat(isInRecovery()).as("a follower is read-only").isFalse();
        switch (path.length == 3 ? "create" : path[4]) {
            case "create" -> {
                String database = body.path("name").asString("");
                model.effect(() -> database(database).set("owner", body.path("owner")));
                model.effect(() -> database(database).set("extensions", body.path("extensions")));
                model.effect(() -> database(database).put("dedicated", true));
            }
            case "attachments" -> model.effect(() -> detach(database(path[3]), path[5]));
            case "rotate" -> model.effect(() -> rotations.add(path[3]));
            case "removal" ->
                    model.effect(() ->
                            database(path[3])
                                    .withObjectProperty("drop")
                                    .put(
                                            "removal_operation",
                                            body.path("operation").stringValue(null)));
            case "transfer" -> model.effect(() -> contents.set("transfer", body));
            default -> throw new AssertionError("Unexpected request: " + String.join("/", path));
        }
        return Map.of();
    }

    private static void detach(ObjectNode database, String application) {
        for (String field : List.of("logins", "other_attachments")) {
            database.withArrayProperty(field)
                    .removeIf(it -> it.path("application").asString("").equals(application));
        }
    }

    /// Returns the latest request that has moved the records of the databases to another cluster.
    public JsonNode catalogTransfer() {
        return contents.path("transfer");
    }

    boolean finds(String member, String query, List<String> parameters) throws IOException {
        if (!running().contains(member)) {
            throw new IOException("connection refused");
        } else if (query.contains(DISABLING)) {
            assertThat(isInRecovery()).as("a follower is read-only").isFalse();
            model.effect(() -> contents.remove(SUBSCRIPTION));
            return true;
        } else if (query.contains("pg_subscription WHERE subenabled")) {
            return hasSubscription();
        } else if (query.contains("pg_replication_slots")) {
            return slots.contains(parameters.getFirst());
        } else if (query.contains("NOT pg_catalog.pg_is_in_recovery()")) {
            return !isInRecovery();
        } else if (query.contains(WORKERS)) {
            return withoutWorkers.contains(member) == query.endsWith(" = '0'");
        }
        throw new AssertionError("Unexpected query: " + query);
    }

    void runCommand(List<String> arguments) throws IOException {
        String last = arguments.getLast();
        switch (arguments.getFirst()) {
            case "backup" ->
                    runOperation(
                            "backup",
                            Map.of("note", last.replace("--note=", "")),
                            this::takeBackup);
            case "rotate" -> {
                assertThat(isInRecovery()).as("a follower is read-only").isFalse();
                runOperation("rotate-password", Map.of("account", last), () -> rotations.add(last));
            }
            case "restart" ->
                    runOperation(
                            "rolling-restart",
                            Map.of(),
                            () ->
                                    arguments.stream()
                                            .filter(nodes()::contains)
                                            .forEach(this::restart));
            default -> throw new AssertionError("Unexpected command: " + arguments);
        }
    }

    private void restart(String member) {
        restarts.add(member);
        if (config().at("/postgresql/parameters/" + WORKERS).asString("").equals("0")) {
            withoutWorkers.add(member);
        } else {
            withoutWorkers.remove(member);
        }
    }

    /// Starts a durable operation in this cluster, and waits for it. The operation continues if the
    /// command is killed, and keeps another one from starting. Only `backup create` waits for it.
    private void runOperation(String kind, Map<String, String> parameters, Runnable result)
            throws IOException {
        if (kind.equals("backup")) {
            finishLatest.run();
        } else if (operations.stream().anyMatch(it -> !it.state().isFinished())) {
            throw new IOException("Another operation is running.");
        }
        int index = operations.size();
        var operation =
                DurableOperation.planned(
                        kind + index,
                        kind,
                        "test",
                        ApiJson.MAPPER.valueToTree(parameters),
                        List.of(OperationStep.of(kind, "", kind, Duration.ofMinutes(1))),
                        Instant.EPOCH);
        Runnable finish =
                () -> {
                    if (!operations.get(index).state().isFinished()) {
                        operations.set(index, operation.withState(OperationState.SUCCEEDED));
                        result.run();
                    }
                };
        finishLatest = finish;
        model.later(OPERATION_DELAY, finish);
        model.effect(() -> operations.add(operation));
        finish.run();
    }
}
