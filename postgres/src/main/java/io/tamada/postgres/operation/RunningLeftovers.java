package io.tamada.postgres.operation;

import io.tamada.platform.os.PosixKill;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Ends tools that an agent which died has left at work on our data directory, and a user's own
/// with all that they have begun: two copies into one directory would spoil each other.
public final class RunningLeftovers {

    private static final List<String> TOOLS = List.of("pg_basebackup", "pg_rewind", "initdb");

    /// The variable that marks a user's program that fills the directory, and its children.
    private static final String FILLS = "TAMADA_FILLS";

    private RunningLeftovers() {}

    public static void mark(Map<String, String> environment, InstanceSettings settings) {
        environment.put(FILLS, settings.dataDirectory().toString());
    }

    public static void end(InstanceSettings settings) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path entry : entries) {
                if (worksOn(entry, settings.dataDirectory())
                        || fills(entry, settings.dataDirectory())) {
                    PosixKill.SignalResult _ =
                            PosixKill.signal(
                                    Long.parseLong(entry.getFileName().toString()),
                                    PosixKill.SIGKILL);
                }
            }
        }
    }

    private static boolean worksOn(Path process, Path dataDirectory) {
        try {
            Path name = Files.readSymbolicLink(process.resolve("exe")).getFileName();
            if (name == null || !TOOLS.contains(name.toString())) {
                return false;
            }
            String arguments =
                    Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1);
            String wanted = bytes(dataDirectory);
            for (String argument : arguments.split("\0", -1)) {
                if (argument.endsWith("=" + wanted) || argument.equals(wanted)) {
                    return true;
                }
            }
            return false;
        } catch (IOException goneOrForeign) {
            return false;
        }
    }

    private static boolean fills(Path process, Path dataDirectory) {
        try {
            String environment =
                    Files.readString(process.resolve("environ"), StandardCharsets.ISO_8859_1);
            return List.of(environment.split("\0", -1))
                    .contains(FILLS + "=" + bytes(dataDirectory));
        } catch (IOException goneOrForeign) {
            return false;
        }
    }

    /// As it stands in files of the kernel, byte by byte.
    private static String bytes(Path path) {
        return new String(
                path.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
