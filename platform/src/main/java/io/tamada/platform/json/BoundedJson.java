package io.tamada.platform.json;

import java.io.Reader;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.databind.json.JsonMapper;

/// Creates the parsers for JSON that another process has written. A tree of JSON nodes takes up to
/// 65 bytes for each token, which is a name, a value or a bracket, so a limit on the length of the
/// text does not bound it.
public final class BoundedJson {

    /// This is enough for a configuration of 500,000 bytes, and for a timeline history that fills
    /// the largest value of etcd.
    public static final int MAX_TOKENS = 120_000;

    private static final JsonFactory STREAMING = factory().build();

    private BoundedJson() {}

    /// Returns a factory that keeps no field names. By default, a factory remembers thousands of
    /// names of any length from one document to the next.
    public static JsonFactoryBuilder factory() {
        return JsonFactory.builderWithJackson2Defaults()
                .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES);
    }

    /// Returns a mapper that rejects a document with more than [#MAX_TOKENS] tokens.
    public static JsonMapper.Builder mapper() {
        var limits = StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build();
        return Json.builder(factory().streamReadConstraints(limits).build());
    }

    /// Returns a parser without a limit on tokens, for a caller that does not keep them all.
    public static JsonParser stream(Reader text) {
        return STREAMING.createParser(ObjectReadContext.empty(), text);
    }

    /// Counts the tokens before the first syntax error, at which every other parser stops too.
    /// A name counts twice, because it also takes an entry in a map.
    ///
    /// @param limit the counting ends as soon as this number is exceeded.
    public static int countTokens(Reader text, int limit) {
        int tokens = 0;
        try (JsonParser parser = stream(text)) {
            while (tokens <= limit && parser.nextToken() != null) {
                tokens += parser.hasToken(JsonToken.PROPERTY_NAME) ? 2 : 1;
            }
        } catch (JacksonException _) {
            // The parser that reads the text reports the error.
        }
        return tokens;
    }
}
