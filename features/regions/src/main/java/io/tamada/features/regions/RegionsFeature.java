package io.tamada.features.regions;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.regions.change.PromoteOperation;
import io.tamada.features.regions.change.SwitchOperation;
import io.tamada.features.regions.link.AgentRegionHost;
import io.tamada.features.regions.link.LocalRegion;
import io.tamada.features.regions.link.RegionInvitations;
import io.tamada.features.regions.link.RegionKeeper;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the link with the other region. The agent of a cluster without one starts no thread.
final class RegionsFeature implements Feature, OperationKindSource {

    private final FeatureContext context;
    private final LocalRegion region;
    private final RegionKeeper keeper;
    private final OnDemandWorker worker;
    private final StandbyPromotionRecorder promotions;

    private volatile @Nullable RegionGauges gauges;
    private @Nullable ClusterConfig observed;
    private boolean wasAsking;

    RegionsFeature(FeatureContext context) {
        this.context = context;
        this.region =
                new LocalRegion(
                        context.cluster(),
                        new AgentRegionHost(context),
                        context.clock(),
                        context.regionInquiry());
        this.promotions = new StandbyPromotionRecorder(context.cluster());
        this.keeper = new RegionKeeper(region, context.clock(), context.regionInquiry());
        this.worker = new OnDemandWorker(context.threads(), "link", keeper::pass);
    }

    LocalRegion region() {
        return region;
    }

    RegionInvitations invitations() {
        return new RegionInvitations(context, region);
    }

    /// Only the leader is in contact with the other region.
    ///
    /// @param isRelayed whether another member has already passed the request on.
    RegionStatus status(boolean isRelayed) throws UnavailableException {
        RegionStatus own = keeper.status(context.clusterConfig());
        Member leader = context.cluster().lastView().leaderMember();
        return own.knownRole() == null || leader == null || region.leads() || isRelayed
                ? own
                : context.cluster().members().get(leader, RegionStatus.PATH, RegionStatus.class);
    }

    @Override
    public List<OperationKind> kinds() {
        return List.of(
                new SwitchOperation(region), new PromoteOperation(region, InstantSource.system()));
    }

    @Override
    public void observe(Snapshot snapshot) {
        promotions.observe(snapshot);
        boolean isAsking = context.regionInquiry().isOpen(snapshot.at());
        if (!snapshot.config().equals(observed) || (isAsking && !wasAsking)) {
            observed = snapshot.config();
            if (observed.hasOtherRegion() || RegionLink.of(observed) != null) {
                worker.wake();
            }
        }
        wasAsking = isAsking;
    }

    @Override
    public Duration observationInterval() {
        ClusterConfig config = context.clusterConfig();
        return config.standbyCluster() || config.hasOtherRegion() || RegionLink.of(config) != null
                ? Duration.ZERO
                : UNTIL_CHANGE;
    }

    @Override
    public void bindMetrics(MeterRegistry registry) {
        gauges = new RegionGauges(registry);
    }

    @Override
    public void refreshMetrics() {
        Objects.requireNonNull(gauges)
                .update(
                        region.leads()
                                ? keeper.status(context.clusterConfig())
                                : RegionStatus.NONE);
    }
}
