package io.tamada.features.regions.link;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.port.TimeSource;
import io.tamada.core.region.RegionInquiry;
import io.tamada.core.region.RegionInquiry.RegionAnswer;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.rest.api.Problem;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges the state with the other region, while this member is the leader or there is none.
/// Every member also does so while its HA loop needs to know whether that region was promoted.
public final class RegionKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(RegionKeeper.class);

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /// A failed request has usually waited for its timeout already.
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /// A failover or a switch interrupts streaming for a shorter time.
    private static final Duration FALLBACK_DELAY = Duration.ofSeconds(10);

    /// @param server the latest description of the other region's leader, which may be older.
    private record Contact(RegionState other, Monotonic at, @Nullable LeaderServer server) {}

    /// The result of the latest pass.
    ///
    /// @param response null if this region could not send a request, or not apply the response.
    private record LatestPass(
            @Nullable RegionContact response, Monotonic at, @Nullable String problem) {}

    private final LocalRegion region;
    private final TimeSource clock;
    private final RegionInquiry inquiry;

    private volatile @Nullable RegionState own;
    private volatile @Nullable Contact contact;
    private volatile LatestPass latest;
    private Monotonic streamedAt;

    public RegionKeeper(LocalRegion region, TimeSource clock, RegionInquiry inquiry) {
        this.inquiry = inquiry;
        this.region = region;
        this.clock = clock;
        this.streamedAt = clock.now();
        this.latest = new LatestPass(null, clock.now(), "The other region has not been asked yet.");
    }

    /// Returns when the next pass is due, or null if the cluster has no other region.
    public @Nullable Duration pass() {
        Monotonic began = clock.now();
        try {
            region.storePromotion();
            RegionConfig applied = region.host().appliedConfig();
            if (applied.contactedLink() == null) {
                contact = null;
                return null;
            }
            if (inquiry.isOpen(began) && needsNoAnswer(applied)) {
                inquiry.report(began, RegionAnswer.SETTLED);
            }
            if (region.cluster().lastView().leader() != null
                    && !region.leads()
                    && !inquiry.isOpen(began)) {
                own = null;
                streamedAt = clock.now();
                return INTERVAL;
            }
            RegionState state = region.stateToSend();
            if (state != null) {
                exchange(state);
            }
        } catch (UnavailableException | ProblemException failure) {
            publish(new LatestPass(null, began, failure.getMessage()));
        }
        return latest.response() instanceof RegionContact.StateReceived ? INTERVAL : RETRY_INTERVAL;
    }

    /// A read-only region is promoted only by an operation, which asks the other region itself.
    private boolean needsNoAnswer(RegionConfig applied) throws UnavailableException {
        return !region.host().isEtcdUnreachable()
                && (applied.isReadOnly()
                        ? region.config().isReadOnly()
                        : region.hasRunningPrimary());
    }

    private void exchange(RegionState state) throws UnavailableException {
        boolean hasEtcd = !region.host().isEtcdUnreachable();
        own = state;
        if (hasEtcd && !state.hasRemovedLink()) {
            keepOwnRole(state);
        }
        Monotonic sent = clock.now();
        RegionContact response = region.contact(state);
        if (response instanceof RegionContact.StateReceived(RegionState other)) {
            Contact last = contact;
            contact =
                    new Contact(
                            other,
                            sent,
                            other.leader() == null && last != null
                                    ? last.server()
                                    : other.leader());
        }
        if (!state.hasRemovedLink()) {
            publish(new LatestPass(response, sent, problem(state.link(), response)));
        }
        RegionState now = region.stateToSend();
        own = now;
        // The HA loop may not have read yet that the exchange has made this region read-only.
        if (hasEtcd && (now == null || !now.readOnly())) {
            inquiry.report(sent, answer(response, state.hasRemovedLink()));
        }
    }

    /// The addresses of a removed link may belong to any other server by now.
    private static RegionAnswer answer(RegionContact response, boolean isRemoved) {
        return switch (response) {
            case RegionContact.StateReceived _ -> RegionAnswer.SETTLED;
            case RegionContact.NoResponse _ -> RegionAnswer.UNREACHABLE;
            case RegionContact.StateWithheld withheld when withheld.isUnlinked() ->
                    RegionAnswer.SETTLED;
            case RegionContact.StateWithheld(Problem problem, boolean writable) ->
                    isRemoved || (!writable && problem.code().equals(LocalRegion.WITHOUT_ETCD))
                            ? RegionAnswer.UNREACHABLE
                            : RegionAnswer.UNDECIDED;
        };
    }

    private static @Nullable String problem(RegionLink link, RegionContact response) {
        return switch (response) {
            case RegionContact.StateReceived(RegionState other) ->
                    other.hasRemovedLink() ? RegionText.removed(link.other()) : null;
            case RegionContact.StateWithheld(Problem problem, _) -> problem.detail();
            case RegionContact.NoResponse(String reason) -> reason;
        };
    }

    private void publish(LatestPass result) {
        if (result.problem() != null && latest.problem() == null) {
            LOG.warn("The state of the other region is unknown. {}", result.problem());
        }
        latest = result;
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
        LatestPass result = latest;
        String failure = result.problem();
        RegionContact response = result.response();
        if (response != null
                && (response.isUnlinked() || response instanceof RegionContact.StateWithheld)) {
            return new RegionStatus(
                    role.label(),
                    link.name(),
                    link.other(),
                    response.isUnlinked() ? RegionStatus.UNLINKED : RegionStatus.UNREPORTED,
                    response.isWritable(),
                    failure,
                    result.at().until(clock.now()).toSeconds(),
                    false,
                    null,
                    null);
        }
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
