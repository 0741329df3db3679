package io.tamada.features.observability.events;

import io.tamada.config.Secret;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One entry of `tamada.webhooks`, to which events are sent.
///
/// @param url is secret, because a URL such as that of Slack contains a token.
/// @param key the Base64 key for Standard Webhooks signatures; null if requests are not signed.
/// @param kinds the kinds of events that are sent; empty for all.
public record Webhook(
        String name, Secret url, WebhookFormat format, @Nullable Secret key, List<String> kinds)
        implements EventDestination {

    public enum WebhookFormat {
        CLOUDEVENTS,
        SLACK
    }
}
