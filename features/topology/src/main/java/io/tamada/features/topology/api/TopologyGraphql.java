package io.tamada.features.topology.api;

import graphql.ExecutionInput;
import graphql.GraphQL;
import graphql.GraphqlErrorBuilder;
import graphql.analysis.MaxQueryComplexityInstrumentation;
import graphql.execution.DataFetcherResult;
import graphql.schema.DataFetcher;
import graphql.schema.idl.RuntimeWiring;
import graphql.schema.idl.SchemaGenerator;
import graphql.schema.idl.SchemaParser;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/// Connects the schema `topology.graphqls` to [GraphqlResolvers].
final class TopologyGraphql {

    /// This is enough for the introspection query of the usual tools.
    private static final int MAX_FIELDS = 500;

    private static final GraphQL ENGINE = engine();
    private static final GraphqlLimits LIMITS = new GraphqlLimits();

    private TopologyGraphql() {}

    static GraphqlController.GraphqlResponse execute(
            GraphqlController.GraphqlRequest request, GraphqlResolvers resolvers) {
        JsonNode variables =
                Objects.requireNonNullElse(request.variables(), NullNode.getInstance());
        if (!variables.isNull() && !variables.isObject()) {
            throw ProblemException.invalidRequest("variables: expected a JSON object");
        }
        ExecutionInput input =
                ExecutionInput.newExecutionInput(request.query())
                        .operationName(request.operationName())
                        .variables(
                                variables.isNull()
                                        ? Map.of()
                                        : ApiJson.MAPPER.convertValue(
                                                variables,
                                                new TypeReference<Map<String, Object>>() {}))
                        .root(resolvers)
                        .build();
        JsonNode result = LIMITS.execute(ENGINE, input);
        return new GraphqlController.GraphqlResponse(result.get("data"), result.get("errors"));
    }

    private static GraphQL engine() {
        RuntimeWiring wiring =
                RuntimeWiring.newRuntimeWiring()
                        .type(
                                "Query",
                                type ->
                                        type.dataFetcher(
                                                "postgresTopology",
                                                field(GraphqlResolvers::topology)))
                        .type(
                                "Mutation",
                                type ->
                                        type.dataFetcher(
                                                        "postgresEnablePooling",
                                                        field(GraphqlResolvers::enablePooling))
                                                .dataFetcher(
                                                        "postgresAddReplica",
                                                        field(GraphqlResolvers::addReplica))
                                                .dataFetcher(
                                                        "postgresEnableHA",
                                                        field(
                                                                GraphqlResolvers
                                                                        ::enableHighAvailability))
                                                .dataFetcher(
                                                        "postgresSwitchover",
                                                        field(GraphqlResolvers::switchOver)))
                        .build();
        try (InputStream schema =
                Objects.requireNonNull(
                        TopologyGraphql.class.getResourceAsStream("topology.graphqls"))) {
            return GraphQL.newGraphQL(
                            new SchemaGenerator()
                                    .makeExecutableSchema(new SchemaParser().parse(schema), wiring))
                    .instrumentation(new MaxQueryComplexityInstrumentation(MAX_FIELDS))
                    .build();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private interface FieldResolver {
        Object apply(GraphqlResolvers resolvers, JsonNode arguments) throws UnavailableException;
    }

    /// A refusal becomes a GraphQL error with the code that the REST API would return.
    private static DataFetcher<DataFetcherResult<Object>> field(FieldResolver resolver) {
        return environment -> {
            DataFetcherResult.Builder<Object> result = DataFetcherResult.newResult();
            try {
                GraphqlResolvers resolvers = Objects.requireNonNull(environment.getRoot());
                Object value =
                        resolver.apply(
                                resolvers, ApiJson.MAPPER.valueToTree(environment.getArguments()));
                return result.data(GraphqlResolvers.CAMEL_CASE.convertValue(value, Object.class))
                        .build();
            } catch (ProblemException | UnavailableException failure) {
                String code =
                        failure instanceof ProblemException refusal
                                ? refusal.problem().code()
                                : "unavailable";
                return result.error(
                                GraphqlErrorBuilder.newError(environment)
                                        .message("%s", failure.getMessage())
                                        .extensions(Map.of("code", code))
                                        .build())
                        .build();
            }
        };
    }
}
