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
public record Reply(int status, Form form, String text, SequencedMap<String, String> headers) {

    /// What the body is.
    public enum Form {
        /// A sentence, which Patroni calls HTML.
        SENTENCE("text/html"),
        JSON("application/json");

        private final String contentType;

        Form(String contentType) {
            this.contentType = contentType;
        }

        public String contentType() {
            return contentType;
        }
    }

    public static Reply sentence(int status, String text) {
        return new Reply(status, Form.SENTENCE, text, new LinkedHashMap<>());
    }

    public static Reply json(int status, String text) {
        return new Reply(status, Form.JSON, text, new LinkedHashMap<>());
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

    Reply followedBy(String more) {
        return new Reply(status, form, text + more, headers);
    }
}
