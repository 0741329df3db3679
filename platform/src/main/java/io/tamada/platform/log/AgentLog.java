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

/// The log of this process: installs itself as the only handler of `java.util.logging`, which
/// slf4j writes to.
public final class AgentLog implements AutoCloseable {

    /// Libraries that report their inner life; only their warnings concern an operator.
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

    /// Those that warn of what we say in our own words, with pages of their own.
    private static final List<String> DOUBLED = List.of("io.grpc.internal.ManagedChannelImpl");

    private static final AtomicReference<@Nullable AgentLog> INSTALLED = new AtomicReference<>();

    private final LogQueue queue;

    /// java.util.logging forgets the level of a logger that nobody refers to.
    private List<Logger> configured = List.of();

    private AgentLog(LogQueue queue) {
        this.queue = queue;
    }

    /// Takes over all logging of the process.
    ///
    /// @throws IOException when `log.dir` cannot be written to.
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

    /// The log of this process, or null before it was started.
    public static @Nullable AgentLog installed() {
        return INSTALLED.get();
    }

    /// Takes changed settings over; nothing that waits is lost. A file is opened anew, because
    /// somebody may have moved it away.
    ///
    /// @throws IOException when the new `log.dir` cannot be written to; the log stays as it was.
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
        // The longer name is the more specific one, and has the last word.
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
            case CRITICAL -> Critical.LEVEL;
        };
    }

    /// Records that wait to be written: `logger_queue_size` of `/patroni`.
    public int queueSize() {
        return queue.size();
    }

    /// Records that were lost because the queue was full or a write failed:
    /// `logger_records_lost` of `/patroni`.
    public long recordsLost() {
        return queue.lost();
    }

    public List<String> lastLines() {
        return queue.lastLines();
    }

    /// Writes what waits, for at most a second.
    @Override
    public void close() {
        INSTALLED.compareAndSet(this, null);
        queue.close();
    }
}
