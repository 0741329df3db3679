package io.tamada.cli;

import static io.tamada.cli.SchemaMarkdown.code;
import static io.tamada.cli.SchemaMarkdown.row;
import static io.tamada.cli.SchemaMarkdown.sentence;
import static io.tamada.cli.SchemaMarkdown.type;

import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.health.HealthCheck;
import io.tamada.rest.http.HealthPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Renders an OpenAPI document as the REST API reference of the manual.
final class RestApiPage {

    private static final String INTRODUCTION =
            """
            # REST API

            This page lists the [health checks](#health-checks), the [other endpoints](#endpoints) and the JSON
            [schemas](#schemas) of the REST API that every agent serves at `restapi.listen`, usually on port 8008.
            [REST API conventions](rest-conventions.md) explains authentication and errors, and has examples with `curl`.

            This page is generated from the OpenAPI document by `RestApiDocumentTest`. Do not edit it by hand.

            ## Health checks

            A load balancer uses a health check to find the members to which it can route connections. A health check returns status
            200 if its condition is true, and 503 otherwise. It accepts `GET`, `HEAD` and `OPTIONS`, and needs no password. The
            paths in one row are equivalent. When a check of the server fails, the field `tamada.unhealthy` of the body gives the
            reason.

            | path | status 200 if (otherwise 503) | query parameters | body |
            |---|---|---|---|
            """;

    private static final String ENDPOINTS =
            """

            ## Endpoints

            The column "authentication" has these values:

            - **none**: anyone who can connect may call the endpoint.
            - **required**: the client must present [the configured credentials](rest-conventions.md#authentication). If the agent
              has none configured, it rejects every request.
            - **if configured**: the client must present the configured credentials. If the agent has none configured, it accepts
              requests only from trusted addresses. A cluster made by `tamada setup` always has a password.

            The column "role" names the lowest [role](../how-to/accounts.md#roles) whose token may call the endpoint. If reads require
            a login, that also applies to the endpoints without authentication whose role is `viewer`.

            In addition to the listed responses, every endpoint can return [an error](rest-conventions.md#errors).

            | endpoint | authentication | role | summary |
            |---|---|---|---|
            """;

    private static final String SCHEMAS =
            """

            ## Schemas

            A field that is not required may be omitted from a request, and is absent from a response if it has no value. A later
            release may add fields, and may change the names of the schemas.
            """;

    private static final List<String> METHODS = List.of("GET", "POST", "PUT", "PATCH", "DELETE");

    private record DescribedOperation(String method, String path, JsonNode json) {

        String title() {
            return code(method + " " + path);
        }

        boolean isHealthCheck() {
            return method.equals("GET")
                    && (HealthPath.SERVER_CHECKS.containsKey(path)
                            || FeatureHealthChecks.PATHS.contains(path));
        }

        /// Returns the position of a health check in its table; the checks of features are last.
        int healthCheckRank() {
            HealthCheck check = HealthPath.SERVER_CHECKS.get(path);
            return check == null ? Integer.MAX_VALUE : List.of(HealthCheck.values()).indexOf(check);
        }
    }

    private final JsonNode document;
    private final List<DescribedOperation> operations = new ArrayList<>();

    RestApiPage(JsonNode document) {
        this.document = document;
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                operations.add(
                        new DescribedOperation(
                                method.getKey().toUpperCase(Locale.ROOT),
                                path.getKey(),
                                method.getValue()));
            }
        }
        // The order in the document depends on the order of the class path.
        operations.sort(
                Comparator.comparing(DescribedOperation::path)
                        .thenComparingInt(operation -> METHODS.indexOf(operation.method())));
    }

    String markdown() {
        StringBuilder page = new StringBuilder(INTRODUCTION).append(healthChecks());
        List<DescribedOperation> endpoints =
                operations.stream().filter(operation -> !operation.isHealthCheck()).toList();
        page.append(ENDPOINTS);
        for (DescribedOperation endpoint : endpoints) {
            page.append(
                    row(
                            SchemaMarkdown.link(endpoint.title()),
                            authentication(endpoint.json()),
                            endpoint.json().path("x-role").asString(""),
                            sentence(endpoint.json().path("summary"))));
        }
        endpoints.forEach(endpoint -> page.append(section(endpoint)));
        page.append(SCHEMAS);
        for (Map.Entry<String, JsonNode> schema : document.at("/components/schemas").properties()) {
            page.append("\n### ").append(schema.getKey()).append('\n');
            page.append(SchemaMarkdown.definition(schema.getValue()));
        }
        return page.toString();
    }

    /// Returns one row for each condition, followed by the explanations of the parameters.
    private String healthChecks() {
        Map<String, List<DescribedOperation>> bySummary = new LinkedHashMap<>();
        operations.stream()
                .filter(DescribedOperation::isHealthCheck)
                .sorted(Comparator.comparingInt(DescribedOperation::healthCheckRank))
                .forEach(check ->
                        bySummary
                                .computeIfAbsent(
                                        check.json().path("summary").asString(""),
                                        _ -> new ArrayList<>())
                                .add(check));
        StringBuilder text = new StringBuilder();
        Map<String, String> parameters = new TreeMap<>();
        Set<String> notes = new LinkedHashSet<>();
        for (List<DescribedOperation> equivalent : bySummary.values()) {
            JsonNode check = equivalent.getFirst().json();
            List<String> names = new ArrayList<>();
            for (JsonNode parameter : check.path("parameters")) {
                String name = code(parameter.path("name").asString(""));
                names.add(name);
                // A check may add a sentence to the common description of a parameter.
                parameters.merge(
                        name,
                        sentence(parameter.path("description")),
                        (a, b) -> a.length() >= b.length() ? a : b);
            }
            if (check.has("description")) {
                names.add(code("tag_NAME"));
                notes.add(sentence(check.path("description")));
            }
            text.append(
                    row(
                            equivalent.stream()
                                    .map(operation -> code(operation.path()))
                                    .collect(Collectors.joining(", ")),
                            check.path("summary")
                                    .asString("")
                                    .replaceAll("^Checks whether |\\.$", ""),
                            String.join(", ", names),
                            body(check.at("/responses/200"))));
        }
        text.append("\n| query parameter | description |\n|---|---|\n");
        parameters.forEach((name, description) -> text.append(row(name, description)));
        return text.append(row(code("tag_NAME"), String.join(" ", notes))).toString();
    }

    private String section(DescribedOperation endpoint) {
        JsonNode json = endpoint.json();
        StringBuilder text = new StringBuilder("\n### " + endpoint.title() + "\n");
        text.append(
                SchemaMarkdown.paragraph(
                        sentence(json.path(json.has("description") ? "description" : "summary"))
                                + " Authentication: "
                                + authentication(json)
                                + "."));
        if (!json.path("parameters").isEmpty()) {
            text.append(
                    "\n| parameter | in | type | required | description |\n|---|---|---|---|---|\n");
            for (JsonNode parameter : json.path("parameters")) {
                text.append(
                        row(
                                code(parameter.path("name").asString("")),
                                parameter.path("in").asString(""),
                                type(parameter.path("schema")),
                                parameter.path("required").asBoolean(false) ? "yes" : "",
                                sentence(parameter.path("description"))));
            }
        }
        text.append(requestBody(json.path("requestBody")));
        text.append("\n| status | body | description |\n|---|---|---|\n");
        Map<String, JsonNode> responses = new TreeMap<>();
        json.path("responses").forEachEntry(responses::put);
        responses.remove("default");
        responses.forEach((status, response) ->
                text.append(row(status, body(response), outcome(status, response))));
        return text.toString();
    }

    private String requestBody(JsonNode request) {
        if (request.isMissingNode()) {
            return "";
        }
        return SchemaMarkdown.paragraph(
                        "The request body (%s) is %s."
                                .formatted(
                                        body(request),
                                        request.path("required").asBoolean(false)
                                                ? "required"
                                                : "optional"))
                + SchemaMarkdown.fields(resolve(request.at("/content/application~1json/schema")));
    }

    /// Describes a response. Without a comment in the controller, the OpenAPI generator invents a
    /// description from the method's name, which is of no use to a reader.
    private String outcome(String status, JsonNode response) {
        JsonNode description = resolve(response).path("description");
        if (!description.asString("").endsWith(" " + status + " response")) {
            return sentence(description);
        }
        return status.equals("202") ? "The request was accepted." : "The request succeeded.";
    }

    /// Names the content of a request or a response. Commands label plain text as HTML.
    private String body(JsonNode message) {
        Set<String> kinds = new TreeSet<>();
        for (Map.Entry<String, JsonNode> content : resolve(message).path("content").properties()) {
            String mediaType = content.getKey();
            kinds.add(
                    mediaType.endsWith("json")
                            ? type(content.getValue().path("schema"))
                            : mediaType.equals("text/html") ? "text" : code(mediaType));
        }
        return String.join(" or ", kinds);
    }

    /// An alternative without a password and a certificate applies if neither is configured.
    private static String authentication(JsonNode operation) {
        JsonNode alternatives = operation.path("security");
        if (alternatives.isEmpty()) {
            return "none";
        }
        boolean isConditional =
                alternatives
                        .valueStream()
                        .anyMatch(one -> !one.has("password") && !one.has("clientCertificate"));
        boolean needsHeader = alternatives.valueStream().allMatch(one -> one.has("operatorHeader"));
        return (isConditional ? "if configured" : "required")
                + (needsHeader ? "; always the header `Tamada-Operator`" : "");
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? document.at(node.path("$ref").asString("").substring(1)) : node;
    }
}
