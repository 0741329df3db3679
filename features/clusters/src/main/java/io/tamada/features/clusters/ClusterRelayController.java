package io.tamada.features.clusters;

import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.clusters.host.ClusterRelay;
import io.tamada.features.clusters.lifecycle.ClusterRequest;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// Passes the requests of other machines on to this machine's nodes of the dedicated clusters.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class ClusterRelayController {

    private static final Pattern PATH =
            Pattern.compile(
                    "/v1/features/operations|/v1/(databases|applications)(/[\\w-]+)*(\\?[\\w=&%+.*-]*)?");

    private final RunningFeatures features;

    ClusterRelayController(RunningFeatures features) {
        this.features = features;
    }

    /// Passes a request about databases on to this machine's node of a dedicated cluster. The
    /// members use this request.
    @Post("/clusters/{name}/requests")
    @RequiresRole(AccessRole.ADMIN)
    JsonNode relayRequest(Caller caller, String name, @Body HostedClusters.RelayedRequest request) {
        // The request names its own actor, which would hide the token from the audit log.
        caller.requireMember("Use the parameter cluster of /v1/databases.");
        String problem = ClusterRequest.nameProblem(name);
        if (problem != null) {
            throw ProblemException.invalidRequest(problem);
        } else if (!request.method().matches("GET|POST|DELETE")) {
            throw ProblemException.invalidRequest(
                    "method: found other text, expected GET, POST or DELETE");
        } else if (!PATH.matcher(request.path()).matches()) {
            throw ProblemException.invalidRequest(
                    "path: found other text, expected a path below /v1/databases or /v1/applications, or /v1/features/operations");
        } else if (request.actor().chars().anyMatch(Character::isISOControl)) {
            throw ProblemException.invalidRequest(
                    "actor: found a control character, expected a name");
        }
        if (request.method().equals("GET") && !request.path().contains("/variables")) {
            caller.audit().omit();
        }
        return new ClusterRelay(features.get(ClustersFeature.class).host().machine())
                .sendForMember(name, request);
    }
}
