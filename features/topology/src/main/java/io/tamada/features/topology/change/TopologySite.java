package io.tamada.features.topology.change;

import io.tamada.command.EtcdMembershipReader;
import io.tamada.command.JoinCommandSource;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.SettingsEdit;
import io.tamada.node.NodeServices;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Surveys the nodes of the cluster, and makes the changes that a topology consists of. A change
/// throws a [ProblemException] if it is refused.
public class TopologySite {
    private final FeatureContext context;
    private final PrimaryQueries primary;

    public TopologySite(FeatureContext context) {
        this.context = context;
        this.primary = new PrimaryQueries(context);
    }

    public FeatureContext context() {
        return context;
    }

    public PrimaryQueries primary() {
        return primary;
    }

    public ClusterAccess cluster() {
        return context.cluster();
    }

    public String scope() {
        return context.settings().scope();
    }

    public OperationsFeature operations() {
        return context.features().get(OperationsFeature.class);
    }

    List<DurableOperation> operationsOfKind(String kind) {
        return operations().listOfKind(kind);
    }

    /// Returns the ID of the operation that keeps a backup from starting, or null.
    @Nullable String userOfRepository() {
        return operations().operationReplacing(ClusterResource.REPOSITORY);
    }

    public void submit(String kind, JsonNode parameters, String actor) {
        var _ = operations().submit(kind, parameters, actor);
    }

    public boolean isLeader(ClusterView view) {
        return view.leader() != null && view.leader().name().value().equals(cluster().name());
    }

    /// @param probesEtcd whether to find out which members of etcd respond.
    public ClusterShape shape(boolean probesEtcd) throws UnavailableException {
        ClusterView view = cluster().view();
        EtcdMembership etcd = etcdMembership(probesEtcd);
        if (etcd == null && context.node() != null) {
            throw new UnavailableException("etcd is not responding.");
        }
        Map<String, NodeReport> reports =
                cluster().members().collect(view.members(), NodeReport.PATH, NodeReport.class);
        // The user of an external etcd may lack the right to list its members.
        return new ClusterShape(
                view,
                etcd == null ? new EtcdMembership(List.of(), Set.of(), List.of()) : etcd,
                reports);
    }

    @Nullable EtcdMembership etcdMembership(boolean probes) throws UnavailableException {
        return EtcdMembershipReader.read(
                context.requireEtcd(), context.settings().namespace(), scope(), probes);
    }

    JoinCommandSource.@Nullable JoinDetails joinDetails() {
        Path file = context.configFile();
        return file == null
                ? null
                : JoinCommandSource.installed().describe(context.settings(), file);
    }

    /// Returns null if no member of etcd reports its version.
    public @Nullable String etcdVersion(EtcdMembership etcd) throws UnavailableException {
        EtcdCluster cluster = context.requireEtcd().cluster();
        NodeServices node = context.node();
        return etcd.members().stream()
                .filter(member -> !member.clientUrls().isEmpty())
                .min(
                        Comparator.comparing(
                                it -> node == null || !it.name().equals(node.id().value())))
                .map(member ->
                        cluster.status(member.clientUrls().getFirst(), ClusterAccess.ETCD_TIMEOUT))
                .map(it ->
                        it instanceof EtcdResult.Done<EtcdCluster.EtcdMemberStatus>(var status)
                                ? status.version()
                                : null)
                .orElse(null);
    }

    public void edit(SettingsEdit edit, String actor) {
        cluster()
                .members()
                .change(cluster().self(), "PATCH", "/config", edit.mergePatch().toString(), actor);
    }

    public void switchOver(String leader, String candidate, String actor) {
        String body = ApiJson.text(Map.of("leader", leader, "candidate", candidate));
        cluster().members().change(cluster().self(), "POST", "/switchover", body, actor);
    }

    void record(EventKind kind, String text, DurableOperation operation) {
        cluster().record(kind, "", text, operation.actor());
    }
}
