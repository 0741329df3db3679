package io.tamada.platform.process;

import io.tamada.platform.os.PosixKill;
import io.tamada.platform.os.Privileges;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// A program that runs on the terminal of this process, and to which signals can be passed on.
public final class ForegroundCommand {

    private final Process process;

    /// @param environment replaces the environment of this process.
    public ForegroundCommand(List<String> line, Map<String, String> environment)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(line).inheritIO();
        builder.environment().clear();
        builder.environment().putAll(environment);
        UnixUser user = Privileges.changedTo();
        if (user != null) {
            // That user cannot read root's home directory, where psql looks for certificates.
            builder.environment().put("HOME", user.home());
        }
        this.process = builder.start();
    }

    public void terminate() {
        process.destroy();
    }

    public void hangUp() {
        if (process.isAlive()) {
            PosixKill.SignalResult _ = PosixKill.signal(process.pid(), PosixKill.SIGHUP);
        }
    }

    /// Returns the exit code, or 128 plus the number of the signal that has ended the program.
    public int awaitExit() {
        return process.onExit().join().exitValue();
    }
}
