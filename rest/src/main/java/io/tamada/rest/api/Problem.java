package io.tamada.rest.api;

import io.netty.handler.codec.http.HttpResponseStatus;

/// An error response of an endpoint under `/v1`, as defined by RFC 9457.
///
/// @param type always `about:blank`; `code` identifies the problem.
/// @param title the reason phrase of the status.
/// @param status the HTTP status code.
/// @param code a stable identifier in snake case, which clients may compare.
/// @param detail a human-readable message. Its wording may change between releases.
public record Problem(String type, String title, int status, String code, String detail) {

    public static final String MEDIA_TYPE = "application/problem+json";

    public static Problem of(int status, String code, String detail) {
        return new Problem(
                "about:blank",
                HttpResponseStatus.valueOf(status).reasonPhrase(),
                status,
                code,
                detail);
    }
}
