package io.tamada.rest.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.tamada.platform.http.UrlText;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The target of a request: a decoded path and decoded query parameters. The first of several
/// parameters of one name counts, and one without a value is as good as absent (Patroni reads
/// them in the same way).
///
/// @param names the names of all parameters, including those without a value.
public record RequestTarget(String path, SequencedMap<String, String> query, Set<String> names) {

    /// More parameters than this are not looked at.
    private static final int PARAMETER_LIMIT = 64;

    public RequestTarget {
        query = Collections.unmodifiableSequencedMap(query);
    }

    /// Reads a request target in origin or absolute form; null when an escape in it is broken.
    public static @Nullable RequestTarget parse(String uri) {
        QueryStringDecoder parts =
                new QueryStringDecoder(
                        uri.startsWith("/") ? uri : withoutAuthority(uri),
                        StandardCharsets.UTF_8,
                        true,
                        PARAMETER_LIMIT,
                        true);
        try {
            SequencedMap<String, String> query = new LinkedHashMap<>();
            parts.parameters()
                    .forEach((name, values) ->
                            values.stream()
                                    .filter(value -> !value.isEmpty())
                                    .findFirst()
                                    .ifPresent(value -> query.put(name, value)));
            return new RequestTarget(parts.path(), query, Set.copyOf(parts.parameters().keySet()));
        } catch (IllegalArgumentException brokenEscape) {
            return null;
        }
    }

    /// The path without its optional trailing slash.
    String endpoint() {
        return path.length() > 2 && path.endsWith("/")
                ? path.substring(0, path.length() - 1)
                : path;
    }

    /// Whether a controller could have this path.
    boolean isRoutable() {
        return path.startsWith("/") && !path.contains("//");
    }

    String encodedEndpoint() {
        return UrlText.component(endpoint()).replace("%2F", "/");
    }

    /// This target as a valid URI with one value for each parameter. Clients may send characters
    /// without an escape that Micronaut would reject.
    String canonical() {
        return names.isEmpty()
                ? encodedEndpoint()
                : names.stream()
                        .map(name ->
                                UrlText.component(name)
                                        + "="
                                        + UrlText.component(query.getOrDefault(name, "")))
                        .collect(Collectors.joining("&", encodedEndpoint() + "?", ""));
    }

    private static String withoutAuthority(String uri) {
        int scheme = uri.indexOf("://");
        int path = scheme < 0 ? -1 : uri.indexOf('/', scheme + 3);
        return path < 0 ? "/" : uri.substring(path);
    }
}
