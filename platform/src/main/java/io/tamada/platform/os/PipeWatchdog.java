package io.tamada.platform.os;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// Emulates a watchdog with a named pipe, like Patroni's `testing` driver, so that a configuration
/// can be tested on a machine without a watchdog. Commands that a device would receive through
/// `ioctl` are written as text for the reader of the pipe to evaluate. The machine is never reset.
public final class PipeWatchdog implements WatchdogDevice {

    private static final String KEEP_ALIVE = "1";
    private static final String MAGIC_CLOSE = "V";

    private final Path path;
    private @Nullable FileChannel pipe;

    public PipeWatchdog(Path path) {
        this.path = path;
    }

    @Override
    public @Nullable String whyUnusable() {
        if (!Files.exists(path)) {
            return path + " does not exist";
        }
        // A regular file is rejected because it would be overwritten.
        return Files.isRegularFile(path) ? path + " is not a named pipe" : null;
    }

    /// Blocks until the pipe has a reader.
    @Override
    public @Nullable String open() {
        String unusable = whyUnusable();
        if (unusable != null) {
            return unusable;
        }
        try {
            pipe = FileChannel.open(path, StandardOpenOption.WRITE);
            return null;
        } catch (IOException failure) {
            return path + " cannot be opened: " + failure.getMessage();
        }
    }

    @Override
    public boolean isStoppable() {
        return true;
    }

    @Override
    public int setTimeoutSeconds(int seconds) {
        return write("Ctimeout=" + seconds + "\n") ? seconds : -1;
    }

    @Override
    public boolean keepAlive() {
        return write(KEEP_ALIVE);
    }

    @Override
    public boolean stop() {
        FileChannel open = pipe;
        if (open == null || !write(MAGIC_CLOSE)) {
            return false;
        }
        pipe = null;
        try {
            open.close();
            return true;
        } catch (IOException failure) {
            return false;
        }
    }

    private boolean write(String text) {
        FileChannel open = pipe;
        if (open == null) {
            return false;
        }
        try {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
            while (bytes.hasRemaining()) {
                int _ = open.write(bytes);
            }
            return true;
        } catch (IOException noReader) {
            return false;
        }
    }
}
