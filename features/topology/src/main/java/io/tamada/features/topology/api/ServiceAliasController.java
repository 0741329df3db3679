package io.tamada.features.topology.api;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Status;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.UnavailableException;

/// Serves the topology under the paths of a hosting platform. The project is not checked, and the
/// service is the name of the cluster.
@Controller("/v1/projects/{projectId}/services/{serviceId}/postgres")
@RequiresAccess(AccessLevel.AUTHENTICATED)
@SuppressWarnings("UnusedVariable") // The OpenAPI document needs a parameter for the project.
final class ServiceAliasController {

    private final RunningFeatures features;

    ServiceAliasController(RunningFeatures features) {
        this.features = features;
    }

    private TopologyService service(String name) {
        return TopologyService.of(features).named(name);
    }

    /// Is an alias of `GET /v1/topology`.
    @Get("/topology")
    @RequiresAccess(AccessLevel.PUBLIC)
    TopologyDocument getServiceTopology(String projectId, String serviceId)
            throws UnavailableException {
        return service(serviceId).topology();
    }

    /// Is an alias of `GET /v1/topology/health`.
    @Get("/health")
    @RequiresAccess(AccessLevel.PUBLIC)
    StageBodies.TopologyHealth getServiceHealth(String projectId, String serviceId)
            throws UnavailableException {
        return service(serviceId).health();
    }

    /// Is an alias of `POST /v1/topology/pooling`.
    @Post("/pooling")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    TopologyService.StartedChange changeServicePooling(
            Caller caller, String projectId, String serviceId, @Body StageBodies.PoolingBody body)
            throws UnavailableException {
        return service(serviceId).start(body.request(), caller.actor());
    }

    /// Is an alias of `POST /v1/topology/replicas`.
    @Post("/replicas")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    TopologyService.StartedChange changeServiceReplicas(
            Caller caller, String projectId, String serviceId, @Body StageBodies.ReplicasBody body)
            throws UnavailableException {
        return service(serviceId).start(body.request(), caller.actor());
    }

    /// Is an alias of `POST /v1/topology/ha`.
    @Post("/ha")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    TopologyService.StartedChange changeServiceHighAvailability(
            Caller caller,
            String projectId,
            String serviceId,
            @Body StageBodies.HighAvailabilityBody body)
            throws UnavailableException {
        return service(serviceId).start(body.request(), caller.actor());
    }

    /// Is an alias of `POST /v1/topology/switchover`.
    @Post("/switchover")
    @RequiresRole(AccessRole.OPERATOR)
    StageBodies.SwitchoverDocument switchOverService(
            Caller caller,
            String projectId,
            String serviceId,
            @Body StageBodies.TargetNodeBody body)
            throws UnavailableException {
        return service(serviceId).switchOver(body.targetNode(), caller.actor());
    }
}
