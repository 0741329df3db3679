package io.tamada.rest.http;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import io.tamada.rest.document.ErrorDocument;
import org.jspecify.annotations.Nullable;

/// A response whose body is already rendered.
///
/// @param body must not be modified, because requests share it.
/// @param allow the value of the header `Allow`; null for none.
@SuppressWarnings("ArrayRecordComponent") // Copying the bytes of every answer helps nobody.
public record ReadResponse(int status, ContentType type, byte[] body, @Nullable String allow) {

    public enum ContentType {
        JSON("application/json"),
        PROBLEM(Problem.MEDIA_TYPE),
        METRICS("text/plain; version=0.0.4; charset=utf-8");

        private final String header;

        ContentType(String header) {
            this.header = header;
        }

        public String header() {
            return header;
        }
    }

    public static ReadResponse json(int status, byte[] body) {
        return new ReadResponse(status, ContentType.JSON, body, null);
    }

    public static ReadResponse error(int status, String message) {
        return json(status, ApiJson.bytes(ErrorDocument.of(message)));
    }

    public MutableHttpResponse<byte[]> toResponse() {
        MutableHttpResponse<byte[]> response =
                HttpResponse.status(HttpStatus.valueOf(status))
                        .header("content-type", type.header())
                        .body(body);
        return allow == null ? response : response.header("allow", allow);
    }
}
