package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.Secret;
import io.tamada.core.cluster.EventKind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Deliveries over HTTP to a socket that plays the receiver or the proxy.
@Timeout(60)
class WebhookDeliveriesTest {

    private static final ClusterEvent EVENT = ClusterEvent.of(EventKind.COMMAND, "a", "text");

    private final ServerSocket server;
    private final String address;

    WebhookDeliveriesTest() throws IOException {
        server = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
        server.setSoTimeout(30_000);
        address = "127.0.0.1:" + server.getLocalPort();
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    private static Webhook hook(String url) {
        return new Webhook("pager", new Secret(url), Webhook.WebhookFormat.SLACK, null, List.of());
    }

    /// Answers one request, and returns its request line and headers.
    private List<String> answer(String statusAndHeaders) throws IOException {
        try (Socket client = server.accept()) {
            var in =
                    new BufferedReader(
                            new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            for (String line : head) {
                if (line.startsWith("Content-Length: ")) {
                    long _ = in.skip(Long.parseLong(line.substring(16)));
                }
            }
            client.getOutputStream()
                    .write(
                            "HTTP/1.1 %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                                    .formatted(statusAndHeaders)
                                    .getBytes(StandardCharsets.UTF_8));
            return head;
        }
    }

    private static CompletableFuture<WebhookResult> send(
            String url, Map<String, String> variables) {
        return CompletableFuture.supplyAsync(
                () -> WebhookRequest.send(hook(url), "shop", EVENT, variables));
    }

    @Test
    void retryAfterIsReadFromTheResponse() throws IOException {
        var result = send("http://" + address + "/", Map.of());
        answer("429 Too Many Requests\r\nRetry-After: 42");
        assertThat(result.join().retryAfter()).isEqualTo(Duration.ofSeconds(42));
    }

    @Test
    void anHttpWebhookGoesThroughHttpProxy() throws IOException {
        var result = send("http://" + address + "/hook", Map.of("http_proxy", address));
        assertThat(answer("204 No Content")).contains("POST http://" + address + "/hook HTTP/1.1");
        assertThat(result.join().kind()).isEqualTo(WebhookResult.DeliveryStatus.DELIVERED);
    }

    @Test
    void anHttpsWebhookIsTunneledWithTheLoginAndARefusedTunnelDropsNothing() throws IOException {
        var result =
                send(
                        "https://" + address + "/private",
                        Map.of("https_proxy", "http://me:hidden@" + address));

        assertThat(answer("400 Bad Request"))
                .contains("CONNECT " + address + " HTTP/1.1")
                .anyMatch("Proxy-Authorization: Basic bWU6aGlkZGVu"::equalsIgnoreCase);
        assertThat(result.join().kind()).isEqualTo(WebhookResult.DeliveryStatus.UNAVAILABLE);
        assertThat(result.join().detail()).contains("proxy").doesNotContain("hidden", "private");
    }

    @Test
    void aReloadEnablesAWebhookAfterStatus410() throws Exception {
        DroppedEvents dropped = new DroppedEvents();
        Semaphore attempts = new Semaphore(0);
        WebhookDeliveries deliveries =
                new WebhookDeliveries(
                        dropped,
                        (hook, event) ->
                                WebhookRequest.send((Webhook) hook, "shop", event, Map.of()),
                        task -> Thread.ofPlatform().daemon().start(task),
                        attempts::release);
        List<EventDestination> hooks = List.of(hook("http://" + address + "/"));
        EventLog log = EventLog.EMPTY.knowing(hooks).plus(List.of(EVENT), Instant.EPOCH);

        deliveries.offer(hooks, log);
        answer("410 Gone");
        attempts.acquire();
        log = log.plus(List.of(EVENT), Instant.EPOCH);
        deliveries.offer(hooks, log);
        assertThat(dropped.undelivered("pager", DroppedEvents.DropReason.GONE)).isEqualTo(2);

        log = log.plus(List.of(EVENT), Instant.EPOCH);
        deliveries.offer(List.of(hook("http://" + address + "/")), log);
        assertThat(answer("200 OK")).contains("webhook-id: " + log.events().getLast().id());
        attempts.acquire();
        assertThat(deliveries.recordProgress(log).delivered()).containsEntry("pager", 3L);
    }
}
