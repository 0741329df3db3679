package io.tamada.features.topology.api;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Status;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.topology.change.JoinTokens;
import io.tamada.features.topology.plan.TopologyPlan;
import io.tamada.features.topology.plan.TopologyRequest;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import io.tamada.rest.api.UnavailableException;

/// Shows and changes the topology.
@Controller(TopologyDocument.PATH)
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class TopologyController {

    private final RunningFeatures features;

    TopologyController(RunningFeatures features) {
        this.features = features;
    }

    private TopologyService service() {
        return TopologyService.of(features);
    }

    /// Returns the stage of the cluster and the state of its layers.
    @Get
    @RequiresAccess(AccessLevel.PUBLIC)
    TopologyDocument getTopology() throws UnavailableException {
        return service().topology();
    }

    /// Lists the role, the state and the lag of every node.
    @Get("/health")
    @RequiresAccess(AccessLevel.PUBLIC)
    StageBodies.TopologyHealth getTopologyHealth() throws UnavailableException {
        return service().health();
    }

    /// Lists the changes of the topology that are possible now.
    @Get("/plans")
    @RequiresAccess(AccessLevel.PUBLIC)
    TopologyService.PossibleChanges listTopologyPlans() throws UnavailableException {
        return service().plans();
    }

    /// Describes a change of the topology without making it.
    @Post("/plan")
    @RequiresRole(AccessRole.VIEWER)
    @Unaudited
    TopologyPlan planTopologyChange(@Body TopologyRequest request) throws UnavailableException {
        return service().plan(request);
    }

    /// Starts any change of the topology.
    @Post
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    TopologyService.StartedChange changeTopology(Caller caller, @Body TopologyRequest request)
            throws UnavailableException {
        return service().start(request, caller.actor());
    }

    /// Starts adding or removing connection pooling.
    @Post("/pooling")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    TopologyService.StartedChange changePooling(Caller caller, @Body StageBodies.PoolingBody body)
            throws UnavailableException {
        return service().start(body.request(), caller.actor());
    }

    /// Starts adding read replicas, or removing all of them.
    @Post("/replicas")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    TopologyService.StartedChange changeReplicas(Caller caller, @Body StageBodies.ReplicasBody body)
            throws UnavailableException {
        return service().start(body.request(), caller.actor());
    }

    /// Starts enabling or disabling high availability.
    @Post("/ha")
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    TopologyService.StartedChange changeHighAvailability(
            Caller caller, @Body StageBodies.HighAvailabilityBody body)
            throws UnavailableException {
        return service().start(body.request(), caller.actor());
    }

    /// Performs a switchover, and responds when it has finished.
    @Post("/switchover")
    @RequiresRole(AccessRole.OPERATOR)
    StageBodies.SwitchoverDocument switchOverToNode(
            Caller caller, @Body StageBodies.TargetNodeBody body) throws UnavailableException {
        return service().switchOver(body.targetNode(), caller.actor());
    }

    /// Returns the command that starts the node for which an expansion is waiting.
    @Post("/join-command")
    @RequiresRole(AccessRole.ADMIN)
    @RevealsPassword
    JoinTokens.JoinInvitation getJoinCommand() throws UnavailableException {
        return service().invitation();
    }
}
