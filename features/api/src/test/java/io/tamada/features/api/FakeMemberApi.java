package io.tamada.features.api;

import com.sun.net.httpserver.HttpServer;
import io.tamada.core.member.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The REST API of a member, which records each request and gives all of them the same response.
public final class FakeMemberApi implements AutoCloseable {

    /// @param line the method and the path.
    public record Request(String line, @Nullable String authorization, String body) {}

    public final List<Request> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    /// @param status zero closes the connection without a response.
    public FakeMemberApi(int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        requests.add(
                                new Request(
                                        exchange.getRequestMethod()
                                                + " "
                                                + exchange.getRequestURI(),
                                        exchange.getRequestHeaders().getFirst("Authorization"),
                                        new String(
                                                exchange.getRequestBody().readAllBytes(),
                                                StandardCharsets.UTF_8)));
                        if (status != 0) {
                            exchange.sendResponseHeaders(status, bytes.length);
                            exchange.getResponseBody().write(bytes);
                        }
                    }
                });
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/patroni";
    }

    public Member member(String name) {
        return ClusterScene.standby(name).withApiUrl(url());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
