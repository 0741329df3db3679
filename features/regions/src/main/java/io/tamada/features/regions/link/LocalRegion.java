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
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the [RegionRules] to this cluster, and exchanges its state with the other region.
public final class LocalRegion {

    private static final Logger LOG = LoggerFactory.getLogger(LocalRegion.class);

    private static final int MAX_ATTEMPTS = 5;

    /// The code with which a member without etcd says that it knows of no later promotion.
    static final String WITHOUT_ETCD = "region_without_etcd";

    /// The [RegionKeeper] finds an unreachable region unreachable again within this time.
    private static final Duration SILENCE_VALIDITY = Duration.ofSeconds(6);

    private record StoredRegion(ClusterView view, RegionConfig config, long revision) {}

    private record RegionSilence(RegionContact.NoResponse contact, Monotonic at) {}

    private final ClusterAccess cluster;
    private final RegionHost host;
    private final TimeSource clock;
    private final RegionInquiry inquiry;
    private final RegionChannel channel;

    private volatile @Nullable RegionSilence silence;

    /// A later promotion of the other region, from the failure to store it until the HA loop
    /// applies it.
    private volatile @Nullable RegionState unstored;

    public LocalRegion(
            ClusterAccess cluster, RegionHost host, TimeSource clock, RegionInquiry inquiry) {
        this.cluster = cluster;
        this.host = host;
        this.clock = clock;
        this.inquiry = inquiry;
        this.channel = new RegionChannel(cluster);
    }

    RegionHost host() {
        return host;
    }

    /// Whether the leader of this region confirms that it is a running primary.
    boolean hasRunningPrimary() {
        Member primary = cluster.lastView().runningPrimary();
        return primary != null && channel.isPrimary(primary);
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
        if (host.isEtcdUnreachable()) {
            // The other region must get a response before its request times out.
            throw UnavailableException.ofEtcd(
                    "the HA loop of %s cannot read it".formatted(cluster.name()));
        }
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

    private PatroniControlStore store() throws UnavailableException {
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
        return update(actor, rule, /* asLeader= */ false);
    }

    /// Applies a rule that promotes this region, after this member has been found to have all WAL.
    /// The change fails unless this member still leads.
    public void promoteThisMember(String actor, Consumer<RegionConfig> rule)
            throws UnavailableException {
        var _ = update(actor, rule, /* asLeader= */ true);
    }

    private RegionConfig update(String actor, Consumer<RegionConfig> rule, boolean asLeader)
            throws UnavailableException {
        for (int attempt = 1; ; attempt++) {
            StoredRegion stored = read();
            var changed = stored.config().copy();
            rule.accept(changed);
            if (changed.equals(stored.config())) {
                return changed;
            }
            var author =
                    new ConfigChange.Author(
                            actor.isEmpty() ? cluster.name() : actor,
                            "the link with the other region",
                            Instant.now().toEpochMilli());
            String json = changed.json().toString();
            Duration timeout = ClusterAccess.ETCD_TIMEOUT;
            WriteResult result =
                    asLeader
                            ? store().replaceConfigIfLeaderIs(
                                            new MemberName(cluster.name()),
                                            json,
                                            stored.revision(),
                                            author,
                                            timeout)
                            : store().replaceConfig(json, stored.revision(), author, timeout);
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
        StoredRegion stored = read();
        return state(stored, stored.config().requireLink(), false);
    }

    /// The server is queried after etcd. If the configuration is read-only and the server is in
    /// recovery, the server therefore stays in recovery until the term ends.
    private RegionState state(StoredRegion stored, RegionLink link, boolean withSettings)
            throws UnavailableException {
        RegionConfig config = stored.config();
        LeaderKey leader = stored.view().leader();
        boolean leads = leader != null && leader.name().value().equals(cluster.name());
        boolean isRemoved = config.isRemoved(link);
        boolean shares = withSettings && leads && !isRemoved && config.role() == RegionRole.PRIMARY;
        return new RegionState(
                link,
                config.isReadOnly(),
                addresses(stored.view()),
                leads ? host.leaderServer() : null,
                shares ? config.shared().json().toString() : null,
                shares ? host.exportSecrets(config.credentials()) : Map.of(),
                isRemoved);
    }

    /// A region can apply an outdated state safely, because any request may arrive late.
    private static RegionState remembered(RegionConfig config, RegionLink link) {
        return new RegionState(
                link, config.isReadOnly(), List.of(), null, null, Map.of(), config.isRemoved(link));
    }

    static List<String> addresses(ClusterView view) {
        return view.members().stream().map(Member::apiUrl).toList();
    }

    /// Answers [#exchange] of the other region.
    public RegionState answer(RegionState other) throws UnavailableException {
        silence = null;
        try {
            learn(other);
            StoredRegion stored = read();
            RegionLink link = stored.config().linkWith(other.link().id());
            return state(stored, link == null ? stored.config().requireLink() : link, true);
        } catch (UnavailableException failure) {
            RegionConfig applied = host.appliedConfig();
            RegionLink link = applied.linkWith(other.link().id());
            if (link == null) {
                throw failure;
            } else if (link.overrides(other.link())) {
                return remembered(applied, link);
            }
            // A switch must not conclude from an outdated state that this region is still
            // read-only.
            throw new ProblemException(503, WITHOUT_ETCD, failure.getMessage());
        }
    }

    /// Stops this member's primary even if etcd cannot store the promotion of the other region.
    private void learn(RegionState other) throws UnavailableException {
        try {
            var _ = update("", config -> RegionRules.learn(config, other));
        } catch (UnavailableException failure) {
            if (RegionRules.isReplaced(host.appliedConfig(), other)) {
                unstored = other;
                inquiry.setReplaced(true);
            }
            throw failure;
        }
    }

    /// Tries again to store a promotion of the other region that etcd has not accepted.
    void storePromotion() throws UnavailableException {
        RegionState other = unstored;
        if (other != null && RegionRules.isReplaced(host.appliedConfig(), other)) {
            learn(other);
        } else if (other != null) {
            unstored = null;
            inquiry.setReplaced(false);
        }
    }

    /// See [RegionHost#fetchArchivedWal].
    public ArchiveFetch fetchArchivedWal() throws UnavailableException, InterruptedException {
        return host.fetchArchivedWal();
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
    /// @throws ProblemException if the other region refuses the request, or has removed the link.
    public RegionState exchange() throws UnavailableException {
        RegionState other = contact(state()).requireState();
        if (other.hasRemovedLink()) {
            throw RegionRules.conflict(RegionText.removed(other.link().name()));
        }
        return other;
    }

    /// Like [#exchange], but returns every outcome. It does not wait again for a region that has
    /// just been found unreachable.
    public RegionContact contact() throws UnavailableException {
        RegionSilence last = silence;
        return last != null && clock.now().isBefore(last.at().plus(SILENCE_VALIDITY))
                ? last.contact()
                : contact(state());
    }

    /// Returns what this region tells the other one, or null if it has no reason to contact one.
    @Nullable RegionState stateToSend() throws UnavailableException {
        if (host.isEtcdUnreachable()) {
            RegionConfig applied = host.appliedConfig();
            RegionLink link = applied.contactedLink();
            return link == null ? null : remembered(applied, link);
        }
        StoredRegion stored = read();
        RegionLink link = stored.config().contactedLink();
        return link == null ? null : state(stored, link, false);
    }

    RegionContact contact(RegionState own) throws UnavailableException {
        RegionContact contact =
                channel.send(own.link(), RegionState.PATH, own, MemberClient.QUERY_TIMEOUT);
        silence =
                contact instanceof RegionContact.NoResponse none
                        ? new RegionSilence(none, clock.now())
                        : null;
        if (contact instanceof RegionContact.StateReceived(RegionState other)) {
            if (own.role() == RegionRole.STANDBY) {
                host.importSecrets(other.secrets());
            }
            learn(other);
        } else if (contact.isUnlinked() && own.link().mayAcceptWrites()) {
            learnFromHistory(own.link());
        }
        return contact;
    }

    private void learnFromHistory(RegionLink link) throws UnavailableException {
        TimelineHistory theirs = channel.history(link);
        if (theirs == null) {
            throw new UnavailableException(
                    "The region %s does not know the link, and has not reported its timeline history."
                            .formatted(link.other()));
        }
        ClusterView view = read().view();
        Timeline current = view.history().current();
        Timeline claimed = view.claimedTimeline();
        Timeline newest = claimed != null && claimed.isAfter(current) ? claimed : current;
        var _ =
                update(
                        "",
                        config -> RegionRules.learnFromHistory(config, link.id(), newest, theirs));
    }

    /// @throws ProblemException if the other region refuses the request.
    public void request(HandoverRequest request) throws UnavailableException {
        Duration timeout =
                request.action() == HandoverRequest.HandoverAction.PREPARE
                        ? AgentRegionHost.CHECKPOINT_TIMEOUT
                        : MemberClient.QUERY_TIMEOUT;
        var _ =
                channel.send(config().requireLink(), HandoverRequest.PATH, request, timeout)
                        .requireState();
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
        // The key protects the commits that have just been given up. The HA loop removes it only
        // after a later timeline, and that of the other region may have a lower number.
        ClusterAccess.require(store().deleteSync(ClusterAccess.ETCD_TIMEOUT));
    }

    public void remove(String actor) throws UnavailableException {
        var _ = update(actor, RegionRules::remove);
    }
}
