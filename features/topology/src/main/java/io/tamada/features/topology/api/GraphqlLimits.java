package io.tamada.features.topology.api;

import graphql.ExecutionInput;
import graphql.GraphQL;
import graphql.execution.ResultNodesInfo;
import graphql.parser.ParserOptions;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/// Limits the memory of GraphQL requests. The defaults of the library assume a much larger heap.
/// Each limit leaves room for the introspection query of the usual tools.
final class GraphqlLimits {

    private static final int MAX_RUNNING = 4;
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

    private static final ParserOptions PARSING =
            ParserOptions.getDefaultOperationParserOptions()
                    .transform(options -> options.maxCharacters(32_768).maxTokens(5000));

    /// Aliases repeat a part of the result, and each element of a list repeats the aliases.
    private static final int MAX_RESULT_VALUES = 10_000;

    private static final int MAX_RESULT_LENGTH = 256 * 1024;

    private final Semaphore free = new Semaphore(MAX_RUNNING);

    JsonNode execute(GraphQL engine, ExecutionInput input) {
        input.getGraphQLContext()
                .put(ParserOptions.class, PARSING)
                .put(ResultNodesInfo.MAX_RESULT_NODES, MAX_RESULT_VALUES);
        acquire();
        try {
            JsonNode result = ApiJson.MAPPER.valueToTree(engine.execute(input).toSpecification());
            ResultNodesInfo values =
                    input.getGraphQLContext().get(ResultNodesInfo.RESULT_NODES_INFO);
            if ((values != null && values.isMaxResultNodesExceeded())
                    || length(result) > MAX_RESULT_LENGTH) {
                throw new ProblemException(
                        413,
                        "request_too_large",
                        "The result of the query is too large. Select fewer fields.");
            }
            return result;
        } finally {
            free.release();
        }
    }

    private void acquire() {
        try {
            if (free.tryAcquire(WAIT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        throw new ProblemException(
                503, "busy", "Other GraphQL requests are in progress. Retry later.");
    }

    /// Adds up the names and the values, without building the text.
    private static long length(JsonNode node) {
        return node.asString("").length()
                + node.propertyStream().mapToLong(field -> field.getKey().length()).sum()
                + node.valueStream().mapToLong(GraphqlLimits::length).sum();
    }
}
