package io.tamada.features.databases;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.databases.report.DatabaseDetails;
import io.tamada.features.databases.report.DatabaseSummary;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/// Starts the operation that destroys the cluster of a dedicated database when the drop of that
/// database is due. It runs on the host's leader, and has no thread without dedicated clusters.
final class DedicatedDrops {

    private static final Logger LOG = LoggerFactory.getLogger(DedicatedDrops.class);

    private static final Duration INTERVAL = Duration.ofMinutes(5);

    /// An operation that has failed is started again after this time.
    private static final Duration RETRY_INTERVAL = Duration.ofHours(1);

    private final AgentPrimarySite site;
    private final ClusterRouter router;
    private final TimeSource clock;
    private final BooleanSupplier isLeader;
    private final OnDemandWorker worker;
    private final Map<String, Monotonic> retryAt = new ConcurrentHashMap<>();
    private Monotonic nextPass;

    DedicatedDrops(
            FeatureContext context,
            AgentPrimarySite site,
            ClusterRouter router,
            BooleanSupplier isLeader) {
        this.site = site;
        this.router = router;
        this.clock = context.clock();
        this.isLeader = isLeader;
        this.worker = new OnDemandWorker(context.threads(), "dedicated-drops", this::pass);
        this.nextPass = clock.now();
    }

    void wake() {
        if (isLeader.getAsBoolean() && site.hostedClusters() != null) {
            worker.wake();
        }
    }

    /// Returns the status with the ID of the operation if the drop is due, and otherwise as it is.
    DatabaseDetails.DropStatus startIfDue(
            String cluster, String database, DatabaseDetails.DropStatus drop, String actor) {
        if (!drop.removesCluster() || site.now().isBefore(drop.at())) {
            return drop;
        }
        retryAt.put(cluster, clock.now().plus(RETRY_INTERVAL));
        ObjectNode parameters =
                ApiJson.MAPPER
                        .createObjectNode()
                        .put("name", cluster)
                        .put("database", database)
                        .put("no_backup", !drop.finalBackup());
        return drop.withRemovalOperation(
                site.operations().submit(HostedClusters.DROP_DATABASE, parameters, actor));
    }

    private @Nullable Duration pass() {
        try {
            HostDatabases all = isLeader.getAsBoolean() ? router.open() : null;
            if (all == null) {
                return null;
            }
            retryAt.values().removeIf(clock.now()::isAtOrAfter);
            if (clock.now().isAtOrAfter(nextPass) && !site.config().pause()) {
                nextPass = clock.now().plus(INTERVAL);
                all.list().databases().stream()
                        .filter(it ->
                                it.dedicated()
                                        && it.dropAt() != null
                                        && !retryAt.containsKey(it.cluster()))
                        .forEach(it -> advance(all, it));
            }
        } catch (ProblemException failure) {
            LOG.debug("The dedicated databases cannot be read", failure);
        }
        Monotonic now = clock.now();
        return now.isBefore(nextPass) ? now.until(nextPass) : INTERVAL;
    }

    private void advance(HostDatabases all, DatabaseSummary database) {
        try {
            DatabaseDetails.DropStatus drop =
                    all.send(
                                    database.cluster(),
                                    "GET",
                                    DatabaseSummary.PATH + "/" + database.name(),
                                    null,
                                    "",
                                    DatabaseDetails.class)
                            .drop();
            if (drop != null) {
                var _ = startIfDue(database.cluster(), database.name(), drop, site.name());
            }
        } catch (ProblemException failure) {
            LOG.warn(
                    "The cluster of the database {} cannot be destroyed. {}",
                    database.name(),
                    failure.problem().detail());
        }
    }
}
