package io.tamada.command;

import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Queries and controls systemd through `systemctl`.
public final class Systemctl {

    private static final Pattern UNIT = Pattern.compile("/([^/\n]+)\\.service$", Pattern.MULTILINE);

    private Systemctl() {}

    /// Whether this machine was booted with systemd. The check is that of sd_booted(3).
    public static boolean isThere() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    public static String run(String... arguments) throws IOException {
        return ShortCommand.run(
                        Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList(), "")
                .strip();
    }

    public static String show(String unit, String property) throws IOException {
        return run("show", "--value", "--property", property, unit + ".service");
    }

    /// @param process the directory of the process under `/proc`.
    /// @return the unit's name without `.service`, or null if the process belongs to no service.
    public static @Nullable String unitOf(Path process) throws IOException {
        Matcher unit = UNIT.matcher(Files.readString(process.resolve("cgroup")));
        return unit.find() ? unit.group(1) : null;
    }

    /// Returns the unit whose main process has this PID, or null if there is none.
    public static @Nullable String unitLedBy(long pid) throws IOException {
        String unit = isThere() ? unitOf(Path.of("/proc/" + pid)) : null;
        return unit != null && show(unit, "MainPID").equals(Long.toString(pid)) ? unit : null;
    }
}
