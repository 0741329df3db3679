package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.log.PasswordMask;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Keeps the error with which the agent has exited in its state directory, for `tamada doctor`.
public final class AgentExitRecord implements AutoCloseable {

    /// An agent that fails at every start must not remove the record of the previous attempt.
    private static final Duration RECOVERY_PERIOD = Duration.ofSeconds(30);

    /// A disk that hangs must not prevent the exit.
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

    private static final int HOT_RESTART = 75;
    private static final int MAX_ERROR_LENGTH = 1000;

    /// @param time when the agent has exited, in the format of RFC 3339.
    public record FailedExit(String time, int code, String error) {}

    private final Path file;
    private final LastErrorMemory errors = new LastErrorMemory();
    private final CompletableFuture<FailedExit> failure = new CompletableFuture<>();
    private final Thread writer;

    private AgentExitRecord(Path file) {
        this.file = file;
        this.writer = Thread.ofPlatform().name("exit-record").daemon().unstarted(this::keep);
    }

    /// The thread that runs the agent must call this after the log has been started.
    public static AgentExitRecord start(AgentSettings agent) {
        var record = new AgentExitRecord(fileOf(agent));
        Logger.getLogger("").addHandler(record.errors);
        record.writer.start();
        return record;
    }

    /// Returns null if there is no record that this user can read.
    public static @Nullable FailedExit read(AgentSettings agent) {
        try {
            JsonNode json = ApiJson.parse(Files.readString(fileOf(agent)));
            return json.has("error")
                    ? new FailedExit(
                            json.path("time").asString(""),
                            json.path("code").asInt(0),
                            json.path("error").asString(""))
                    : null;
        } catch (IOException _) {
            return null;
        }
    }

    private static Path fileOf(AgentSettings agent) {
        return InstanceSettings.stateDirectoryOf(agent.postgresql().dataDirectory())
                .resolve("last-exit.json");
    }

    /// Records the exit if it is a failure, and returns the code.
    public int exit(int code) {
        String error = errors.last;
        if (code != 0 && code != HOT_RESTART && error != null) {
            String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
            failure.complete(
                    new FailedExit(time, code, PasswordMask.apply(error, MAX_ERROR_LENGTH)));
            try {
                boolean _ = writer.join(WRITE_TIMEOUT);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        return code;
    }

    private void keep() {
        try {
            try {
                var _ = failure.get(RECOVERY_PERIOD.toSeconds(), TimeUnit.SECONDS);
            } catch (TimeoutException _) {
                boolean _ = file.toFile().delete();
            }
            boolean _ = DurableFiles.replace(file, ApiJson.text(failure.get()) + "\n");
        } catch (IOException | ExecutionException | InterruptedException _) {
            // Either there is no error, or only the log has it.
        }
    }

    @Override
    public void close() {
        Logger.getLogger("").removeHandler(errors);
        writer.interrupt();
    }

    /// The thread that runs the agent logs the reason of its exit as its last error.
    private static final class LastErrorMemory extends Handler {

        private final long thread = Thread.currentThread().threadId();
        private volatile @Nullable String last;

        @Override
        public void publish(LogRecord entry) {
            if (entry.getLongThreadID() == thread
                    && entry.getLevel().intValue() >= Level.SEVERE.intValue()) {
                last = entry.getMessage();
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
