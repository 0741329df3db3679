package io.tamada.cli.locationapi;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Serves `GET /apps/location/NAME` in the format of FluxOS, and `PUT /lie/KIND` to inject a fault.
public final class LocationApi implements AutoCloseable {

    private static final String LOCATIONS = "/apps/location/";
    private static final String LIE = "/lie/";

    /// The platform appends its own API port to a node's address. It is not a port of Tamada.
    private static final String PLATFORM_PORT = ":16127";

    private static final Duration KEPT = Duration.ofMinutes(125);
    private static final Duration LONGER_THAN_ANYBODY_WAITS = Duration.ofSeconds(30);

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int FAILED = 500;

    private final String application;
    private final Supplier<List<String>> hosts;
    private final InstantSource clock;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private volatile ResponseFault lie = ResponseFault.NONE;
    private volatile List<String> remembered = List.of();

    /// @param hosts supplies the current hosts of the instances for each request.
    /// @throws IOException when the address cannot be listened on.
    public LocationApi(
            InetSocketAddress listen,
            String application,
            Supplier<List<String>> hosts,
            InstantSource clock)
            throws IOException {
        this.application = application;
        this.hosts = hosts;
        this.clock = clock;
        server = HttpServer.create(listen, 0);
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /// Injects this fault into all later responses.
    public void setFault(ResponseFault next) {
        remembered = hosts.get();
        lie = next;
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (exchange.getRequestMethod().equals("PUT") && path.startsWith(LIE)) {
                send(exchange, lieNamed(path.substring(LIE.length())), "\n");
            } else if (path.startsWith(LOCATIONS)) {
                locations(exchange, path.substring(LOCATIONS.length()));
            } else {
                send(exchange, NOT_FOUND, "expected " + LOCATIONS + "NAME\n");
            }
        }
    }

    private int lieNamed(String name) {
        try {
            setFault(ResponseFault.valueOf(name.toUpperCase(Locale.ROOT)));
            return OK;
        } catch (IllegalArgumentException unknown) {
            return NOT_FOUND;
        }
    }

    private void locations(HttpExchange exchange, String asked) throws IOException {
        ResponseFault now = lie;
        if (now == ResponseFault.SLOW) {
            try {
                Thread.sleep(LONGER_THAN_ANYBODY_WAITS);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        List<String> present = application.equalsIgnoreCase(asked) ? hosts.get() : List.of();
        switch (now) {
            case HTML -> send(exchange, OK, "<html><body>502 Bad Gateway</body></html>");
            case FAILURE -> send(exchange, FAILED, "{}");
            case ERROR_INSIDE -> send(exchange, OK, errorInside());
            case TORN -> {
                String whole = success(rows(present, application));
                send(exchange, OK, whole.substring(0, whole.length() / 2));
            }
            case WRONG_NAME -> send(exchange, OK, success(rows(present, application + "2")));
            default -> send(exchange, OK, success(rows(distorted(present, now), application)));
        }
    }

    private List<String> distorted(List<String> present, ResponseFault now) {
        return switch (now) {
            case EMPTY -> List.of();
            case PARTIAL -> present.subList(0, Math.max(0, present.size() - 1));
            case STALE -> remembered;
            case DUPLICATES -> {
                List<String> twice = new ArrayList<>(present);
                twice.addAll(present);
                yield twice;
            }
            // These addresses are reserved for documentation (RFC 5737), so no node has them.
            case MOVED ->
                    present.stream()
                            .map(host -> "192.0.2." + (1 + Math.floorMod(host.hashCode(), 250)))
                            .toList();
            case NONE, HTML, FAILURE, ERROR_INSIDE, SLOW, WRONG_NAME, TORN -> present;
        };
    }

    private ArrayNode rows(List<String> present, String name) {
        Instant now = clock.instant();
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        for (String host : present) {
            rows.addObject()
                    .put("name", name)
                    .put("hash", "0".repeat(64))
                    .put("ip", host + PLATFORM_PORT)
                    .put("broadcastedAt", now.toString())
                    .put("expireAt", now.plus(KEPT).toString())
                    .put("osUptime", 1)
                    .put("staticIp", false);
        }
        return rows;
    }

    private String success(ArrayNode rows) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("status", "success");
        body.set("data", rows);
        return body.toString();
    }

    private String errorInside() {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("status", "error");
        body.putObject("data").put("code", FAILED).put("name", "Error").put("message", "no");
        return body.toString();
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
