package io.tamada.features.observability.events;

import io.tamada.config.AgentSettings;
import io.tamada.config.Secret;
import io.tamada.core.cluster.EventKind;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Declares and reads the section `tamada.webhooks` of a node's file.
public final class WebhookSettings {

    private static final int MIN_KEY_BYTES = 24;

    private static final List<String> KNOWN_KINDS =
            Stream.of(EventKind.values()).map(EventKind::label).toList();

    static final SettingType<List<String>> EVENT_KINDS =
            SettingType.checkedList(
                    "event kinds from the list " + KNOWN_KINDS, KNOWN_KINDS::contains);

    private static final SettingDefinition<List<String>> KINDS =
            SettingDefinition.node("tamada.webhooks.*.kinds", EVENT_KINDS)
                    .withDefault(List.of())
                    .describedAs(
                            """
                            Lists the kinds of events that are sent to this
                            [webhook](../how-to/monitoring.md#send-events-by-webhook-or-email). If the list is empty, all events are
                            sent.
                            """);

    private static final SettingDefinition<Webhook.WebhookFormat> FORMAT =
            SettingDefinition.node(
                            "tamada.webhooks.*.format",
                            SettingType.choice(Webhook.WebhookFormat.class))
                    .withDefault(Webhook.WebhookFormat.CLOUDEVENTS)
                    .variable("TAMADA_WEBHOOK_FORMAT")
                    .describedAs("Specifies the format of the request body.");

    private static final SettingDefinition<String> TARGET =
            SettingDefinition.node(
                            "tamada.webhooks.*.url",
                            SettingType.checkedText(
                                    "text",
                                    "a URL such as https://HOST/PATH, without user and password",
                                    WebhookSettings::isUrl))
                    .required()
                    .secret()
                    .variable("TAMADA_WEBHOOK_URL")
                    .describedAs(
                            """
                            Specifies the HTTP or HTTPS URL to which events are sent. It must not
                            contain a user name or a password. The variables define a webhook named
                            `default`.
                            """);

    private static final SettingDefinition<String> SECRET =
            SettingDefinition.node(
                            "tamada.webhooks.*.secret",
                            SettingType.checkedText(
                                    "text",
                                    "24 bytes or more in Base64: whsec_$(openssl rand -base64 24)",
                                    WebhookSettings::isKey))
                    .secret()
                    .variable("TAMADA_WEBHOOK_SECRET")
                    .describedAs(
                            """
                            Specifies the key with which requests are signed according to Standard
                            Webhooks. It consists of at least 24 bytes in Base64, with the optional
                            prefix `whsec_`.
                            """);

    public static final List<SettingDefinition<?>> ALL = List.of(KINDS, FORMAT, TARGET, SECRET);

    private WebhookSettings() {}

    public static List<Webhook> of(AgentSettings settings) {
        return settings.values().entries("tamada.webhooks").entrySet().stream()
                .map(entry -> webhook(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static Webhook webhook(String name, SettingValues values) {
        String secret = values.find(SECRET);
        return new Webhook(
                name,
                new Secret(Objects.requireNonNull(values.find(TARGET))),
                values.get(FORMAT),
                secret == null ? null : new Secret(withoutPrefix(secret)),
                values.get(KINDS));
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

    private static boolean isKey(String secret) {
        try {
            return Base64.getDecoder().decode(withoutPrefix(secret)).length >= MIN_KEY_BYTES;
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    private static String withoutPrefix(String secret) {
        return secret.replaceFirst("^whsec_", "");
    }
}
