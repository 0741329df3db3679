package io.tamada.features.regions.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationModel;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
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

/// Two regions of one member each, which run the real rules and requests. A server applies its
/// configuration with a delay, and a writable one keeps committing.
public final class RegionsModel implements OperationModel {

    /// One region, and its server.
    public final class ModelRegion implements RegionHost {
        public final FakeCluster cluster = new FakeCluster();
        public final RegionInquiry inquiry = new RegionInquiry(() -> {});
        public final LocalRegion region;
        public final RegionKeeper keeper;
        public final String name;

        public String member = "db1";
        public boolean isWritable;
        public boolean isReachable = true;
        public long position = 100;
        public int timeline = 1;
        public List<String> operations = List.of();

        /// Whether requests take effect although their responses are lost.
        public boolean losesResponses;

        /// Whether the region has a leader whose server responds.
        public boolean hasLeader = true;

        /// The response of `GET /history`.
        public List<List<Object>> history = List.of();

        /// The moves until the server applies a new role, or reaches the end of its own WAL.
        private int delay;

        private int unreplayed;
        private long forkedAt;

        ModelRegion(String name) {
            this.name = name;
            this.region =
                    new LocalRegion(cluster.access("db1"), this, RegionsModel.this::now, inquiry);
            this.keeper = new RegionKeeper(region, RegionsModel.this::now, inquiry);
            cluster.etcd.put(FakeCluster.key("leader"), "db1");
            cluster.etcd.put(
                    FakeCluster.key("members/db1"), "{\"api_url\":\"https://%s\"}".formatted(name));
            cluster.handler = (_, request) -> other().respond(request);
        }

        private ModelRegion other() {
            return equals(east) ? west : east;
        }

        public RegionConfig config() {
            return RegionConfig.parse(Objects.requireNonNull(cluster.stored().config()).json());
        }

        public void store(RegionConfig config) {
            cluster.etcd.put(FakeCluster.key("config"), config.json().toString());
        }

        private WebRequests.WebResult respond(PeerRequest request) {
            if (!isReachable) {
                return new WebRequests.WebResult.NoResponse("timeout");
            }
            if (request.method().equals("GET")) {
                return "/history".equals(request.path())
                        ? FakeCluster.ok(history)
                        : new WebRequests.WebResult.Responded(isWritable ? 200 : 503, "{}");
            }
            JsonNode body = ApiJson.parse(Objects.requireNonNull(request.body()));
            try {
                RegionState state;
                if (HandoverRequest.PATH.equals(request.path())) {
                    var handover = ApiJson.MAPPER.convertValue(body, HandoverRequest.class);
                    requests.add(handover);
                    state = region.answer(handover);
                } else {
                    state = region.answer(ApiJson.MAPPER.convertValue(body, RegionState.class));
                }
                crashPoint.run();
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
            return !isWritable && config().hasUpstream() && other().isReachable;
        }

        private void advance() {
            if (!hasLeader) {
                isWritable = false;
                return;
            } else if (isWritable != config().isReadOnly()) {
                delay = 0;
            } else if (++delay > 2) {
                isWritable = !isWritable;
                if (isWritable) {
                    Timeline claimed = cluster.stored().claimedTimeline();
                    timeline = Math.max(timeline, claimed == null ? 0 : claimed.id()) + 1;
                    forkedAt = position;
                    lostCommits += Math.max(0, other().position - position);
                } else {
                    unreplayed = 3;
                }
            }
            if (isWritable && isReachable) {
                position++;
            } else if (streams() && ++moves % 8 == 0) {
                position = other().position;
                timeline = other().timeline;
            }
            unreplayed = Math.max(0, unreplayed - 1);
        }

        @Override
        public @Nullable LeaderServer leaderServer() {
            return !hasLeader
                    ? null
                    : new LeaderServer(
                            member,
                            "https://" + name,
                            name,
                            5432,
                            isWritable,
                            timeline,
                            position - 10L * unreplayed,
                            streams(),
                            !isWritable && !streams() && unreplayed == 0,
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
        public List<String> activeOperations() {
            return operations;
        }

        @Override
        public void cancelRoutineWork() {
            cancellations++;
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

    public final ModelRegion east = new ModelRegion("east");
    public final ModelRegion west = new ModelRegion("west");
    public final List<HandoverRequest> requests = new ArrayList<>();
    public final Map<String, String> imported = new HashMap<>();

    /// Whether the test allows two writable regions, as after a forced promotion.
    public boolean isForced;

    public long lostCommits;
    public int checkpoints;
    public int cancellations;

    private final Function<LocalRegion, OperationKind> kind;
    private Runnable crashPoint = () -> {};
    private int moves;

    /// `east` is the primary region, and the operation runs in `west`.
    public RegionsModel(Function<LocalRegion, OperationKind> kind) {
        this.kind = kind;
        RegionConfig config =
                RegionConfig.parse(
                        "{\"ttl\":5,\"tamada\":{\"virtual_ip\":\"192.0.2.10/24\",\"backup\":{\"repository\":\"/backup\"}}}");
        config.setLink(
                new RegionLink(
                        "link", "east", "west", List.of("https://west"), 1, "east", "", false));
        config.limitSlot();
        east.store(config);
        east.isWritable = true;
        west.store(config.forStandby(List.of("https://east"), "east", 5432));
    }

    public ModelRun<RegionsModel> start(String id) {
        return ModelRun.start(this, id, ApiJson.MAPPER.createObjectNode());
    }

    /// Lets the servers apply their configurations.
    public void settle() {
        for (int i = 0; i < 20; i++) {
            advance();
        }
    }

    public Monotonic now() {
        return now;
    }

    private void advance() {
        now = now.plus(Duration.ofSeconds(2));
        east.advance();
        west.advance();
        assertThat(east.isWritable && west.isWritable && !isForced)
                .as("two writable regions")
                .isFalse();
    }

    @Override
    public ClusterView view() {
        return west.cluster.stored();
    }

    @Override
    public Map<String, OperationKind> agents() {
        return Map.of("db1", kind.apply(west.region));
    }

    @Override
    public void afterMove(DurableOperation operation) {
        advance();
    }

    @Override
    public void onCrashPoint(Runnable point) {
        crashPoint = point;
    }
}
