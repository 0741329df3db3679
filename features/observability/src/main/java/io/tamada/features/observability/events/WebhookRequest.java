package io.tamada.features.observability.events;

import io.tamada.platform.http.WebClient;
import io.tamada.platform.http.WebRequest;
import io.tamada.platform.http.WebResponse;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Sends one event to one receiver, in the format of CloudEvents 1.0 or of Slack. The signature
/// follows the Standard Webhooks specification.
final class WebhookRequest {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// The addresses of cloud metadata services that are not link-local.
    private static final List<InetAddress> METADATA =
            Stream.of(
                            "fd00:ec2::254",
                            "fd20:ce::254",
                            "100.100.100.200",
                            "168.63.129.16",
                            "192.0.0.192")
                    .map(InetAddress::ofLiteral)
                    .toList();

    static final String REFUSED_ADDRESS =
            "the receiver's address is refused because it is link-local, multicast or that of a cloud metadata service";

    private WebhookRequest() {}

    /// @param environment the agent's environment variables, which may select a proxy.
    static WebhookResult send(
            Webhook hook, String scope, ClusterEvent event, Map<String, String> environment) {
        WebhookProxy proxy = null;
        try {
            URL url = URI.create(hook.url().reveal()).toURL();
            proxy = WebhookProxy.select(url, environment);
            if (hasRefusedAddress(url, proxy)) {
                return WebhookResult.unavailable(REFUSED_ADDRESS);
            }
            return post(client(proxy), hook, event.id(), body(hook.format(), scope, event));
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

    private static WebClient client(@Nullable WebhookProxy proxy) {
        return WebClient.DEFAULT
                .with()
                .connectTimeout(CONNECT_TIMEOUT)
                .bodyLimitBytes(WebClient.IGNORE_BODY)
                .proxy(proxy == null ? null : proxy.toWebProxy())
                .build();
    }

    static boolean isRefused(InetAddress address) {
        return address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || METADATA.contains(address);
    }

    private static WebhookResult post(WebClient client, Webhook hook, String id, String body)
            throws IOException, GeneralSecurityException {
        String now = Long.toString(Instant.now().getEpochSecond());
        String contentType =
                hook.format() == Webhook.WebhookFormat.SLACK
                        ? "application/json"
                        : "application/cloudevents+json";
        WebRequest request =
                WebRequest.of("POST", hook.url().reveal(), body)
                        .withHeader("Content-Type", contentType)
                        .withHeader("User-Agent", "Tamada")
                        .withHeader("webhook-id", id)
                        .withHeader("webhook-timestamp", now);
        if (hook.key() != null) {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(
                    new SecretKeySpec(
                            Base64.getDecoder().decode(hook.key().reveal()), "HmacSHA256"));
            byte[] signature =
                    mac.doFinal((id + "." + now + "." + body).getBytes(StandardCharsets.UTF_8));
            request =
                    request.withHeader(
                            "webhook-signature",
                            "v1," + Base64.getEncoder().encodeToString(signature));
        }
        WebResponse response = client.send(request, TIMEOUT);
        return WebhookResult.of(
                response.status(), response.headers().get("retry-after"), Instant.now());
    }

    static String body(Webhook.WebhookFormat format, String scope, ClusterEvent event) {
        ObjectNode json = ApiJson.MAPPER.createObjectNode();
        if (format == Webhook.WebhookFormat.SLACK) {
            String text = "%s, %s: %s".formatted(scope, event.kind(), event.message());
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
        json.set("data", ApiJson.MAPPER.valueToTree(event));
        return json.toString();
    }
}
