package io.tamada.platform.json;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The origin of every JSON mapper. The stored formats and the REST API depend on the defaults of
/// Jackson 2, such as the order of fields and the names of enum constants, so all mappers use them.
public final class Json {

    public static final JsonMapper MAPPER = builder().build();

    private Json() {}

    public static JsonMapper.Builder builder() {
        return builder(JsonFactory.builderWithJackson2Defaults().build());
    }

    public static JsonMapper.Builder builder(JsonFactory factory) {
        return JsonMapper.builder(factory).configureForJackson2();
    }

    /// @throws IOException if the text is not JSON.
    public static JsonNode tree(String text) throws IOException {
        return checked(() -> MAPPER.readTree(text));
    }

    /// Returns the elements of an array as text; empty if the node is missing.
    public static List<String> texts(JsonNode array) {
        return array.valueStream().map(text -> text.asString("")).toList();
    }

    /// Runs a call of Jackson for a caller that handles malformed JSON like an unreadable file.
    public static <T> T checked(Supplier<T> call) throws IOException {
        try {
            return call.get();
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
