package io.tamada.features.health;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.net.HostPort;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Storage;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.MemberRouter;
import io.tamada.platform.process.AgentPriority;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.MonitoringState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Feeds the checks with the snapshots of the HA loop, and collects their results.
final class HealthFeature implements Feature {

    private static final Duration OBSERVATION_INTERVAL = Duration.ofSeconds(5);

    private final FeatureContext context;
    private final ServerCheckRunner server;
    private final EtcdMetricsPoller etcd;
    private final Map<String, DiskTrend> disks =
            Map.of("data", new DiskTrend(), "wal", new DiskTrend());
    private final StandbyLagTracker lags = new StandbyLagTracker();
    private volatile boolean isEnabled = true;

    /// Public requests have their own limit, so that they cannot displace authenticated ones.
    final MemberRouter publicRouter;

    final MemberRouter router;

    HealthFeature(FeatureContext context) {
        this.context = context;
        this.server = new ServerCheckRunner(context);
        this.etcd = new EtcdMetricsPoller(context);
        this.publicRouter = new MemberRouter(context);
        this.router = new MemberRouter(context);
    }

    @Override
    public void observe(Snapshot snapshot) {
        isEnabled = ClusterConfigCodec.values(snapshot.config()).get(HealthProvider.ENABLED);
        if (isEnabled) {
            server.observe(snapshot);
            etcd.observe(snapshot);
        }
        Storage storage = snapshot.postgres().storage();
        // A clone or a rewind fills the disk quickly, but only up to the size of its source.
        boolean isCopying =
                snapshot.postgres().isDown()
                        && snapshot.postgres().task() instanceof ServerTask.Running;
        disks.forEach((name, trend) -> {
            Storage.Space space = name.equals("wal") ? storage.wal() : storage.data();
            trend.observe(snapshot.at(), isCopying ? null : space);
        });

        ClusterView view = snapshot.view();
        ServerStatus status = snapshot.postgres().status();
        MemberName self = context.settings().name();
        if (view == null
                || view.leader() == null
                || !view.leader().name().equals(self)
                || snapshot.postgres().isDown()) {
            lags.reset();
        } else if (status != null) {
            MonitoringState.EventTotals totals = context.monitoring().eventTotals();
            Set<String> standbys = new HashSet<>(totals == null ? Set.of() : totals.members());
            view.members().forEach(member -> standbys.add(member.name().value()));
            standbys.remove(self.value());
            lags.observe(status, view, standbys);
        }
    }

    @Override
    public Duration observationInterval() {
        return OBSERVATION_INTERVAL;
    }

    @Override
    public void bindMetrics(MeterRegistry registry) {
        HealthMetrics.bind(registry, context.settings().scope(), this::state);
    }

    /// `tamada doctor` asks for the other findings only while etcd is available.
    @Override
    public void check(Diagnosis diagnosis) {
        EtcdMetricsPoller.EtcdResults results = etcd.results();
        if (isEnabled && results != null) {
            diagnosis.add(results.finding().forDoctor(""));
        }
        String why = AgentPriority.whyNoPrecedence();
        if (why != null) {
            diagnosis.warn(
                    "priority",
                    why + ", so busy queries can delay it until it stops a healthy primary",
                    "start the agent from a systemd unit with LimitNICE=-20, or as root with setsid");
        }
    }

    /// @param refreshes whether to query PostgreSQL first.
    HealthReport report(boolean refreshes) {
        try {
            if (refreshes && isEnabled) {
                server.refresh();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return state().report();
    }

    private MemberHealthState state() {
        SortedMap<String, DiskTrend.DiskForecast> forecasts = new TreeMap<>();
        disks.forEach((name, trend) -> forecasts.compute(name, (_, _) -> trend.forecast()));
        Snapshot snapshot = context.snapshot();
        InstanceSettings instance = context.server().settings();
        var commands =
                new RemedyCommands(
                        new HostPort("localhost", instance.listen().port()),
                        instance.roles().superuser().name(),
                        context.server().sessions().database());
        return new MemberHealthState(
                context.settings().name().value(),
                context.cluster().lastView(),
                snapshot == null ? null : snapshot.postgres().status(),
                snapshot == null || snapshot.self() == null
                        ? commands
                        : commands.on(snapshot.self()),
                isEnabled ? server.results() : ServerCheckRunner.ServerResults.NONE,
                forecasts,
                lags.lags(),
                isEnabled ? etcd.results() : null);
    }
}
