package io.tamada.chaos.bench;

import io.tamada.chaos.cluster.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/// Keeps every processor busy at ordinary priority. It steps back while other programs do that.
final class FullLoad implements AutoCloseable {

    private static final Duration SLICE = Duration.ofMillis(20);
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    private final long[] before = ticks();
    private volatile boolean ended;

    FullLoad() {
        for (int i = 0; i < PROCESSORS; i++) {
            Thread.ofPlatform().daemon().start(this::spin);
        }
    }

    private void spin() {
        while (!ended) {
            long end = System.nanoTime() + SLICE.toNanos();
            int runnable = Integer.parseInt(firstLine("loadavg").split("[ /]", -1)[3]);
            if (runnable > PROCESSORS + 1) {
                Await.pause(SLICE);
            }
            while (System.nanoTime() - end < 0) {
                Thread.onSpinWait();
            }
        }
    }

    /// Since the load began, as the kernel has counted it.
    double busyPercent() {
        long[] now = ticks();
        long idle = now[3] + now[4] - before[3] - before[4];
        return 100 - 100.0 * idle / (Arrays.stream(now).sum() - Arrays.stream(before).sum());
    }

    private static long[] ticks() {
        return Arrays.stream(firstLine("stat").split(" +"))
                .skip(1)
                .mapToLong(Long::parseLong)
                .toArray();
    }

    private static String firstLine(String file) {
        try {
            return Files.readAllLines(Path.of("/proc", file)).getFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        ended = true;
    }
}
