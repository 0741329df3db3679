package io.tamada.chaos.cluster;

import io.tamada.platform.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Asks one agent's REST API, with a deadline that a stopped agent costs in full.
public final class Rest {

    private static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final HttpClient CLIENT =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(DEADLINE)
                    .build();
    private static final Duration COMMAND_DEADLINE = Duration.ofSeconds(60);

    private Rest() {}

    /// @param status 0 when there was no answer.
    public record RestResponse(int status, String body) {

        /// A missing node when the body is no JSON.
        public JsonNode json() {
            try {
                return Json.MAPPER.readTree(body);
            } catch (JacksonException _) {
                return MissingNode.getInstance();
            }
        }
    }

    /// @param path with its first slash.
    public static RestResponse query(int port, String path) {
        return query("127.0.0.1", port, path);
    }

    public static RestResponse query(String host, int port, String path) {
        return send(
                HttpRequest.newBuilder(URI.create("http://" + host + ":" + port + path))
                        .timeout(DEADLINE)
                        .build());
    }

    /// Sends a command, and waits for what comes of it.
    public static RestResponse command(int port, String method, String path, String body) {
        return send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .timeout(COMMAND_DEADLINE)
                        .build());
    }

    private static RestResponse send(HttpRequest request) {
        try {
            HttpResponse<String> answer =
                    CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
            return new RestResponse(answer.statusCode(), answer.body());
        } catch (IOException e) {
            return new RestResponse(0, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new RestResponse(0, e.toString());
        }
    }
}
