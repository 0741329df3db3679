package io.tamada.features.clusters.changeover;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.lifecycle.CreateClusterOperation;
import io.tamada.features.clusters.lifecycle.CreationKind;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.operations.model.StepAction;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reaches the clusters of a changeover through their nodes on this machine.

final class MachineChangeoverSite implements ChangeoverSite {

    private final HostMachine host;
    private final LocalClusters local;
    private final Map<String, ServerParty> parties = new HashMap<>();
    private final List<LogicalTransfer> transfers = new ArrayList<>();

    MachineChangeoverSite(HostMachine host, LocalClusters local) {
        this.host = host;
        this.local = local;
    }

    @Override
    public boolean mayHaveNodeOf(String cluster) {
        return local.mayHaveNodeOf(cluster);
    }

    @Override
    public boolean isHost(String name) {
        return host.isHost(name);
    }

    @Override
    public boolean hasCluster(String name) throws IOException {
        return host.hasCluster(name);
    }

    @Override
    public boolean isSuccessor(String cluster, String other) throws IOException {
        ClusterInventory inventory = host.inventory();
        DedicatedCluster record = inventory.find(cluster);
        DedicatedCluster otherRecord = inventory.find(other);
        return !host.isHost(cluster)
                && (record == null
                        || otherRecord == null
                        || record.version() >= otherRecord.version());
    }

    @Override
    public Map<String, StepAction> creationActions() {
        return new CreateClusterOperation(CreationKind.CREATE, host, local).actions();
    }

    @Override
    public ChangeoverSurvey.SurveyResult survey(Changeover.ChangeoverRequest request)
            throws IOException, SqlFailure, InterruptedException {
        return new ChangeoverSurvey(host, request).run();
    }

    @Override
    public ServerParty party(String name) {
        return parties.computeIfAbsent(name, _ -> new ServerParty(host, name));
    }

    @Override
    public ChangeoverTransfer transfer(Changeover.ChangeoverRequest request) {
        transfers.add(
                new LogicalTransfer(
                        host,
                        party(request.source()),
                        party(request.newName()),
                        new AcceptedDifferences(Set.copyOf(request.accepted()))));
        return transfers.getLast();
    }

    @Override
    public void announce(String text, String actor) {
        host.record(EventKind.VERSION_CHANGED, text, actor);
    }

    @Override
    public void close() {
        transfers.forEach(LogicalTransfer::close);
        parties.values().forEach(ServerParty::close);
    }
}
