package io.tamada.agent.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.agent.settings.Webhook;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// One event on its way to one receiver: CloudEvents 1.0 or Slack's form, signed by Standard
/// Webhooks.
final class WebhookRequest {

    private static final int PATIENCE_MILLIS = 5000;

    /// Of clouds whose metadata service has no link-local address.
    private static final List<InetAddress> METADATA =
            Stream.of(
                            "fd00:ec2::254",
                            "fd20:ce::254",
                            "100.100.100.200",
                            "168.63.129.16",
                            "192.0.0.192")
                    .map(InetAddress::ofLiteral)
                    .toList();

    private WebhookRequest() {}

    /// @return why it has failed, without the URL; null when the receiver has it.
    static @Nullable String send(Webhook hook, String scope, ClusterEvent event) {
        try {
            URL url = URI.create(hook.url().reveal()).toURL();
            if (Stream.of(InetAddress.getAllByName(url.getHost()))
                    .anyMatch(WebhookRequest::isRefused)) {
                return "its address is link-local or a metadata service's, and is refused";
            }
            int status =
                    post(
                            (HttpURLConnection) url.openConnection(),
                            hook,
                            event.id(),
                            body(hook.format(), scope, event));
            return status / 100 == 2 ? null : "it answers " + status;
        } catch (IOException | GeneralSecurityException | RuntimeException failure) {
            return failure.toString().replace(hook.url().reveal(), "its URL");
        }
    }

    static boolean isRefused(InetAddress address) {
        return address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || METADATA.contains(address);
    }

    private static int post(HttpURLConnection connection, Webhook hook, String id, String body)
            throws IOException, GeneralSecurityException {
        String now = Long.toString(Instant.now().getEpochSecond());
        connection.setConnectTimeout(PATIENCE_MILLIS);
        connection.setReadTimeout(PATIENCE_MILLIS);
        connection.setInstanceFollowRedirects(false);
        connection.setDoOutput(true);
        connection.setRequestProperty(
                "Content-Type",
                hook.format() == Webhook.Format.SLACK
                        ? "application/json"
                        : "application/cloudevents+json");
        connection.setRequestProperty("webhook-id", id);
        connection.setRequestProperty("webhook-timestamp", now);
        if (hook.key() != null) {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(
                    new SecretKeySpec(
                            Base64.getDecoder().decode(hook.key().reveal()), "HmacSHA256"));
            byte[] signature =
                    mac.doFinal((id + "." + now + "." + body).getBytes(StandardCharsets.UTF_8));
            connection.setRequestProperty(
                    "webhook-signature", "v1," + Base64.getEncoder().encodeToString(signature));
        }
        try {
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    static String body(Webhook.Format format, String scope, ClusterEvent event) {
        ObjectNode json = EventLog.JSON.createObjectNode();
        if (format == Webhook.Format.SLACK) {
            String text = "%s, %s: %s".formatted(scope, event.kind(), event.sentence());
            return json.put(
                            "text",
                            text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"))
                    .put("mrkdwn", false)
                    .toString();
        }
        json.put("specversion", "1.0")
                .put("id", event.id())
                .put("source", "/clusters/" + URLEncoder.encode(scope, StandardCharsets.UTF_8))
                .put("type", "io.tamada." + event.kind())
                .put("time", event.time())
                .put("datacontenttype", "application/json");
        if (!event.member().isEmpty()) {
            json.put("subject", event.member());
        }
        json.set("data", EventLog.JSON.valueToTree(event));
        return json.toString();
    }
}
