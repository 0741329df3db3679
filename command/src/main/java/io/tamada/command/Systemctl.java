package io.tamada.command;

import io.tamada.platform.process.ShortCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The machine's service manager.
public final class Systemctl {

    private static final Pattern UNIT = Pattern.compile("/([^/\n]+)\\.service$", Pattern.MULTILINE);

    private Systemctl() {}

    /// Whether systemd runs this machine, as sd_booted(3) finds out.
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

    /// @param process its directory below `/proc`.
    /// @return without `.service`; null when the process belongs to none.
    public static @Nullable String unitOf(Path process) throws IOException {
        Matcher unit = UNIT.matcher(Files.readString(process.resolve("cgroup")));
        return unit.find() ? unit.group(1) : null;
    }

    /// The unit whose main process this is; null for none.
    public static @Nullable String unitLedBy(long pid) throws IOException {
        String unit = isThere() ? unitOf(Path.of("/proc/" + pid)) : null;
        return unit != null && show(unit, "MainPID").equals(Long.toString(pid)) ? unit : null;
    }
}
