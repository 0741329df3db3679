package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.Await;
import io.tamada.platform.json.Json;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Injects network faults with Toxiproxy. Each node has its own proxy for each etcd member, and a
/// fault is a toxic on it. Unlike a packet filter, Toxiproxy accepts connections during a fault.
final class ToxiproxyFaults implements NetworkFaults {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private record Proxy(String name, String node, int port) {}

    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(REQUEST_TIMEOUT).build();
    private final ToxiproxyServer server;
    private final Map<String, Proxy> proxies = new LinkedHashMap<>();

    private ToxiproxyFaults(ToxiproxyServer server) {
        this.server = server;
    }

    /// A Toxiproxy that is installed but does not work is a failure, and no reason for a fallback.
    ///
    /// @param reasons receives a line if this machine has no Toxiproxy.
    static Optional<NetworkFaults> find(List<String> reasons) {
        Optional<ToxiproxyFaults> found = ToxiproxyServer.start().map(ToxiproxyFaults::new);
        if (found.isEmpty()) {
            reasons.add(
                    System.getProperty("tamada.faults.toxiproxy") != null
                            ? "Toxiproxy is not used, because tamada.faults.toxiproxy is none."
                            : "Toxiproxy is not used, because PATH has no toxiproxy-server, and Docker has no image of it.");
            return Optional.empty();
        }
        found.get().awaitAnswer();
        return Optional.of(found.get());
    }

    private void awaitAnswer() {
        try {
            var _ = Await.until("Toxiproxy", START_TIMEOUT, this::answers, () -> "no answer");
        } catch (AssertionError failure) {
            close();
            throw failure;
        }
    }

    private boolean answers() {
        try {
            return send("GET", "/version", "").statusCode() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public String describe() {
        return "Toxiproxy (" + server.origin() + ")";
    }

    @Override
    public List<String> listenOn() {
        return List.of();
    }

    @Override
    public synchronized String hostFor(String node, int clientPort) {
        Proxy proxy =
                proxies.computeIfAbsent(
                        node + "-" + clientPort,
                        name -> {
                            Proxy made = new Proxy(name, node, FreePorts.next());
                            query(
                                    "POST",
                                    "/proxies",
                                    Map.of(
                                            "name",
                                            name,
                                            "listen",
                                            "127.0.0.1:" + made.port,
                                            "upstream",
                                            "127.0.0.1:" + clientPort,
                                            "enabled",
                                            true));
                            return made;
                        });
        return "127.0.0.1:" + proxy.port;
    }

    @Override
    public synchronized void cut(String node, Direction direction) {
        // A timeout of 0 passes no data and never closes.
        if (direction != Direction.FROM_ETCD) {
            toxic(node, "timeout", "upstream", Map.of("timeout", 0));
        }
        if (direction != Direction.TO_ETCD) {
            toxic(node, "timeout", "downstream", Map.of("timeout", 0));
        }
    }

    @Override
    public synchronized void delay(String node, Duration oneWay) {
        Map<String, Object> length = Map.of("latency", oneWay.toMillis(), "jitter", 0);
        toxic(node, "latency", "upstream", length);
        toxic(node, "latency", "downstream", length);
    }

    private void toxic(String node, String type, String stream, Map<String, Object> attributes) {
        for (Proxy proxy : ofNode(node)) {
            query(
                    "POST",
                    "/proxies/" + proxy.name + "/toxics",
                    Map.of(
                            "name",
                            type + "-" + stream,
                            "type",
                            type,
                            "stream",
                            stream,
                            "toxicity",
                            1.0,
                            "attributes",
                            attributes));
        }
    }

    private List<Proxy> ofNode(String node) {
        List<Proxy> found = new ArrayList<>();
        for (Proxy proxy : proxies.values()) {
            if (proxy.node.equals(node)) {
                found.add(proxy);
            }
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException(node + " has not asked for its way to etcd");
        }
        return found;
    }

    @Override
    public synchronized void heal() {
        query("POST", "/reset", Map.of());
    }

    private void query(String method, String path, Map<String, Object> document) {
        try {
            String body = document.isEmpty() ? "" : Json.MAPPER.writeValueAsString(document);
            HttpResponse<String> answer = send(method, path, body);
            if (answer.statusCode() / 100 != 2) {
                throw new IllegalStateException(
                        "Toxiproxy %s %s: %d %s"
                                .formatted(method, path, answer.statusCode(), answer.body()));
            }
        } catch (IOException e) {
            throw new java.io.UncheckedIOException("Toxiproxy " + method + " " + path, e);
        }
    }

    private HttpResponse<String> send(String method, String path, String body) throws IOException {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + server.controlPort() + path))
                        .timeout(REQUEST_TIMEOUT)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        server.stop().run();
    }
}
