package io.tamada.features.regions.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelData;
import io.tamada.features.operations.ModelMember;
import io.tamada.features.operations.ModelPart;
import io.tamada.features.operations.ModelRequest;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Links two [ModelCluster]s as regions, which run the real rules and requests. `east` is the
/// primary region at first, and the operations run in `west`.
public final class RegionsModel implements OperationModel {

    /// One region.
    public final class ModelRegion implements RegionHost, ModelPart {
        public final ModelCluster cluster;
        public final FakeCluster agents;
        public final RegionInquiry inquiry = new RegionInquiry(() -> {});

        /// The link and the keeper of the first member.
        public final LocalRegion region;

        public final RegionKeeper keeper;

        public final String name;
        public boolean isReachable = true;

        /// Whether requests take effect although their responses are lost.
        public boolean losesResponses;

        /// The response of `GET /history`.
        public List<List<Object>> history = List.of();

        private final Map<ModelMember, LocalRegion> members = new HashMap<>();

        /// The moves until a demoted server has reached the end of its own WAL.
        private int unreplayed;

        private boolean wasInRecovery;
        private long forkedAt;

        ModelRegion(String name, ModelCluster cluster) {
            this.name = name;
            this.cluster = cluster;
            // The requests go to the other region, whatever the state of this one's members.
            agents = new FakeCluster(cluster.etcd);
            agents.view = cluster::view;
            agents.handler =
                    (member, request) ->
                            (member.apiUrl().endsWith(other().name) ? other() : this)
                                    .respond(request);
            region = regionOf(cluster.members().getFirst());
            keeper = new RegionKeeper(region, RegionsModel.this::now, inquiry);
            cluster.put("members/db1", "{\"api_url\":\"https://%s\"}".formatted(name));
            cluster.install(this);
        }

        private LocalRegion regionOf(ModelMember member) {
            return members.computeIfAbsent(
                    member,
                    _ ->
                            new LocalRegion(
                                    agents.access(member.name),
                                    this,
                                    RegionsModel.this::now,
                                    inquiry));
        }

        /// Returns the link of the leader, or of any member if there is none.
        public LocalRegion leaderRegion() {
            return regionOf(
                    Objects.requireNonNullElse(cluster.leader(), cluster.upMembers().getFirst()));
        }

        public boolean isWritable() {
            return cluster.primary() != null;
        }

        /// Stops the server of the leader, which keeps its lock, for good.
        public void loseServer() {
            ModelMember leader = Objects.requireNonNull(cluster.leader());
            leader.failsToStart = true;
            cluster.stop(leader);
        }

        private long position() {
            return 100 + cluster.data().commits();
        }

        private ModelRegion other() {
            return equals(east) ? west : east;
        }

        public RegionConfig config() {
            return RegionConfig.parse(cluster.config().json());
        }

        public void store(RegionConfig config) {
            cluster.put("config", config.json().toString());
        }

        private WebRequests.WebResult respond(PeerRequest request) {
            if (!isReachable) {
                return new WebRequests.WebResult.NoResponse("timeout");
            }
            if (request.method().equals("GET")) {
                return "/history".equals(request.path())
                        ? FakeCluster.ok(history)
                        : new WebRequests.WebResult.Responded(isWritable() ? 200 : 503, "{}");
            }
            JsonNode body = ApiJson.parse(Objects.requireNonNull(request.body()));
            try {
                RegionState state;
                if (HandoverRequest.PATH.equals(request.path())) {
                    var handover = ApiJson.MAPPER.convertValue(body, HandoverRequest.class);
                    requests.add(handover);
                    state = leaderRegion().answer(handover);
                } else {
                    state =
                            leaderRegion()
                                    .answer(ApiJson.MAPPER.convertValue(body, RegionState.class));
                }
                west.cluster.passCrashPoint();
                return losesResponses
                        ? new WebRequests.WebResult.NoResponse("timeout")
                        : FakeCluster.ok(state);
            } catch (UnavailableException failure) {
                return new WebRequests.WebResult.NoResponse(String.valueOf(failure.getMessage()));
            } catch (ProblemException refusal) {
                return new WebRequests.WebResult.Responded(
                        refusal.problem().status(), ApiJson.text(refusal.problem()));
            }
        }

        private boolean streams() {
            RemoteSource source = cluster.config().remote();
            return cluster.isInRecovery
                    && source != null
                    && source.host() != null
                    && other().isReachable;
        }

        @Override
        public boolean admitsClients() {
            return isReachable;
        }

        @Override
        public void timelineBegun(ModelData data) {
            forkedAt = position();
            if (wasInRecovery) {
                lostCommits += Math.max(0, other().position() - position());
            }
        }

        @Override
        public void advance() {
            unreplayed = cluster.isInRecovery && !wasInRecovery ? 2 : Math.max(0, unreplayed - 1);
            wasInRecovery = cluster.isInRecovery;
            if (cluster.runningLeader() != null && streams() && ++moves % 8 == 0) {
                cluster.receive(other().cluster.data());
            }
        }

        @Override
        public @Nullable LeaderServer leaderServer() {
            ModelMember leader = cluster.runningLeader();
            return leader == null
                    ? null
                    : new LeaderServer(
                            leader.name,
                            "https://" + name,
                            name,
                            5432,
                            isWritable(),
                            cluster.timeline(),
                            position() - 10L * unreplayed,
                            streams(),
                            !isWritable() && !streams() && unreplayed == 0,
                            null,
                            forkedAt,
                            "",
                            null);
        }

        @Override
        public RegionConfig appliedConfig() {
            return config();
        }

        @Override
        public boolean isEtcdUnreachable() {
            return cluster.etcd.isDown;
        }

        @Override
        public void checkpoint() {
            checkpoints++;
        }

        @Override
        public ArchiveFetch fetchArchivedWal() {
            return new ArchiveFetch.End("000000010000000000000002");
        }

        @Override
        public List<String> activeOperations() {
            return cluster.operations.active(claims -> !claims.isRoutine()).stream()
                    .map(it -> "%s (%s)".formatted(it.operation().id(), it.operation().kind()))
                    .toList();
        }

        @Override
        public void cancelRoutineWork() {
            cancellations++;
            cluster.operations.active(ResourceClaims::isRoutine).forEach(ModelRun::cancel);
        }

        @Override
        public Map<String, String> exportSecrets(List<String> names) {
            return names.stream().collect(Collectors.toMap(it -> it, it -> "secret of " + it));
        }

        @Override
        public void importSecrets(Map<String, String> exported) {
            imported.putAll(exported);
        }
    }

    private Monotonic now = new Monotonic(0);

    public final ModelRegion east;
    public final ModelRegion west;
    public final List<HandoverRequest> requests = new ArrayList<>();
    public final Map<String, String> imported = new HashMap<>();

    /// Whether the test allows two writable regions, as after a forced promotion.
    public boolean isForced;

    public long lostCommits;
    public int checkpoints;
    public int cancellations;

    private final ModelCluster tested;
    private final ModelCluster driven;
    private @Nullable String refusal;
    private int moves;

    public RegionsModel() {
        this(new ModelCluster("db1", "db2"), new ModelCluster("db1"));
    }

    private RegionsModel(ModelCluster primary, ModelCluster standby) {
        this(withSampleSettings(primary), standby, /* isStandbyTested= */ true);
    }

    /// @param isStandbyTested whether the test lets time pass in the standby region or in the
    ///     primary one. Time passes in the other region together with it.
    private RegionsModel(ModelCluster primary, ModelCluster standby, boolean isStandbyTested) {
        east = new ModelRegion("east", primary);
        west = new ModelRegion("west", standby);
        tested = isStandbyTested ? standby : primary;
        driven = isStandbyTested ? primary : standby;
        RegionConfig config = east.config();
        config.setLink(
                new RegionLink(
                        "link", "east", "west", List.of("https://west"), 1, "east", "", false));
        config.limitSlot();
        east.store(config);
        west.store(config.forStandby(List.of("https://east"), "east", 5432));
        standby.isInRecovery = true;
        west.wasInRecovery = true;
        tested.install(this);
    }

    private static ModelCluster withSampleSettings(ModelCluster cluster) {
        cluster.configure(
                "{'ttl': 5, 'tamada': {'virtual_ip': '192.0.2.10/24', 'backup': {'repository': '/backup'}}}");
        return cluster;
    }

    /// Links the cluster with a new one that has the same settings and data. If the cluster cannot
    /// get a second region, the result refuses all operations.
    public static RegionsModel link(ModelCluster cluster, boolean asStandby) {
        String obstacle =
                Dependencies.of(cluster.view())
                        .conflict(ClusterResource.DATA, "A region cannot be added");
        if (obstacle != null) {
            var unrelated = new RegionsModel();
            unrelated.refusal = obstacle;
            return unrelated;
        }
        var other = new ModelCluster("db1");
        for (String key : List.of("initialize", "tamada/upgrade")) {
            cluster.copyKey(key, other);
        }
        other.configure(cluster.configJson());
        other.receive(cluster.data());
        return asStandby
                ? new RegionsModel(other, cluster, true)
                : new RegionsModel(cluster, other, false);
    }

    public ModelRequest<RegionsModel> request(Function<LocalRegion, OperationKind> kind) {
        return ModelRequest.of(this, agent -> kind.apply(west.regionOf(agent)), Map.of());
    }

    /// Lets the servers apply their configurations.
    public void settle() {
        tested.settle();
    }

    public Monotonic now() {
        return now;
    }

    @Override
    public @Nullable String refusal() {
        return refusal;
    }

    @Override
    public ModelCluster cluster() {
        return west.cluster;
    }

    @Override
    public void advance() {
        now = now.plus(Duration.ofSeconds(2));
        driven.passTime();
        assertThat(east.isWritable() && west.isWritable() && !isForced)
                .as("two writable regions")
                .isFalse();
    }
}
