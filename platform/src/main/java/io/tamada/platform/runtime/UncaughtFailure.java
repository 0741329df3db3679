package io.tamada.platform.runtime;

import io.tamada.platform.log.AgentLog;
import io.tamada.platform.log.Critical;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;

/// Ends the agent at once when one of its threads dies of something that nobody has caught: no
/// memory, no further thread, a bug.
///
/// Intuition: fencing, renewing and watching rest on threads of their own. An agent that lacks one
/// of them looks alive, renews a lease and guards nothing. One that is gone is what the guard, the
/// lease and the supervisor are made for: PostgreSQL is adopted by the next agent, or ended at the
/// deadline. So nothing is closed in order, and no hook of the JVM runs.
public final class UncaughtFailure {

    /// As `-XX:+ExitOnOutOfMemoryError` has it.
    public static final int EXIT_CODE = 3;

    private static final Duration LAST_WORDS = Duration.ofSeconds(2);

    private UncaughtFailure() {}

    /// From now on no thread of this process dies alone.
    public static void install() {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> now(failure));
    }

    /// Says why, as far as that can still be done within a second, and ends the process.
    ///
    /// @return never; to be thrown, so that the compiler knows.
    public static Error now(Throwable failure) {
        try {
            String text =
                    "thread " + Thread.currentThread().getName() + " has died: " + trace(failure);
            Thread words =
                    Thread.ofPlatform().name("last-words").daemon().unstarted(() -> tell(text));
            try {
                words.start();
            } catch (OutOfMemoryError noThread) {
                tell(text);
            }
            // Nobody may read what is said.
            words.join(LAST_WORDS);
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

    private static void tell(String text) {
        AgentLog log = AgentLog.installed();
        String sentence = "the agent ends at once; PostgreSQL runs on until its deadline: " + text;
        if (log != null) {
            Critical.say(UncaughtFailure.class, sentence);
            log.close();
        }
        if (log == null || log.queueSize() > 0) {
            System.err.println(sentence);
        }
    }
}
