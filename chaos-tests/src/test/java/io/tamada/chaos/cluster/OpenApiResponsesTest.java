package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.tamada.rest.api.Problem;
import io.tamada.rest.openapi.OpenApiDocument;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/// Checks the responses of real agents against the OpenAPI document that they serve.
@Tag("slow")
class OpenApiResponsesTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private JsonNode document = MissingNode.getInstance();

    @Test
    void theBodiesOfAPrimaryAndAStandbyMatchTheirSchemas() {
        TestCluster cluster =
                CLUSTERS.healthy(
                        ClusterPlan.threeNodes()
                                .withNodes(2)
                                .withEtcdMembers(1)
                                .withDcs("failsafe_mode", "true"));
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        document =
                Await.value(
                        "the OpenAPI document",
                        Duration.ofSeconds(30),
                        () -> {
                            Rest.RestResponse answer = primary.rest(OpenApiDocument.PATH);
                            return answer.status() == 200
                                    ? new Await.Seen.Yes<>(answer.json())
                                    : new Await.Seen.NotYet<>(answer.body());
                        });
        List<String> paths =
                document.path("paths")
                        .propertyStream()
                        .filter(item ->
                                item.getValue()
                                        .at("/get/responses/200/content")
                                        .has("application/json"))
                        .map(Map.Entry::getKey)
                        .toList();
        assertThat(paths)
                .contains("/primary", "/pooler", "/cluster", "/ui/overview", "/v1/features");

        for (TestNode node : cluster.nodes()) {
            // No resource has the name "none", so these paths return problem documents.
            paths.forEach(path -> check(node, "GET", path, path.replaceAll("\\{\\w+}", "none")));
            check(node, "GET", "/events", "/events?after=0");
            check(node, "POST", "/start-check", "/start-check");
        }
    }

    private void check(TestNode node, String method, String path, String uri) {
        Rest.RestResponse answer = Rest.command(node.restPort(), method, uri, "");
        String request = "%s %s on %s: %s".formatted(method, uri, node.name(), answer);
        JsonNode responses =
                document.path("paths")
                        .path(path)
                        .path(method.toLowerCase(Locale.ROOT))
                        .path("responses");
        String status = Integer.toString(answer.status());
        if (answer.status() / 100 == 2) {
            assertThat(responses.has(status)).as(request).isTrue();
        }
        JsonNode content =
                resolve(responses.path(responses.has(status) ? status : "default")).path("content");
        ObjectNode schema =
                (ObjectNode)
                        content.path(
                                        content.has(Problem.MEDIA_TYPE)
                                                ? Problem.MEDIA_TYPE
                                                : "application/json")
                                .path("schema")
                                .deepCopy();
        schema.set("components", document.path("components"));

        assertThat(answer.json().isContainer()).as(request).isTrue();
        assertThat(
                        SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                                .getSchema(schema)
                                .validate(answer.json()))
                .as(request)
                .isEmpty();
        checkFieldsAreDescribed(List.of(schema), answer.json(), request);
    }

    /// The schemas permit unknown fields for the sake of later releases, so validation ignores
    /// them.
    private void checkFieldsAreDescribed(List<JsonNode> schemas, JsonNode value, String request) {
        List<JsonNode> parts = schemas.stream().flatMap(this::parts).toList();
        if (value.isArray()) {
            value.forEach(element ->
                    checkFieldsAreDescribed(children(parts, "/items"), element, request));
        } else if (!children(parts, "/properties").isEmpty()
                && children(parts, "/additionalProperties").isEmpty()) {
            value.forEachEntry((name, field) -> {
                List<JsonNode> described = children(parts, "/properties/" + name);
                assertThat(described)
                        .as("the schema of the field %s in %s", name, request)
                        .isNotEmpty();
                checkFieldsAreDescribed(described, field, request);
            });
        }
    }

    private static List<JsonNode> children(List<JsonNode> schemas, String pointer) {
        return schemas.stream()
                .map(schema -> schema.at(pointer))
                .filter(child -> !child.isMissingNode())
                .toList();
    }

    /// Returns a schema and all schemas of which it is composed.
    private Stream<JsonNode> parts(JsonNode reference) {
        JsonNode schema = resolve(reference);
        return Stream.concat(
                Stream.of(schema),
                Stream.of("allOf", "anyOf", "oneOf")
                        .flatMap(keyword -> schema.path(keyword).valueStream())
                        .flatMap(this::parts));
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? document.at(node.path("$ref").asString("").substring(1)) : node;
    }
}
