package io.tamada.features.clusters;

import io.tamada.command.DedicatedFiles;
import io.tamada.command.PortBlock;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.OnDemandWorker;
import io.tamada.features.clusters.changeover.ChangeoverConfirmation;
import io.tamada.features.clusters.changeover.ChangeoverOperation;
import io.tamada.features.clusters.changeover.ChangeoverRollback;
import io.tamada.features.clusters.host.ClusterRelay;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.lifecycle.CreateClusterOperation;
import io.tamada.features.clusters.lifecycle.CreationKind;
import io.tamada.features.clusters.lifecycle.DedicatedDatabaseCreation;
import io.tamada.features.clusters.lifecycle.DedicatedDatabaseDrop;
import io.tamada.features.clusters.lifecycle.DestroyClusterOperation;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.lifecycle.MachineSurvey;
import io.tamada.features.clusters.lifecycle.UnfollowOperation;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.operations.OperationKindSource;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs this machine's part of the dedicated clusters. It has no thread while there are none.
final class ClustersFeature implements Feature, OperationKindSource, HostedClusters.ClusterHost {

    private static final Logger LOG = LoggerFactory.getLogger(ClustersFeature.class);

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    /// The members' requests wake the worker, and must not make it flood etcd.
    private static final Duration MIN_INTERVAL = Duration.ofMillis(200);

    /// The parts that exist only on a node that can be a host.
    record HostParts(HostMachine machine, LocalClusters local, ClusterUpkeep upkeep) {}

    private final FeatureContext context;
    private final OnDemandWorker nodeWorker;
    private final OnDemandWorker upkeepWorker;
    private volatile @Nullable HostParts parts;

    ClustersFeature(FeatureContext context) {
        this.context = context;
        this.nodeWorker = new OnDemandWorker(context.threads(), "nodes", this::reconcile);
        this.upkeepWorker = new OnDemandWorker(context.threads(), "upkeep", this::lookAfter);
    }

    @Override
    public void start() {
        Path file = context.configFile();
        if (file == null || DedicatedFiles.isMarked(file)) {
            return;
        }
        var machine = new HostMachine(context, file);
        parts = new HostParts(machine, new LocalClusters(machine), new ClusterUpkeep(machine));
        var keys = context.cluster().keys();
        context.onEtcdConnected(_ -> wake());
        context.onKeyChange(keys.activeOperations, this::wake);
    }

    private void wake() {
        nodeWorker.wake();
        upkeepWorker.wake();
    }

    /// @throws ProblemException if this node cannot be a host.
    HostParts host() {
        HostParts now = parts;
        if (now == null) {
            throw new ProblemException(409, "not_a_host", HostMachine.NOT_A_HOST);
        }
        return now;
    }

    HostReport report(@Nullable String name, PortBlock from) throws InterruptedException {
        HostParts now = host();
        nodeWorker.wake();
        return MachineSurvey.report(now.machine(), now.local(), name, from);
    }

    @Override
    public List<OperationKind> kinds() {
        HostParts now = parts;
        if (now == null) {
            return List.of();
        }
        HostMachine host = now.machine();
        LocalClusters local = now.local();
        var create = new CreateClusterOperation(CreationKind.CREATE, host, local);
        var destroy = new DestroyClusterOperation(host, local);
        return List.of(
                create,
                new CreateClusterOperation(CreationKind.FOLLOW, host, local),
                new CreateClusterOperation(CreationKind.FORK, host, local),
                new UnfollowOperation(host, local),
                new ChangeoverOperation(host, local),
                new ChangeoverConfirmation(host, local),
                new ChangeoverRollback(host, local),
                destroy,
                new DedicatedDatabaseCreation(host, create),
                new DedicatedDatabaseDrop(host, destroy));
    }

    private @Nullable Duration reconcile() throws InterruptedException {
        LocalClusters local = host().local();
        if (context.snapshot() == null) {
            return RETRY_INTERVAL;
        }
        try {
            local.reconcile();
        } catch (IOException failure) {
            LOG.debug("The dedicated clusters cannot be read", failure);
            return INTERVAL;
        }
        Thread.sleep(MIN_INTERVAL);
        return local.lastRead().clusters().isEmpty()
                        && local.lastRead().releasedSlots().isEmpty()
                        && local.problems().isEmpty()
                ? null
                : INTERVAL;
    }

    private @Nullable Duration lookAfter() throws InterruptedException {
        if (context.snapshot() == null) {
            return RETRY_INTERVAL;
        }
        try {
            return host().upkeep().run() || !host().local().clusterIds().isEmpty()
                    ? UPKEEP_INTERVAL
                    : null;
        } catch (IOException | ProblemException failure) {
            LOG.debug("The dedicated clusters cannot be read", failure);
            return INTERVAL;
        }
    }

    @Override
    public @Nullable HostedClusters hostedClusters() {
        HostParts now = parts;
        return now == null ? null : new ClusterRelay(now.machine());
    }

    @Override
    public boolean isDedicated() {
        Path file = context.configFile();
        return file != null && DedicatedFiles.isMarked(file);
    }

    @Override
    public void check(Diagnosis diagnosis) {
        HostParts now = parts;
        if (now != null) {
            Stream.concat(
                            now.local().problems().values().stream(),
                            now.upkeep().problems().stream())
                    .forEach(problem -> diagnosis.warn("dedicated clusters", problem, ""));
        }
    }
}
