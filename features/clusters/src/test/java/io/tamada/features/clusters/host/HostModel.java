package io.tamada.features.clusters.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.DedicatedFiles;
import io.tamada.command.PortBlock;
import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.EtcdRecord;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.SecretStores;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.clusters.shared.ResourcePlan;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Makes a [ModelCluster] the host `shop` of dedicated clusters, which are model clusters too. The
/// inventory, the secret store, the files and [LocalClusters] are real. The programs are in memory.
///
/// One machine reads the inventory after each move, and the nodes apply a change some moves later,
/// so a step that does not wait for its result fails the test.
public final class HostModel implements OperationModel {

    public static final String HOST = "shop";
    public static final String HOST_SECRET = ModelCluster.SECRET;
    public static final String OPERATION_ID = "run";

    /// The machines of a cluster that has two nodes. The preferred runner, `db3`, is not one of
    /// them.
    public static final List<String> NODES = List.of("db1", "db2");

    private static final String UNRELATED_SECRET = "unrelated";
    private static final String SECRET_STORE = secretStore();

    /// Prefers a file system in memory, because the agents flush every file that they write.
    public static final class MemoryTempDirFactory implements TempDirFactory {

        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "tamada")
                    : Files.createTempDirectory("tamada");
        }
    }

    private record DelayedChange(int move, Runnable change) {}

    /// Runs after every effect and every move. A test adds its own invariants here.
    public Runnable observer = () -> {};

    final FakeCluster agents;
    final Map<String, ModelHostedCluster> clusters = new TreeMap<>();
    private final SequencedMap<String, ModelHostMachine> machines = new LinkedHashMap<>();
    private final ModelCluster host;
    private final Path root;
    private final List<DelayedChange> delayed = new ArrayList<>();
    private ClusterConfig recordedConfig = ClusterConfig.DEFAULTS;
    private boolean wasInterrupted;
    private int moves;
    private long decodedRevision;
    private ClusterInventory inventory = ClusterInventory.EMPTY;
    private List<String> secretNames = List.of();

    /// Creates a host cluster on three machines.
    ///
    /// @param directory the model creates a directory of its own in this one.
    public HostModel(Path directory) {
        this(new ModelCluster("db1", "db2", "db3"), directory);
    }

    private HostModel(ModelCluster host, Path directory) {
        this.host = host;
        agents =
                host.connect((_, request) -> {
                    throw new AssertionError(request);
                });
        agents.etcd.put(FakeCluster.KEYS.secrets, SECRET_STORE);
        try {
            root = Files.createTempDirectory(directory, "host");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        clusters.put(HOST, new ModelHostedCluster(this, HOST, host));
        host.members().forEach(member -> machine(member.name));
        host.services.add(new ModelClusterHost());
        host.install(this);
    }

    /// Returns the model that is installed in the cluster, and installs one if there is none.
    public static HostModel in(ModelCluster host) {
        return host.part(HostModel.class, _ -> new HostModel(host, host.directory));
    }

    /// What the other features of the host's agent learn about the dedicated clusters.
    private final class ModelClusterHost implements HostedClusters.ClusterHost, HostedClusters {
        @Override
        public HostedClusters hostedClusters() {
            return this;
        }

        @Override
        public boolean isDedicated() {
            return false;
        }

        @Override
        public List<HostedCluster> list() {
            return inventory().clusters().stream()
                    .filter(DedicatedCluster::created)
                    .map(it -> new HostedCluster(it.name(), it.followed(), null))
                    .toList();
        }

        @Override
        public JsonNode send(String cluster, RelayedRequest request) {
            return new ClusterRelay(machine(runners().getFirst().name)).send(cluster, request);
        }
    }

    /// Returns a secret store whose key derivation has one iteration instead of 600,000. A store
    /// keeps its key as long as it has an entry.
    private static String secretStore() {
        byte[] salt = new byte[16];
        byte[] dataKey = new byte[SecretCipher.KEY_BYTES];
        byte[] wrapping;
        try {
            wrapping =
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(
                                    new PBEKeySpec(
                                            HOST_SECRET.toCharArray(), salt, 1, dataKey.length * 8))
                            .getEncoded();
        } catch (GeneralSecurityException failure) {
            throw new AssertionError(failure);
        }
        ObjectNode store = ApiJson.MAPPER.createObjectNode().put("version", 1);
        store.put("key_check", SecretCipher.encrypt(dataKey, "key_check", new byte[0]));
        store.putObject("wrapped_key")
                .put("salt", salt)
                .put("iterations", 1)
                .put("key", SecretCipher.encrypt(wrapping, "wrapped_key", dataKey));
        store.putObject("values").put(UNRELATED_SECRET, "");
        return store.toString();
    }

    /// Adds a running cluster on [#NODES]. Its ID is its name.
    public ModelHostedCluster add(String name) {
        return add(name, null);
    }

    /// Adds a follower that streams from its slot on the source.
    public ModelHostedCluster addFollower(String name, String source) {
        String slot = FollowerSlots.nameOf(name, name);
        cluster(source).configure("{'slots': {'%s': {'type': 'physical'}}}".formatted(slot));
        return add(
                        name,
                        new ClusterOrigin(
                                ClusterOrigin.OriginKind.FOLLOWER,
                                source,
                                null,
                                /* awaitsData= */ false))
                .configure(
                        "{'standby_cluster': {'host': 'db1', 'primary_slot_name': '%s'}}"
                                .formatted(slot));
    }

    private ModelHostedCluster add(String name, @Nullable ClusterOrigin origin) {
        var record =
                new DedicatedCluster(
                        name,
                        name,
                        /* created= */ true,
                        host.major(),
                        ResourcePlan.BUILT_IN.getFirst(),
                        30_000 + clusters.size() * PortBlock.SIZE,
                        NewCluster.SyncPreset.QUORUM,
                        NODES.size(),
                        NODES,
                        List.of(),
                        "",
                        null,
                        origin);
        clusters.put(
                name,
                new ModelHostedCluster(this, name, new ModelCluster(NODES.toArray(String[]::new))));
        unchecked(() -> {
            SecretStores.ofAgent(machine("db3").context())
                    .put(DedicatedCluster.secretName(name), HOST_SECRET);
            var _ = machine("db3").updateInventory(all -> all.with(record));
            for (ModelHostMachine machine : machines.values()) {
                machine.install(record);
            }
        });
        return cluster(name);
    }

    /// @param parameters JSON, in which single quotes stand for double quotes.
    public ModelRequest<HostModel> request(
            BiFunction<HostMachine, LocalClusters, OperationKind> kind, String parameters) {
        recordConfigurations();
        return new ModelRequest<>(
                this,
                agent -> kind.apply(machine(agent.name), machine(agent.name).local),
                ModelCluster.json(parameters));
    }

    public ModelRun<HostModel> start(
            BiFunction<HostMachine, LocalClusters, OperationKind> kind, String parameters) {
        return request(kind, parameters).start(OPERATION_ID);
    }

    private void recordConfigurations() {
        recordedConfig = host.config();
        for (ModelHostMachine machine : machines.values()) {
            unchecked(machine::recordConfigurations);
        }
    }

    /// Whether a cluster that was given the credentials of the host still shares them.
    public boolean sharesCredentials(String id) throws SecretStoreException {
        ModelHostMachine machine = machine(runners().getFirst().name);
        return SourceIdentity.of(
                        machine.nodeAt(machine.file()).agent(), machine.context().settings())
                .isStored(SecretStores.ofAgent(machine.context()), id);
    }

    public ModelHostedCluster cluster(String name) {
        return Objects.requireNonNull(clusters.get(name), name);
    }

    /// Whether the cluster has a node on any machine.
    public boolean hasNodes(String name) {
        return clusters.containsKey(name);
    }

    ModelHostMachine machine(String name) {
        if (!machines.containsKey(name)) {
            unchecked(() -> machines.put(name, ModelHostMachine.create(this, root.resolve(name))));
            recordedConfig = ClusterConfig.DEFAULTS;
        }
        return Objects.requireNonNull(machines.get(name));
    }

    /// Whether the agent of the host cluster runs on this machine.
    boolean isUp(String machine) {
        return host.has(machine) && host.member(machine).isUp;
    }

    public ClusterInventory inventory() {
        decodeChanges();
        return inventory;
    }

    /// Most of the time of a test would otherwise be spent on parsing the same documents.
    private void decodeChanges() {
        if (decodedRevision == agents.etcd.revision()) {
            return;
        }
        decodedRevision = agents.etcd.revision();
        ClusterAccess access = agents.access("db3");
        unchecked(() -> {
            inventory =
                    new EtcdRecord<>(
                                    access,
                                    FakeCluster.KEYS.dedicatedClusters,
                                    ClusterInventory.class,
                                    ClusterInventory.FORMAT)
                            .read(ClusterInventory.EMPTY);
            JsonNode store =
                    new EtcdRecord<>(access, FakeCluster.KEYS.secrets, JsonNode.class).find();
            secretNames =
                    store == null
                            ? List.of()
                            : store.path("values").propertyStream().map(Map.Entry::getKey).toList();
        });
    }

    public DedicatedCluster recordOf(String name) {
        return Objects.requireNonNull(inventory().find(name), name);
    }

    public void damageSecretStore() {
        agents.etcd.put(FakeCluster.KEYS.secrets, "damaged");
    }

    /// The list is empty only if the secret store is damaged.
    private List<String> secretNames() {
        decodeChanges();
        return secretNames;
    }

    /// Applies a change, and gives the runner an occasion to die.
    public void effect(Runnable change) {
        change.run();
        observer.run();
        boolean before = wasInterrupted;
        wasInterrupted = true;
        host.passCrashPoint();
        wasInterrupted = before;
    }

    void later(int delayMoves, Runnable change) {
        delayed.add(new DelayedChange(moves + delayMoves, change));
    }

    @Override
    public ModelCluster cluster() {
        return host;
    }

    @Override
    public List<ModelMember> runners() {
        return host.upMembers().stream()
                .sorted(Comparator.comparing(it -> NODES.contains(it.name)))
                .toList();
    }

    @Override
    public void aroundEtcdWrite() {
        effect(() -> {});
    }

    @Override
    public void advance() {
        loseRemovedMachines();
        assertInvariants();
        moves++;
        List<DelayedChange> due = delayed.stream().filter(it -> it.move() <= moves).toList();
        delayed.removeAll(due);
        due.forEach(it -> it.change().run());
        dedicated().forEach(ModelCluster::passTime);
        List<ModelMember> up = runners();
        up.forEach(
                member -> unchecked(() -> machine(member.name).recordSecret(member.rotatedSecret)));
        if (!recordedConfig.equals(host.config())) {
            recordConfigurations();
        }
        unchecked(machine(up.get(moves % up.size()).name)::reconcile);
        observer.run();
    }

    private List<ModelCluster> dedicated() {
        return clusters.values().stream()
                .map(it -> it.servers)
                .filter(it -> !it.equals(host))
                .toList();
    }

    /// A machine that has left the host cluster is deleted with all its nodes.
    private void loseRemovedMachines() {
        machines.keySet().removeIf(name -> !host.has(name));
        for (ModelCluster cluster : dedicated()) {
            cluster.members().stream()
                    .filter(it -> !host.has(it.name))
                    .forEach(it -> cluster.remove(it.name));
        }
    }

    private void assertInvariants() {
        List<String> secrets = secretNames();
        for (DedicatedCluster record : inventory().clusters()) {
            if (!secrets.isEmpty()) {
                assertThat(secrets).contains(DedicatedCluster.secretName(record.id()));
            }
            if (record.created()) {
                assertThat(cluster(record.name()).running())
                        .as("the running nodes of a complete cluster")
                        .containsAll(record.nodes());
            }
            if (record.origin() != null
                    && hasNodes(record.name())
                    && cluster(record.name()).isInRecovery()) {
                assertThat(cluster(Objects.requireNonNull(record.origin()).source()).slots)
                        .as("the slots of the source of a follower")
                        .contains(record.slot());
            }
        }
    }

    /// Asserts that the cluster is recorded as complete, and runs on its machines and no others.
    public void assertRunning(String name) {
        DedicatedCluster record = recordOf(name);
        assertThat(record.created()).isTrue();
        assertThat(cluster(name).running()).containsExactlyInAnyOrderElementsOf(record.nodes());
        for (ModelHostMachine machine : machines.values()) {
            assertThat(machine.local.problems()).isEmpty();
            assertThat(Files.exists(machine.files(name).data()))
                    .isEqualTo(record.nodes().contains(machine.name()));
        }
    }

    /// Asserts that no record, node, file, process, secret or configured slot of the cluster is
    /// left, and that all other clusters are running.
    public void assertGone(String name, String id) {
        ClusterInventory inventory = inventory();
        assertThat(inventory.find(name)).isNull();
        assertThat(inventory.releasedSlots()).isEmpty();
        assertThat(clusters).doesNotContainKey(name);
        assertThat(secretNames())
                .as("the secrets")
                .contains(UNRELATED_SECRET)
                .doesNotContain(DedicatedCluster.secretName(id), SourceIdentity.entryName(id));
        for (ModelHostMachine machine : machines.values()) {
            DedicatedFiles files = machine.files(name);
            assertThat(
                            List.of(
                                    files.data(),
                                    InstanceSettings.stateDirectoryOf(files.data()),
                                    files.recordCopy(),
                                    files.unitConfig()))
                    .noneMatch(Files::exists);
            assertThat(machine.isCopying).as("a program still copies the data").isFalse();
        }
        for (ModelHostedCluster cluster : clusters.values()) {
            assertThat(cluster.config().path("slots").has(FollowerSlots.nameOf(name, id)))
                    .as("the slot is configured")
                    .isFalse();
        }
        inventory.clusters().forEach(other -> assertRunning(other.name()));
    }

    /// Asserts that this is the only event. An agent that dies loses the events that it has not
    /// stored yet, so the event may be missing if an execution was interrupted.
    public void assertRecordedOnce(EventKind event) {
        if (!(wasInterrupted && agents.events.isEmpty())) {
            assertThat(agents.events).containsExactly(event);
        }
    }

    public List<EventKind> events() {
        return agents.events;
    }

    private interface CheckedModelWork {
        void run() throws IOException, SecretStoreException, InterruptedException;
    }

    private static void unchecked(CheckedModelWork work) {
        try {
            work.run();
        } catch (IOException | SecretStoreException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }
}
