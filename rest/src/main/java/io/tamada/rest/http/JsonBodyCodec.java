package io.tamada.rest.http;

import io.micronaut.context.annotation.Replaces;
import io.micronaut.core.type.Argument;
import io.micronaut.core.type.Headers;
import io.micronaut.core.type.MutableHeaders;
import io.micronaut.http.HttpHeaders;
import io.micronaut.http.MediaType;
import io.micronaut.http.annotation.Consumes;
import io.micronaut.http.annotation.Produces;
import io.micronaut.http.body.MessageBodyHandler;
import io.micronaut.json.body.JsonMessageHandler;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/// Reads and writes the records of controllers with [ApiJson], so that the agent needs no second
/// JSON library.
///
/// A component of a request record is required unless it is `@Nullable` or a `boolean`, and an
/// unknown field is an error. Messages name fields but never quote values, which may be passwords.
@Singleton
@Replaces(JsonMessageHandler.class)
@Produces(MediaType.APPLICATION_JSON)
@Consumes(MediaType.APPLICATION_JSON)
final class JsonBodyCodec<T> implements MessageBodyHandler<T> {

    private static final int MAX_NAME_LENGTH = 100;

    @Override
    public boolean isReadable(Argument<T> type, @Nullable MediaType mediaType) {
        return type.getType().isRecord();
    }

    @Override
    public T read(
            Argument<T> type, @Nullable MediaType mediaType, Headers headers, InputStream body) {
        JsonNode json = parse(body);
        if (!json.isObject()) {
            throw ProblemException.invalidRequest("The body must be a JSON object.");
        }
        requireFields(ApiJson.MAPPER.constructType(type.getType()), json, "");
        try {
            return ApiJson.MAPPER
                    .reader()
                    .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .treeToValue(json, type.getType());
        } catch (JacksonException e) {
            throw rejection(e);
        }
    }

    @Override
    public boolean isWriteable(Argument<T> type, @Nullable MediaType mediaType) {
        Class<T> raw = type.getType();
        return raw.isRecord()
                || Collection.class.isAssignableFrom(raw)
                || Map.class.isAssignableFrom(raw)
                || JsonNode.class.isAssignableFrom(raw);
    }

    @Override
    public void writeTo(
            Argument<T> type,
            MediaType mediaType,
            T value,
            MutableHeaders headers,
            OutputStream body) {
        headers.setIfMissing(HttpHeaders.CONTENT_TYPE, mediaType);
        try {
            body.write(ApiJson.bytes(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode parse(InputStream body) {
        try {
            return ApiJson.MAPPER.readTree(body);
        } catch (IllegalArgumentException | JacksonException e) {
            String position =
                    e instanceof JacksonException syntax && syntax.getLocation() != null
                            ? " (line %d, column %d)"
                                    .formatted(
                                            syntax.getLocation().getLineNr(),
                                            syntax.getLocation().getColumnNr())
                            : "";
            throw new ProblemException(
                    400,
                    "malformed_json",
                    "The body is not a valid JSON document of at most %d levels%s."
                            .formatted(ApiJson.MAX_DEPTH, position));
        }
    }

    private static void requireFields(JavaType type, JsonNode json, String prefix) {
        if (type.isContainerType()) {
            json.forEach(element -> requireValue(type.getContentType(), element, prefix + "*"));
        } else if (type.isRecordType() && json.isObject()) {
            for (BeanPropertyDefinition field : properties(type)) {
                if (json.hasNonNull(field.getName()) || isRequired(type, field)) {
                    requireValue(
                            field.getPrimaryType(),
                            json.path(field.getName()),
                            prefix + field.getName());
                }
            }
        }
    }

    private static List<BeanPropertyDefinition> properties(JavaType type) {
        var classes = ApiJson.MAPPER.deserializationConfig().classIntrospectorInstance();
        return classes.introspectForDeserialization(type, classes.introspectClassAnnotations(type))
                .findProperties();
    }

    private static void requireValue(JavaType type, JsonNode value, String name) {
        if (value.isMissingNode() || value.isNull()) {
            throw ProblemException.invalidRequest("The field " + name + " is required.");
        }
        requireFields(type, value, name + ".");
    }

    private static boolean isRequired(JavaType owner, BeanPropertyDefinition field) {
        for (RecordComponent component : owner.getRawClass().getRecordComponents()) {
            if (component.getName().equals(field.getInternalName())) {
                return component.getType() != boolean.class
                        && !component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            }
        }
        return false;
    }

    private static ProblemException rejection(JacksonException failure) {
        if (failure.getCause() instanceof ProblemException ofConstructor) {
            return ofConstructor;
        }
        String field = failure instanceof DatabindException mapping ? fieldOf(mapping) : "";
        if (failure instanceof UnrecognizedPropertyException unknown) {
            return ProblemException.invalidRequest(
                    "The field %s is unknown. The known fields are %s."
                            .formatted(
                                    field,
                                    unknown.getKnownPropertyIds().stream()
                                            .map(Object::toString)
                                            .sorted()
                                            .toList()));
        }
        return ProblemException.invalidRequest(
                field.isEmpty()
                        ? "The body has an invalid value."
                        : "The field " + field + " has an invalid type or value.");
    }

    private static String fieldOf(DatabindException failure) {
        String path =
                failure.getPath().stream()
                        .map(step ->
                                Objects.requireNonNullElse(
                                        step.getPropertyName(), Integer.toString(step.getIndex())))
                        .collect(Collectors.joining("."));
        return path.substring(0, Math.min(path.length(), MAX_NAME_LENGTH));
    }
}
