package io.tamada.features.databases.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Composes the query of a request.
public final class QueryString {

    private QueryString() {}

    /// Adds a parameter to a path.
    ///
    /// @param value null to leave the path as it is.
    public static String with(String path, String name, @Nullable String value) {
        return value == null
                ? path
                : path
                        + (path.contains("?") ? "&" : "?")
                        + name
                        + "="
                        + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
