package io.tamada.features.topology.api;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Status;
import io.tamada.command.JoinToken;
import io.tamada.features.api.JoinTokenStore;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.topology.change.JoinTokens;
import io.tamada.features.topology.change.LeaveStep;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.PlanRefusal;
import io.tamada.features.topology.runtime.TopologyFeature;
import io.tamada.node.NodeServices;
import io.tamada.node.OperatorRequest;
import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the requests that nodes send to each other during a change of the topology.
@Controller
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class TopologyNodeController {

    private static final Logger LOG = LoggerFactory.getLogger(TopologyNodeController.class);

    private final RunningFeatures features;

    TopologyNodeController(RunningFeatures features) {
        this.features = features;
    }

    /// Reports this node's HAProxy, and whether the node has a provisioner.
    @Get(NodeReport.PATH)
    @RequiresAccess(AccessLevel.PUBLIC)
    NodeReport getNodeReport() {
        return features.get(TopologyFeature.class).report();
    }

    /// Asks this node to leave the cluster, as `tamada node remove` does. It is internal to Tamada.
    @Post(LeaveStep.PATH)
    @RequiresRole(AccessRole.ADMIN)
    @Status(HttpStatus.ACCEPTED)
    NodeReport leaveCluster(Caller caller) throws UnavailableException {
        TopologyFeature feature = features.get(TopologyFeature.class);
        NodeServices node = feature.site().context().node();
        if (node == null || feature.site().isLeader(feature.site().cluster().view())) {
            throw PlanRefusal.impossible("Only a standby with managed etcd can be asked to leave.")
                    .problem();
        }
        try {
            OperatorRequest.leave(node.directory()).submit(/* forced= */ false);
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
        LOG.info("{} has asked this node to leave the cluster", caller.actor());
        return feature.report();
    }

    /// Exchanges a join token for the encrypted secrets of the cluster. `tamada setup` calls this.
    @Post(JoinToken.PATH)
    @RequiresAccess(AccessLevel.TOKEN)
    JoinToken.JoinResponse redeemJoinToken(Caller caller, @Body JoinToken.JoinRequest request)
            throws UnavailableException {
        JoinToken.JoinResponse response =
                new JoinTokens(features.get(TopologyFeature.class).site()).redeem(request);
        if (response == null) {
            LOG.warn("{} was refused: the join token is not valid", caller);
            throw JoinTokenStore.refusal();
        }
        LOG.info(
                "{} has used the join token of {}",
                caller.address().getHostAddress(),
                request.node());
        return response;
    }
}
