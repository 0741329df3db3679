package io.tamada.platform.http;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/// Escapes text for URLs. Unlike in the encoding of forms, a space becomes `%20`.
public final class UrlText {
    private UrlText() {}

    public static String component(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    public static String path(String text) {
        return component(text).replace("%2F", "/");
    }
}
