package io.tamada.platform.log;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.jspecify.annotations.Nullable;

/// A bounded queue of log records, which one thread writes to a sink. Logging never waits for the
/// sink. If the queue is full, the record is dropped and counted.
final class LogQueue extends Handler {

    /// The longest time for which a blocked sink may delay the exit of the process.
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(1);

    private static final int MAX_KEPT_LENGTH = 1000;

    private record QueuedRecord(LogRecord record, String message, String threadName) {}

    /// The format and the destination of log lines, which a reload replaces together.
    private record LogOutput(LogSettings settings, LineLayout layout, LogSink sink) {}

    private final Object lock = new Object();
    private final ArrayDeque<QueuedRecord> waiting = new ArrayDeque<>();
    private final ArrayDeque<AgentLog.RecentLine> last = new ArrayDeque<>();
    private final SimpleFormatter formatter = new SimpleFormatter();
    private final Thread writer = new Thread(this::writeAll, "log");
    private LogOutput output;
    private @Nullable LogSink retired;
    private boolean closing;
    private boolean writing;
    private long lost;
    private long lostReported;

    LogQueue(LogSettings settings, LogSink sink) {
        this.output = new LogOutput(settings, new LineLayout(settings), sink);
        setLevel(Level.ALL);
        writer.setDaemon(true);
    }

    void start() {
        writer.start();
    }

    void replace(LogSettings settings, LogSink sink) {
        synchronized (lock) {
            if (!output.sink().equals(sink)) {
                retired = output.sink();
            }
            output = new LogOutput(settings, new LineLayout(settings), sink);
            lock.notifyAll();
        }
    }

    /// Returns the number of queued records, including the one that is being written.
    int size() {
        synchronized (lock) {
            return waiting.size() + (writing ? 1 : 0);
        }
    }

    private void remember(Level level, String line) {
        synchronized (lock) {
            if (last.size() == AgentLog.RECENT_LINES) {
                last.removeFirst();
            }
            last.add(
                    new AgentLog.RecentLine(
                            LineLayout.levelName(level),
                            line.substring(0, Math.min(line.length(), MAX_KEPT_LENGTH))));
        }
    }

    List<AgentLog.RecentLine> recentLines() {
        synchronized (lock) {
            return List.copyOf(last);
        }
    }

    long lost() {
        synchronized (lock) {
            return lost;
        }
    }

    /// The message is formatted on the calling thread, because its arguments may change later.
    @Override
    public void publish(LogRecord record) {
        if (!isLoggable(record)) {
            return;
        }
        LogSettings settings;
        synchronized (lock) {
            settings = output.settings();
        }
        QueuedRecord entry =
                new QueuedRecord(record, text(record, settings), Thread.currentThread().getName());
        synchronized (lock) {
            if (closing || waiting.size() >= settings.maximumQueued()) {
                lost++;
            } else {
                waiting.add(entry);
                lock.notifyAll();
            }
        }
    }

    private String text(LogRecord record, LogSettings settings) {
        String message = formatter.formatMessage(record);
        Throwable thrown = record.getThrown();
        if (thrown == null) {
            return message;
        }
        boolean hidden =
                settings.tracebackLevel() == LogSettings.Level.DEBUG
                        && settings.level() != LogSettings.Level.DEBUG;
        if (hidden) {
            return message + ", DETAIL: '" + thrown.getMessage() + "'";
        }
        StringWriter trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace));
        return message + "\n" + trace.toString().stripTrailing();
    }

    private void writeAll() {
        while (true) {
            QueuedRecord entry;
            LogOutput to;
            LogSink old;
            long unreported;
            synchronized (lock) {
                writing = false;
                lock.notifyAll();
                while (waiting.isEmpty() && !closing && retired == null) {
                    try {
                        lock.wait();
                    } catch (InterruptedException _) {
                        return;
                    }
                }
                old = retired;
                retired = null;
                entry = waiting.poll();
                to = output;
                unreported = lost - lostReported;
                writing = entry != null;
                if (entry == null && old == null) {
                    return;
                }
            }
            closeQuietly(old);
            if (entry != null) {
                write(entry, to, unreported);
            }
        }
    }

    private void write(QueuedRecord entry, LogOutput to, long unreported) {
        try {
            String line = to.layout().line(entry.record(), entry.message(), entry.threadName());
            remember(entry.record().getLevel(), line);
            to.sink().write(line);
            if (unreported > 0) {
                LogRecord note = new LogRecord(Level.WARNING, "");
                note.setLoggerName(LogQueue.class.getName());
                to.sink()
                        .write(
                                to.layout()
                                        .line(
                                                note,
                                                "dropped " + unreported + " log records",
                                                writer.getName()));
                synchronized (lock) {
                    lostReported += unreported;
                }
            }
        } catch (IOException _) {
            synchronized (lock) {
                lost++;
            }
        }
    }

    private static void closeQuietly(@Nullable LogSink sink) {
        if (sink != null) {
            try {
                sink.close();
            } catch (IOException _) {
                // Nothing more is written to this sink, so the failure is harmless.
            }
        }
    }

    @Override
    public void flush() {
        // The sink does not buffer lines, so there is nothing to flush.
    }

    /// Writes the queued records, waiting for at most [#FLUSH_TIMEOUT].
    @Override
    public void close() {
        synchronized (lock) {
            closing = true;
            lock.notifyAll();
        }
        try {
            writer.join(FLUSH_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
