package io.tamada.rest.document;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;

/// Writes the status document with the same result as `ApiJson`. The first health check would
/// otherwise wait about 0.1 s for Jackson to load its bean serializers. Of Jackson's annotations,
/// only [JsonInclude] is supported, which keeps a null field.
final class RecordWriter {

    private static final JsonFactory FACTORY = JsonFactory.builderWithJackson2Defaults().build();

    private record JsonField(String name, Method accessor) {}

    private static final Map<Class<?>, List<JsonField>> FIELDS = new ConcurrentHashMap<>();

    private RecordWriter() {}

    static byte[] bytes(Record document) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            write(json, document);
        } catch (ReflectiveOperationException | JacksonException e) {
            throw new IllegalArgumentException(
                    "cannot write " + document.getClass() + " as JSON", e);
        }
        return bytes.toByteArray();
    }

    private static void write(JsonGenerator json, @Nullable Object value)
            throws ReflectiveOperationException {
        if (value instanceof Record record) {
            json.writeStartObject();
            for (JsonField field :
                    FIELDS.computeIfAbsent(record.getClass(), RecordWriter::fields)) {
                Object component = field.accessor().invoke(record);
                if (component != null || field.accessor().isAnnotationPresent(JsonInclude.class)) {
                    json.writeName(field.name());
                    write(json, component);
                }
            }
            json.writeEndObject();
        } else if (value instanceof Map<?, ?> map) {
            json.writeStartObject();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                json.writeName(String.valueOf(entry.getKey()));
                write(json, entry.getValue());
            }
            json.writeEndObject();
        } else if (value instanceof List<?> list) {
            json.writeStartArray();
            for (Object element : list) {
                write(json, element);
            }
            json.writeEndArray();
        } else if (value instanceof JsonNode tree) {
            json.writeRawValue(tree.toString());
        } else if (value instanceof String text) {
            json.writeString(text);
        } else if (value instanceof Double number) {
            json.writeNumber(number);
        } else if (value == null || value instanceof Number || value instanceof Boolean) {
            json.writeRawValue(String.valueOf(value));
        } else {
            throw new IllegalArgumentException("cannot write " + value.getClass() + " as JSON");
        }
    }

    private static List<JsonField> fields(Class<?> type) {
        List<JsonField> fields = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            String name = component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
            fields.add(new JsonField(name, component.getAccessor()));
        }
        return fields;
    }
}
