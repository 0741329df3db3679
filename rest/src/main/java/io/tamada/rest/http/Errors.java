package io.tamada.rest.http;

import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Problem;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// Builds error responses. An error under `/v1` is a problem document. Elsewhere it keeps the form
/// that was released before `/v1`.
final class Errors {

    private static final List<String> READ_METHODS = List.of("GET", "HEAD", "OPTIONS");
    private static final List<String> METHOD_ORDER =
            List.of("GET", "HEAD", "OPTIONS", "POST", "PATCH", "PUT", "DELETE");

    static final Problem INTERNAL = Problem.of(500, "internal_error", "Internal Server Error");

    private Errors() {}

    /// @param uri a path, which may be followed by a query.
    static boolean isVersioned(String uri) {
        return uri.equals("/v1") || uri.startsWith("/v1/") || uri.startsWith("/v1?");
    }

    static ReadResponse of(String uri, Problem problem) {
        return isVersioned(uri)
                ? new ReadResponse(
                        problem.status(),
                        ReadResponse.ContentType.PROBLEM,
                        ApiJson.bytes(problem),
                        null)
                : ReadResponse.error(problem.status(), problem.detail());
    }

    static ReadResponse notFound(String path) {
        return of(path, Problem.of(404, "not_found", "there is no endpoint at " + path));
    }

    /// @param declared the methods of the path. `GET` implies `HEAD` and `OPTIONS`.
    static ReadResponse notAllowed(String path, String method, Collection<String> declared) {
        String allowed =
                METHOD_ORDER.stream()
                        .filter(name ->
                                declared.contains(READ_METHODS.contains(name) ? "GET" : name))
                        .collect(Collectors.joining(", "));
        ReadResponse error =
                of(
                        path,
                        Problem.of(
                                405,
                                "method_not_allowed",
                                method + " is not allowed here; allowed: " + allowed));
        return new ReadResponse(error.status(), error.type(), error.body(), allowed);
    }
}
