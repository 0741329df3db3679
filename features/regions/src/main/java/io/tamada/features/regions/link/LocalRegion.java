package io.tamada.features.regions.link;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfigChange;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.ClusterStore.WriteResult;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.MemberResponse;
import io.tamada.features.regions.shared.RegionLink;
import io.tamada.features.regions.shared.RegionRole;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the [RegionRules] to this cluster, and exchanges its state with the other region.
public final class LocalRegion {

    private static final Logger LOG = LoggerFactory.getLogger(LocalRegion.class);

    private static final int MAX_ATTEMPTS = 5;

    private record StoredRegion(ClusterView view, RegionConfig config, long revision) {}

    private final ClusterAccess cluster;
    private final RegionHost host;

    /// The REST API of the other region's leader. It is asked alone, because a request to all
    /// members waits for those that are down.
    private volatile @Nullable String otherLeader;

    public LocalRegion(ClusterAccess cluster, RegionHost host) {
        this.cluster = cluster;
        this.host = host;
    }

    public ClusterAccess cluster() {
        return cluster;
    }

    /// Whether the HA loop has last seen this member as the leader.
    public boolean leads() {
        LeaderKey leader = cluster.lastView().leader();
        return leader != null && leader.name().value().equals(cluster.name());
    }

    private StoredRegion read() throws UnavailableException {
        return switch (store().read(ClusterAccess.ETCD_TIMEOUT)) {
            case ControlStore.ClusterReadResult.Unreachable(String reason) ->
                    throw UnavailableException.ofEtcd(reason);
            case ControlStore.ClusterReadResult.Seen(ClusterView view, var stored) -> {
                if (stored == null) {
                    throw new UnavailableException("The cluster has no dynamic configuration yet.");
                }
                yield new StoredRegion(view, RegionConfig.parse(stored.json()), stored.revision());
            }
        };
    }

    private ControlStore store() throws UnavailableException {
        return new PatroniControlStore(cluster.kv(), cluster.keys());
    }

    public RegionConfig config() throws UnavailableException {
        return read().config();
    }

    /// Applies a rule by compare-and-set, and returns the result.
    ///
    /// @param actor empty for the agent.
    public RegionConfig update(String actor, Consumer<RegionConfig> rule)
            throws UnavailableException {
        for (int attempt = 1; ; attempt++) {
            StoredRegion stored = read();
            var changed = new RegionConfig(stored.config().json().deepCopy());
            rule.accept(changed);
            if (changed.equals(stored.config())) {
                return changed;
            }
            var author =
                    new ConfigChange.Author(
                            actor.isEmpty() ? cluster.name() : actor,
                            "the link with the other region",
                            Instant.now().toEpochMilli());
            WriteResult result =
                    store().replaceConfig(
                                    changed.json().toString(),
                                    stored.revision(),
                                    author,
                                    ClusterAccess.ETCD_TIMEOUT);
            if (!(result instanceof WriteResult.Refused) || attempt == MAX_ATTEMPTS) {
                ClusterAccess.require(result);
                announce(stored.config(), changed, actor);
                return changed;
            }
        }
    }

    private void announce(RegionConfig before, RegionConfig after, String actor) {
        String text = RegionText.role(after);
        if (!text.equals(RegionText.role(before))) {
            LOG.warn("{}", text);
            cluster.record(EventKind.REGION_CHANGED, "", text, actor);
            if (after.isReadOnly() && !before.isReadOnly()) {
                host.cancelRoutineWork();
            }
        }
    }

    public RegionState state() throws UnavailableException {
        return state(false);
    }

    /// The server is queried after etcd. If the configuration is read-only and the server is in
    /// recovery, the server therefore stays in recovery until the term ends.
    private RegionState state(boolean withSettings) throws UnavailableException {
        StoredRegion stored = read();
        RegionConfig config = stored.config();
        LeaderKey leader = stored.view().leader();
        boolean leads = leader != null && leader.name().value().equals(cluster.name());
        boolean shares = withSettings && leads && config.role() == RegionRole.PRIMARY;
        return new RegionState(
                config.requireLink(),
                config.isReadOnly(),
                addresses(stored.view()),
                leads ? host.leaderServer() : null,
                shares ? config.shared().json().toString() : null,
                shares ? host.exportSecrets(config.credentials()) : Map.of());
    }

    static List<String> addresses(ClusterView view) {
        return view.members().stream().map(Member::apiUrl).toList();
    }

    /// Answers [#exchange] of the other region.
    public RegionState answer(RegionState other) throws UnavailableException {
        var _ = update("", config -> RegionRules.learn(config, other));
        return state(true);
    }

    /// Answers [#request] of the other region.
    public RegionState answer(HandoverRequest request) throws UnavailableException {
        if (request.action() != HandoverRequest.HandoverAction.CANCEL) {
            requireNoObstacle();
        }
        var _ = update(request.actor(), config -> RegionRules.handOver(config, request));
        if (request.action() == HandoverRequest.HandoverAction.PREPARE) {
            host.checkpoint();
        }
        return state();
    }

    /// A paused cluster would not stop its primary, and an operation would lose it halfway.
    private void requireNoObstacle() throws UnavailableException {
        StoredRegion stored = read();
        String name = stored.config().requireLink().name();
        ClusterConfig config = stored.view().config();
        List<String> active = host.activeOperations();
        if (config != null && config.pause()) {
            throw RegionRules.conflict(
                    "The region %s is paused. Run tamada cluster resume there.".formatted(name));
        } else if (!active.isEmpty()) {
            throw RegionRules.conflict(
                    "The region %s is running the operation %s. Wait for it, or cancel it."
                            .formatted(name, active.getFirst()));
        } else if (!leads()) {
            throw new UnavailableException(
                    "%s is not the leader of the region %s.".formatted(cluster.name(), name));
        }
    }

    /// Tells the other region about this one, and applies and returns its response.
    ///
    /// @throws ProblemException if the other region refuses the request.
    public RegionState exchange() throws UnavailableException {
        return exchange(state());
    }

    RegionState exchange(RegionState own) throws UnavailableException {
        RegionState other = send(own.link(), RegionState.PATH, own, MemberClient.QUERY_TIMEOUT);
        if (own.role() == RegionRole.STANDBY) {
            host.importSecrets(other.secrets());
        }
        var _ = update("", config -> RegionRules.learn(config, other));
        return other;
    }

    /// @throws ProblemException if the other region refuses the request.
    public void request(HandoverRequest request) throws UnavailableException {
        Duration timeout =
                request.action() == HandoverRequest.HandoverAction.PREPARE
                        ? AgentRegionHost.CHECKPOINT_TIMEOUT
                        : MemberClient.QUERY_TIMEOUT;
        var _ = send(config().requireLink(), HandoverRequest.PATH, request, timeout);
    }

    private RegionState send(RegionLink link, String path, Object body, Duration timeout)
            throws UnavailableException {
        String known = otherLeader;
        otherLeader = null;
        List<Member> members =
                (known == null ? link.addresses() : List.of(known))
                        .stream().map(url -> Member.at(new MemberName(link.other()), url)).toList();
        if (members.isEmpty()) {
            throw new UnavailableException(
                    "The region %s has not connected yet.".formatted(link.other()));
        }
        List<MemberResponse> responses =
                cluster.members().send(members, "POST", path, ApiJson.text(body), null, timeout);
        RegionState best =
                responses.stream()
                        .map(it -> it.as(RegionState.class))
                        .filter(Objects::nonNull)
                        .max(
                                Comparator.comparingInt((RegionState it) -> it.link().term())
                                        .thenComparing(it -> it.leader() != null))
                        .orElse(null);
        if (best != null) {
            otherLeader = best.leader() == null ? null : best.leader().apiUrl();
            return best;
        }
        MemberResponse failed =
                responses.stream()
                        .filter(it -> !it.isUnavailable())
                        .findFirst()
                        .orElse(responses.getFirst());
        Problem problem = failed.problem().problem();
        if (failed.isUnavailable()) {
            throw new UnavailableException(
                    failed.status() == 0
                            ? "The region %s is not responding: %s"
                                    .formatted(link.other(), failed.body())
                            : problem.detail());
        }
        throw new ProblemException(
                problem.status(),
                problem.code(),
                "The region %s has refused a request. %s"
                        .formatted(link.other(), problem.detail()));
    }

    /// Makes a superseded region follow the other one.
    public void follow(String actor) throws UnavailableException {
        RegionRules.follow(config());
        RegionState other = exchange();
        if (other.primary() == null) {
            throw RegionRules.conflict(
                    "The region %s has no primary, so this region keeps its data."
                            .formatted(other.link().name()));
        }
        var _ =
                update(
                        actor,
                        config -> {
                            RegionRules.follow(config);
                            RegionRules.learn(config, other);
                        });
    }

    public void remove(String actor) throws UnavailableException {
        var _ = update(actor, RegionRules::remove);
    }
}
