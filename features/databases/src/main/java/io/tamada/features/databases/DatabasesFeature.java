package io.tamada.features.databases;

import io.micronaut.http.HttpRequest;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.net.HostPort;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.PrimaryTerm;
import io.tamada.features.databases.change.ChangeSession;
import io.tamada.features.databases.connection.ClientRoutes;
import io.tamada.features.databases.connection.KnownAddresses;
import io.tamada.features.databases.report.SharedOwner;
import io.tamada.features.databases.shared.ImportTargets;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.rest.api.Caller;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Follows the cluster on every member, and manages the databases while this member is the primary.
final class DatabasesFeature implements Feature, ImportTargets.ImportHost {

    private final FeatureContext context;
    private final KnownAddresses nodes = new KnownAddresses();
    private final AgentPrimarySite site;
    private final LeaderService service;
    private final LeaderForwarder forwarder;
    private final BackgroundReconciler reconciler;
    private final PrimaryTerm term = new PrimaryTerm();
    private final ForkApplications forks;
    private final ClusterRouter router;
    private final DedicatedDrops drops;
    private @Nullable ClusterConfig config;
    private boolean hasSharedAddress;
    private List<@Nullable Object> routeInputs = List.of();
    private List<List<HostPort>> hostLists = List.of();

    DatabasesFeature(FeatureContext context) {
        this.context = context;
        this.site = new AgentPrimarySite(context);
        this.service = new LeaderService(context, site, nodes);
        this.forwarder = new LeaderForwarder(context, site);
        this.reconciler = new BackgroundReconciler(context.threads(), site, service);
        this.forks = new ForkApplications(new EtcdForkList(context));
        this.router = new ClusterRouter(context, site, forks, term::isActive);
        this.drops = new DedicatedDrops(context, site, router, term::isActive);
    }

    ClusterRouter router() {
        return router;
    }

    DedicatedDrops drops() {
        return drops;
    }

    /// Whether this cluster follows another one. Its members then answer reads themselves.
    boolean isStandbyCluster() {
        return site.config().standbyCluster();
    }

    LeaderService service() {
        return service;
    }

    BackgroundReconciler reconciler() {
        return reconciler;
    }

    String member() {
        return site.name();
    }

    /// Does the work if this member is the primary, and otherwise lets the leader do it.
    <T> T onLeader(DatabaseCall call, Class<T> type, Supplier<T> work) {
        return reconciler.term() == null
                ? forwarder.forward(call.caller(), call.http(), call.body(), type)
                : work.get();
    }

    @Override
    public <T> T onLeader(
            Caller caller,
            HttpRequest<?> http,
            @Nullable Object body,
            Class<T> type,
            Supplier<T> work) {
        return onLeader(new DatabaseCall(caller, http, null, body), type, work);
    }

    @Override
    public ImportTargets importTargets() {
        return new ImportedDatabases(site, this::read, this::change);
    }

    private <T> T read(ChangeSession.SessionWork<T> work) {
        return service.read("", work);
    }

    private <T> T change(ChangeSession.SessionWork<T> work) {
        T result = service.change("", work);
        reconciler.wake();
        return result;
    }

    /// A rotation of the cluster secret is an operation. Backups that follow it need a copy of the
    /// key that the new secret opens.
    @Override
    public void start() {
        var keys = context.cluster().keys();
        context.onKeyChange(
                keys.activeOperations,
                () -> {
                    drops.wake();
                    router.wakeForkSurvey();
                    if (reconciler.isUsed()) {
                        reconciler.wake();
                    }
                });
    }

    @Override
    public void observe(Snapshot snapshot) {
        if (snapshot.view() != null) {
            nodes.observe(snapshot.view(), context.clock().now());
        }
        ServerStatus status = snapshot.postgres().status();
        if (status != null) {
            forks.observe(status.timeline().id());
        }
        if (term.observe(snapshot)) {
            if (term.isActive()) {
                reconciler.beginTerm();
                drops.wake();
                router.wakeForkSurvey();
            } else {
                reconciler.endTerm();
            }
        }
        if (!snapshot.config().equals(config)) {
            boolean wasPaused = config != null && config.pause();
            config = snapshot.config();
            hasSharedAddress =
                    ClusterConfigCodec.values(config).find(ClusterSettings.VIRTUAL_IP) != null;
            if (wasPaused || reconciler.isUsed() || !site.settings().declared().isEmpty()) {
                reconciler.wake();
            }
        }
        announceNewAddresses();
    }

    /// The ports behind a virtual IP address change without a change of the snapshot.
    @Override
    public Duration observationInterval() {
        if (hasSharedAddress) {
            return Duration.ZERO;
        }
        return nodes.hasAbsentMember() ? Duration.ofMinutes(1) : UNTIL_CHANGE;
    }

    private void announceNewAddresses() {
        List<@Nullable Object> inputs = Arrays.asList(config, nodes.all(), service.sharedAddress());
        if (inputs.equals(routeInputs)) {
            return;
        }
        routeInputs = inputs;
        ClientRoutes routes = service.routes();
        // An agent that has just started does not know the ports of the virtual IP address yet.
        if (routes == null || (hostLists.isEmpty() && awaitsSharedAddress())) {
            return;
        }
        List<List<HostPort>> before = hostLists;
        hostLists = routes.hostLists();
        if (term.isActive()
                && reconciler.isUsed()
                && !before.isEmpty()
                && !before.equals(hostLists)) {
            site.event(
                    EventKind.DATABASE_VARIABLES_CHANGED,
                    "The variables of all applications have changed: the addresses are now %s."
                            .formatted(
                                    routes.write().hosts().stream()
                                            .map(HostPort::toString)
                                            .collect(Collectors.joining(", "))),
                    "");
        }
    }

    private boolean awaitsSharedAddress() {
        return hasSharedAddress && service.sharedAddress() == null;
    }

    @Override
    public void check(Diagnosis diagnosis) {
        reconciler
                .problems()
                .forEach((database, problem) ->
                        diagnosis.warn(
                                "database " + database,
                                problem.replaceFirst("\\.$", ""),
                                "the leader tries again every minute"));
        reconciler
                .sharedOwners()
                .forEach(shared ->
                        diagnosis.warn(
                                "database " + shared.database(),
                                shared.problem(),
                                SharedOwner.REMEDY));
        for (String name : reconciler.unfinishedImports()) {
            diagnosis.warn(
                    "database " + name,
                    "its import was neither finished nor undone, and is no longer active",
                    "run tamada db import status %1$s to see what may be left in the source, and then tamada db drop %1$s --now"
                            .formatted(name));
        }
    }
}
