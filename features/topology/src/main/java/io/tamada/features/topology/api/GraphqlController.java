package io.tamada.features.topology.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Serves the topology over GraphQL. The library is loaded by the first request that is enabled.
@Controller("/v1/graphql")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class GraphqlController {

    /// A request in the usual form of GraphQL over HTTP.
    record GraphqlRequest(
            String query,
            @Nullable @JsonProperty("operationName") String operationName,
            @Nullable JsonNode variables,
            @Nullable JsonNode extensions) {}

    /// The result of a GraphQL request.
    record GraphqlResponse(@Nullable JsonNode data, @Nullable JsonNode errors) {}

    private final RunningFeatures features;

    GraphqlController(RunningFeatures features) {
        this.features = features;
    }

    /// Runs a GraphQL query or mutation on the topology, if GraphQL is enabled.
    @Post
    @RequiresRole(AccessRole.ADMIN)
    GraphqlResponse runGraphql(Caller caller, @Body GraphqlRequest request) {
        if (!request.query().contains("mutation")) {
            caller.audit().omit();
        }
        TopologyService service = TopologyService.of(features);
        Snapshot snapshot = service.site().context().snapshot();
        if (snapshot == null
                || !ClusterConfigCodec.values(snapshot.config()).get(TopologySettings.GRAPHQL)) {
            throw new ProblemException(
                    404,
                    "graphql_disabled",
                    "GraphQL is off. To turn it on, run tamada config edit -s tamada.topology.graphql=true.");
        }
        return TopologyGraphql.execute(request, new GraphqlResolvers(service, caller.actor()));
    }
}
