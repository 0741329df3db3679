package io.tamada.platform.supervision;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is particular to one companion program. A [Companion] calls all of it from its own thread,
/// except [#name], [#executable] and [#ownArgument], which never change.
public interface SupervisedProgram {

    /// The program's name in log lines, such as `HAProxy`.
    String name();

    /// The file name of the program, such as `haproxy`.
    String executable();

    /// The argument that no other process of this program on this machine has, such as the path of
    /// its configuration. The next agent finds the process by it.
    String ownArgument();

    /// Writes the configuration and gives the command line to start.
    ///
    /// @return null while there is nothing to start yet.
    /// @throws IOException with a sentence for people, when it cannot be started now. It is tried
    ///     again after a pause that grows.
    @Nullable List<String> prepare() throws IOException, InterruptedException;

    /// Called once a second, whether the program runs or not. A program that reads its
    /// configuration again is told here, by [SupervisedProcess#reload].
    ///
    /// @param running null when no process runs.
    /// @return why the process has to be started anew; null when it can run on.
    /// @throws IOException with a sentence for people, when something is wrong that a new start
    ///     would not mend.
    @Nullable String look(@Nullable SupervisedProcess running)
            throws IOException, InterruptedException;

    /// Called before the process is sent SIGTERM.
    default void beforeStop(SupervisedProcess running) throws InterruptedException {}

    /// Why a run has ended, in the program's own words.
    ///
    /// @param printed the last lines of that run, none of them blank; at least one.
    default String reason(List<String> printed) {
        return printed.getLast().strip();
    }
}
