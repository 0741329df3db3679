package io.tamada.demo;

import io.tamada.platform.http.WebClient;
import io.tamada.platform.http.WebRequest;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Polls `GET /v1/backups` on its own thread, and describes the state of the demo's repository.
final class DemoBackups implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Each listing of the repository starts several processes, so an older one is accepted.
    private static final String QUERY = "?max_age=10";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());

    private final List<Integer> restPorts;
    private final Thread thread;
    private volatile JsonNode latest = MissingNode.getInstance();

    DemoBackups(List<Integer> restPorts) {
        this.restPorts = List.copyOf(restPorts);
        this.thread = Thread.ofPlatform().name("backup-poll").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    boolean isRecoverable() {
        return latest.path("recoverable").asBoolean(false);
    }

    /// Returns the line for the status block.
    String describe() {
        JsonNode overview = latest;
        JsonNode window = overview.path("window");
        if (window.isEmpty()) {
            return "  backups: the leader is taking the first backup";
        }
        JsonNode period = window.path(window.size() - 1);
        JsonNode passed = overview.at("/proof/succeeded");
        return "  backups: %d   restorable: %s to %s   gaps: %d   test restore: %s"
                .formatted(
                        overview.path("backups").size(),
                        TIME.format(Instant.parse(period.path("from").asString(""))),
                        TIME.format(Instant.parse(period.path("to").asString(""))),
                        overview.path("gaps").size(),
                        passed.isMissingNode()
                                ? "none yet"
                                : passed.asBoolean(false) ? "passed" : "FAILED");
    }

    private void run() {
        try {
            while (true) {
                for (int port : restPorts) {
                    if (poll(port)) {
                        break;
                    }
                }
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException _) {
            // The demo has ended.
        }
    }

    private boolean poll(int port) {
        try {
            String url = "http://127.0.0.1:" + port + "/v1/backups" + QUERY;
            String body =
                    WebClient.DEFAULT
                            .send(WebRequest.of("GET", url, null), TIMEOUT)
                            .successfulBody();
            JsonNode overview = ApiJson.MAPPER.readTree(body);
            // A node that was just restarted has not listed the repository yet.
            if (overview.hasNonNull("read_at")) {
                latest = overview;
            }
            return true;
        } catch (IOException | JacksonException _) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
