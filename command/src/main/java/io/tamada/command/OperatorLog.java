package io.tamada.command;

import java.io.PrintWriter;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/// The log handler of operator commands, which prints Tamada's own warnings as plain messages. It
/// omits what libraries log about a failure, because the command reports the failure itself.
public final class OperatorLog extends Handler {

    private static final List<String> SHOWN_LOGGERS =
            List.of(
                    "io.tamada.agent.",
                    "io.tamada.config.",
                    "io.tamada.features.",
                    "io.tamada.node.");

    private final PrintWriter err;

    private OperatorLog(PrintWriter err) {
        this.err = err;
    }

    public static void to(PrintWriter err) {
        Logger root = Logger.getLogger("");
        for (Handler handler : root.getHandlers()) {
            root.removeHandler(handler);
        }
        root.addHandler(new OperatorLog(err));
    }

    @Override
    public void publish(LogRecord entry) {
        String name = entry.getLoggerName();
        if (name != null
                && SHOWN_LOGGERS.stream().anyMatch(name::startsWith)
                && entry.getLevel().intValue() >= Level.WARNING.intValue()) {
            err.println("warning: " + new SimpleFormatter().formatMessage(entry));
            err.flush();
        }
    }

    @Override
    public void flush() {
        err.flush();
    }

    @Override
    public void close() {
        flush();
    }
}
