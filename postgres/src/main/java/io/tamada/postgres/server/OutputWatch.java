package io.tamada.postgres.server;

import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.OutputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the server's output from filling the disk. Without the logging collector, that output is
/// the whole server log.
public final class OutputWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OutputWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final long LIMIT_BYTES = 64L << 20;

    private final Path file;
    private final Thread thread =
            Thread.ofPlatform().name("postgres-output").daemon().unstarted(this::run);

    public OutputWatch(Path file) {
        this.file = file;
    }

    public void start() {
        thread.start();
    }

    private void run() {
        while (true) {
            try {
                OutputFile.limit(file, LIMIT_BYTES);
            } catch (IOException failure) {
                LOG.warn(
                        "The server's output file was truncated without keeping a copy: {}",
                        FileFailure.text(failure));
            }
            try {
                TimeUnit.NANOSECONDS.sleep(INTERVAL.toNanos());
            } catch (InterruptedException closed) {
                return;
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
