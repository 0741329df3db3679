package io.tamada.rest.openapi;

import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.health.HealthCheck;
import io.tamada.rest.http.HealthPath;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Describes the health checks, which have no controller from which the compiler could do so.
final class HealthOperations {

    private static final String STATUS = "#/components/schemas/StatusDocument";
    private static final String POOL_STATUS = "#/components/schemas/PoolStatus";

    private HealthOperations() {}

    static void addTo(ObjectNode paths) {
        HealthPath.SERVER_CHECKS.forEach((path, check) -> {
            ObjectNode operation = add(paths, path, "Checks whether " + condition(check) + ".");
            addParameters(operation, check);
            response(operation, "200", "The check has passed.").put("$ref", STATUS);
            response(operation, "503", "The check has failed.").put("$ref", STATUS);
        });
        for (String path : FeatureHealthChecks.PATHS) {
            String pooler = path.endsWith("/read-only") ? "read-only" : "read-write";
            ObjectNode operation =
                    add(paths, path, "Checks whether the " + pooler + " pooler accepts clients.");
            response(operation, "200", "The check has passed.").put("$ref", POOL_STATUS);
            ArrayNode bodies =
                    response(
                                    operation,
                                    "503",
                                    "The check has failed, or the feature is not running.")
                            .putArray("anyOf");
            bodies.addObject().put("$ref", POOL_STATUS);
            bodies.addObject().put("$ref", "#/components/schemas/ErrorDocument");
        }
    }

    private static ObjectNode add(ObjectNode paths, String path, String summary) {
        ObjectNode operation = paths.withObjectProperty(path).putObject("get");
        operation.put("summary", summary);
        operation.put(
                "operationId", "check" + (path.equals("/") ? "-root" : path.replace('/', '-')));
        operation.putArray("security");
        return operation;
    }

    private static String condition(HealthCheck check) {
        return switch (check) {
            case PRIMARY -> "this member is the primary and holds the leader lock";
            case LEADER -> "this member holds the leader lock";
            case STANDBY_LEADER -> "this member is the leader of a standby cluster";
            case REPLICA -> "this member is a standby that is available for load balancing";
            case READ_ONLY -> "this member is the primary or an available standby";
            case SYNC -> "this member is a synchronous standby";
            case READ_ONLY_SYNC -> "this member is the primary or a synchronous standby";
            case QUORUM -> "this member is a quorum standby";
            case READ_ONLY_QUORUM -> "this member is the primary or a quorum standby";
            case ASYNC -> "this member is an asynchronous standby";
            case HEALTH -> "PostgreSQL is running and its storage has not failed";
            case LIVENESS -> "the HA loop is running";
            case READINESS ->
                    "this member is the leader, or a streaming standby whose lag is within the limit";
        };
    }

    private static void addParameters(ObjectNode operation, HealthCheck check) {
        String lag = "The maximum lag of a standby, such as `1048576` or `16MB`.";
        switch (check) {
            case PRIMARY, LEADER, STANDBY_LEADER, HEALTH, LIVENESS -> {}
            case READINESS -> {
                addParameter(
                        operation,
                        "lag",
                        lag + " For `/readiness`, the default is `maximum_lag_on_failover`.");
                addParameter(
                        operation,
                        "mode",
                        "With `write`, the lag is measured at the received WAL position instead"
                                + " of the replayed position.");
            }
            case REPLICA, READ_ONLY, SYNC, READ_ONLY_SYNC, QUORUM, READ_ONLY_QUORUM, ASYNC -> {
                operation.put(
                        "description",
                        "With a parameter `tag_NAME=VALUE`, the member must also have this tag value.");
                addParameter(operation, "lag", lag);
                addParameter(operation, "site", "The site in which the member must be.");
                addParameter(
                        operation,
                        "replication_state",
                        "The required replication state, such as `streaming`.");
            }
        }
    }

    private static void addParameter(ObjectNode operation, String name, String description) {
        operation
                .withArrayProperty("parameters")
                .addObject()
                .put("name", name)
                .put("in", "query")
                .put("description", description)
                .putObject("schema")
                .put("type", "string");
    }

    /// Adds a JSON response and returns its empty schema.
    private static ObjectNode response(ObjectNode operation, String status, String description) {
        return operation
                .withObjectProperty("responses")
                .putObject(status)
                .put("description", description)
                .putObject("content")
                .putObject("application/json")
                .putObject("schema");
    }
}
