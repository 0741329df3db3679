package io.tamada.config;

import io.tamada.core.cluster.EventKind;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One entry of `tamada.webhooks`, to which events are sent.
///
/// @param url is secret, because a URL such as that of Slack contains a token.
/// @param key the Base64 key for Standard Webhooks signatures; null if requests are not signed.
/// @param kinds the kinds of events that are sent; empty for all.
public record Webhook(
        String name, Secret url, WebhookFormat format, @Nullable Secret key, List<String> kinds) {

    public enum WebhookFormat {
        CLOUDEVENTS,
        SLACK
    }

    private static final int MIN_KEY_BYTES = 24;

    static List<Webhook> read(Section all) {
        List<Webhook> hooks = new ArrayList<>();
        for (String name : all.names()) {
            Section one = all.section(name);
            List<String> known = Stream.of(EventKind.values()).map(EventKind::label).toList();
            List<String> kinds = one.texts(TamadaSchema.WEBHOOK_KINDS);
            if (!known.containsAll(kinds)) {
                one.wrongBelow(
                        TamadaSchema.WEBHOOK_KINDS.name(), "event kinds from the list " + known);
            }
            WebhookFormat format = one.get(TamadaSchema.WEBHOOK_FORMAT);
            hooks.add(new Webhook(name, url(one), format, key(one), kinds));
            one.warnAboutTheRest();
        }
        return List.copyOf(hooks);
    }

    private static Secret url(Section section) {
        Secret url = section.secret(TamadaSchema.WEBHOOK_URL);
        if (url == null) {
            section.missing(TamadaSchema.WEBHOOK_URL, "the URL to which events are sent");
            return new Secret("");
        }
        if (!isUrl(url.reveal())) {
            refuse(
                    section,
                    TamadaSchema.WEBHOOK_URL.name(),
                    "a URL such as https://HOST/PATH, without user and password");
        }
        return url;
    }

    private static boolean isUrl(String text) {
        try {
            URL url = new URI(text).toURL();
            return url.getProtocol().matches("https?")
                    && !url.getHost().isEmpty()
                    && url.getUserInfo() == null;
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException malformed) {
            return false;
        }
    }

    private static @Nullable Secret key(Section section) {
        Secret secret = section.secret(TamadaSchema.WEBHOOK_SECRET);
        if (secret == null) {
            return null;
        }
        String key = secret.reveal().replaceFirst("^whsec_", "");
        try {
            if (Base64.getDecoder().decode(key).length >= MIN_KEY_BYTES) {
                return new Secret(key);
            }
        } catch (IllegalArgumentException noBase64) {
            // It is refused like one that is too short.
        }
        refuse(
                section,
                TamadaSchema.WEBHOOK_SECRET.name(),
                "24 bytes or more in Base64: whsec_$(openssl rand -base64 24)");
        return null;
    }

    private static void refuse(Section section, String name, String expected) {
        Origin origin = Objects.requireNonNull(section.value(name)).origin();
        section.problems().error(origin, section.key(name), "an invalid value", expected);
    }
}
