package io.tamada.features.topology.change;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.command.JoinCommandSource;
import io.tamada.command.JoinToken;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.dcs.EtcdDepartures;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvResult;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.FakeContext;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.shared.SharedRepository;
import io.tamada.features.backup.shared.SharedRepository.SetupInvocation;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.platform.settings.SettingValues;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import io.tamada.rest.control.ConfigPatch;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Machines with managed etcd, each of which has a provisioner. At first `db1` is the leader. After
/// each move, the machines, the calls of the provisioner and the backup advance by one stage.
final class TopologyModel implements OperationModel {

    private static final Duration TIMEOUT = ClusterAccess.ETCD_TIMEOUT;
    private static final AgentSettings SETTINGS =
            AgentFixtures.settings(
                    AgentFixtures.SETTINGS
                            + "tamada: {provisioner: provision, node: {secret: the-cluster-secret}}\n",
                    Path.of("/nonexistent"));

    /// The stages of a machine. A new one takes so long to join that a rollback can begin first.
    enum MachineStage {
        CREATED,
        BOOTING,
        JOINING,
        CLONING,
        SERVING,
        /// The node has been asked to leave, or was evicted.
        LEAVING,
        /// The machine is running, but its agent has exited.
        LEFT,
        STOPPED,
        DELETED;

        boolean hasAgent() {
            return this == CLONING || this == SERVING || this == LEAVING;
        }
    }

    final FakeCluster cluster = new FakeCluster();
    final SortedMap<String, MachineStage> machines = new TreeMap<>();
    final List<DurableOperation> backups = new ArrayList<>();
    final List<ProvisionerProcess> processes = new ArrayList<>();

    /// Every join token that the provisioner has received, with the name of its node.
    final List<JoinToken.JoinRequest> tokens = new ArrayList<>();

    String leader = "db1";
    int switchovers;

    /// The site of every node; null if they have none.
    @Nullable String commonSite;

    BiFunction<TopologySite, Provisioner, OperationKind> kinds = TopologyOperation::new;

    private final ClusterScene clock = new ClusterScene();
    private final EtcdDepartures departures =
            new EtcdDepartures(cluster.etcd, SETTINGS.namespace(), SETTINGS.scope());

    /// The nodes that have a record and an etcd member.
    private final SortedSet<String> joined = new TreeSet<>();

    private final Map<String, Provisioner> provisioners = new HashMap<>();
    private final ObjectNode config;
    private ClusterView stored = ClusterView.EMPTY;
    private SettingValues values = ClusterConfigCodec.values(ClusterConfig.DEFAULTS);
    private Runnable crashPoint = () -> {};

    TopologyModel(String config, String... nodes) {
        this.config = (ObjectNode) ApiJson.parse(config);
        for (String node : nodes) {
            machines.put(node, MachineStage.SERVING);
            joined.add(node);
        }
        cluster.view = this::view;
        cluster.handler = this::respond;
        cluster.etcd.aroundWrite = () -> crashPoint.run();
        cluster.etcd.put(FakeCluster.KEYS.config, config);
    }

    /// An idempotent provisioner, which has its effect after one move and exits after the next.
    static final class ProvisionerProcess {
        @Nullable Integer exitCode;
        private final BooleanSupplier effect;
        private @Nullable Boolean hasSucceeded;

        ProvisionerProcess(BooleanSupplier effect) {
            this.effect = effect;
        }

        private void kill() {
            if (exitCode == null) {
                exitCode = 137;
            }
        }

        private void advance() {
            if (exitCode != null) {
                return;
            }
            if (hasSucceeded == null) {
                hasSucceeded = effect.getAsBoolean();
            } else {
                exitCode = hasSucceeded ? 0 : 1;
            }
        }
    }

    private final class ModelProvisioner extends Provisioner {
        ModelProvisioner(FeatureContext context) {
            super(context);
        }

        @Override
        ProvisionerCall launch(String step, String verb, String node, String joinCommand) {
            ProvisionerProcess process;
            if (verb.equals(ADD)) {
                assertThat(backups)
                        .extracting(DurableOperation::state)
                        .containsExactly(OperationState.SUCCEEDED);
                JoinToken token = JoinToken.parse(joinCommand.split("[= ]", -1)[1]);
                JoinToken.JoinRequest request =
                        Objects.requireNonNull(token).request(SETTINGS.scope(), node);
                tokens.add(request);
                process = new ProvisionerProcess(() -> create(request));
            } else {
                assertThat(joined).as("the cluster before %s", verb).doesNotContain(node);
                MachineStage result =
                        verb.equals(STOP) ? MachineStage.STOPPED : MachineStage.DELETED;
                process =
                        new ProvisionerProcess(
                                () -> {
                                    machines.replace(node, result);
                                    return true;
                                });
            }
            processes.add(process);
            crashPoint.run();
            return new ProvisionerCall(
                    step, () -> process.exitCode, process::kill, Path.of("provisioner.log"));
        }
    }

    private final class ModelTopologySite extends TopologySite {
        ModelTopologySite(FeatureContext context) {
            super(context);
        }

        @Override
        EtcdMembership etcdMembership(boolean probes) {
            crashPoint.run();
            return membership();
        }

        @Override
        JoinCommandSource.JoinDetails joinDetails() {
            return new JoinCommandSource.JoinDetails("tamada setup", Map.of());
        }

        @Override
        List<DurableOperation> operationsOfKind(String kind) {
            return backups.stream().filter(it -> it.kind().equals(kind)).toList();
        }

        @Override
        public void submit(String kind, JsonNode parameters, String actor) {
            backups.add(
                    DurableOperation.planned(
                            "backup", kind, actor, parameters, List.of(), Instant.EPOCH));
        }
    }

    /// Makes the plan begin with a backup.
    private static final class ConfiguredRepository implements SharedRepository {
        @Override
        public String repositoryOf(ClusterConfig config) {
            return "/backups";
        }

        @Override
        public boolean isUnconfigured(ClusterConfig config) {
            return false;
        }

        @Override
        public SetupInvocation prepareSetup(String location) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean removeUnlessContinued(String location, String cluster, Instant since) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restoreCopy(
                InstanceSettings source,
                @Nullable SqlSession primary,
                String target,
                Path data,
                Path log) {
            throw new UnsupportedOperationException();
        }
    }

    TopologySite site(String node) {
        var context = new FakeContext(cluster, SETTINGS.withName(new MemberName(node)), clock);
        context.running.add(new ConfiguredRepository());
        return new ModelTopologySite(context);
    }

    /// Uses a join token, and returns whether it was valid.
    boolean redeem(JoinToken.JoinRequest request) {
        try {
            return new JoinTokens(site(leader)).redeem(request) != null;
        } catch (UnavailableException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    private boolean create(JoinToken.JoinRequest request) {
        if (!machines.containsKey(request.node()) && redeem(request)) {
            machines.put(request.node(), MachineStage.CREATED);
        }
        return machines.containsKey(request.node());
    }

    private static long numberOf(String node) {
        return Long.parseLong(node.substring("db".length()));
    }

    private static NodeId idOf(String node) {
        return new NodeId(HexFormat.of().toHexDigits(numberOf(node)).repeat(2));
    }

    /// Of two nodes, only the leader votes.
    private EtcdMembership membership() {
        List<EtcdMember> members = new ArrayList<>();
        List<NodeRecord> records = new ArrayList<>();
        Set<Long> answering = new HashSet<>();
        for (String node : joined) {
            NodeId id = idOf(node);
            boolean isLearner = joined.size() == 2 && !node.equals(leader);
            members.add(
                    new EtcdMember(numberOf(node), id.value(), List.of(), List.of(), isLearner));
            var record =
                    new NodeRecord(
                            id,
                            new MemberName(node),
                            new NodeAddress(node, 1, 2, 3, 4),
                            /* wantsVote= */ true,
                            /* leaves= */ false,
                            List.of(),
                            0);
            records.add(machines.get(node) == MachineStage.LEAVING ? record.leaving() : record);
            if (agentNames().contains(node)) {
                answering.add(numberOf(node));
            }
        }
        return new EtcdMembership(members, answering, records);
    }

    private List<String> agentNames() {
        return machines.entrySet().stream()
                .filter(it -> it.getValue().hasAgent())
                .map(Map.Entry::getKey)
                .toList();
    }

    private Member member(String node) {
        Member standby = ClusterScene.standby(node).withSite(commonSite);
        if (machines.get(node) == MachineStage.CLONING) {
            return standby.withState(MemberState.STOPPED).withReplicationState(null);
        }
        return node.equals(leader) ? ClusterScene.primary(standby) : standby;
    }

    private WebRequests.WebResult respond(Member member, PeerRequest request) {
        String node = member.name().value();
        JsonNode body = ApiJson.parse(Objects.requireNonNullElse(request.body(), "{}"));
        switch (request.method() + " " + request.path()) {
            case "GET " + NodeReport.PATH -> {
                return FakeCluster.ok(report(node));
            }
            case "GET /pooler" -> {
                return new WebRequests.WebResult.Responded(503, "");
            }
            case "PATCH /config" -> {
                var _ = ConfigPatch.apply(config, (ObjectNode) body);
                cluster.etcd.put(FakeCluster.KEYS.config, config.toString());
            }
            case "POST /switchover" -> {
                assertThat(body.path("leader").asText()).isEqualTo(leader);
                assertThat(config.path("synchronous_mode").asBoolean())
                        .as("no standby is synchronous")
                        .isFalse();
                leader = body.path("candidate").asText();
                switchovers++;
            }
            case "POST " + LeaveStep.PATH -> machines.put(node, MachineStage.LEAVING);
            default -> throw new AssertionError(request);
        }
        crashPoint.run();
        return FakeCluster.ok(Map.of());
    }

    private NodeReport report(String node) {
        var proxy = new NodeReport.ProxyReport(1, 2, 3, 1, joined.size() - 1, 0, 0);
        return new NodeReport(
                /* provisioner= */ true,
                /* haproxyInstalled= */ true,
                TopologySettings.runsProxy(values, node) ? proxy : null,
                null,
                /* certificatePending= */ false);
    }

    @Override
    public ClusterView view() {
        if (stored.revision() != cluster.etcd.revision()) {
            stored = cluster.stored();
            values = ClusterConfigCodec.values(Objects.requireNonNull(stored.config()));
        }
        return stored.withLeader(new LeaderKey(new MemberName(leader), 1, 1, 1))
                .withMembers(agentNames().stream().map(this::member).toList());
    }

    @Override
    public Map<String, OperationKind> agents() {
        Map<String, OperationKind> agents = new TreeMap<>();
        for (String node : agentNames()) {
            TopologySite site = site(node);
            Provisioner provisioner =
                    provisioners.computeIfAbsent(node, _ -> new ModelProvisioner(site.context()));
            agents.put(node, kinds.apply(site, provisioner));
        }
        return agents;
    }

    /// At a crash point of the model, the agent dies too, together with its child processes.
    @Override
    public void onCrashPoint(Runnable action) {
        crashPoint =
                () -> {
                    try {
                        action.run();
                    } catch (Error death) {
                        provisioners.clear();
                        processes.forEach(ProvisionerProcess::kill);
                        throw death;
                    }
                };
    }

    @Override
    public void afterMove(DurableOperation operation) {
        passTime();
        assertThat(cluster.events).doesNotHaveDuplicates();
        assertThat(backups).hasSizeLessThan(2);
        if (!operation.isPastPointOfNoReturn()) {
            assertThat(machines).doesNotContainValue(MachineStage.DELETED);
        }
    }

    /// Lets the machines finish what they do without an operation.
    void settle() {
        for (int i = 0; i < MachineStage.values().length; i++) {
            passTime();
        }
    }

    private void passTime() {
        machines.replaceAll(this::nextStage);
        processes.forEach(ProvisionerProcess::advance);
        backups.replaceAll(
                backup ->
                        backup.withNotes(Map.of("backup", "label"))
                                .withState(
                                        backup.notes().isEmpty()
                                                ? OperationState.RUNNING
                                                : OperationState.SUCCEEDED));
        assertThat(machines).as("the leader stays").containsEntry(leader, MachineStage.SERVING);
        EtcdMembership etcd = membership();
        assertThat(etcd.answeringVoters())
                .as("the quorum of etcd")
                .isGreaterThan(etcd.voters() / 2);
    }

    private MachineStage nextStage(String node, MachineStage stage) {
        var name = new MemberName(node);
        if (joined.contains(node) && (stage == MachineStage.LEAVING || isEvicted(node))) {
            joined.remove(node);
            var _ = departures.announce(name, TIMEOUT);
            return stage.hasAgent() ? MachineStage.LEFT : stage;
        }
        return switch (stage) {
            case CREATED -> MachineStage.BOOTING;
            case BOOTING -> MachineStage.JOINING;
            case JOINING -> {
                joined.add(node);
                var _ = departures.readmit(name, idOf(node).value(), TIMEOUT);
                yield MachineStage.CLONING;
            }
            case CLONING -> MachineStage.SERVING;
            case SERVING, LEAVING, LEFT, STOPPED, DELETED -> stage;
        };
    }

    private boolean isEvicted(String node) {
        var key = new KeyRange.Key(FakeCluster.key("tamada/removed/" + idOf(node).value()));
        return cluster.etcd.range(key, TIMEOUT)
                        instanceof KvResult.Answered<EtcdKv.RangeResult>(var found)
                && !found.kvs().isEmpty();
    }
}
