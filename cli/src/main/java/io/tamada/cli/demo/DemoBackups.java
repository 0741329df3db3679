package io.tamada.cli.demo;

import io.tamada.features.backup.report.BackupOverview;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.platform.http.WebClient;
import io.tamada.platform.http.WebRequest;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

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
    private volatile @Nullable BackupOverview latest;

    DemoBackups(List<Integer> restPorts) {
        this.restPorts = List.copyOf(restPorts);
        this.thread = Thread.ofPlatform().name("backup-poll").daemon().unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    boolean isRecoverable() {
        BackupOverview overview = latest;
        return overview != null && overview.recoverable();
    }

    /// Returns the line for the status block.
    String describe() {
        BackupOverview overview = latest;
        if (overview == null || overview.window().isEmpty()) {
            return "  backups: the leader is taking the first backup";
        }
        BackupOverview.RestorablePeriod period = overview.window().getLast();
        ProofResult proof = overview.proof();
        return "  backups: %d   restorable: %s to %s   gaps: %d   test restore: %s"
                .formatted(
                        overview.backups().size(),
                        TIME.format(period.from()),
                        TIME.format(period.to()),
                        overview.gaps().size(),
                        proof == null ? "none yet" : proof.succeeded() ? "passed" : "FAILED");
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
            String url = "http://127.0.0.1:" + port + BackupOverview.PATH + QUERY;
            String body =
                    WebClient.DEFAULT
                            .send(WebRequest.of("GET", url, null), TIMEOUT)
                            .successfulBody();
            BackupOverview overview = ApiJson.MAPPER.readValue(body, BackupOverview.class);
            // A node that was just restarted has not listed the repository yet.
            if (overview.readAt() != null) {
                latest = overview;
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
