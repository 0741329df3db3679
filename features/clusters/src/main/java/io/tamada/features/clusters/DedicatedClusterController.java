package io.tamada.features.clusters;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.PortBlock;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.clusters.host.ClusterInspector;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Shows the dedicated clusters. Durable operations such as `create-cluster` change them, and
/// `POST /v1/operations` starts those.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class DedicatedClusterController {

    private final RunningFeatures features;

    DedicatedClusterController(RunningFeatures features) {
        this.features = features;
    }

    private HostMachine host() {
        return features.get(ClustersFeature.class).host().machine();
    }

    /// Lists the host cluster and its dedicated clusters.
    @Get("/clusters")
    @RequiresRole(AccessRole.VIEWER)
    ClusterInfo.ClusterListing listClusters() {
        try {
            return new ClusterInspector(host()).list();
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
    }

    /// Shows one cluster with its members, its databases and its backups.
    ///
    /// @param details `false` omits the databases and the backups.
    /// @param local `true` keeps the member from asking other machines.
    @Get("/clusters/{name}")
    @RequiresRole(AccessRole.VIEWER)
    ClusterInfo showCluster(
            String name,
            @QueryValue("details") @Nullable String details,
            @QueryValue("local") @Nullable String local) {
        HostMachine host = host();
        var inspector = new ClusterInspector(host);
        boolean withDetails = !"false".equals(details);
        try {
            ClusterInventory inventory = host.inventory();
            if (host.isHost(name)) {
                return inspector.related(inspector.describeHost(withDetails), inventory);
            }
            DedicatedCluster cluster = inventory.find(name);
            if (cluster == null) {
                throw new ProblemException(
                        404,
                        "cluster_not_found",
                        "There is no cluster %s. Run tamada cluster list."
                                .formatted(
                                        DedicatedFiles.isName(name)
                                                ? "named " + name
                                                : "with this name"));
            }
            boolean isLocal = "true".equals(local);
            ClusterInfo info = inspector.describe(cluster, withDetails, !isLocal);
            return isLocal ? info : inspector.related(info, inventory);
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
    }

    /// Returns whether this machine can run a dedicated cluster. The members use this request.
    ///
    /// @param name the name of a new cluster for which the machine is examined.
    /// @param port the lowest port that the new cluster may get.
    @Get("/cluster-host")
    @RequiresRole(AccessRole.ADMIN)
    HostReport getHostReport(
            @QueryValue("name") @Nullable String name, @QueryValue("port") @Nullable String port)
            throws InterruptedException {
        String problem = name == null ? null : ClusterRequest.nameProblem(name);
        if (problem != null) {
            throw ProblemException.invalidRequest(problem);
        } else if (port != null && !port.matches("\\d{4,5}")) {
            throw ProblemException.invalidRequest(
                    "port: found other text, expected a port from 1024");
        }
        int first =
                port == null
                        ? DedicatedSettings.FIRST_PORT.requireDefault()
                        : Integer.parseInt(port);
        return features.get(ClustersFeature.class).report(name, new PortBlock(first));
    }
}
