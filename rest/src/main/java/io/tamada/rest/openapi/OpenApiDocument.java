package io.tamada.rest.openapi;

import io.tamada.platform.json.Json;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Joins the descriptions that micronaut-openapi has generated for the modules on the class path,
/// and adds what the generator cannot see: health checks, access rules and the common errors.
public final class OpenApiDocument {

    public static final String PATH = "/v1/openapi.json";

    /// Every module with controllers has a resource of this name; see `.mvn/openapi.properties`.
    private static final String MODULE_RESOURCE = "META-INF/swagger/tamada.json";

    private static final String BASE_RESOURCE = "openapi-base.json";

    private OpenApiDocument() {}

    /// Writes the document to the given file, for `dashboard/build`.
    public static void main(String[] args) throws IOException {
        Files.write(Path.of(args[0]), ApiJson.bytes(read("development")));
    }

    /// @param version the version of Tamada.
    public static ObjectNode read(String version) throws IOException {
        ClassLoader loader = OpenApiDocument.class.getClassLoader();
        ObjectNode document = load(Objects.requireNonNull(loader.getResource(BASE_RESOURCE)));
        document.withObjectProperty("info").put("version", version);
        ObjectNode paths = document.withObjectProperty("paths");
        ObjectNode schemas = document.withObject("/components/schemas");
        for (URL resource : Collections.list(loader.getResources(MODULE_RESOURCE))) {
            ObjectNode module = load(resource);
            module.withObjectProperty("paths")
                    .forEachEntry((path, item) ->
                            paths.withObjectProperty(path).setAll((ObjectNode) item));
            module.at("/components/schemas")
                    .forEachEntry((name, schema) -> addSchema(schemas, name, schema));
        }
        SecurityRequirements.addTo(paths, loader);
        HealthOperations.addTo(paths);
        paths.forEachEntry((path, item) ->
                item.forEach(
                        operation -> addErrors(path, operation.withObjectProperty("responses"))));
        paths.findValues("schema").forEach(SchemaConventions::apply);
        schemas.forEach(SchemaConventions::apply);
        sort(paths);
        sort(schemas);
        return document;
    }

    private static ObjectNode load(URL resource) throws IOException {
        try (InputStream in = resource.openStream()) {
            return (ObjectNode) Json.checked(() -> ApiJson.MAPPER.readTree(in));
        }
    }

    /// Several modules may use one record. Only the module that has its source sees its comments,
    /// so the longest version of the schema is kept.
    private static void addSchema(ObjectNode schemas, String name, JsonNode schema) {
        if (schema.toString().length() > schemas.path(name).toString().length()) {
            schemas.set(name, schema);
        }
    }

    /// Under `/v1`, every error is a problem document. Elsewhere, a declared response that has no
    /// typed body is the plain-text message of a command.
    private static void addErrors(String path, ObjectNode responses) {
        boolean versioned = path.startsWith("/v1/");
        responses.forEachEntry((status, response) -> {
            boolean untyped =
                    !response.has("content")
                            || response.at("/content/application~1json/schema/format")
                                    .asString("")
                                    .equals("binary");
            if (untyped && !versioned) {
                response.withObjectProperty("content")
                        .removeAll()
                        .putObject("text/html")
                        .putObject("schema")
                        .put("type", "string");
            } else if (untyped && status.matches("[45]..")) {
                response.withObjectProperty("content")
                        .removeAll()
                        .putObject(Problem.MEDIA_TYPE)
                        .putObject("schema")
                        .put("$ref", "#/components/schemas/Problem");
            }
        });
        responses
                .putObject("default")
                .put("$ref", "#/components/responses/" + (versioned ? "Problem" : "Error"));
    }

    private static void sort(ObjectNode object) {
        Map<String, JsonNode> sorted = new TreeMap<>();
        object.forEachEntry(sorted::put);
        object.removeAll().setAll(sorted);
    }
}
