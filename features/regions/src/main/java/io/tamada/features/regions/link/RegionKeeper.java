package io.tamada.features.regions.link;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.time.Monotonic;
import io.tamada.features.regions.shared.RegionLink;
import io.tamada.features.regions.shared.RegionRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges the state with the other region, while this member is the leader or there is none. A
/// former primary region therefore often learns of a promotion before it has started its primary.
public final class RegionKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(RegionKeeper.class);

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /// A failover or a switch interrupts streaming for a shorter time.
    private static final Duration FALLBACK_DELAY = Duration.ofSeconds(10);

    /// @param server the latest description of the other region's leader, which may be older.
    private record Contact(RegionState other, Monotonic at, @Nullable LeaderServer server) {}

    private final LocalRegion region;
    private final TimeSource clock;
    private final RegionInquiry inquiry;

    private volatile @Nullable RegionState own;
    private volatile @Nullable Contact contact;
    private volatile @Nullable String problem = "The other region has not been asked yet.";
    private Monotonic streamedAt;

    public RegionKeeper(LocalRegion region, TimeSource clock, RegionInquiry inquiry) {
        this.inquiry = inquiry;
        this.region = region;
        this.clock = clock;
        this.streamedAt = clock.now();
    }

    /// Returns when the next pass is due, or null if the cluster has no other region.
    public @Nullable Duration pass() {
        ClusterView view = region.cluster().lastView();
        if (RegionLink.of(view.config()) == null) {
            contact = null;
            return view.config() == null ? INTERVAL : null;
        } else if (view.leader() != null && !region.leads() && !inquiry.isOpen(clock.now())) {
            own = null;
            streamedAt = clock.now();
            return INTERVAL;
        }
        String found = null;
        Monotonic began = clock.now();
        try {
            RegionState state = region.state();
            own = state;
            keepOwnRole(state);
            Monotonic sent = clock.now();
            RegionState other = region.exchange(state);
            Contact last = contact;
            contact =
                    new Contact(
                            other,
                            sent,
                            other.leader() == null && last != null
                                    ? last.server()
                                    : other.leader());
            own = region.state();
        } catch (UnavailableException | ProblemException failure) {
            found = failure.getMessage();
        }
        if (found != null && problem == null) {
            LOG.warn("The state of the other region is unknown. {}", found);
        }
        problem = found;
        inquiry.report(
                began,
                found == null
                        ? RegionInquiry.RegionAnswer.SETTLED
                        : RegionInquiry.RegionAnswer.UNREACHABLE);
        return INTERVAL;
    }

    private void keepOwnRole(RegionState state) throws UnavailableException {
        LeaderServer server = state.leader();
        boolean isStreaming = server != null && server.streaming();
        if (server == null || isStreaming || state.role() != RegionRole.STANDBY) {
            streamedAt = clock.now();
        }
        boolean isDecided = isStreaming || clock.now().isAtOrAfter(streamedAt.plus(FALLBACK_DELAY));
        var _ =
                region.update(
                        "",
                        config -> {
                            RegionRules.enforce(config);
                            if (isDecided) {
                                RegionRules.chooseSource(config, isStreaming);
                            }
                        });
    }

    /// Returns the result of the last pass, and sends no request.
    public RegionStatus status(ClusterConfig config) {
        RegionLink link = RegionLink.of(config);
        if (link == null) {
            return RegionStatus.NONE;
        }
        RegionRole role = link.role(config.standbyCluster());
        RegionState state = own;
        Contact last = contact;
        String failure = problem;
        LeaderServer here = state == null ? null : state.leader();
        LeaderServer there = last == null ? null : last.server();
        LeaderServer primary = role == RegionRole.PRIMARY ? here : there;
        LeaderServer standby = role == RegionRole.PRIMARY ? there : here;
        return new RegionStatus(
                role.label(),
                link.name(),
                link.other(),
                last == null ? null : last.other().role().label(),
                failure == null && last != null && last.other().primary() != null,
                failure,
                last == null ? null : last.at().until(clock.now()).toSeconds(),
                // A server that has diverged also counts as streaming while it tries to connect.
                failure == null
                        && last != null
                        && last.other().leader() != null
                        && primary != null
                        && standby != null
                        && standby.streaming()
                        && standby.timeline() == primary.timeline(),
                primary == null || standby == null
                        ? null
                        : Math.max(0, primary.position() - standby.position()),
                here == null || here.writable() ? null : here.lastCommitAt());
    }
}
