package io.tamada.platform.supervision;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The behavior that is specific to one supervised program. A [Supervisor] calls all methods from
/// its own thread, except [#name], [#executable] and [#ownArgument], whose results never change.
public interface SupervisedProgram {

    /// Returns the name of the program in log messages, such as `HAProxy`.
    String name();

    /// Returns the file name of the executable, such as `haproxy`.
    String executable();

    /// Returns an argument that no other process of this program on this machine has, such as the
    /// path of its configuration file. The next agent uses it to find the process.
    String ownArgument();

    /// Writes the configuration and returns the command line to start.
    ///
    /// @return null if there is nothing to start yet.
    /// @throws IOException with a message for the operator, if the program cannot be started now.
    ///     The start is retried with exponential backoff.
    @Nullable List<String> prepare() throws IOException, InterruptedException;

    /// Is called once a second, whether or not the program is running. A program that can reload
    /// its configuration is signaled from here with [SupervisedProcess#reload].
    ///
    /// @param running null if no process is running.
    /// @return the reason why the process must be restarted, or null if it can keep running.
    /// @throws IOException with a message for the operator, for a problem that a restart would not
    ///     fix.
    @Nullable String check(@Nullable SupervisedProcess running)
            throws IOException, InterruptedException;

    /// Is called before SIGTERM is sent to the process.
    default void beforeStop(SupervisedProcess running) throws InterruptedException {}

    /// Extracts the reason why the process exited from its output.
    ///
    /// @param printed the last non-blank lines of that run. There is at least one.
    default String reason(List<String> printed) {
        return printed.getLast().strip();
    }

    /// Returns whether the process has exited in the course of normal operation.
    ///
    /// @param printed as for [#reason].
    default boolean isExpectedExit(List<String> printed) {
        return false;
    }
}
