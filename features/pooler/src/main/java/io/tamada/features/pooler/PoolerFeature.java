package io.tamada.features.pooler;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.config.AgentSettings;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.features.api.ClientPorts;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.PlannedStopHook;
import io.tamada.postgres.pooler.PooledServer;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs this member's two poolers, and pauses the poolers of all members before a planned stop.
final class PoolerFeature implements Feature, PlannedStopHook, ClientPorts.PoolerPorts {

    /// The feature's section of `GET /v1/features`.
    record PoolerSection(PoolStatus readWrite, PoolStatus readOnly) {}

    private final NodePoolers poolers;
    private final PlannedPause pause;
    private final PoolerRequests requests;
    private final Supplier<AgentSettings> settings;
    private volatile @Nullable PoolerMeters meters;

    PoolerFeature(FeatureContext context) {
        var server = new PooledServer(context.server().settings(), context.server().sessions());
        var peers = new PoolerPeers(context.cluster()::members);
        this.settings = context::settings;
        this.poolers =
                new NodePoolers(
                        context::settings,
                        server,
                        PoolerSetup.localServer(server),
                        context.clock(),
                        context.threads(),
                        context.healthChecks());
        this.pause =
                new PlannedPause(
                        context.settings().name(),
                        peers,
                        server,
                        context.clock(),
                        context.threads());
        this.requests =
                new PoolerRequests(poolers, poolers.pools(), pause, peers, context::snapshot);
    }

    PoolerRequests requests() {
        return requests;
    }

    @Override
    public @Nullable ClientPorts poolerPorts() {
        PoolStatus writers = poolers.status(PoolerAccess.READ_WRITE);
        PoolStatus readers = poolers.status(PoolerAccess.READ_ONLY);
        return (writers.takesClients() || readers.takesClients())
                        && settings.get().postgresql().listen().hosts().stream()
                                .anyMatch(ClientPorts::isWildcard)
                ? new ClientPorts(
                        settings.get().tamada().pooler().port(),
                        settings.get().tamada().pooler().port() + 1,
                        /* pooled= */ true,
                        writers.takesClients() && poolers.pools().getFirst().reachesServer())
                : null;
    }

    /// The phases of a pause are measured from snapshots that may last for one cycle only.
    @Override
    public boolean observesEverySnapshot() {
        return true;
    }

    @Override
    public void observe(Snapshot snapshot) {
        poolers.observed(snapshot);
        pause.observed(snapshot);
    }

    @Override
    public Duration observationInterval() {
        return poolers.haveRun() ? Duration.ZERO : UNTIL_CHANGE;
    }

    @Override
    public void beforeStop(PlannedStop stop) {
        pause.run(stop);
    }

    @Override
    public String describeStop(Member stopped, Duration timeout) {
        return requests.summary(stopped, timeout);
    }

    @Override
    public void bindMetrics(MeterRegistry registry) {
        meters = new PoolerMeters(registry, poolers::status);
    }

    @Override
    public void refreshMetrics() {
        PoolerMeters bound = meters;
        if (bound != null) {
            bound.refresh();
        }
    }

    @Override
    public PoolerSection status() {
        return new PoolerSection(
                poolers.status(PoolerAccess.READ_WRITE), poolers.status(PoolerAccess.READ_ONLY));
    }

    /// The poolers keep running if the server does: for the next agent, and in a paused cluster.
    @Override
    public void close(CloseReason reason) throws InterruptedException {
        if (reason == CloseReason.SERVER_STOPPED) {
            poolers.stop();
        }
    }
}
