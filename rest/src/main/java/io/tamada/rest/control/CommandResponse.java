package io.tamada.rest.control;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The answer to a command.
///
/// @param text the whole body: a sentence, or a JSON document.
/// @param headers beside the usual ones.
public record CommandResponse(
        int status, BodyFormat form, String text, SequencedMap<String, String> headers) {

    /// What the body is.
    public enum BodyFormat {
        /// A sentence, which Patroni calls HTML.
        TEXT("text/html"),
        JSON("application/json");

        private final String contentType;

        BodyFormat(String contentType) {
            this.contentType = contentType;
        }

        public String contentType() {
            return contentType;
        }
    }

    public static CommandResponse ofMessage(int status, String text) {
        return new CommandResponse(status, BodyFormat.TEXT, text, new LinkedHashMap<>());
    }

    public static CommandResponse json(int status, String text) {
        return new CommandResponse(status, BodyFormat.JSON, text, new LinkedHashMap<>());
    }

    public HttpResponse<byte[]> toResponse() {
        MutableHttpResponse<byte[]> response =
                HttpResponse.status(HttpStatus.valueOf(status))
                        .contentType(form.contentType())
                        .body(text.getBytes(StandardCharsets.UTF_8));
        headers.forEach(response::header);
        return response;
    }

    /// For names and reasons from elsewhere: a sentence is served as HTML, as in Patroni.
    static String plain(String text) {
        return text.replaceAll("[<>&\\p{Cntrl}]", "?");
    }

    CommandResponse followedBy(String more) {
        return new CommandResponse(status, form, text + more, headers);
    }
}
