package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.context.ApplicationContext;
import io.micronaut.http.HttpMethod;
import io.micronaut.web.router.Router;
import io.tamada.command.JoinToken;
import io.tamada.rest.control.TrialStartCheck;
import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.http.HealthPath;
import io.tamada.rest.openapi.OpenApiDocument;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Checks the OpenAPI document with all features on the class path.
class OpenApiDocumentTest {

    private final JsonNode document;

    /// The operations by method and path, such as `get /cluster`.
    private final Map<String, JsonNode> operations = new TreeMap<>();

    OpenApiDocumentTest() throws IOException {
        document = OpenApiDocument.read("1.2.3");
        document.path("paths")
                .forEachEntry((path, item) ->
                        item.forEachEntry((method, operation) ->
                                operations.put(method + " " + path, operation)));
    }

    @Test
    void everyRoutedEndpointIsDescribed() {
        List<String> routed = new ArrayList<>();
        try (ApplicationContext context =
                ApplicationContext.builder().deduceEnvironment(false).banner(false).start()) {
            context.getBean(Router.class)
                    .uriRoutes()
                    .filter(route -> route.getHttpMethod() != HttpMethod.HEAD)
                    .forEach(route ->
                            routed.add(
                                    route.getHttpMethodName().toLowerCase(Locale.ROOT)
                                            + " "
                                            + route.getUriMatchTemplate().toPathString()));
        }
        HealthPath.SERVER_CHECKS.keySet().forEach(path -> routed.add("get " + path));
        FeatureHealthChecks.PATHS.forEach(path -> routed.add("get " + path));

        assertThat(routed).contains("get /cluster", "get /v1/features/{name}", "post /pooler");
        assertThat(operations.keySet()).containsAll(routed);
    }

    @Test
    void everyOperationHasASummaryResponsesAndSecurity() {
        operations.forEach((name, operation) -> {
            assertThat(operation.path("summary").asString(""))
                    .as("the /// comment of the method for %s", name)
                    .isNotBlank();
            assertThat(operation.has("security"))
                    .as("@RequiresAccess and @RequiresRole of %s", name)
                    .isTrue();
            assertThat(operation.path("responses").propertyNames())
                    .as(name)
                    .anyMatch(status -> status.startsWith("2"));
            assertThat(operation.findValuesAsString("format"))
                    .as("%s needs a typed result or an @ApiResponse", name)
                    .doesNotContain("byte");
            assertThat(operation.at("/responses/default/$ref").asString(""))
                    .as(name)
                    .endsWith(name.contains(" /v1/") ? "/Problem" : "/Error");
        });
        assertThat(
                        operations.values().stream()
                                .map(operation -> operation.path("operationId").asString("")))
                .as("the names of controller methods, which are the operation IDs")
                .doesNotHaveDuplicates();
    }

    @Test
    void securityFollowsTheAccessRule() {
        assertThat(document.at("/paths/~1config/get/security")).hasToString("[]");
        assertThat(document.at("/paths/~1config/patch/security"))
                .hasToString(
                        "[{\"password\":[]},{\"clientCertificate\":[]},{\"accessToken\":[]},{}]");
        // A new machine has no credentials yet. It proves in the body that it has a join token.
        String join = "post " + JoinToken.PATH;
        assertThat(document.at("/paths/~1v1~1topology~1join/post/security")).hasToString("[]");
        String body =
                document.at("/paths/~1v1~1topology~1join/post/requestBody")
                        .findValue("$ref")
                        .asString("");
        assertThat(document.at(body.substring(1) + "/properties").has("proof")).isTrue();
        operations.forEach((name, operation) -> {
            if (name.contains(" /v1/")
                    && !name.startsWith("get ")
                    && !name.equals(join)
                    && !name.equals("post " + JoinToken.REGION_PATH)) {
                assertThat(operation.path("security"))
                        .as(name)
                        .hasToString(
                                "[{\"password\":[]},{\"clientCertificate\":[]},{\"accessToken\":[]}]");
            }
        });
    }

    /// Giving a lower role another endpoint is a decision, so it must be repeated here.
    @Test
    void onlyTheListedEndpointsAreOpenToLowerRoles() {
        assertThat(protectedEndpoints("viewer"))
                .containsExactlyInAnyOrder(
                        "post /ui/login",
                        "post /v1/store/read",
                        "post /v1/topology/plan",
                        "get /v1/access/self",
                        "get /v1/clusters",
                        "get /v1/clusters/{name}",
                        "get /v1/config/history",
                        "get /v1/databases",
                        "get /v1/databases/{name}",
                        "get /v1/health/details",
                        "get /why/diverged-wal/details",
                        "get /v1/imports",
                        "get /v1/imports/{name}");
        assertThat(protectedEndpoints("operator"))
                .containsExactlyInAnyOrder(
                        "post /switchover",
                        "delete /switchover",
                        "post /restart",
                        "delete /restart",
                        "post /reload",
                        "post " + TrialStartCheck.PATH,
                        "post /pooler",
                        "post /ui/inspect",
                        "post /ui/forward",
                        "post /v1/operations",
                        "post /v1/operations/{id}/cancel",
                        "post /v1/topology/switchover",
                        "post /v1/projects/{projectId}/services/{serviceId}/postgres/switchover",
                        "get /v1/logs",
                        "get /v1/queries/running",
                        "get /v1/queries/heaviest");
        assertThat(protectedEndpoints("none")).containsExactly("post /failsafe");
    }

    private List<String> protectedEndpoints(String role) {
        return operations.entrySet().stream()
                .filter(it -> !it.getValue().path("security").isEmpty())
                .filter(it -> it.getValue().path("x-role").asString("").equals(role))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Test
    void everyReferenceHasATarget() {
        assertThat(document.findValuesAsString("$ref"))
                .isNotEmpty()
                .allSatisfy(reference ->
                        assertThat(document.at(reference.substring(1)).isObject())
                                .as(reference)
                                .isTrue());
    }
}
