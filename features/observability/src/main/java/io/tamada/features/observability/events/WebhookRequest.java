package io.tamada.features.observability.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.config.Webhook;
import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// One event on its way to one receiver: CloudEvents 1.0 or Slack's form, signed by Standard
/// Webhooks.
final class WebhookRequest {

    private static final int TIMEOUT_MILLIS = 5000;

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

    static {
        // By default Java sends no Basic credentials to a proxy that tunnels HTTPS.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }

    private WebhookRequest() {}

    /// @param environment the agent's environment variables, which may select a proxy.
    static WebhookResult send(
            Webhook hook, String scope, ClusterEvent event, Map<String, String> environment) {
        WebhookProxy proxy = null;
        try {
            URL url = URI.create(hook.url().reveal()).toURL();
            proxy = WebhookProxy.select(url, environment);
            if (hasRefusedAddress(url, proxy)) {
                return WebhookResult.unavailable(
                        "its address is link-local or a metadata service's, and is refused");
            }
            return post(open(url, proxy), hook, event.id(), body(hook.format(), scope, event));
        } catch (IOException | GeneralSecurityException | RuntimeException failure) {
            return WebhookResult.unavailable(
                    failure.toString().replace(hook.url().reveal(), "its URL")
                            + (proxy == null
                                    ? ""
                                    : " (through the proxy %s:%d)"
                                            .formatted(proxy.host(), proxy.port())));
        }
    }

    /// In a network that requires a proxy, often only the proxy can resolve external names.
    private static boolean hasRefusedAddress(URL url, @Nullable WebhookProxy proxy)
            throws UnknownHostException {
        try {
            return Stream.of(InetAddress.getAllByName(url.getHost()))
                    .anyMatch(WebhookRequest::isRefused);
        } catch (UnknownHostException unknown) {
            if (proxy == null) {
                throw unknown;
            }
            return false;
        }
    }

    private static HttpURLConnection open(URL url, @Nullable WebhookProxy proxy)
            throws IOException {
        if (proxy == null) {
            return (HttpURLConnection) url.openConnection();
        }
        var address = InetSocketAddress.createUnresolved(proxy.host(), proxy.port());
        var connection =
                (HttpURLConnection) url.openConnection(new Proxy(Proxy.Type.HTTP, address));
        connection.setAuthenticator(new ProxyLogin(proxy));
        return connection;
    }

    /// Gives the credentials to the proxy once, and never to the receiver.
    private static final class ProxyLogin extends Authenticator {
        private final WebhookProxy proxy;
        private boolean used;

        ProxyLogin(WebhookProxy proxy) {
            this.proxy = proxy;
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            if (used || proxy.user().isEmpty() || getRequestorType() != RequestorType.PROXY) {
                return null;
            }
            used = true;
            return new PasswordAuthentication(
                    proxy.user(), proxy.password().reveal().toCharArray());
        }
    }

    static boolean isRefused(InetAddress address) {
        return address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || METADATA.contains(address);
    }

    private static WebhookResult post(
            HttpURLConnection connection, Webhook hook, String id, String body)
            throws IOException, GeneralSecurityException {
        String now = Long.toString(Instant.now().getEpochSecond());
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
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
            return WebhookResult.of(
                    connection.getResponseCode(),
                    connection.getHeaderField("Retry-After"),
                    Instant.now());
        } finally {
            connection.disconnect();
        }
    }

    static String body(Webhook.Format format, String scope, ClusterEvent event) {
        ObjectNode json = EventCodec.JSON.createObjectNode();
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
        json.set("data", EventCodec.write(event));
        return json.toString();
    }
}
