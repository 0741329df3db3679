package io.tamada.platform.runtime;

import io.tamada.platform.log.AgentLog;
import io.tamada.platform.log.CriticalLog;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;

/// Halts the agent immediately when any of its threads dies of an uncaught exception, such as an
/// out-of-memory error, a failure to create a thread, or a bug.
///
/// Fencing, lease renewal and monitoring each depend on their own thread. An agent that has lost
/// one of them can appear healthy and keep renewing its lease without protecting anything. The
/// guard, the lease and the service manager are designed to handle a dead agent: PostgreSQL is
/// either adopted by the next agent or killed at the deadline. The agent therefore skips the clean
/// shutdown and the shutdown hooks of the JVM.
public final class UncaughtFailure {

    /// This is the exit code that `-XX:+ExitOnOutOfMemoryError` uses.
    public static final int EXIT_CODE = 3;

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private UncaughtFailure() {}

    /// Makes an uncaught exception in any thread halt the process.
    public static void install() {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> now(failure));
    }

    /// Logs the failure if that is possible within two seconds, and halts the process.
    ///
    /// @return never. The caller throws the result so that the compiler knows that the call does
    ///     not return.
    public static Error now(Throwable failure) {
        try {
            String text =
                    "thread " + Thread.currentThread().getName() + " has died: " + trace(failure);
            Thread words =
                    Thread.ofPlatform().name("last-words").daemon().unstarted(() -> report(text));
            try {
                words.start();
            } catch (OutOfMemoryError noThread) {
                report(text);
            }
            // The wait is bounded, because the write blocks if nothing reads the output.
            words.join(FLUSH_TIMEOUT);
        } catch (InterruptedException asked) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
        return new Error(failure);
    }

    private static String trace(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString().stripTrailing();
    }

    private static void report(String text) {
        AgentLog log = AgentLog.installed();
        String message =
                "the agent exits immediately; PostgreSQL keeps running, a primary only"
                        + " until its write deadline: "
                        + text;
        if (log != null) {
            CriticalLog.log(UncaughtFailure.class, message);
            log.close();
        }
        if (log == null || log.queueSize() > 0) {
            System.err.println(message);
        }
    }
}
