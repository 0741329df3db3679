package io.tamada.platform.http;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An HTTP request. The client adds `Host`, `Connection` and `Content-Length`.
///
/// @param url an `http` or `https` URL. A user name or a fragment in it is ignored.
/// @param body null if the request has no body.
public record WebRequest(
        String method, String url, Map<String, String> headers, @Nullable String body) {

    /// Creates a request without headers.
    public static WebRequest of(String method, String url, @Nullable String body) {
        return new WebRequest(method, url, Map.of(), body);
    }

    /// Adds a header, unless its value is null. Characters other than printable ASCII are replaced,
    /// so that a value cannot end the header.
    public WebRequest withHeader(String name, @Nullable String value) {
        if (value == null) {
            return this;
        }
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.put(name, value.strip().replaceAll("[^ -~]", "?"));
        return new WebRequest(method, url, Collections.unmodifiableMap(all), body);
    }

    /// Omits the URL, the headers and the body, all of which can contain secrets.
    @Override
    public String toString() {
        return "WebRequest[" + method + "]";
    }
}
