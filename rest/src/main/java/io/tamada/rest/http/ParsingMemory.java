package io.tamada.rest.http;

import io.tamada.platform.json.BoundedJson;
import io.tamada.rest.api.Problem;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Limits the memory that the parsed bodies of all requests occupy together. A tree of JSON nodes
/// can be fifty times as large as its text, so the tokens are counted before a controller runs.
final class ParsingMemory {

    static final int MAX_TOKENS = 50_000;

    /// Anybody can call an endpoint that finds its credentials in the body.
    static final int MAX_ANONYMOUS_BYTES = 2048;

    private static final int LIMIT_BYTES = 16 << 20;

    /// These estimates allow for the copies that a controller makes of a text and of its tree.
    private static final int COST_PER_BYTE = 8;

    private static final int COST_PER_TOKEN = 150;

    private static final JsonFactory COUNTING = BoundedJson.factory().build();

    private final Semaphore free = new Semaphore(LIMIT_BYTES);

    /// Runs a request while it has its share of the memory. A request does not wait for its share,
    /// because it would hold its body meanwhile.
    ///
    /// @param charset the character set that the client has named.
    /// @param refusal turns the reason for a refusal into the response.
    <T> T run(
            ByteBuffer body,
            Charset charset,
            boolean isAnonymous,
            Supplier<T> request,
            Function<Problem, T> refusal) {
        int bytes = body.remaining();
        if (isAnonymous && bytes > MAX_ANONYMOUS_BYTES) {
            return refusal.apply(
                    tooLarge("is larger than %d bytes".formatted(MAX_ANONYMOUS_BYTES)));
        } else if (bytes <= BodyMemory.SMALL_BODY_BYTES) {
            return request.get();
        }
        int tokens = countTokens(body, charset);
        if (tokens > MAX_TOKENS) {
            return refusal.apply(
                    tooLarge(
                            "has more than %d JSON names, values and brackets"
                                    .formatted(MAX_TOKENS)));
        }
        int cost = bytes * COST_PER_BYTE + tokens * COST_PER_TOKEN;
        if (!free.tryAcquire(cost)) {
            return refusal.apply(
                    Problem.of(
                            503,
                            "busy",
                            "Other requests with large bodies are in progress. Retry later."));
        }
        try {
            return request.get();
        } finally {
            free.release(cost);
        }
    }

    private static Problem tooLarge(String reason) {
        return Problem.of(413, "request_too_large", "the body " + reason);
    }

    /// Some controllers parse the bytes, and others the decoded text. The two can differ.
    private static int countTokens(ByteBuffer body, Charset charset) {
        Supplier<InputStream> bytes =
                () ->
                        new ByteArrayInputStream(
                                body.array(),
                                body.arrayOffset() + body.position(),
                                body.remaining());
        return Math.max(
                countTokens(() -> COUNTING.createParser(ObjectReadContext.empty(), bytes.get())),
                countTokens(() ->
                        COUNTING.createParser(
                                ObjectReadContext.empty(),
                                new InputStreamReader(bytes.get(), charset))));
    }

    private static int countTokens(Supplier<JsonParser> source) {
        int tokens = 0;
        try (JsonParser parser = source.get()) {
            while (tokens <= MAX_TOKENS && parser.nextToken() != null) {
                tokens++;
            }
        } catch (JacksonException _) {
            // The controller's parser stops at the same error, and reports it.
        }
        return tokens;
    }
}
