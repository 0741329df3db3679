package io.tamada.features.topology.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.command.JoinCommandSource;
import io.tamada.command.JoinToken;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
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
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Gives the members of a [ModelCluster] machines with managed etcd, each of which has a
/// provisioner. Whenever time passes, the machines and the calls of the provisioner advance by one
/// stage.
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

        /// The node is a member of the cluster.
        SERVING,
        /// The node has been asked to leave, or was evicted.
        LEAVING,
        /// The machine is running, but its agent has exited.
        LEFT,
        STOPPED,
        DELETED
    }

    final ModelCluster cluster;
    final FakeCluster agents;
    final SortedMap<String, MachineStage> machines = new TreeMap<>();

    final List<ProvisionerProcess> processes = new ArrayList<>();

    /// Every join token that the provisioner has received, with the name of its node.
    final List<JoinToken.JoinRequest> tokens = new ArrayList<>();

    int switchovers;

    private final ClusterScene clock = new ClusterScene();
    private final EtcdDepartures departures;

    /// The nodes that have a record and an etcd member.
    private final SortedSet<String> joined = new TreeSet<>();

    private final Map<String, Provisioner> provisioners = new HashMap<>();
    private boolean mayDelete;

    /// The member that is or was last the leader, and therefore votes if only two nodes are left.
    private String leader;

    TopologyModel(ModelCluster cluster) {
        this.cluster = cluster;
        agents = cluster.connect(this::respond);
        departures = new EtcdDepartures(cluster.etcd, SETTINGS.namespace(), SETTINGS.scope());
        leader = Objects.requireNonNull(cluster.leader()).name;
        for (ModelMember member : cluster.members()) {
            machines.put(member.name, MachineStage.SERVING);
            joined.add(member.name);
        }
        cluster.operations.offer(
                InstantBackup.KIND,
                parameters ->
                        new ModelRequest<OperationModel>(
                                () -> cluster, _ -> new InstantBackup(), parameters));
        cluster.install(this);
    }

    ModelRequest<TopologyModel> change(String parameters) {
        return new ModelRequest<>(
                this,
                agent -> {
                    TopologySite site = site(agent.name);
                    return new TopologyOperation(
                            site,
                            provisioners.computeIfAbsent(
                                    agent.name, _ -> new ModelProvisioner(site.context())));
                },
                ModelCluster.json(parameters));
    }

    /// Gives the members a site, and prefers `db2`, which is not a synchronous standby.
    ModelRequest<TopologyModel> failback() {
        cluster.configure("{'synchronous_mode': true, 'tamada': {'failback': {'node': 'db2'}}}");
        cluster.members().forEach(member -> member.describe(it -> it.withSite("a")));
        return ModelRequest.of(this, agent -> new FailbackOperation(site(agent.name)), Map.of());
    }

    /// Returns the backups that a change has started.
    List<DurableOperation> backups() {
        return cluster.operations.list().stream()
                .filter(it -> it.parameters().path("note").asString("").startsWith("checkpoint"))
                .toList();
    }

    String leader() {
        return leader;
    }

    /// An idempotent provisioner, which has its effect after one move and exits after the next.
    static final class ProvisionerProcess {
        @Nullable Integer exitCode;
        private final BooleanSupplier effect;
        private @Nullable Boolean hasSucceeded;

        private final String parent;

        ProvisionerProcess(String parent, BooleanSupplier effect) {
            this.parent = parent;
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
        private final String agent;

        ModelProvisioner(FeatureContext context) {
            super(context);
            agent = context.settings().name().value();
        }

        @Override
        ProvisionerCall launch(String step, String verb, String node, String joinCommand) {
            ProvisionerProcess process;
            if (verb.equals(ADD)) {
                assertThat(backups())
                        .extracting(DurableOperation::state)
                        .containsExactly(OperationState.SUCCEEDED);
                JoinToken token = JoinToken.parse(joinCommand.split("[= ]", -1)[1]);
                JoinToken.JoinRequest request =
                        Objects.requireNonNull(token).request(SETTINGS.scope(), node);
                tokens.add(request);
                process = new ProvisionerProcess(agent, () -> create(request));
            } else {
                assertThat(joined).as("the cluster before %s", verb).doesNotContain(node);
                MachineStage result =
                        verb.equals(STOP) ? MachineStage.STOPPED : MachineStage.DELETED;
                process =
                        new ProvisionerProcess(
                                agent,
                                () -> {
                                    machines.replace(node, result);
                                    return true;
                                });
            }
            processes.add(process);
            cluster.passCrashPoint();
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
            cluster.passCrashPoint();
            return membership();
        }

        @Override
        JoinCommandSource.JoinDetails joinDetails() {
            return new JoinCommandSource.JoinDetails("tamada setup", Map.of());
        }

        @Override
        List<DurableOperation> operationsOfKind(String kind) {
            return cluster.operations.list().stream().filter(it -> it.kind().equals(kind)).toList();
        }

        @Override
        @Nullable String userOfRepository() {
            return cluster
                    .operations
                    .active(claims -> claims.replaces().contains(ClusterResource.REPOSITORY))
                    .stream()
                    .map(it -> it.operation().id())
                    .findFirst()
                    .orElse(null);
        }

        @Override
        public void submit(String kind, JsonNode parameters, String actor) {
            cluster.operations.submit(kind, parameters);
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
        public String accessOf(ClusterConfig config) {
            return "";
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
        var context = new FakeContext(agents, SETTINGS.withName(new MemberName(node)), clock);
        context.running.add(new ConfiguredRepository());
        context.running.addAll(cluster.services);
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
            if (cluster.has(node)
                    && cluster.member(node).isUp
                    && !cluster.member(node).isEtcdDown) {
                answering.add(numberOf(node));
            }
        }
        return new EtcdMembership(members, answering, records);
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
            case "PATCH /config" -> cluster.configure((ObjectNode) body);
            case "POST /switchover" -> {
                assertThat(body.path("leader").asString("")).isEqualTo(leader);
                assertThat(cluster.configJson().path("synchronous_mode").asBoolean(false))
                        .as("no standby is synchronous")
                        .isFalse();
                if (!isCandidate(body.path("candidate").asString(""))) {
                    return new WebRequests.WebResult.Responded(
                            412, "The candidate is not streaming.");
                }
                leader = body.path("candidate").asString("");
                cluster.switchOver(leader);
                switchovers++;
            }
            case "POST " + LeaveStep.PATH -> machines.put(node, MachineStage.LEAVING);
            default -> throw new AssertionError(request);
        }
        cluster.passCrashPoint();
        return FakeCluster.ok(Map.of());
    }

    private boolean isCandidate(String node) {
        return cluster.has(node) && cluster.isStreaming(cluster.member(node));
    }

    private NodeReport report(String node) {
        var proxy = new NodeReport.ProxyReport(1, 2, 3, 1, joined.size() - 1, 0, 0);
        return new NodeReport(
                /* provisioner= */ true,
                /* haproxyInstalled= */ true,
                TopologySettings.runsProxy(ClusterConfigCodec.values(cluster.config()), node)
                        ? proxy
                        : null,
                null,
                /* certificatePending= */ false);
    }

    @Override
    public ModelCluster cluster() {
        return cluster;
    }

    @Override
    public void aroundEtcdWrite() {
        cluster.passCrashPoint();
    }

    @Override
    public void agentDied(ModelMember member) {
        provisioners.remove(member.name);
        processes.stream()
                .filter(it -> it.parent.equals(member.name))
                .forEach(ProvisionerProcess::kill);
    }

    @Override
    public void afterMove(DurableOperation operation) {
        mayDelete = operation.isPastPointOfNoReturn();
        assertThat(agents.events).doesNotHaveDuplicates();
        assertThat(backups()).hasSizeLessThan(2);
    }

    @Override
    public void advance() {
        machines.replaceAll(this::nextStage);
        processes.forEach(ProvisionerProcess::advance);
        assertThat(mayDelete || !machines.containsValue(MachineStage.DELETED))
                .as("no machine is deleted before the point of no return")
                .isTrue();
        ModelMember present = cluster.leader();
        leader = present == null ? leader : present.name;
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
            cluster.remove(node);
            return MachineStage.LEFT;
        }
        return switch (stage) {
            case CREATED -> MachineStage.BOOTING;
            case BOOTING -> MachineStage.JOINING;
            case JOINING -> {
                joined.add(node);
                var _ = departures.readmit(name, idOf(node).value(), TIMEOUT);
                var _ = cluster.add(node);
                yield MachineStage.SERVING;
            }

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
