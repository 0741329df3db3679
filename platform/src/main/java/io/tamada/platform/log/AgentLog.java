package io.tamada.platform.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The log of this process. It installs itself as the only handler of `java.util.logging`, to which
/// SLF4J writes.
public final class AgentLog implements AutoCloseable {

    /// The number of records that are kept in memory.
    public static final int RECENT_LINES = 500;

    /// A record as it was written, shortened if it is long.
    ///
    /// @param level the name of a [LogSettings.Level].
    public record RecentLine(String level, String text) {}

    /// These libraries log internal details. Only their warnings and errors are relevant to an
    /// operator.
    private static final List<String> CHATTY =
            List.of(
                    "io.netty",
                    "io.grpc",
                    "io.micronaut",
                    "io.etcd",
                    "org.postgresql",
                    "org.newsclub",
                    "com.sun",
                    "sun",
                    "jdk",
                    "javax");

    /// These loggers write long warnings about problems that the agent already reports itself.
    private static final List<String> DOUBLED = List.of("io.grpc.internal.ManagedChannelImpl");

    private static final AtomicReference<@Nullable AgentLog> INSTALLED = new AtomicReference<>();

    private final LogQueue queue;

    /// The loggers are referenced here because `java.util.logging` holds them weakly, and their
    /// levels would be lost in a garbage collection.
    private List<Logger> configured = List.of();

    private AgentLog(LogQueue queue) {
        this.queue = queue;
    }

    /// Takes over all logging of the process.
    ///
    /// @throws IOException if `log.dir` is not writable.
    public static AgentLog start(LogSettings settings) throws IOException {
        LogQueue queue = new LogQueue(settings, sink(settings));
        AgentLog log = new AgentLog(queue);
        LogManager.getLogManager().reset();
        Logger root = Logger.getLogger("");
        root.addHandler(queue);
        log.applyLevels(settings);
        queue.start();
        INSTALLED.set(log);
        return log;
    }

    /// Returns the log of this process, or null if it has not been started.
    public static @Nullable AgentLog installed() {
        return INSTALLED.get();
    }

    /// Applies changed settings without losing queued records. The log file is reopened, because it
    /// may have been moved.
    ///
    /// @throws IOException if the new `log.dir` is not writable. The previous settings then remain
    ///     in effect.
    public synchronized void reload(LogSettings next) throws IOException {
        queue.replace(next, sink(next));
        applyLevels(next);
    }

    private static LogSink sink(LogSettings settings) throws IOException {
        return settings.directory() == null
                ? LogSink.standardError()
                : new RotatingFile(
                        settings.directory(),
                        settings.fileSizeBytes(),
                        settings.fileNumber(),
                        settings.fileMode());
    }

    private void applyLevels(LogSettings next) {
        configured.forEach(logger -> logger.setLevel(null));
        List<Logger> loggers = new ArrayList<>();
        Logger.getLogger("").setLevel(level(next.level()));
        for (String name : CHATTY) {
            Logger logger = Logger.getLogger(name);
            logger.setLevel(
                    level(
                            next.level().compareTo(LogSettings.Level.WARNING) > 0
                                    ? next.level()
                                    : LogSettings.Level.WARNING));
            loggers.add(logger);
        }
        for (String name : DOUBLED) {
            Logger logger = Logger.getLogger(name);
            logger.setLevel(Level.SEVERE);
            loggers.add(logger);
        }
        // A longer name is more specific, so it is applied later and takes precedence.
        List<Map.Entry<String, LogSettings.Level>> chosen =
                new ArrayList<>(next.loggers().entrySet());
        chosen.sort(Comparator.comparingInt(entry -> entry.getKey().length()));
        for (Map.Entry<String, LogSettings.Level> entry : chosen) {
            for (String name : MovedLoggers.namesOf(entry.getKey())) {
                Logger logger = Logger.getLogger(name);
                logger.setLevel(level(entry.getValue()));
                loggers.add(logger);
            }
        }
        configured = List.copyOf(loggers);
    }

    private static Level level(LogSettings.Level level) {
        return switch (level) {
            case DEBUG -> Level.FINE;
            case INFO -> Level.INFO;
            case WARNING -> Level.WARNING;
            case ERROR -> Level.SEVERE;
            case CRITICAL -> CriticalLog.LEVEL;
        };
    }

    /// Returns the number of records that are waiting to be written, which `/patroni` reports as
    /// `logger_queue_size`.
    public int queueSize() {
        return queue.size();
    }

    /// Returns the number of records that were lost because the queue was full or a write failed,
    /// which `/patroni` reports as `logger_records_lost`.
    public long recordsLost() {
        return queue.lost();
    }

    /// Returns the newest [#RECENT_LINES] records, oldest first.
    public List<RecentLine> recentLines() {
        return queue.recentLines();
    }

    /// Writes the queued records, waiting for at most one second.
    @Override
    public void close() {
        INSTALLED.compareAndSet(this, null);
        queue.close();
    }
}
